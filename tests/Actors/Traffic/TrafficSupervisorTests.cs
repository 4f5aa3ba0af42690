using System.Net;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

public sealed class TrafficSupervisorTests : VirtualTimeTest
{
    [Fact]
    public void Configured_frontend_is_opened_at_startup_after_its_backend_has_a_pool()
    {
        Start(Traffic());

        Expect<TrafficMessages.ListenersPending>();
        Assert.Empty(Expect<TrafficMessages.ListenersReady>().Failures);
        Assert.Equal("www", Assert.Single(DataPlane.Frontends).Key);
        Assert.False(DataPlane.HasOpenedWithoutPool);
    }

    [Fact]
    public void Listen_failure_is_reported_with_its_message()
    {
        DataPlane.ListenError = new ListenException("0.0.0.0:80 is in use", 98);

        Start(Traffic());

        Assert.Equal("0.0.0.0:80 is in use", Assert.Single(Expect<TrafficMessages.ListenersReady>().Failures));
    }

    [Fact]
    public void Frontend_that_is_already_drained_at_startup_is_reported_as_closed()
    {
        Services.Overrides.Last = Drained(true);

        Start(Traffic());

        var frontend = Assert.Single(Expect<TrafficMessages.AllCountersRead>().Counters.Frontends);
        Assert.Equal(("www", false), (frontend.Frontend, frontend.IsOpen));
    }

    [Fact]
    public void Frontend_that_fails_to_reopen_after_a_drain_is_retried()
    {
        var traffic = Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();
        traffic.Tell(Drained(true));
        Until(() => DataPlane.Frontends.IsEmpty);

        DataPlane.ListenError = new ListenException("0.0.0.0:80 is in use", 98);
        traffic.Tell(Drained(false));
        Assert.Equal("cannot listen: 0.0.0.0:80 is in use", Expect<TrafficMessages.FrontendWarning>().Text);

        DataPlane.ListenError = null;
        Assert.Equal("is listening again", Expect<TrafficMessages.FrontendWarning>().Text);
        Assert.Equal("www", Assert.Single(DataPlane.Frontends).Key);
    }

    [Fact]
    public void Pool_is_updated_when_health_check_results_change()
    {
        var traffic = Start(Traffic());
        traffic.Tell(Checked("s1", HealthState.Up));
        Assert.Equal("s1", Assert.Single((Pool(pool => pool.Servers.Length == 1)).Servers).Name);
        Assert.False(Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up).Failed);
        traffic.Tell(Checked("s1", HealthState.Down));
        traffic.Tell(Checked("s2", HealthState.Down));

