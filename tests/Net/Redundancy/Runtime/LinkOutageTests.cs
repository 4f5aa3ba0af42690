using HaActors.Net.Link.Netlink;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests which node keeps a VIP after an outage of the link.</summary>
public sealed class LinkOutageTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Former_owner_with_a_failed_weighted_track_outranks_a_standby_that_shared_its_outage()
    {
        _test.Vips.Open(Vip() with { Track = ["gateway"] }, OwnerPriority.Deaf, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.RunFor(2100);
        HearPeer();

        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, false, false));
        _test.Vips.SetTrack("gateway", new TrackEffect(false, -20), "no reply");
        _test.RunFor(100);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, true, false));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(RedundancyMachine.MinPriority);

        Assert.DoesNotContain(_test.FlushReports(), report => report.StartsWith("web Master-Backup", StringComparison.Ordinal));
        Assert.Equal(OwnerPriority.Deaf, _test.LastAdvert[36]);
    }

    [Theory]
    [InlineData(false, VipState.Master)]
    [InlineData(true, VipState.Backup)]
    public void Standby_waits_longer_for_a_silent_owner_only_after_a_lost_carrier(bool losesCarrier, VipState state)
    {
        _test.Neighbours = [new NeighbourEntry(0x0a4d0001, new MacAddress(0x0200_0000_0009), IsGateway: true)];
        var vip = Vip() with { AdvertInterval = TimeSpan.FromSeconds(1), FastTakeover = FastTakeover.Off };
        _test.Vips.Open(vip, RedundancyMachine.MinPriority, _test.Link);
        HearPeer();
        _test.ReceiveAdvert(OwnerPriority.Planned, interval: 100);
        if (losesCarrier)
            LoseCarrier();
        _test.RunFor(2000);
        Assert.True(_test.Link.Isolation.IsIsolated);

        _test.RepliesToProbe = arp => arp.TargetIp == _test.Neighbours[0].Address;
        _test.RunFor(2200);

        Assert.Equal((false, state), (_test.Link.Isolation.IsIsolated, _test.StateOf(51)));
    }

    [Theory]
    [InlineData(false, false, VipState.Backup)]
    [InlineData(false, true, VipState.Master)]
    [InlineData(true, false, VipState.Master)]
    public void Owner_that_only_a_neighbour_has_reached_yields_if_preemption_is_off(bool preempts, bool reachesGateway, VipState state)
    {
        var gateway = new NeighbourEntry(0x0a4d0001, new MacAddress(0x0200_0000_0009), IsGateway: true);
        var guest = new NeighbourEntry(0x0a4d0015, new MacAddress(0x0200_0000_0015), IsGateway: false);
        _test.Neighbours = [gateway, guest];
        _test.RepliesToProbe = arp => arp.TargetIp == guest.Address || (reachesGateway && arp.TargetIp == gateway.Address);
        _test.Vips.Open(Vip() with { Preempt = preempts }, OwnerPriority.Provisional, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        HearPeer();
        _test.RunFor(5000);
        Assert.False(_test.Link.Isolation.IsIsolated);

        _test.RepliesToProbe = _ => true;
        _test.RunFor(1000);
        _test.ReceiveAdvert(OwnerPriority.Uncertain);

        Assert.Equal(state, _test.StateOf(51));
    }

    [Fact]
    public void Backup_does_not_take_a_reserved_vip_until_the_reservation_ends()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(OwnerPriority.Planned);
        _test.Loop.SetRelayProofs(new Dictionary<string, RelayProof> { ["web"] = RelayProof.None with { IsReserved = true } });
        _test.RunFor(5000);
        Assert.Equal(VipState.Backup, _test.StateOf(51));

        _test.Loop.SetRelayProofs(new Dictionary<string, RelayProof>());
        _test.RunFor(200);

        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    private void LoseCarrier()
    {
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, false, false));
        _test.RunFor(100);
        _test.Loop.Links.OnLinkNotice(new LinkNotice(7, true, false));
    }

    private void HearPeer()
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var cluster = HeartbeatMonitor.HashClusterName("test");
        var length = Heartbeat.Write(frame, new MacAddress(0x0200_0000_0002), cluster, 7, [LoopUnderTest.Peer]);
        _test.IncomingHeartbeats.Enqueue(frame[..length]);
        _test.RunUntil(() => _test.Link.Peers.Count == 1);
    }
}
