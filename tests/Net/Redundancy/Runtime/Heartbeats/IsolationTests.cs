using System.Collections.Concurrent;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime.Heartbeats;

/// <summary>Tests how a node without peers finds out whether the fault is its own.</summary>
public sealed class IsolationTests : IDisposable
{
    private const uint Gateway = 0x0a4d0001;

    private static readonly MacAddress PeerMac = new(0x0200_0000_0002);

    private readonly LoopUnderTest _test = new();
    private readonly ConcurrentQueue<bool> _reports = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Isolated_master_reports_it_and_announces_its_addresses_when_a_neighbour_replies_again()
    {
        _test.Neighbours = [new NeighbourEntry(Gateway, new MacAddress(0x0200_0000_0009), IsGateway: true)];
        LosePeer();
        _test.RunUntil(() => _test.Link.Isolation.IsIsolated);

        (_test.KeepFrames, _test.RepliesToProbe) = (true, arp => arp.TargetIp == Gateway);
        _test.RunUntil(() => !_test.Link.Isolation.IsIsolated);

        // The probes may have used up the ARP budget of this second.
        _test.RunUntil(() => _test.Frames.Any(frame => ArpFrame.TryRead(frame, out var arp) && arp.SenderIp == 0x0a4d0065));
        _test.FlushReports();
        Assert.Equal([true, false], _reports.TakeLast(2));
    }

    [Fact]
    public void Survivor_whose_neighbour_replies_is_not_isolated()
    {
        _test.Neighbours = [new NeighbourEntry(Gateway, new MacAddress(0x0200_0000_0009), IsGateway: true)];
        var probes = 0;
        _test.RepliesToProbe = arp => arp.TargetIp == Gateway && ++probes > 0;
        LosePeer();

        _test.RunUntil(() => probes >= 2 && _test.Link.Isolation.UnansweredRounds == 0);

        _test.FlushReports();
        Assert.DoesNotContain(true, _reports);
    }

    [Fact]
    public void Silent_peer_alone_is_no_evidence_of_isolation()
    {
        _test.Neighbours = [new NeighbourEntry(LoopUnderTest.Peer, PeerMac, IsGateway: false)];
        LosePeer();

        _test.RunUntil(() => _test.Link.Isolation.IsProbing);

        Assert.Equal(0, _test.Link.Isolation.UnansweredRounds);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Addresses_are_announced_again_only_after_a_round_without_a_reply(int rounds, bool isOutage)
    {
        var isolation = new LinkIsolation();
        for (var round = 0; round < rounds; round++)
            isolation.OnRoundSent(0);

        isolation.OnReply(0);

        Assert.False(isolation.TryCompleteOutage(0));
        Assert.Equal(isOutage, isolation.TryCompleteOutage(Ticks.PerSecond));
        Assert.False(isolation.TryCompleteOutage(Ticks.PerSecond));
    }

    /// <summary>Makes this node Master, and delivers a single heartbeat from a peer.</summary>
    private void LosePeer()
    {
        _test.Loop.AddObserver(new PeerEvents.Observer(life => _reports.Enqueue(life.IsLinkIsolated)));
        _test.Vips.Open(Vip(), 100, _test.Link);
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.Write(frame, PeerMac, HeartbeatMonitor.HashClusterName("test"), 7, [LoopUnderTest.Peer]);
        _test.IncomingHeartbeats.Enqueue(frame[..length]);
        _test.RunUntil(() => _test.Link.Peers.Count == 1 && _test.StateOf(51) == VipState.Master);
    }
}
