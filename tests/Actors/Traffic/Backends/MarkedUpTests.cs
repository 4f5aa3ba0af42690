using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary><c>on-marked-up</c> with the active server s1 and the backup s2.</summary>
public sealed class MarkedUpTests : VirtualTimeTest
{
    private BackendSettings _settings = Samples.Backend;
    private IActorRef _backend = ActorRefs.Nobody;

    private string Closed => string.Join(' ', DataPlane.KillRequests.Select(kill => kill.Which.Server));

    [Theory]
    [InlineData(true, "s2")]
    [InlineData(false, "")]
    public void Return_of_the_active_server_closes_the_sessions_of_the_backup(bool isEnabled, string closed)
    {
        StartBackend(isEnabled);
        Report(0, HealthState.Down);
        Report(0, HealthState.GoingUp);
        Assert.Equal("", Closed);

        Report(0, HealthState.Up);
        Assert.Equal(closed, Closed);
    }

    [Theory]
    [InlineData("drain")]
    [InlineData("maint")]
    public void Server_returns_only_when_it_gets_clients_again(string state)
    {
        StartBackend(isEnabled: true);
        _backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", state, TrafficOverride.AsConfigured, 1, "h1")]));
        Report(0, HealthState.Down);
        Report(0, HealthState.Up);
        Assert.Equal("", Closed);

        _backend.Tell(OverrideTable.Empty);
        Assert.Equal("s2", Closed);
    }

    [Fact]
    public void Reload_closes_nothing()
    {
        StartBackend(isEnabled: true);
        Sys.Stop(_backend);
        StartBackend(isEnabled: true);

        Assert.Equal("", Closed);
    }

    private void StartBackend(bool isEnabled)
    {
        var servers = Samples.Backend.Servers.Select(server =>
            server with { Backup = server.Name == "s2", Health = server.Health with { ShutdownBackupSessions = isEnabled } });
        _settings = Samples.Backend with { Check = Samples.Check, Servers = [.. servers] };
        _backend = Start(BackendActor.Props(_settings, Samples.Settings("h1", []).Node, Services.Traffic));
        Report(0, HealthState.Up);
        Report(1, HealthState.Up);
    }

    private void Report(int index, HealthState state)
    {
        var server = _settings.Servers[index];
        var result = new HealthMessages.ServerChecked("app", server.Name, state, new(ProbeCode.L4OK, "", default), Clock.GetUtcNow());
        Services.HealthStates.Set(server, result);
        _backend.Tell(result);
        Advance(Tick);
    }
}
