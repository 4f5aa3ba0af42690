using Akka.Actor;
using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

/// <summary>A failed server that leaves maintenance or receives an address waits neither for its next check nor for rise.</summary>
public sealed class ReturnedServerTests : ActorTest
{
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);
    private static readonly HealthMessages.ServerReturned Returned = new("app", "s");

    private static readonly NodeConfiguration Settings = Samples.Settings("h1", []) with
    {
        Backends =
        [
            Samples.Backend with
            {
                Check = Samples.Check with { Inter = Never, FastInter = Never, DownInter = Never, Timeout = TestTimeout, Rise = 5 },
                Servers = [new ServerSettings("s", "web.example", 80, 100, false) { Disabled = true }],
            },
        ],
    };

    [Theory]
    [InlineData(ProbeCode.L4OK, HealthState.Up)]
    [InlineData(ProbeCode.L4TOUT, HealthState.Down)]
    public void One_immediate_probe_decides(ProbeCode code, HealthState expected)
    {
        Probes.Set("s", ProbeCode.L4CON);
        var health = Start(HealthSupervisor.Props(Settings, Services.Health, Timings));
        Assert.Equal(HealthState.Down, Expect<HealthMessages.ServerChecked>().State);

        Probes.Set("s", code);
        health.Tell(Returned);

        Assert.Equal(expected, Expect<HealthMessages.ServerChecked>(result => result.Last.Code == code).State);
    }

    [Fact]
    public void New_address_and_end_of_maintenance_each_request_a_probe()
    {
        var failure = new ProbeResult(ProbeCode.L4CON, "", TimeSpan.Zero);
        Services.HealthStates.Set(Settings.Backends[0].Servers[0], new("app", "s", HealthState.Down, failure, default));
        var traffic = Start(TrafficSupervisor.Props(Settings, Services.Traffic, Timings));
        Expect<HealthMessages.BackendChanged>();

        Names.Set("web.example", "10.77.0.12");
        Assert.Equal(Returned, Expect<HealthMessages.ServerReturned>());

        traffic.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s", "ready", TrafficOverride.AsConfigured, 1, "h1")]));
        Assert.Equal(Returned, Expect<HealthMessages.ServerReturned>());
    }
}
