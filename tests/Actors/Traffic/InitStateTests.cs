using Akka.Actor;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

/// <summary>Which servers get sessions before their first check.</summary>
public sealed class InitStateTests : ActorTest
{
    [Theory]
    [InlineData(InitState.Auto, false, "s1 s2", "s2")]
    [InlineData(InitState.Auto, true, "", "s2")]
    [InlineData(InitState.Down, false, "", "s2")]
    [InlineData(InitState.FullyDown, false, "", "s2")]
    [InlineData(InitState.Up, true, "s1 s2", "s1 s2")]
    [InlineData(InitState.FullyUp, false, "s1 s2", "s1 s2")]
    public void Init_state_determines_whether_a_server_gets_traffic_before_its_first_check(
        InitState state, bool endsSessions, string atStart, string whenOtherIsUp)
    {
        var health = ServerHealthSettings.None with { InitState = state, ShutdownSessions = endsSessions };
        var backend = StartBackend(server => server with { Health = health });
        Assert.Equal(atStart, NextPool());

        backend.Tell(Checked("s2", HealthState.Up));

        Assert.Equal(whenOtherIsUp, NextPool());
    }

    [Theory]
    [InlineData(InitState.Auto, "s1")]
    [InlineData(InitState.Down, "")]
    public void Healthy_backup_server_gets_no_traffic_until_the_active_server_has_been_checked(InitState state, string meanwhile)
    {
        var health = ServerHealthSettings.None with { InitState = state };
        var backend = StartBackend(server => server with { Health = health, Backup = server.Name == "s2" });
        NextPool();

        backend.Tell(Checked("s2", HealthState.Up));
        Assert.Equal(meanwhile, NextPool());

        backend.Tell(Checked("s1", HealthState.Down));
        Assert.Equal("s2", NextPool());
    }

    [Theory]
    [InlineData(InitState.Down, ProbeCode.L7OK, HealthState.Up)]
    [InlineData(InitState.FullyDown, ProbeCode.L7OK, HealthState.GoingUp)]
    [InlineData(InitState.Up, ProbeCode.L4CON, HealthState.Down)]
    [InlineData(InitState.FullyUp, ProbeCode.L4CON, HealthState.GoingDown)]
    public void First_check_sets_the_state_unless_init_state_is_fully_up_or_fully_down(
        InitState state, ProbeCode result, HealthState expected)
    {
        var server = Samples.Backend.Servers[0] with { Health = ServerHealthSettings.None with { InitState = state } };
        var backend = Samples.Backend with { Servers = [server], Check = Samples.Check with { Rise = 2, Fall = 2 } };
        Probes.Set("s1", result);

        Start(HealthCheckActor.Props(backend, [new(server, default)], Services.Health));

        Assert.Equal(expected, Expect<HealthMessages.ServerChecked>().State);
    }

    private static HealthMessages.ServerChecked Checked(string server, HealthState state) =>
        new("app", server, state, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), DateTimeOffset.UnixEpoch);

    private IActorRef StartBackend(Func<ServerSettings, ServerSettings> change) => Start(BackendActor.Props(
        Samples.Backend with { Servers = [.. Samples.Backend.Servers.Select(change)] },
        Samples.Settings("h1", []).Node,
        Services.Traffic));

    private string NextPool()
    {
        Expect<HealthMessages.BackendChanged>();
        return string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name));
    }
}
