using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Heartbeats;

/// <summary>Tests how cluster nodes monitor each other with heartbeats.</summary>
public sealed class HeartbeatMonitorTests : IDisposable
{
    private const uint Peer = 0x0a4d000c;

    private readonly LoopUnderTest _test = new();
    private MacAddress _mac = new(0x0200_0000_0002);
    private uint _sequence;

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData(RedundancyProtocol.Vrrp2)]
    [InlineData(RedundancyProtocol.Vrrp3)]
    [InlineData(RedundancyProtocol.Carp)]
    public void Backup_takes_over_from_a_dead_host_before_the_master_down_interval(RedundancyProtocol protocol)
    {
        BecomeBackup(protocol);
        _test.RepliesToProbe = _ => false;
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.FlushReports();
        var step = _test.Transitions.Last();
        Assert.Equal(TransitionCause.MachineDied, step.Trigger);
        // the protocol's own wait is 3 s
        Assert.InRange(step.Detect!.Value, TimeSpan.FromMilliseconds(30), TimeSpan.FromMilliseconds(2500));
    }

    [Fact]
    public void Backup_on_a_bond_waits_for_its_failover()
    {
        _test.Link.FailoverTime = 900_000;
        BecomeBackup(RedundancyProtocol.Vrrp3);
        _test.ReceiveAdvert(200, interval: 100);
        _test.RepliesToProbe = _ => false;
        var lastHeartbeat = _test.Link.Peers[0].State.LastHeartbeatAt;

        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);

        Assert.InRange((_test.Link.ByVrid[51]!.Since / Ticks.PerMicrosecond) - lastHeartbeat, 900_000, long.MaxValue);
    }

    [Fact]
    public void Advert_used_to_probe_a_possibly_dead_master_is_sent_only_to_the_mac_of_that_master()
    {
        BecomeBackup(RedundancyProtocol.Carp);
        _test.Vips.SuspectOwner("web");
        Assert.True(EthernetHeader.TryRead(_test.LastAdvert, out var ethernet));
        Assert.Equal(new MacAddress(0x0200_0000_0002), ethernet.Destination);
        Assert.Equal(DropReason.None, AdvertPacket.TryRead(_test.LastAdvert, out var packet));
        Assert.True(packet.IsMulticast);
    }

    [Fact]
    public void Stalled_master_is_replaced_only_after_the_normal_master_down_interval()
    {
        BecomeBackup(RedundancyProtocol.Vrrp3);
        _test.RunUntil(() => _test.Link.Peers[0].State.Phase == PeerPhase.Stalled);
        Assert.Equal((VipState.Backup, FastTakeoverReason.None), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.FastTakeoverReason));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.FlushReports();
        Assert.Equal(TransitionCause.MasterNoResponse, _test.Transitions.Last().Trigger);
    }

    [Fact]
    public void Heartbeat_timeout_of_a_peer_is_shortened_when_its_cluster_connections_close()
    {
        BecomeBackup(RedundancyProtocol.Vrrp3);
        _test.Loop.SuspectNode((WireAddress)0x0a4d0063);
        Assert.Equal(0, _test.Link.Peers[0].State.ClosedAt);

        _test.Loop.SuspectNode((WireAddress)Peer);

        var peer = _test.Link.Peers[0].State;
        Assert.Equal(Math.Max(peer.ClosedAt, peer.LastHeartbeatAt + PeerFailureDetector.MinSuspectTimeout * 4 / 5), peer.Due);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Backup_takes_over_from_an_exited_process_without_waiting_for_missed_adverts(bool isClosedFirst)
    {
        BecomeBackup(RedundancyProtocol.Vrrp3);
        _test.Loop.AddObserver(new PeerEvents.Observer(_ => { }));
        if (isClosedFirst)
            _test.Loop.SuspectNode((WireAddress)Peer);
        _test.RunUntil(() => _test.Link.Peers[0].State.Phase == PeerPhase.Stalled);
        if (!isClosedFirst)
            _test.Loop.SuspectNode((WireAddress)Peer);

        Assert.Equal([IPAddress.Parse("10.77.0.12")], _test.Ended);
        Assert.Equal(FastTakeoverReason.Suspecting, _test.Link.ByVrid[51]!.State.FastTakeoverReason);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }

    [Theory]
    [InlineData("another cluster", Peer)]
    [InlineData("test", 0x0a4d0063)]
    public void Heartbeats_of_another_host_or_cluster_do_not_affect_the_owner(string cluster, uint address)
    {
        _test.RepliesToProbe = arp => arp.TargetIp == address;
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.ReceiveAdvert(200, interval: 4000);
        ReceiveHeartbeats(cluster, address, () => _test.Link.Peers.All(peer => peer.State.Phase == PeerPhase.Alive));
        _test.RepliesToProbe = _ => false;
        _test.RunUntil(() => _test.Link.Peers.All(peer => peer.State.Phase == PeerPhase.Dead));
        Assert.Equal((VipState.Backup, FastTakeoverReason.None), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.FastTakeoverReason));
    }

    [Fact]
    public void Heartbeat_rate_is_independent_of_the_number_of_vips()
    {
        for (byte id = 1; id <= 50; id++)
            _test.Vips.Open(Vip($"v{id}", id, $"10.77.0.{100 + id}"), 100, _test.Link);
        var start = _test.Clock.Elapsed;
        _test.RunUntil(() => _test.HeartbeatDestinations.Count >= 20);
        Assert.InRange(
            _test.Clock.Elapsed - start, 10 * TimeSpan.FromMicroseconds(PeerFailureDetector.HeartbeatInterval), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void Heartbeats_are_unicast_to_a_single_peer_with_occasional_multicast()
    {
        _test.Loop.ExpectNodes(1);
        BecomeBackup(RedundancyProtocol.Carp);
        _test.HeartbeatDestinations.Clear();
        ReceiveHeartbeats("test", Peer, () => _test.HeartbeatDestinations.Count >= 40);
        Assert.InRange(_test.HeartbeatDestinations.Count(receiver => receiver == Heartbeat.Group), 2, 4);
        Assert.All(_test.HeartbeatDestinations, receiver => Assert.True(receiver == _mac || receiver == Heartbeat.Group));

        _mac = new MacAddress(0x0200_0000_0003);
        ReceiveHeartbeats("test", Peer + 1, () => _test.Link.Peers.Count == 2);
        _test.HeartbeatDestinations.Clear();
        _test.RunUntil(() => _test.HeartbeatDestinations.Count >= 20);
        Assert.All(_test.HeartbeatDestinations, receiver => Assert.Equal(Heartbeat.Group, receiver));
    }

    [Fact]
    public void Heartbeats_are_multicast_while_a_member_has_not_been_heard()
    {
        _test.Loop.ExpectNodes(2);
        BecomeBackup(RedundancyProtocol.Carp);
        _test.HeartbeatDestinations.Clear();

        ReceiveHeartbeats("test", Peer, () => _test.HeartbeatDestinations.Count >= 5);

        Assert.All(_test.HeartbeatDestinations, receiver => Assert.Equal(Heartbeat.Group, receiver));
    }

    [Fact]
    public void Peer_with_a_new_mac_is_probed_at_the_new_mac()
    {
        BecomeBackup(RedundancyProtocol.Vrrp3);
        _mac = new MacAddress(0x0200_0000_0003);
        ReceiveHeartbeats("test", Peer, () => _test.Link.Peers[0].State.Phase == PeerPhase.Alive);
        Assert.Equal([_mac], _test.Link.Peers.Select(peer => peer.Mac));
    }

    [Fact]
    public void Dead_peers_are_evicted_when_the_peer_table_is_full()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        for (uint i = 0; i < 130; i++)
        {
            _mac = new MacAddress(0x0200_0000_0100UL + i);
            ReceiveHeartbeats("test", 0x0a4d0100 + i, () => true);
            _test.Link.Peers[^1].State = _test.Link.Peers[^1].State with { Phase = PeerPhase.Dead };
        }

        Assert.Contains(_test.Link.Peers, peer => peer.Addresses[0] == 0x0a4d0100 + 129);
    }

    /// <summary>A node that ARP cannot reach, for example one without IPv4, could die unnoticed.</summary>
    [Fact]
    public void Peer_is_not_reported_alive_until_it_replies_to_a_probe()
    {
        var phases = new ConcurrentQueue<PeerPhase>();
        var isReached = false;
        _test.RepliesToProbe = _ => isReached;
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.Loop.AddObserver(new PeerEvents.Observer(life => phases.Enqueue(life.Phase)));
        ReceiveHeartbeats("test", Peer, () => _test.Link.Peers.Count == 1);
        isReached = true;
        ReceiveHeartbeats("test", Peer, () => _test.Link.Peers[0].State.Phase == PeerPhase.Alive);
        _test.Link.HasCarrier = false;
        _test.RunUntil(() => _test.Link.Peers.Count == 0);
        _test.FlushReports();
        Assert.Equal([PeerPhase.Unproven, PeerPhase.Alive, PeerPhase.Unproven], phases);
    }

    [Fact]
    public void Heartbeat_is_sent_whenever_a_peer_is_probed()
    {
        BecomeBackup(RedundancyProtocol.Carp);
        var sent = 0;
        _test.RunUntil(() =>
        {
            if (_test.Link.Peers[0].State.Phase != PeerPhase.Alive)
                return true;
            sent = _test.HeartbeatDestinations.Count;
            return false;
        });
        Assert.Equal(sent + 1, _test.HeartbeatDestinations.Count);
    }

    [Theory]
    [InlineData(Peer, false)]
    [InlineData(0x0a4d0063, true)]
    public void Master_that_sends_no_heartbeats_is_reported_as_external_to_the_cluster(uint owner, bool isForeign)
    {
        _test.RepliesToProbe = _ => true;
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.ReceiveAdvert(200, source: (WireAddress)owner, interval: 4000);
        var start = _test.HeartbeatDestinations.Count;
        ReceiveHeartbeats("test", Peer, () => _test.HeartbeatDestinations.Count > start + 100);
        _test.FlushReports();
        Assert.Equal(
            isForeign ? new ForeignMaster(IPAddress.Parse("10.77.0.99"), RedundancyProtocol.Vrrp3, 200) : null,
            _test.Transitions.Last().Foreign);
    }

    [Fact]
    public void Peer_is_not_declared_dead_if_it_replies_to_only_one_of_the_repeated_probes()
    {
        BecomeBackup(RedundancyProtocol.Vrrp3);
        var probes = 0;
        _test.RepliesToProbe = _ => ++probes >= PeerFailureDetector.MaxProbes;

        _test.RunUntil(() => _test.Link.Peers[0].State.Phase is PeerPhase.Stalled or PeerPhase.Dead);

        Assert.Equal(PeerPhase.Stalled, _test.Link.Peers[0].State.Phase);
    }

    [Fact]
    public void Opening_a_vip_sends_a_heartbeat_that_requests_an_advert_from_every_master()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        var calls = _test.LastRollCall;
        _test.Vips.Open(Vip("www", 52, "10.77.0.102"), 100, _test.Link);
        _test.RunUntil(() => _test.LastRollCall != calls);
    }

    /// <summary>Makes this node the Backup of a peer that sends heartbeats and replies to probes.</summary>
    private void BecomeBackup(RedundancyProtocol protocol)
    {
        _test.RepliesToProbe = arp => arp.TargetIp == Peer;
        var vip = protocol == RedundancyProtocol.Carp
            ? CarpVip()
            : Vip() with { Protocol = protocol, AdvertInterval = TimeSpan.FromSeconds(1) };
        _test.Vips.Open(vip with { FastTakeover = FastTakeover.On }, 100, _test.Link);
        if (protocol == RedundancyProtocol.Carp)
            _test.ReceiveCarpAdvert(1, 0);
        else if (protocol == RedundancyProtocol.Vrrp3)
            _test.ReceiveAdvert(200);
        else
            ReceiveVrrp2Advert();
        ReceiveHeartbeats("test", Peer, () => _test.Link.Peers is [{ State.Phase: PeerPhase.Alive }]);
        // The next event must be later than the last heartbeat.
        _test.Step();
    }

    private void ReceiveVrrp2Advert()
    {
        var frame = new byte[Vrrp2Advert.FrameSize(1)];
        Vrrp2Advert.Write(frame, AdvertPath.ToGroup(default, Peer), 51, 200, 1, [10, 77, 0, 101], []);
        _test.Link.EnqueueFrame(frame);
        _test.Loop.ProcessPending();
    }

    private void ReceiveHeartbeats(string cluster, uint address, Func<bool> condition) => _test.RunUntil(() =>
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.Write(frame, _mac, HeartbeatMonitor.HashClusterName(cluster), 7, [address]);
        Heartbeat.Update(frame, ++_sequence, 0, Heartbeat.Group);
        _test.IncomingHeartbeats.Enqueue(frame[..length]);
        _test.RunUntil(() => _test.IncomingHeartbeats.Count == 0);
        return condition();
    });
}
