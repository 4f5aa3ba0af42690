using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Host.State;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Alerts;

public sealed class IncidentCauseTests
{
    [Fact]
    public void Row_does_not_depend_on_the_wording() =>
        Assert.Equal("shop is off: a (b) lost (refused)", Show("a (b) lost (shop is off): refused", new(10, 11)));

    [Theory]
    [InlineData(-1, 3)]
    [InlineData(2, 30)]
    [InlineData(int.MaxValue, int.MaxValue)]
    public void Text_that_does_not_fit_its_layout_is_shown_whole(int subject, int effects) =>
        Assert.Equal("a (shop", Show("a (shop", new(subject, effects)));

    [Fact]
    public void Generated_findings_are_shown_like_those_of_release_08() => Assert.All(Enumerable.Range(0, 1000), seed =>
    {
        var random = new Random(seed);
        string[] titles = ["shop", "shop/api", "blog", "login of wiki", "db"];
        string[] evidence = ["", "Connection refused on h1, h2", "status 503 (Service Unavailable): x on h1"];
        var finding = new Finding(StatusLevel.Bad, "server a:80", FindingKinds.ServerDown, "a:80 down")
        {
            About = random.Next(4) == 0 ? SubjectKind.Backend : SubjectKind.Server,
            Evidence = evidence[random.Next(evidence.Length)],
            Effects = [.. random.GetItems(titles, random.Next(7)).Select(title => new Effect(title, (Impact)random.Next(4), [title]))],
        };

        Assert.Equal(Show(finding.Text, layout: null), Show(finding.Text, finding.MeasureText()));
    });

    private static string Show(string text, CauseLayout? layout)
    {
        var incident = new Incident(IncidentKind.Outage, "server a:80", "h1", 1000, text)
        {
            End = 2000,
            Spans = [new("shop", 1000, 2000)],
            Layout = layout,
        };
        var stored = new IncidentFormat().Decode(new IncidentFormat().Encode([incident]));
        return Assert.Single(new IncidentRows(new(new([.. stored], 3000)), "").List(0)).Cause;
    }
}