        Expect<HealthMessages.BackendChanged>(changed => changed.Failed);
        Assert.Empty(DataPlane.Pools["app"].Servers);
    }

    [Fact]
    public void Previous_pool_stays_active_after_an_actor_system_restart_until_its_servers_are_checked()
    {
        var former =
            new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", new IPEndPoint(IPAddress.Loopback, 80), 100)]);
        DataPlane.Apply(ProxyConfiguration.Empty with { Frontends = [Samples.Frontend], Pools = [KeyValuePair.Create("app", former)] });
        var traffic = Start(Traffic());

        traffic.Tell(Checked("s2", HealthState.Down));
        Assert.False(Expect<HealthMessages.BackendChanged>(changed => changed.Servers[1].State == HealthState.Down).Failed);
        Assert.Equal(former, DataPlane.Pools["app"]);

        traffic.Tell(Checked("s1", HealthState.Down));
        Expect<HealthMessages.BackendChanged>(changed => changed.Failed);
        Assert.Empty(DataPlane.Pools["app"].Servers);
    }

    [Fact]
    public void Unchecked_servers_receive_clients_at_startup()
    {
        var traffic = Start(Traffic());
        Pool(pool => pool.Servers.Length == 2);
        traffic.Tell(Checked("s1", HealthState.Down));
        Assert.Equal("s2", Assert.Single((Pool(pool => pool.Servers.Length == 1)).Servers).Name);

        traffic.Tell(Checked("s2", HealthState.Down));

        Pool(pool => pool.Servers.IsEmpty);
    }

    [Fact]
    public void Disabled_server_gets_traffic_once_an_operator_enables_it()
    {
        var servers = Samples.Backend.Servers;
        var prepared = Samples.Backend with { Check = null, Servers = [servers[0], servers[1] with { Disabled = true }] };
        var traffic = Start(TrafficSupervisor.Props(Samples.Settings("h1", []) with { Backends = [prepared] }, Services.Traffic, Timings));

        Assert.Equal("s1", Assert.Single((Pool(pool => !pool.Servers.IsEmpty)).Servers).Name);
        Assert.Equal(AdminState.Maint, Expect<HealthMessages.BackendChanged>().Servers[1].Admin);
        traffic.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s2", "ready", TrafficOverride.AsConfigured, 1, "h1")]));

        Pool(pool => pool.Servers.Length == 2);
    }

    [Fact]
    public void Tracking_server_inherits_the_admin_and_agent_state_of_the_tracked_one()
    {
        var trackers = Samples.Backend with { Name = "app-tls", Check = null, Servers = [.. Samples.Backend.Servers.Select(Tracking)] };
        var traffic = Start(
            TrafficSupervisor.Props(Samples.Settings("h1", []) with { Backends = [Samples.Backend, trackers] }, Services.Traffic, Timings));
        traffic.Tell(Checked("s1", HealthState.Up) with { Backend = "app-tls" });
        traffic.Tell(Checked("s2", HealthState.Up) with { Backend = "app-tls" });
        Pool(pool => pool.Servers.Length == 2, "app-tls");

        traffic.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", "maint", TrafficOverride.AsConfigured, 1, "h1")]));
        Assert.Empty((Pool(pool => pool.Servers is [{ Name: "s2" }], "app-tls")).BoundOnly);
        traffic.Tell(OverrideTable.Empty);
        Pool(pool => pool.Servers.Length == 2, "app-tls");

        traffic.Tell(new HealthMessages.AgentStateChanged("app", "s2", AgentState.Initial.ApplyReply("drain")));
        Assert.Equal("s2", Assert.Single((Pool(pool => pool.Servers is [{ Name: "s1" }], "app-tls")).BoundOnly).Name);
        traffic.Tell(new HealthMessages.AgentStateChanged("app", "s2", AgentState.Initial.ApplyReply("ready 50% down")));
        Assert.Empty((Pool(pool => pool.BoundOnly.IsEmpty, "app-tls")).BoundOnly);

        static ServerSettings Tracking(ServerSettings server) =>
            server with
            {
                Health =
                    ServerHealthSettings.None with { Track = [new ServerName("elsewhere", "none"), new ServerName("app", server.Name)] },
            };
    }

    [Fact]
    public void Path_of_a_site_inherits_the_admin_state_and_weight_of_its_pool()
    {
        var path = Samples.Backend with { Name = "path", Check = null, SharesServersOf = "app" };
        var traffic = Start(
            TrafficSupervisor.Props(Samples.Settings("h1", []) with { Backends = [Samples.Backend, path] }, Services.Traffic, Timings));
        Pool(pool => pool.Servers.Length == 2, "path");

        traffic.Tell(OverrideTable.Empty.With(
            [new TrafficOverride("app", "s1", "maint", TrafficOverride.AsConfigured, 1, "h1"), new("app", "s2", "ready", 7, 1, "h1")]));

        Assert.Equal(7, Pool(pool => pool.Servers is [{ Name: "s2" }], "path").Servers[0].Weight);
    }

    [Fact]
    public void Session_counters_are_reported_when_they_change()
    {
        DataPlane.Servers = [Counters("s1", sessions: 3, total: 10)];
        Start(Traffic());
        Expect<TrafficMessages.BackendTraffic>(traffic => traffic.Servers[0] is { Sessions: 3, Total: 10 });

        DataPlane.Servers = [Counters("s1", sessions: 3, total: 20)];

        Expect<TrafficMessages.BackendTraffic>(traffic => traffic.Servers[0].Total == 20);
    }

    [Fact]
    public void File_descriptor_shortage_is_reported_once()
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.FullPauses = 1;
        Assert.Equal(
            "clients are waiting: all 300 connection slots are in use, because the process is limited to 1024 file descriptors. "
            + "Raise LimitNOFILE", Expect<TrafficMessages.FrontendWarning>().Text);

        DataPlane.FullPauses = 2;
        DataPlane.Servers = [Counters("s1", sessions: 3, total: 10)];
        Assert.IsType<TrafficMessages.BackendTraffic>(
            Expect<object>(message =>
                message is TrafficMessages.FrontendWarning or TrafficMessages.BackendTraffic { Servers: [{ Total: 10 }, ..] }));
    }

    [Fact]
    public void Full_accept_queue_is_reported()
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.FullQueues = 1;

        Assert.Equal(
            "new connections are dropped: the listen queue is full with 4096 clients (net.core.somaxconn); 0 of maxconn = 2000 are open",
            Expect<TrafficMessages.FrontendWarning>().Text);
    }

    [Fact]
    public void Warning_is_raised_when_clients_that_sent_no_request_are_evicted()
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.Outcomes = [.. Enum.GetValues<SessionOutcome>().Select(outcome => outcome == SessionOutcome.Evicted ? 7L : 0L)];

        Assert.Equal(
            "evicted 7 clients that sent no request, because such clients held half of the 300 connection slots. Add a src conn-cur limit",
            Expect<TrafficMessages.FrontendWarning>().Text);
    }

    [Theory]
    [InlineData(
        12,
        0,
        "possible SYN flood: more connections are half-open than net.core.somaxconn allows; the kernel is sending SYN cookies, 12 so far")]
    [InlineData(
        0,
        3,
        "new connections are dropped, 3 so far: more connections are half-open than net.core.somaxconn allows. "
        + "Set net.ipv4.tcp_syncookies = 1")]
    public void Syn_backlog_overflow_is_reported(int cookies, int drops, string text)
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.Kernel = new ListenQueueCounters(cookies, drops);

        Assert.Equal(new EventMessages.WarningRaised("h1", text), Expect<EventMessages.WarningRaised>());
    }

    [Fact]
    public void Pause_in_accepting_connections_due_to_low_system_resources_is_reported()
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.AcceptPauses = 4;

        Assert.Equal(
            "clients are waiting: the system ran out of file descriptors or memory, 4 times so far. Check fs.file-max, "
            + "fs.epoll.max_user_watches and net.ipv4.tcp_mem",
            Expect<TrafficMessages.FrontendWarning>().Text);
    }

    [Fact]
    public void Low_memory_is_reported_once()
    {
        Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        DataPlane.Memory = new MemoryLoad(950 << 20, 900 << 20);
        Assert.StartsWith("low memory: 950 MB in use (warning threshold 900 MB)", Expect<EventMessages.WarningRaised>().Text);

        DataPlane.Servers = [Counters("s1", sessions: 3, total: 10)];
        Assert.IsType<TrafficMessages.BackendTraffic>(
            Expect<object>(message =>
                message is EventMessages.WarningRaised or TrafficMessages.BackendTraffic { Servers: [{ Total: 10 }, ..] }));
    }

    [Fact]
    public void Drain_completes_when_the_last_session_ends()
    {
        DataPlane.Servers = [Counters("s1", sessions: 1, total: 1)];
        var traffic = Start(Traffic());
        Expect<TrafficMessages.BackendTraffic>(reading => reading.Servers[0].Sessions == 1);

        traffic.Tell(TrafficMessages.StopAccepting.Instance);
        traffic.Tell(new TrafficMessages.DrainSessions(TestTimeout * 2));
        DataPlane.Servers = [Counters("s1", sessions: 0, total: 1)];

        Assert.Equal(0, Expect<TrafficMessages.SessionsDrained>().Killed);
        Assert.Empty(DataPlane.KillRequests);
        Assert.Empty(DataPlane.Frontends);
    }

    [Fact]
    public void Frontends_are_closed_before_a_drain_completes_even_if_their_actors_are_late()
    {
        var traffic = Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();
        var listener = Sys.ActorSelection(traffic.Path / "listener-www");
        listener.Tell(new Identify(null), TestActor);
        ((IInternalActorRef)Expect<ActorIdentity>().Subject).Suspend();

        traffic.Tell(TrafficMessages.StopAccepting.Instance);
        traffic.Tell(new TrafficMessages.DrainSessions(TestTimeout * 2));

        Expect<TrafficMessages.SessionsDrained>();
        Assert.Empty(DataPlane.Frontends);
    }

    [Fact]
    public void Drain_waits_for_clients_that_have_no_server_yet()
    {
        DataPlane.Clients = 1;
        var traffic = Start(Traffic());
        Expect<TrafficMessages.ListenersReady>();

        traffic.Tell(new TrafficMessages.DrainSessions(TestTimeout * 2));
        for (var i = 0; i < 5; i++)
        {
            Assert.IsType<TrafficMessages.NodeTraffic>(
                Expect<object>(message => message is TrafficMessages.NodeTraffic or TrafficMessages.SessionsDrained));
        }

        DataPlane.Clients = 0;
        Assert.Equal(0, Expect<TrafficMessages.SessionsDrained>().Killed);
    }

    [Fact]
    public void Sessions_still_open_at_the_drain_timeout_are_closed()
    {
        DataPlane.Servers = [Counters("s1", sessions: 2, total: 2)];
        DataPlane.Clients = 2;
        var traffic = Start(Traffic());
        Expect<TrafficMessages.BackendTraffic>(reading => reading.Servers[0].Sessions == 2);

        traffic.Tell(new TrafficMessages.DrainSessions(TimeSpan.FromMilliseconds(50)));

        Assert.Equal(2, Expect<TrafficMessages.SessionsDrained>().Killed);
        Assert.Equal((new SessionFilter(Backend: "app"), SessionOutcome.Killed), Assert.Single(DataPlane.KillRequests));
    }

    [Fact]
    public void Idle_backend_is_reported_only_periodically()
    {
        DataPlane.Servers = [Counters("s1", sessions: 0, total: 0)];
        Start(Traffic());
        var (readings, reports) = (0, 0);
        while (readings < 30)
        {
            switch (Expect<INodeMessage>())
            {
                case TrafficMessages.AllCountersRead:
                    readings++;
                    break;
                case TrafficMessages.BackendTraffic:
                    reports++;
                    break;
            }
        }

        Assert.InRange(reports, 2, 3);
    }

    private Props Traffic() => TrafficSupervisor.Props(Samples.Settings("h1", []), Services.Traffic, Timings);

    private ServerPool Pool(Func<ServerPool, bool> condition, string backend = "app")
    {
        Until(() => DataPlane.Pools.TryGetValue(backend, out var pool) && condition(pool));
        return DataPlane.Pools[backend];
    }

    private static OverrideTable Drained(bool isDrained) => OverrideTable.Empty.With(
        [new TrafficOverride("", "www", isDrained ? "drain" : "ready", TrafficOverride.AsConfigured, 1, "h1")]);

    private static HealthMessages.ServerChecked Checked(string server, HealthState state) => new(
        "app", server, state, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), DateTimeOffset.UnixEpoch);

    private static ServerCounters Counters(string server, long sessions, long total) => new("app", server, sessions, total, 0, 0, 0);
}
