using HaActors.Actors.Alerts;
using HaActors.Actors.Model.Alerts;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Alerts;

public sealed class MonitorQueriesTests
{
    private const string Stored = "requests to a:80 fail (shop unavailable): status 500 for the monitor /up?token=a(b)&c on h1, h2";
    private const string Shown = "requests to a:80 fail (shop unavailable): status 500 for the monitor /up on h1, h2";

    [Fact]
    public void Alert_of_the_previous_release_loses_only_the_query()
    {
        var alert = new AlertEntry("shop", AlertState.Open, "h1", true, Stored, "shop") { Stamp = 20, Accepted = ["mail"] };
        var table = new AlertTable(new ManualClock());

        table.Merge([alert]);

        Assert.Equivalent(alert with { Text = Shown }, Assert.Single(table.Read().Values), strict: true);
    }

    [Fact]
    public void Incident_of_the_previous_release_loses_only_the_query()
    {
        var table = new IncidentTable(new ManualClock());

        table.Merge([Create(Stored)]);

        var incident = Assert.Single(table.Read());
        Assert.Equivalent(Create(Shown), incident, strict: true);
        Assert.Equal("shop unavailable", CauseParts.Split(incident.Cause, incident.Layout!)!.Effects);

        static Incident Create(string cause) => new(IncidentKind.Outage, "shop", "h1", 10, cause)
        {
            Layout = new(21, 16),
            Spans = [new("shop", 10, 20) { Cause = cause }, new("blog", 10, 20)],
        };
    }
}
