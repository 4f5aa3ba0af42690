using Akka.Actor;
using HaActors.Actors.Alerts;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Serving;

namespace HaActors.Actors.Tests.Alerts;

public sealed class IncidentActorTests : VirtualTimeTest
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Reload_is_an_edit_unless_the_worker_rejects_it(bool isRejected, int edits)
    {
        var before = SampleSites.Settings;
        var after = before with { Revision = before.Revision + 1 };
        var actor = Start(IncidentActor.Props(Replication, Services.Incidents));

        actor.Tell(new SettingsChanged(before, after));
        if (isRejected)
            actor.Tell(new SettingsChanged(after, before));
        actor.Tell(new TrafficMessages.ListenersReady([]));
        Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(edits, Services.Incidents.Read().Length);
    }
}
