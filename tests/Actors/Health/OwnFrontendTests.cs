using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Health;

/// <summary>A server that is a frontend of the same node is not marked down while that frontend is opening.</summary>
public sealed class OwnFrontendTests : ActorTest
{
    [Fact]
    public async Task Server_is_never_down_if_its_frontend_opens_after_the_first_probe()
    {
        StartRefusedCheck("127.0.0.1", 80);

        await Poll.UntilAsync(() => Probes.CountOf("s") > 1);
        Probes.Set("s", ProbeCode.L4OK);

        Assert.Equal(HealthState.Up, Expect<HealthMessages.ServerChecked>().State);
    }

    [Theory]
    [InlineData("localhost", 80, 1 + OwnFrontends.MaxRetries)]
    [InlineData("127.0.0.1", 81, 1)]
    [InlineData("192.0.2.99", 80, 1)]
    public void Retries_are_limited_and_apply_only_to_own_frontends(string host, int port, int probes)
    {
        StartRefusedCheck(host, port);

        Assert.Equal(HealthState.Down, Expect<HealthMessages.ServerChecked>().State);
        Assert.Equal(probes, Probes.CountOf("s"));
    }

    private void StartRefusedCheck(string host, int port)
    {
        var never = TimeSpan.FromHours(1);
        var backend = Samples.Backend with
        {
            Check = Samples.Check with { Inter = never, FastInter = never, DownInter = never, Timeout = TestTimeout },
            Servers = [new ServerSettings("s", host, port, 100, false)],
        };
        Probes.Set("s", ProbeCode.L4CON);
        Start(HealthSupervisor.Props(Samples.Settings("h1", []) with { Backends = [backend] }, Services.Health, Timings));
    }
}
