using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>When the connections that the kernel forwards to a server are reset.</summary>
public sealed class SilentHostTests : ActorTest
{
    [Theory]
    [InlineData(HealthState.Down, ProbeCode.L4TOUT, "", true)]
    [InlineData(HealthState.Down, ProbeCode.L4CON, "", true)]
    [InlineData(HealthState.GoingDown, ProbeCode.L4TOUT, "", false)]
    [InlineData(HealthState.Down, ProbeCode.L7TOUT, "", false)]
    [InlineData(HealthState.Down, ProbeCode.L4CON, "refused", false)]
    [InlineData(HealthState.Down, ProbeCode.L4TOUT, "own link", false)]
    [InlineData(HealthState.Down, ProbeCode.L4TOUT, "written none", false)]
    public void Host_must_be_down_and_silent(HealthState state, ProbeCode code, string circumstance, bool isReset)
    {
        var health = ServerHealthSettings.None with { KeepsSessions = circumstance == "written none" };
        var settings = Samples.Backend with { Servers = [.. Samples.Backend.Servers.Select(server => server with { Health = health })] };
        var backend = Start(BackendActor.Props(settings, Samples.Settings("h1", []).Node, Services.Traffic));
        Expect<HealthMessages.BackendChanged>();
        var result = new ProbeResult(code, "", TimeSpan.Zero)
        {
            IsPortClosed = circumstance == "refused",
            IsOwnLinkDown = circumstance == "own link",
        };

        Report("s1", state, result);
        Report("s2", HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero));

        Assert.Equal(isReset ? ["app/s1"] : [], DataPlane.ForwardedResets.ToArray());

        void Report(string server, HealthState next, ProbeResult last)
        {
            backend.Tell(new HealthMessages.ServerChecked("app", server, next, last, DateTimeOffset.UnixEpoch));
            Expect<HealthMessages.BackendChanged>();
        }
    }
}
