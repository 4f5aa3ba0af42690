using Akka.Actor;
using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using static HaActors.Actors.Tests.Traffic.Backends.ServerTransitionTrackerTests;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>The notify programs that server state changes run. They are real processes, so these tests use real time.</summary>
public sealed class ServerNotifyTests : ActorTest
{
    private static readonly ServerSettings S1 = Samples.Backend.Servers[0];

    [Fact]
    public async Task Server_drained_by_its_health_check_keeps_its_sessions_and_gets_no_new_sessions()
    {
        using var folder = new TempFolder();
        var ran = folder.PathOf("ran");
        var backend = StartBackend(
            S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } },
            NotifySettings.None with { Down = ["/usr/bin/touch", ran] });
        PassFirstChecks(backend);

        backend.Tell(CheckResult("s1", HealthState.Draining));

        Assert.Equal("s1", Assert.Single((await PoolAsync(pool => pool.Servers is [{ Name: "s2" }])).BoundOnly).Name);
        backend.Tell(CheckResult("s1", HealthState.Up));
        await PoolAsync(pool => pool.Servers.Length == 2);
        Assert.Empty(DataPlane.KillRequests);
        Assert.False(File.Exists(ran));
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
        PassFirstChecks(backend);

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

        await Poll.UntilAsync(() => File.Exists(log) && File.ReadAllLines(log).Length == 2);
        Assert.Equal(["s1 down", "s2 up"], File.ReadAllLines(log).Order());
        backend.Tell(CheckResult("s1", HealthState.Up));
        await Poll.UntilAsync(() => File.ReadAllLines(log).Length == 3);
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
        PassFirstChecks(backend);

        backend.Tell(CheckResult("s1", HealthState.Down));
        await PoolAsync(pool => pool.Servers.Length == 1);
        backend.Tell(CheckResult("s1", HealthState.Up));

        Assert.Equal("notify-down failed: PROCTOUT timed out after 3000 ms; ended by SIGKILL", Expect<EventMessages.NotifyFailed>().Text);
        await Poll.UntilAsync(() => File.Exists(done));
        await Poll.UntilAsync(() => !IsAlive(File.ReadAllText(child).Trim()));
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
        await Poll.UntilAsync(() => File.Exists(began));
        backend.Tell(CheckResult("s1", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Up);

        await backend.GracefulStop(TestTimeout);
        File.WriteAllText(goOn, "");

        await Poll.UntilAsync(() => File.Exists(log) && File.ReadAllLines(log).Length == 2);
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

        await Poll.UntilAsync(() => File.Exists(ran));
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

    private IActorRef StartBackend(ServerSettings first, NotifySettings notify)
    {
        Start(NotifyActor.Props(Services.Notify, Services.Problems));
        return Start(BackendActor.Props(
            Samples.Backend with { Servers = [first, Samples.Backend.Servers[1]], Notify = notify },
            Samples.Settings("h1", []).Node,
            Services.Traffic));
    }

    // The pool cannot show that the results have been applied, because it starts with all unchecked servers.
    private void PassFirstChecks(IActorRef backend)
    {
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers.All(server => server.State == HealthState.Up));
        Assert.Equal(2, DataPlane.Pools["app"].Servers.Length);
    }

    private async Task<ServerPool> PoolAsync(Func<ServerPool, bool> condition)
    {
        await Poll.UntilAsync(() => DataPlane.Pools.TryGetValue("app", out var pool) && condition(pool));
        return DataPlane.Pools["app"];
    }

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
