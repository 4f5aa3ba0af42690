using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Tests that check results reach <see cref="ReserveServers"/>, and its pool the data plane.</summary>
public sealed class ReservePoolTests : ActorTest
{
    [Theory]
    [InlineData(ProbeCode.L4CON, 0, 1, true)]
    [InlineData(ProbeCode.L7STS, 1, 0, false)]
    public void Refusing_server_is_awaited_and_an_unhealthy_one_fails_open(ProbeCode code, int usable, int restarting, bool isFailed)
    {
        var settings = Samples.Backend with
        {
            Servers = [Samples.Backend.Servers[0]],
            Check = Samples.Check with { Probe = new TcpProbeSettings() },
            Balancing = new BalanceSettings { Failover = new(RetriesConnections: true, RepeatsRequests: true), FailOpen = true },
        };
        var backend = Start(BackendActor.Props(settings, Samples.Settings("h1", []).Node, Services.Traffic));
        Expect<HealthMessages.BackendChanged>();

        var result = new ProbeResult(code, "", TimeSpan.Zero);
        backend.Tell(new HealthMessages.ServerChecked("app", "s1", HealthState.Down, result, DateTimeOffset.UnixEpoch));

        Assert.Equal(isFailed, Expect<HealthMessages.BackendChanged>().Failed);
        var pool = DataPlane.Pools["app"];
        Assert.Equal((usable, restarting), (pool.Servers.Length, pool.Restarting.Length));
    }
}
