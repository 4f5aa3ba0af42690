using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Events;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Serving;
using HaActors.Net.Health;

namespace HaActors.Actors.Tests.Events;

/// <summary>Three sites share a server, which was up at first.</summary>
public sealed class ServerEventTests : VirtualTimeTest
{
    private readonly IActorRef _log;

    public ServerEventTests()
    {
        _log = Start(EventLogActor.Props(Replication, settings: new ActiveSettings(SampleSites.Settings)));
        Report(HealthState.Up, "abc");
    }

    [Theory]
    [InlineData("")]
    [InlineData("10.0.0.21")]
    [InlineData("10.0.0.21:80")]
    [InlineData("b.test")]
    [InlineData($"b/{SampleSites.First}")]
    public void Dead_server_is_one_event_that_all_its_names_find(string about)
    {
        Report(HealthState.Down, "cab");

        Assert.Equal(
            ["10.0.0.21:80 up: L4OK (a.test, b.test, c.test)", "10.0.0.21:80 down: L4CON (a.test, b.test, c.test)"], Events(about));
    }

    [Fact]
    public void Failure_of_one_site_is_recorded_after_the_other_checks_had_their_time()
    {
        Report(HealthState.Down, "b");
        Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(["10.0.0.21:80 down: L4CON (b.test)"], Events("").Skip(1));
    }

    [Fact]
    public void Short_failure_is_not_lost()
    {
        Report(HealthState.Down, "b");
        Report(HealthState.Up, "b");
        Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(["10.0.0.21:80 down: L4CON (b.test)", "10.0.0.21:80 up: L4OK (b.test)"], Events("").Skip(1));
    }

    private void Report(HealthState state, string backends)
    {
        var last = new ProbeResult(state == HealthState.Up ? ProbeCode.L4OK : ProbeCode.L4CON, "", TimeSpan.Zero);
        HealthMessages.BackendServer server = new(SampleSites.First, "10.0.0.21:80", 1, state, last, default);
        foreach (var backend in backends)
            _log.Tell(new HealthMessages.BackendChanged($"{backend}", false, [server]));
    }

    private IEnumerable<string> Events(string about)
    {
        _log.Tell(new EventMessages.GetEvents(50, about, 0), TestActor);
        return Expect<EventMessages.EventTable>().Rows.Select(row => $"{row.Subject} {row.Text}");
    }
}
