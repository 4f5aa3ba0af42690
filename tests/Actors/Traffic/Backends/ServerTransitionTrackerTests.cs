using Akka.Actor;
using HaActors.Actors.Events;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Proxy.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>The effects of server state changes on sessions, weights and notify programs, and the effects of agent replies.</summary>
public sealed class ServerTransitionTrackerTests : ActorTest
{
    private static readonly ServerSettings S1 = Samples.Backend.Servers[0];

    [Fact]
    public async Task Sessions_of_a_server_that_goes_down_are_closed_if_so_configured()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);

        backend.Tell(CheckResult("s2", HealthState.Down));
        backend.Tell(CheckResult("s1", HealthState.Down));

        await UntilAsync(() => !DataPlane.KillRequests.IsEmpty);
        Assert.Equal((new SessionFilter(Backend: "app", Server: "s1"), SessionOutcome.ServerDown), Assert.Single(DataPlane.KillRequests));
    }

    [Fact]
    public async Task Server_drained_by_its_health_check_keeps_its_sessions_and_gets_no_new_sessions()
    {
        using var folder = new TempFolder();
        var ran = folder.PathOf("ran");
        var backend = StartBackend(
            S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } },
            NotifySettings.None with { Down = ["/usr/bin/touch", ran] });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);

        backend.Tell(CheckResult("s1", HealthState.Draining));

        Assert.Equal("s1", Assert.Single((await PoolAsync(pool => pool.Servers is [{ Name: "s2" }])).BoundOnly).Name);
        backend.Tell(CheckResult("s1", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);
        Assert.Empty(DataPlane.KillRequests);
        Assert.False(File.Exists(ran));
    }

    [Fact]
    public async Task Existing_sessions_of_a_server_are_closed_when_its_first_health_check_fails()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } });
        backend.Tell(CheckResult("s1", HealthState.Down));
        backend.Tell(CheckResult("s2", HealthState.Up));

        await UntilAsync(() => !DataPlane.KillRequests.IsEmpty);
        Assert.Equal((new SessionFilter(Backend: "app", Server: "s1"), SessionOutcome.ServerDown), Assert.Single(DataPlane.KillRequests));
    }

    [Fact]
    public async Task Slow_start_ramps_up_the_weight_after_a_server_recovers()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { SlowStart = TimeSpan.FromSeconds(2) } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        Assert.Equal(100, (await PoolAsync(pool => pool.Servers.Length == 2)).Servers[0].Weight);
        backend.Tell(CheckResult("s1", HealthState.Down));
        await PoolAsync(pool => pool.Servers.Length == 1);

        var before = DataPlane.AllPools.Count;
        backend.Tell(CheckResult("s1", HealthState.Up));

        Assert.InRange((await FirstPoolAsync(before)).Servers[0].Weight, 10, 99);
        await PoolAsync(pool => pool.Servers[0].Weight == 100);
    }

    [Fact]
    public async Task Slow_start_ramps_up_weight_and_maxconn_after_maintenance()
    {
        var backend =
            StartBackend(S1 with { MaxConnections = 50, Health = ServerHealthSettings.None with { SlowStart = TimeSpan.FromSeconds(2) } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);
        backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", "maint", TrafficOverride.AsConfigured, 1, "h1")]));
        await PoolAsync(pool => pool.Servers.Length == 1);

        var before = DataPlane.AllPools.Count;
        backend.Tell(OverrideTable.Empty);

        var s1 = (await FirstPoolAsync(before)).Servers[0];
        Assert.InRange(s1.Weight, 10, 99);
        Assert.InRange(s1.MaxConnections, 5, 49);
        await PoolAsync(pool => pool.Servers[0] is { Weight: 100, MaxConnections: 50 });
    }

    [Fact]
    public async Task Agent_can_mark_a_server_down_drain_it_and_set_its_weight()
    {
        var backend = StartBackend(S1);
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);

        backend.Tell(AgentReply("50% maxconn:7"));
        var s1 = (await PoolAsync(pool => pool.Servers is [{ Weight: 50 }, _])).Servers[0];
        Assert.Equal(50, s1.Weight);
        backend.Tell(AgentReply("down#upgrade"));
        await PoolAsync(pool => pool.Servers is [{ Name: "s2" }]);
        Assert.Equal(
            "agent: down: upgrade",
            Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Down).Servers[0].Last.Detail);
        backend.Tell(AgentReply("up drain"));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0] is { State: HealthState.Up, Admin: AdminState.Drain });
        backend.Tell(AgentReply("ready"));

        await PoolAsync(pool => pool.Servers.Length == 2);
    }

    [Fact]
    public async Task Last_state_change_time_is_updated_when_an_agent_reply_changes_the_server_state()
    {
        var backend = StartBackend(S1);
        backend.Tell(CheckResult("s1", HealthState.Up));
        Assert.Equal(DateTimeOffset.UnixEpoch, SinceOf(HealthState.Up));

        var before = Services.Time.GetUtcNow();
        Services.HealthStates.Agents.Set("app", S1, AgentState.Initial.ApplyReply("down"));
        backend.Tell(AgentReply("down"));
        var down = SinceOf(HealthState.Down);
        Assert.True(down >= before);
        // It is down already, and a reload changes nothing.
        backend.Tell(CheckResult("s1", HealthState.Down) with { Since = before.AddHours(1) });
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].Last.Code == ProbeCode.L7STS);
        await backend.GracefulStop(TestTimeout);
        backend = StartBackend(S1);
        Assert.Equal(down, SinceOf(HealthState.Down));

        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(AgentReply("up"));
        Assert.True(SinceOf(HealthState.Up) >= down);
    }

    [Fact]
    public async Task Notify_programs_run_in_order_and_failures_are_reported()
    {
        using var folder = new TempFolder();
        var log = folder.PathOf("log");
        var script = folder.Script(
            $"echo \"$1 $HA_NODE $HA_BACKEND/$HA_SERVER $HA_ADDRESS:$HA_PORT $HA_STATE $HA_CHECK $HA_DETAIL\" >> {log}; "
            + "[ \"$1\" != fails ]");
        var notify = new NotifySettings(["/bin/sh", script, "fails"], ["/bin/sh", script, "well"], TimeSpan.FromSeconds(30));
        var backend = StartBackend(S1, notify);
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);

        backend.Tell(CheckResult("s1", HealthState.Down));
        await PoolAsync(pool => pool.Servers.Length == 1);
        backend.Tell(CheckResult("s1", HealthState.Up));

        Assert.Equal("notify-up failed: PROCERR exit code 1", Expect<EventMessages.NotifyFailed>().Text);
        Assert.Equal(
            ["well h1 app/s1 127.0.0.1:8081 down L7STS told", "fails h1 app/s1 127.0.0.1:8081 up L4OK told"], File.ReadAllLines(log));
    }

    [Fact]
    public async Task Notify_programs_run_on_the_first_check_result_if_so_configured()
    {
        using var folder = new TempFolder();
        var log = folder.PathOf("log");
        var script = folder.Script($"echo \"$HA_SERVER $HA_STATE\" >> {log}");
        var backend =
            StartBackend(S1, new NotifySettings(["/bin/sh", script], ["/bin/sh", script], TimeSpan.FromSeconds(30)) { First = true });

        backend.Tell(CheckResult("s1", HealthState.Down));
        backend.Tell(CheckResult("s2", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));

        await UntilAsync(() => File.Exists(log) && File.ReadAllLines(log).Length == 2);
        Assert.Equal(["s1 down", "s2 up"], File.ReadAllLines(log).Order());
        backend.Tell(CheckResult("s1", HealthState.Up));
        await UntilAsync(() => File.ReadAllLines(log).Length == 3);
        Assert.Equal("s1 up", File.ReadAllLines(log)[2]);
    }

    [Fact]
    public async Task Hung_notify_program_is_killed_with_its_children_and_the_next_one_runs()
    {
        using var folder = new TempFolder();
        var (child, done) = (folder.PathOf("child"), folder.PathOf("done"));
        var hangs = folder.Script($"trap '' INT; sleep 1000 & echo $! > {child}; while :; do sleep 1; done");
        var notify = new NotifySettings(["/usr/bin/touch", done], ["/bin/sh", hangs], TimeSpan.FromSeconds(3));
        var backend = StartBackend(S1, notify);
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);

        backend.Tell(CheckResult("s1", HealthState.Down));
        await PoolAsync(pool => pool.Servers.Length == 1);
        backend.Tell(CheckResult("s1", HealthState.Up));

        Assert.Equal("notify-down failed: PROCTOUT timed out after 3000 ms; ended by SIGKILL", Expect<EventMessages.NotifyFailed>().Text);
        await UntilAsync(() => File.Exists(done));
        await UntilAsync(() => !IsAlive(File.ReadAllText(child).Trim()));
    }

    [Fact]
    public async Task Notify_program_keeps_running_when_a_reload_stops_the_actors()
    {
        using var folder = new TempFolder();
        var (began, goOn, log) = (folder.PathOf("began"), folder.PathOf("go-on"), folder.PathOf("log"));
        var script = folder.Script($"touch {began}; while [ ! -e {goOn} ]; do sleep 0.05; done; echo $HA_STATE >> {log}");
        var backend = StartBackend(S1, new NotifySettings(["/bin/sh", script], ["/bin/sh", script], TimeSpan.FromMinutes(1)));
        backend.Tell(CheckResult("s1", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);
        backend.Tell(CheckResult("s1", HealthState.Down));
        await UntilAsync(() => File.Exists(began));
        backend.Tell(CheckResult("s1", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);

        await backend.GracefulStop(TestTimeout);
        File.WriteAllText(goOn, "");

        await UntilAsync(() => File.Exists(log) && File.ReadAllLines(log).Length == 2);
        Assert.Equal(["down", "up"], File.ReadAllLines(log));
    }

    [Fact]
    public async Task Notify_program_runs_for_a_change_that_occurred_during_a_reload()
    {
        using var folder = new TempFolder();
        var ran = folder.PathOf("ran");
        var notify = NotifySettings.None with { Down = ["/usr/bin/touch", ran] };
        var backend = StartBackend(S1, notify);
        backend.Tell(CheckResult("s1", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);
        await backend.GracefulStop(TestTimeout);
        Services.HealthStates.Set(S1, CheckResult("s1", HealthState.Down));

        StartBackend(S1, notify);

        await UntilAsync(() => File.Exists(ran));
    }

    [Fact]
    public void Missing_notify_program_is_reported()
    {
        var notify = NotifySettings.None with { Down = ["/nonexistent/program"] };
        var backend = StartBackend(S1, notify);
        backend.Tell(CheckResult("s1", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);
        backend.Tell(CheckResult("s1", HealthState.Down));

        Assert.StartsWith("notify-down failed: PROCERR cannot be started: /nonexistent/program", Expect<EventMessages.NotifyFailed>().Text);
    }

    private static bool IsAlive(string process)
    {
        try
        {
            return !File.ReadAllText($"/proc/{process}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private IActorRef StartBackend(ServerSettings first, NotifySettings? notify = null)
    {
        Start(NotifyActor.Props(Services.Notify, Services.Problems));
        return Start(BackendActor.Props(
            Samples.Backend with { Servers = [first, Samples.Backend.Servers[1]], Notify = notify ?? NotifySettings.None },
            Samples.Settings("h1", []).Node,
            Services.Traffic));
    }

    private async Task<ServerPool> PoolAsync(Func<ServerPool, bool> condition)
    {
        await UntilAsync(() => DataPlane.Pools.TryGetValue("app", out var pool) && condition(pool));
        return DataPlane.Pools["app"];
    }

    /// <summary>
    /// Returns the first pool with both servers after skipping the given number of pools, however late the test polls on a busy machine.
    /// </summary>
    private async Task<ServerPool> FirstPoolAsync(int after)
    {
        ServerPool? first = null;
        await UntilAsync(() => (first = DataPlane.AllPools.Skip(after).FirstOrDefault(pool => pool.Servers.Length == 2)) is not null);
        return first!;
    }

    private DateTimeOffset SinceOf(HealthState state) =>
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == state).Servers[0].Since;

    private static HealthMessages.AgentStateChanged AgentReply(string line) => new("app", "s1", AgentState.Initial.ApplyReply(line));

    private static HealthMessages.ServerChecked CheckResult(string server, HealthState state) => new(
        "app",
        server,
        state,
        new ProbeResult(state == HealthState.Up ? ProbeCode.L4OK : ProbeCode.L7STS, "told", TimeSpan.Zero),
        DateTimeOffset.UnixEpoch);

    private sealed class TempFolder : IDisposable
    {
        private readonly string _path = Directory.CreateTempSubdirectory("ha-notify-").FullName;

        public string PathOf(string name) => Path.Combine(_path, name);

        public string Script(string body)
        {
            var file = PathOf("script");
            File.WriteAllText(file, body);
            return file;
        }

        public void Dispose() => Directory.Delete(_path, recursive: true);
    }
}
