using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Relay;
using HaActors.Net.Status;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>The plans that one node of a pair gives its kernel, in virtual time.</summary>
public sealed class ConnectionRelayTests : IDisposable
{
    private const ulong PeerMac = 12;

    private static readonly VipSettings Vip = Samples.Vips(1)[0];
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);
    private static readonly RelayMember Member = new("h2", [new("v1", "v1", PeerMac, PeerMac, "10.77.0.12")], true, false, TimeSpan.Zero);

    private static readonly RelayCluster Pinned = new([Member], [], []) { Pins = RelayCluster.Empty.Pins.Add("v1", "h2") };

    private readonly FakeLan _lan = new();
    private readonly FakeRedundancyEngine _engine;
    private readonly FakeHandover _kernel = new();
    private readonly ManualClock _clock = new();
    private readonly NodeProblems _problems;
    private readonly ConnectionRelay _relay;

    public ConnectionRelayTests()
    {
        _engine = _lan.Join("h1");
        _problems = new NodeProblems(_clock);
        _relay = new ConnectionRelay(_engine, _kernel, _problems, _clock, NullLogger.Instance);
        _relay.Configure([Vip], Grace);
    }

    private RelayPeer Peer => Assert.Single(_kernel.Plan.Links[0].Peers);

    [Theory]
    [InlineData(PeerPhase.Alive, false, false, RelayPeerState.Present)]
    [InlineData(PeerPhase.Stalled, true, false, RelayPeerState.Present)]
    [InlineData(PeerPhase.Stalled, false, false, RelayPeerState.Silent)]
    [InlineData(PeerPhase.Dead, true, false, RelayPeerState.Silent)]
    [InlineData(PeerPhase.Gone, true, false, RelayPeerState.Left)]
    [InlineData(PeerPhase.Gone, true, true, RelayPeerState.Present)]
    [InlineData(null, true, false, RelayPeerState.Present)]
    [InlineData(null, false, false, RelayPeerState.Silent)]
    public void State_of_a_peer_follows_heartbeats_and_reports(PeerPhase? phase, bool isReachable, bool isStopping, RelayPeerState state)
    {
        Report(Member with { IsReachable = isReachable, IsStopping = isStopping });
        if (phase is not null)
            Hear(phase.Value);
        _clock.AdvanceSeconds(NodeList.Margin.TotalSeconds);

        Assert.Equal(state, Peer.State);
    }

    [Fact]
    public void Departure_is_raised_after_the_kernel_has_dropped_the_node()
    {
        List<(string?, RelayPeerState)> departures = [];
        _relay.NodeLeft += node => departures.Add((node.Name, Peer.State));
        Report(Member);
        Hear(PeerPhase.Dead);

        _clock.AdvanceSeconds(4.7);
        _relay.Configure([Vip], Grace);
        Assert.Empty(departures);
        _clock.AdvanceSeconds(0.1);
        Assert.Equal([("h2", RelayPeerState.Left)], departures);
    }

    [Theory]
    [InlineData(PeerPhase.Dead, 0, 1)]
    [InlineData(PeerPhase.Alive, 0, 0)]
    [InlineData(PeerPhase.Gone, 1, 1)]
    public void Idle_clients_wait_longer_for_a_silent_node_unless_it_has_ended(PeerPhase then, int atOnce, int finallyRaised)
    {
        var departures = 0;
        _relay.IdleGrace = TimeSpan.FromSeconds(30);
        _relay.NodeLeft += _ => departures++;
        Report(Member);
        Hear(PeerPhase.Dead);
        _clock.AdvanceSeconds(25);
        Assert.Equal((RelayPeerState.Left, 0), (Peer.State, departures));

        Hear(then);
        _clock.AdvanceSeconds(1);
        Assert.Equal(atOnce, departures);
        _clock.AdvanceSeconds(6);
        Assert.Equal(finallyRaised, departures);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(60)]
    public void Pause_of_this_node_restarts_the_grace_time_of_a_silent_peer(double seconds)
    {
        Report(Member);
        Hear(PeerPhase.Dead);
        _clock.AdvanceSeconds(1);

        _clock.Elapsed += TimeSpan.FromSeconds(seconds);

        _clock.AdvanceSeconds(4.7);
        Assert.Equal(RelayPeerState.Silent, Peer.State);
        _clock.AdvanceSeconds(0.1);
        Assert.Equal(RelayPeerState.Left, Peer.State);
    }

    [Fact]
    public async Task Pause_is_noticed_while_the_kernel_applies_a_plan()
    {
        Report(Member);
        Hear(PeerPhase.Dead);
        _kernel.BlockedCallPrefix = "relay";
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _relay.WhenApplied(applied.SetResult);

        _clock.Elapsed += TimeSpan.FromSeconds(60);
        _kernel.Release();
        await applied.Task;
        _relay.Configure([Vip], Grace);

        Assert.Equal(RelayPeerState.Silent, Peer.State);
    }

    [Fact]
    public void Heartbeats_alone_list_a_node_unless_a_member_does_not_relay()
    {
        Hear(PeerPhase.Alive);
        Assert.Equal(RelayPeerState.Present, Peer.State);

        Report(Member with { Endpoints = [] });
        Assert.Empty(_kernel.Plan.Links[0].Peers);
    }

    [Fact]
    public void Peer_is_addressed_on_the_handover_interface_and_judged_by_the_heartbeats_of_the_vips_interface()
    {
        _relay.Configure([Vip with { HandoverInterface = "peer0" }], Grace);
        Report(Member with { Endpoints = [new("v1", "v1", 99, PeerMac, "")] });
        Hear(PeerPhase.Dead);

        Assert.Equal("peer0", _kernel.Plan.Links[0].Interface);
        Assert.Equal(new RelayPeer(new MacAddress(99), RelayPeerState.Silent), Peer);
    }

    [Fact]
    public void Node_without_peers_holds_nothing()
    {
        _engine.Open(Vip, 100);

        Assert.Empty(_kernel.Plan.Held);
    }

    [Fact]
    public void Previous_owner_holds_the_vip_until_its_connections_have_ended_and_the_provider_has_switched()
    {
        OwnAndRelease();
        _clock.AdvanceSeconds(10);
        Assert.Equal(["v1"], _kernel.Plan.Moved);

        _relay.SetCluster(new RelayCluster([Member], ["v1"], []));
        _kernel.Connections = 0;
        _clock.AdvanceSeconds(10);
        Assert.True(_kernel.Holds("v1"));

        Report(Member);
        _clock.AdvanceSeconds(1);
        Assert.False(_kernel.Holds("v1"));
        Assert.Empty(_kernel.Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Connections_are_reset_at_the_drain_timeout_unless_the_vip_has_returned(bool returns)
    {
        OwnAndRelease();
        _relay.SetCluster(Pinned);
        _clock.AdvanceSeconds(Vip.DrainTimeout.TotalSeconds - 1);
        Assert.Empty(_kernel.Calls);
        if (returns)
            _engine.Open(Vip, 100);
        _clock.AdvanceSeconds(2);

        Assert.Equal(!returns, _kernel.Calls.Contains("abort v1"));
        Assert.Equal(returns, _kernel.Holds("v1"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Move_has_a_deadline_only_if_its_pin_is_new(bool isNew)
    {
        _kernel.Connections = 1;
        _relay.SetCluster(isNew ? Pinned with { Pins = [] } : Pinned);
        _engine.Open(Vip, 100);
        _relay.SetCluster(Pinned);
        _engine.Close("v1", "test");
        _clock.AdvanceSeconds(Vip.DrainTimeout.TotalSeconds + 1);

        Assert.Equal(isNew, _kernel.Calls.Contains("abort v1"));
    }

    [Fact]
    public void Move_that_nobody_ordered_times_out_only_once_the_node_is_drained()
    {
        OwnAndRelease();
        _clock.AdvanceSeconds(Vip.DrainTimeout.TotalSeconds + 1);
        Assert.Empty(_kernel.Calls);

        _relay.SetCluster(new RelayCluster([Member], [], []) { DrainLimit = DrainLimit.All });
        _clock.AdvanceSeconds(Vip.DrainTimeout.TotalSeconds + 1);
        Assert.Contains("abort v1", _kernel.Calls);
    }

    [Theory]
    [InlineData(PeerPhase.Gone, RelayPeerState.Present)]
    [InlineData(PeerPhase.Dead, RelayPeerState.Left)]
    public void Paused_peer_outlasts_its_membership_unless_its_host_is_lost(PeerPhase phase, RelayPeerState state)
    {
        Report(Member with { IsPaused = true, IsStopping = true });
        _relay.SetCluster(RelayCluster.Empty);
        Hear(phase);
        _clock.AdvanceSeconds(60);

        Assert.Equal(state, Peer.State);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Starting_backup_holds_a_vip_only_until_the_sockets_of_an_earlier_process_have_ended(int sockets, bool holds)
    {
        Report(Member);
        _lan.Join("h2").Open(Vip, 200);
        _kernel.Connections = sockets;

        _engine.Open(Vip, 100);
        Assert.Equal(holds, _kernel.Holds("v1"));

        _kernel.Connections = 0;
        _clock.AdvanceSeconds(1);
        Assert.False(_kernel.Holds("v1"));
    }

    [Fact]
    public void Backup_drains_a_vip_that_is_no_longer_spread()
    {
        Report(Member);
        _relay.Configure([Vip with { Spread = VipSpread.Clients }], Grace);
        Assert.False(_kernel.Holds("v1"));

        _relay.Configure([Vip], Grace);
        Assert.True(_kernel.Holds("v1"));
    }

    [Fact]
    public void Vip_that_a_foreign_router_owns_is_not_held()
    {
        OwnAndRelease();
        _relay.SetCluster(new RelayCluster([Member], [], ["v1"]));
        _clock.AdvanceSeconds(1);

        Assert.False(_kernel.Holds("v1"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Address_of_an_address_owner_is_relayed_but_not_held_and_only_a_backup_resets_its_connections(bool isAddressOwner)
    {
        var vip = Vip with { AddressOwner = true, IsAddressOwner = isAddressOwner };
        _relay.Configure([vip], Grace);
        Report(Member);
        _engine.Open(vip, 100);
        Assert.Equal(vip, Assert.Single(_kernel.Plan.Links[0].Vips));
        Assert.False(_kernel.Holds("v1"));

        _engine.Close("v1", "test");

        Assert.False(_kernel.Holds("v1"));
        Assert.Equal(!isAddressOwner, _kernel.Calls.Contains("abort v1"));
    }

    [Fact]
    public void Vip_that_cannot_be_held_is_reported_and_its_connections_are_reset()
    {
        _kernel.HoldError = "read-only";
        OwnAndRelease();
        _clock.AdvanceSeconds(1);

        Assert.Contains("read-only", Assert.Single(_problems.Current).Text);
        Assert.Equal(["abort v1"], _kernel.Calls);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("v1", false)]
    public void Owner_stops_asking_a_peer_after_two_reports_without_the_vip(string held, bool isSole)
    {
        Report(Member);
        _engine.Open(Vip, 100);

        ReportLater(held);
        Assert.Empty(_kernel.Plan.Sole);
        ReportLater(held);

        Assert.Equal(isSole, _kernel.Plan.Sole.Contains("v1"));
    }

    [Fact]
    public void Sole_owner_asks_again_after_a_contest_or_the_return_of_a_peer_but_not_while_it_is_silent()
    {
        Report(Member);
        _engine.Open(Vip, 100);
        ReportLater();
        ReportLater();

        _relay.OnContested();
        Assert.Empty(_kernel.Plan.Sole);
        Hear(PeerPhase.Dead);
        Assert.Equal(["v1"], _kernel.Plan.Sole);
        Hear(PeerPhase.Alive);
        Assert.Empty(_kernel.Plan.Sole);
    }

    [Fact]
    public void Peer_that_a_third_node_hears_gets_its_grace_time_only_when_that_ends()
    {
        var third = new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Alive) { Interface = Vip.Interface, Mac = new(13) };
        _engine.NodeWatcher!(third with { Hears = [new MacAddress(PeerMac)] });
        Hear(PeerPhase.Dead);
        _clock.AdvanceSeconds(60);
        Assert.Equal(RelayPeerState.Indirect, _kernel.Plan.Links[0].Peers[0].State);

        _engine.NodeWatcher(third);
        _clock.AdvanceSeconds(3.2);
        Assert.Equal(RelayPeerState.Silent, _kernel.Plan.Links[0].Peers[0].State);
        _clock.AdvanceSeconds(0.1);
        Assert.Equal(RelayPeerState.Left, _kernel.Plan.Links[0].Peers[0].State);
    }

    [Theory]
    [InlineData(8, false)]
    [InlineData(12, true)]
    public void Probes_that_a_starting_peer_has_missed_cost_no_connection(int seconds, bool isReported)
    {
        _kernel.DoPeersReturnProbes = false;
        Report(Member);
        _clock.AdvanceSeconds(seconds);
        Assert.Equal(isReported, _problems.Current.Any());

        Hear(PeerPhase.Alive);
        Assert.Equal(RelayPeerState.Present, Peer.State);
        Assert.Empty(_problems.Current);
        _kernel.Connections = 1;
        _engine.Open(Vip, 100);
        _engine.Close("v1", "test");
        Assert.Empty(_kernel.Calls);
    }

    [Fact]
    public void Peer_that_returns_no_probes_is_reported_and_not_asked_until_one_returns()
    {
        _kernel.DoPeersReturnProbes = false;
        Report(Member);
        Hear(PeerPhase.Alive);
        _clock.AdvanceSeconds(2);
        Assert.Empty(_problems.Current);

        _clock.AdvanceSeconds(2);
        Assert.Equal(RelayPeerState.Left, Peer.State);
        Assert.Contains("filters source addresses", Assert.Single(_problems.Current).Text);
        Assert.Equal(new RelayProof([], [Member.Name], IsBlocked: true), _engine.RelayProofs["v1"]);
        _kernel.Connections = 1;
        _engine.Open(Vip, 100);
        _engine.Close("v1", "test");
        Assert.Equal(["abort v1"], _kernel.Calls);

        _kernel.DoPeersReturnProbes = true;
        _clock.AdvanceSeconds(10);
        Assert.Equal(RelayPeerState.Present, Peer.State);
        Assert.Empty(_problems.Current);
        Assert.Equal(new RelayProof([Peer.Mac], [], IsBlocked: false), _engine.RelayProofs["v1"]);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Connection_that_opens_after_the_last_count_resumes_the_drain(int lateConnections, bool isHeld)
    {
        OwnAndRelease();
        _kernel.Connections = 0;
        _relay.Changed += () => _kernel.Connections = _relay.Draining.IsEmpty ? lateConnections : _kernel.Connections;

        _clock.AdvanceSeconds(3);

        Assert.Equal((lateConnections, isHeld), (_kernel.Connections, _kernel.Holds("v1")));
    }

    public void Dispose() => _relay.Dispose();

    private void ReportLater(params string[] vips)
    {
        _clock.AdvanceSeconds(1);
        Report(Member with { ReportedAt = _clock.GetElapsedTime(0), Vips = [.. vips] });
    }

    private void OwnAndRelease()
    {
        Report(Member);
        _kernel.Connections = 1;
        _engine.Open(Vip, 100);
        Assert.True(_kernel.Holds("v1"));
        _engine.Close("v1", "test");
    }

    private void Report(RelayMember member) => _relay.SetCluster(new RelayCluster([member], [], []));

    private void Hear(PeerPhase phase) =>
        _engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.12")], phase) { Interface = Vip.Interface, Mac = new(PeerMac) });
}
