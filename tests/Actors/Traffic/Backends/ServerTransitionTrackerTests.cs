using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>The effects of server state changes on sessions and weights, and the effects of agent replies.</summary>
public sealed class ServerTransitionTrackerTests : VirtualTimeTest
{
    private static readonly ServerSettings S1 = Samples.Backend.Servers[0];

    [Fact]
    public void Sessions_of_a_server_that_goes_down_are_closed_if_so_configured()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        AwaitPool(pool => pool.Servers.Length == 2);

        backend.Tell(CheckResult("s2", HealthState.Down));
        backend.Tell(CheckResult("s1", HealthState.Down));

        Until(() => !DataPlane.KillRequests.IsEmpty);
        Assert.Equal((new SessionFilter(Backend: "app", Server: "s1"), SessionOutcome.ServerDown), Assert.Single(DataPlane.KillRequests));
    }

    [Theory]
    [InlineData("maint", true, 1)]
    [InlineData("maint", false, 0)]
    [InlineData("drain", true, 0)]
    public void Maintenance_closes_sessions_once_if_so_configured(string state, bool shutsDown, int closes)
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = shutsDown } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", state, TrafficOverride.AsConfigured, 1, "h1")]));
        backend.Tell(CheckResult("s2", HealthState.Up));
        AwaitPool(pool => pool.Servers is [{ Name: "s2" }]);

        Assert.Equal(Enumerable.Repeat("s1", closes), DataPlane.KillRequests.Select(kill => kill.Which.Server));
    }

    [Fact]
    public void Existing_sessions_of_a_server_are_closed_when_its_first_health_check_fails()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { ShutdownSessions = true } });
        backend.Tell(CheckResult("s1", HealthState.Down));
        backend.Tell(CheckResult("s2", HealthState.Up));

        Until(() => !DataPlane.KillRequests.IsEmpty);
        Assert.Equal((new SessionFilter(Backend: "app", Server: "s1"), SessionOutcome.ServerDown), Assert.Single(DataPlane.KillRequests));
    }

    [Fact]
    public void Slow_start_ramps_up_the_weight_after_a_server_recovers()
    {
        var backend = StartBackend(S1 with { Health = ServerHealthSettings.None with { SlowStart = TimeSpan.FromSeconds(2) } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        Assert.Equal(100, AwaitPool(pool => pool.Servers.Length == 2).Servers[0].Weight);
        backend.Tell(CheckResult("s1", HealthState.Down));
        AwaitPool(pool => pool.Servers.Length == 1);

        var before = DataPlane.AllPools.Count;
        backend.Tell(CheckResult("s1", HealthState.Up));

        Assert.InRange(AwaitFirstPool(before).Servers[0].Weight, 10, 99);
        AwaitPool(pool => pool.Servers[0].Weight == 100);
    }

    [Fact]
    public void Slow_start_ramps_up_weight_and_maxconn_after_maintenance()
    {
        var backend =
            StartBackend(S1 with { MaxConnections = 50, Health = ServerHealthSettings.None with { SlowStart = TimeSpan.FromSeconds(2) } });
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        AwaitPool(pool => pool.Servers.Length == 2);
        backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", "maint", TrafficOverride.AsConfigured, 1, "h1")]));
        AwaitPool(pool => pool.Servers.Length == 1);

        var before = DataPlane.AllPools.Count;
        backend.Tell(OverrideTable.Empty);

        var s1 = AwaitFirstPool(before).Servers[0];
        Assert.InRange(s1.Weight, 10, 99);
        Assert.InRange(s1.MaxConnections, 5, 49);
        AwaitPool(pool => pool.Servers[0] is { Weight: 100, MaxConnections: 50 });
    }

    [Fact]
    public void Agent_can_mark_a_server_down_drain_it_and_set_its_weight()
    {
        var backend = StartBackend(S1);
        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(CheckResult("s2", HealthState.Up));
        AwaitPool(pool => pool.Servers.Length == 2);

        backend.Tell(AgentReply("50% maxconn:7"));
        var s1 = AwaitPool(pool => pool.Servers is [{ Weight: 50 }, _]).Servers[0];
        Assert.Equal(50, s1.Weight);
        backend.Tell(AgentReply("down#upgrade"));
        AwaitPool(pool => pool.Servers is [{ Name: "s2" }]);
        Assert.Equal(
            "agent: down: upgrade",
            Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == HealthState.Down).Servers[0].Last.Detail);
        backend.Tell(AgentReply("up drain"));
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0] is { State: HealthState.Up, Admin: AdminState.Drain });
        backend.Tell(AgentReply("ready"));

        AwaitPool(pool => pool.Servers.Length == 2);
    }

    [Fact]
    public void Last_state_change_time_is_updated_when_an_agent_reply_changes_the_server_state()
    {
        var backend = StartBackend(S1);
        backend.Tell(CheckResult("s1", HealthState.Up));
        Assert.Equal(DateTimeOffset.UnixEpoch, SinceOf(HealthState.Up));

        Advance(TimeSpan.FromSeconds(1));
        var before = Services.Time.GetUtcNow();
        Services.HealthStates.Agents.Set("app", S1, AgentState.Initial.ApplyReply("down"));
        backend.Tell(AgentReply("down"));
        var down = SinceOf(HealthState.Down);
        Assert.True(down >= before);
        // It is down already, and a reload changes nothing.
        backend.Tell(CheckResult("s1", HealthState.Down) with { Since = before.AddHours(1) });
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].Last.Code == ProbeCode.L7STS);
        Sys.Stop(backend);
        Advance(TimeSpan.FromSeconds(1));
        backend = StartBackend(S1);
        Assert.Equal(down, SinceOf(HealthState.Down));

        backend.Tell(CheckResult("s1", HealthState.Up));
        backend.Tell(AgentReply("up"));
        Assert.True(SinceOf(HealthState.Up) >= down);
    }

    private IActorRef StartBackend(ServerSettings first) => Start(BackendActor.Props(
        Samples.Backend with { Servers = [first, Samples.Backend.Servers[1]] }, Samples.Settings("h1", []).Node, Services.Traffic));

    private ServerPool AwaitPool(Func<ServerPool, bool> condition)
    {
        Until(() => DataPlane.Pools.TryGetValue("app", out var pool) && condition(pool));
        return DataPlane.Pools["app"];
    }

    /// <summary>Returns the first pool with both servers after skipping the given number of pools.</summary>
    private ServerPool AwaitFirstPool(int after)
    {
        ServerPool? first = null;
        Until(() => (first = DataPlane.AllPools.Skip(after).FirstOrDefault(pool => pool.Servers.Length == 2)) is not null);
        return first!;
    }

    private DateTimeOffset SinceOf(HealthState state) =>
        Expect<HealthMessages.BackendChanged>(changed => changed.Servers[0].State == state).Servers[0].Since;

    private static HealthMessages.AgentStateChanged AgentReply(string line) => new("app", "s1", AgentState.Initial.ApplyReply(line));

    internal static HealthMessages.ServerChecked CheckResult(string server, HealthState state) => new(
        "app",
        server,
        state,
        new ProbeResult(state == HealthState.Up ? ProbeCode.L4OK : ProbeCode.L7STS, "told", TimeSpan.Zero),
        DateTimeOffset.UnixEpoch);
}
