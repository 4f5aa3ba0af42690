using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests VIPs that must stay on the same node.</summary>
public sealed class SyncGroupLoopTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Vips_of_a_group_fail_and_recover_together()
    {
        Open();
        _test.RunUntil(() => States == (VipState.Master, VipState.Master));

        _test.Vips.SetTrack("uplink", new TrackEffect(true, 0), "no carrier");
        _test.Loop.ProcessPending();
        Assert.Equal((VipState.Initialize, VipState.Initialize), States);
        Assert.Empty(_test.Held);

        _test.Vips.SetTrack("uplink", default, "carrier");
        _test.RunUntil(() => States == (VipState.Master, VipState.Master));
        Assert.Contains(
            "outside Master-Initialize track failed: inside, in the same together group, cannot run on this node", _test.FlushReports());
    }

    [Fact]
    public void New_member_with_a_virtual_mac_faults_its_group_only_if_its_link_cannot_be_created()
    {
        Open();
        _test.RunUntil(() => States == (VipState.Master, VipState.Master));
        var mac = new VirtualMacSettings("vrrp.53", FromOwnMac: false);

        _test.Vips.Open(Vip("new", 53, "10.77.0.103") with { Together = "gateway", VirtualMac = mac }, 100, _test.Link);
        _test.Loop.ProcessPending();
        Assert.Equal((VipState.Master, VipState.Master), States);

        var added = Assert.Single(_test.LinksRequested);
        added.HasVirtualLinkFailed = true;
        _test.Loop.ProcessPending();
        Assert.Equal((VipState.Initialize, VipState.Initialize), States);

        _test.Loop.VipLinks.OnLinkCreated(added, index: 20);
        _test.RunUntil(() => States == (VipState.Master, VipState.Master) && _test.StateOf(53) == VipState.Master);
    }

    [Fact]
    public void Vip_recovers_when_the_failed_member_of_its_sync_group_is_removed()
    {
        Open();
        _test.Vips.SetTrack("uplink", new TrackEffect(true, 0), "no carrier");
        _test.Loop.ProcessPending();
        Assert.Equal(VipState.Initialize, _test.StateOf(52));

        _test.Vips.Close("inside", "test");
        _test.RunUntil(() => _test.StateOf(52) == VipState.Master);
    }

    [Fact]
    public void Group_does_not_fail_over_while_one_of_its_vips_still_receives_adverts()
    {
        Open();
        _test.ReceiveAdvert(200, id: 51, interval: 2);
        _test.ReceiveAdvert(200, id: 52, interval: 2);
        for (var last = _test.Loop.Receiver.Received; _test.Loop.Receiver.Received < last + 50; _test.Stall(5))
            _test.ReceiveAdvert(200, id: 52, interval: 50);
        Assert.Equal((VipState.Backup, VipState.Backup), States);

        _test.RunUntil(() => States == (VipState.Master, VipState.Master));
    }

    [Theory]
    [InlineData(FastTakeover.On, TransitionCause.MachineDied)]
    [InlineData(FastTakeover.Off, TransitionCause.MasterNoResponse)]
    public void Group_is_taken_early_only_if_all_its_vips_allow_it(FastTakeover second, TransitionCause cause)
    {
        _test.RepliesToProbe = _ => true;
        foreach (var (id, mode) in new[] { ((byte)51, FastTakeover.On), ((byte)52, second) })
        {
            var vip = Vip($"v{id}", id, $"10.77.0.1{id}") with { Together = "gateway", FastTakeover = mode };
            _test.Vips.Open(vip with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
            _test.ReceiveAdvert(200, id, interval: second == FastTakeover.On ? 400 : 20);
        }

        ReceiveHeartbeats();
        _test.RepliesToProbe = _ => false;
        _test.RunUntil(() => States == (VipState.Master, VipState.Master));
        _test.FlushReports();
        Assert.All(_test.Transitions.Where(step => step.To == VipState.Master), step => Assert.Equal(cause, step.Trigger));
    }

    private void ReceiveHeartbeats()
    {
        uint sequence = 0;
        _test.RunUntil(() =>
        {
            var frame = new byte[Heartbeat.MaxFrameLength];
            var length =
                Heartbeat.Write(frame, new MacAddress(0x0200_0000_0002), HeartbeatMonitor.HashClusterName("test"), 7, [0x0a4d000c]);
            Heartbeat.Update(frame, ++sequence, 0, Heartbeat.Group);
            _test.IncomingHeartbeats.Enqueue(frame[..length]);
            _test.Loop.ProcessPending();
            return _test.Link.Peers is [{ State.Phase: PeerPhase.Alive }];
        });
    }

    private (VipState Inside, VipState Outside) States => (_test.StateOf(51), _test.StateOf(52));

    private void Open()
    {
        _test.Vips.Open(Vip("inside") with { Together = "gateway", Track = ["uplink"] }, 100, _test.Link);
        _test.Vips.Open(Vip("outside", 52, "10.77.0.102") with { Together = "gateway" }, 100, _test.Link);
    }
}
