using System.Collections.Concurrent;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>The nodes of a cluster watch over each other.</summary>
public sealed class PeerWatchTests : IDisposable
{
    private const uint Peer = 0x0a4d000c;

    private readonly LoopUnderTest _test = new();
    private MacAddress _mac = new(0x0200_0000_0002);
    private uint _sequence;
    private uint _numbers = 1;      // from one beat that is heard to the next

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData(RedundancyProtocol.Vrrp2)]
    [InlineData(RedundancyProtocol.Vrrp3)]
    [InlineData(RedundancyProtocol.Carp)]
    public void Successor_of_a_dead_machine_does_not_wait_for_its_adverts(RedundancyProtocol protocol)
    {
        Follow(protocol);
        _test.Answers = _ => false;
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Reported();
        var step = _test.Transitions.Last();
        Assert.Equal(TransitionCause.MachineDied, step.Trigger);
        Assert.InRange(step.Detect!.Value, TimeSpan.FromMilliseconds(30), TimeSpan.FromMilliseconds(2500));     // the protocol's own wait is 3 s
    }

    [Fact]
    public void Question_whether_the_owner_lives_goes_to_its_machine_alone()
    {
        Follow(RedundancyProtocol.Carp);
        _test.Vips.Suspect("web");
        Assert.True(EthernetHeader.TryRead(_test.LastAdvert, out var ethernet));
        Assert.Equal(new MacAddress(0x0200_0000_0002), ethernet.Destination);
        Assert.Equal(DropReason.None, AdvertPacket.TryRead(_test.LastAdvert, out var packet));
        Assert.True(packet.IsMulticast);
    }

    [Fact]
    public void Owner_whose_kernel_answers_keeps_its_addresses_for_as_long_as_without_beats()
    {
        Follow(RedundancyProtocol.Vrrp3);
        _test.PassUntil(() => _test.Link.Peers[0].State.Phase == PeerPhase.Stalled);
        Assert.Equal((VipState.Backup, Haste.None), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.Haste));
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        _test.Reported();
        Assert.Equal(TransitionCause.MasterNoResponse, _test.Transitions.Last().Trigger);
    }

    [Fact]
    public void Node_whose_connections_have_closed_has_less_time_to_beat()
    {
        Follow(RedundancyProtocol.Vrrp3);
        _test.Loop.SuspectNode((WireAddress)0x0a4d0063);
        Assert.Equal(0, _test.Link.Peers[0].State.ClosedAt);

        _test.Loop.SuspectNode((WireAddress)Peer);

        var peer = _test.Link.Peers[0].State;
        Assert.Equal(Math.Max(peer.ClosedAt, peer.HeardAt + PeerRules.ShortestPatience * 4 / 5), peer.Due);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Process_that_has_ended_is_succeeded_without_its_adverts(bool isClosedFirst)
    {
        Follow(RedundancyProtocol.Vrrp3);
        _test.Loop.Add(new PeerNews.Observer(_ => { }));
        if (isClosedFirst)
            _test.Loop.SuspectNode((WireAddress)Peer);
        _test.PassUntil(() => _test.Link.Peers[0].State.Phase == PeerPhase.Stalled);
        if (!isClosedFirst)
            _test.Loop.SuspectNode((WireAddress)Peer);

        Assert.Equal([IPAddress.Parse("10.77.0.12")], _test.Ended);
        Assert.Equal(Haste.Suspecting, _test.Link.ByVrid[51]!.State.Haste);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
    }

    [Theory]
    [InlineData("another cluster", Peer)]
    [InlineData("test", 0x0a4d0063)]
    public void Beat_of_a_stranger_neither_keeps_nor_kills_the_owner(string cluster, uint address)
    {
        _test.Answers = arp => arp.TargetIp == address;
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.Hear(200, interval: 4000);
        HearBeats(cluster, address, () => _test.Link.Peers.All(peer => peer.State.Phase == PeerPhase.Beating));
        _test.Answers = _ => false;
        _test.PassUntil(() => _test.Link.Peers.All(peer => peer.State.Phase == PeerPhase.Dead));
        Assert.Equal((VipState.Backup, Haste.None), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.Haste));
    }

    [Fact]
    public void Node_beats_as_often_however_many_addresses_there_are()
    {
        for (byte id = 1; id <= 50; id++)
            _test.Vips.Open(Vip($"v{id}", id, $"10.77.0.{100 + id}"), 100, _test.Link);
        var start = System.Diagnostics.Stopwatch.StartNew();
        _test.PassUntil(() => _test.BeatReceivers.Count >= 20);
        Assert.InRange(start.Elapsed, 10 * TimeSpan.FromMicroseconds(PeerRules.BeatInterval), TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void Beats_go_to_the_only_other_node_and_now_and_then_to_all()
    {
        Follow(RedundancyProtocol.Carp);
        _test.BeatReceivers.Clear();
        HearBeats("test", Peer, () => _test.BeatReceivers.Count >= 40);
        Assert.InRange(_test.BeatReceivers.Count(receiver => receiver == Beat.Group), 2, 4);
        Assert.All(_test.BeatReceivers, receiver => Assert.True(receiver == _mac || receiver == Beat.Group));

        _mac = new MacAddress(0x0200_0000_0003);
        HearBeats("test", Peer + 1, () => _test.Link.Peers.Count == 2);
        _test.BeatReceivers.Clear();
        _test.PassUntil(() => _test.BeatReceivers.Count >= 20);
        Assert.All(_test.BeatReceivers, receiver => Assert.Equal(Beat.Group, receiver));
    }

    [Fact]
    public void Node_with_another_network_card_is_asked_there()
    {
        Follow(RedundancyProtocol.Vrrp3);
        _mac = new MacAddress(0x0200_0000_0003);
        HearBeats("test", Peer, () => _test.Link.Peers[0].State.Phase == PeerPhase.Beating);
        Assert.Equal([_mac], _test.Link.Peers.Select(peer => peer.Mac));
    }

    [Fact]
    public void Dead_nodes_make_room_for_new_ones()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        for (uint i = 0; i < 130; i++)
        {
            _mac = new MacAddress(0x0200_0000_0100UL + i);
            HearBeats("test", 0x0a4d0100 + i, () => true);
            _test.Link.Peers[^1].State = _test.Link.Peers[^1].State with { Phase = PeerPhase.Dead };
        }

        Assert.Contains(_test.Link.Peers, peer => peer.Addresses[0] == 0x0a4d0100 + 129);
    }

    /// <summary>One that ARP does not reach, as without IPv4, may die unnoticed.</summary>
    [Fact]
    public void Life_of_a_node_that_was_never_asked_is_not_vouched_for()
    {
        var phases = new ConcurrentQueue<PeerPhase>();
        var isReached = false;
        _test.Answers = _ => isReached;
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.Loop.Add(new PeerNews.Observer(life => phases.Enqueue(life.Phase)));
        HearBeats("test", Peer, () => _test.Link.Peers.Count == 1);
        isReached = true;
        HearBeats("test", Peer, () => _test.Link.Peers[0].State.Phase == PeerPhase.Beating);
        _test.Link.HasCarrier = false;
        _test.PassUntil(() => _test.Link.Peers.Count == 0);
        _test.Reported();
        Assert.Equal([PeerPhase.Unproven, PeerPhase.Beating, PeerPhase.Unproven], phases);
    }

    [Fact]
    public void Node_beats_whenever_it_must_look_whether_another_lives()
    {
        Follow(RedundancyProtocol.Carp);
        var sent = 0;
        _test.PassUntil(() =>
        {
            if (_test.Link.Peers[0].State.Phase != PeerPhase.Beating)
                return true;
            sent = _test.BeatReceivers.Count;
            return false;
        });
        Assert.Equal(sent + 1, _test.BeatReceivers.Count);
    }

    [Theory]
    [InlineData(1, false, 1, 50)]
    [InlineData(2, false, 1, 5)]
    [InlineData(1, true, 1, 5)]
    [InlineData(1, false, 2, 5)]
    public void Adverts_come_seldom_only_where_every_other_node_is_heard_well(int others, bool isStrangerThere, uint numbers, int centiseconds)
    {
        _numbers = numbers;
        _test.Answers = _ => true;
        _test.Loop.Calm.Others = others;
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromMilliseconds(50), CalmInterval = TimeSpan.FromMilliseconds(500) }, 100, _test.Link);
        _test.PassUntil(() => _test.StateOf(51) == VipState.Master);
        var (start, judged) = (_test.BeatReceivers.Count, 150);
        HearBeats("test", Peer, () =>
        {
            if (isStrangerThere)
                _test.Hear(50, source: (WireAddress)0x0a4d0063, interval: 5);
            return _test.BeatReceivers.Count > start + judged;
        });
        Assert.Equal(DropReason.None, VrrpAdvert.TryRead(_test.LastAdvert, out var advert));
        Assert.Equal(centiseconds, advert.IntervalCentiseconds);
    }

    [Theory]
    [InlineData(Peer, false)]
    [InlineData(0x0a4d0063, true)]
    public void Owner_without_beats_is_told_to_be_no_node(uint owner, bool isForeign)
    {
        _test.Answers = _ => true;
        _test.Vips.Open(Vip() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.Hear(200, source: (WireAddress)owner, interval: 4000);
        var start = _test.BeatReceivers.Count;
        HearBeats("test", Peer, () => _test.BeatReceivers.Count > start + 100);
        _test.Reported();
        Assert.Equal(isForeign ? new ForeignMaster(IPAddress.Parse("10.77.0.99"), RedundancyProtocol.Vrrp3, 200) : null, _test.Transitions.Last().Foreign);
    }

    [Fact]
    public void Node_that_begins_to_listen_asks_who_is_master()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        var calls = _test.Calls;
        _test.Vips.Open(Vip("www", 52, "10.77.0.102"), 100, _test.Link);
        _test.PassUntil(() => _test.Calls != calls);
    }

    /// <summary>A Backup of a node that beats, and whose kernel answers.</summary>
    private void Follow(RedundancyProtocol protocol)
    {
        _test.Answers = arp => arp.TargetIp == Peer;
        var vip = protocol == RedundancyProtocol.Carp ? CarpVip() : Vip() with { Protocol = protocol, AdvertInterval = TimeSpan.FromSeconds(1) };
        _test.Vips.Open(vip, 100, _test.Link);
        if (protocol == RedundancyProtocol.Carp)
            _test.HearCarp(1, 0);
        else if (protocol == RedundancyProtocol.Vrrp3)
            _test.Hear(200);
        else
            HearVrrp2();
        HearBeats("test", Peer, () => _test.Link.Peers is [{ State.Phase: PeerPhase.Beating }]);
    }

    private void HearVrrp2()
    {
        var frame = new byte[Vrrp2Advert.FrameSize(1)];
        Vrrp2Advert.Write(frame, AdvertPath.ToGroup(default, Peer), 51, 200, 1, [10, 77, 0, 101], []);
        _test.Link.Take(frame);
        _test.Loop.Pass();
    }

    private void HearBeats(string cluster, uint address, Func<bool> condition) => _test.PassUntil(() =>
    {
        var frame = new byte[Beat.LongestFrame];
        var length = Beat.Write(frame, _mac, PeerWatch.IdOf(cluster), 7, [address]);
        Beat.Renew(frame, _sequence += _numbers, 0, Beat.Group);
        _test.ToHear.Enqueue(frame[..length]);
        _test.Loop.Pass();
        return _test.ToHear.Count == 0 && condition();
    });
}
