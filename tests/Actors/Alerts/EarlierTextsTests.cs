using System.Text;
using HaActors.Actors.Alerts;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Replication;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Alerts;

/// <summary>What each audience gets of the entries that release 0.13 has stored or sends.</summary>
public sealed class EarlierTextsTests
{
    private const string Failing = "requests to a:80 fail (shop degraded): 20% got status 500 on h1";

    [Theory]
    [InlineData(IncidentKind.Warning, "failing shop", $"{Failing}, most often for GET /reset/secret", Failing)]
    [InlineData(IncidentKind.Warning, "failing shop", Failing, Failing)]
    [InlineData(IncidentKind.Warning, "listing /srv/secret", "h1: the listing of the folder /srv/secret hangs", "h1: the listing of a")]
    [InlineData(IncidentKind.Warning, "ignored-edit conflict", "h1: users (adds secret) would undo", "h1: a change on this node")]
    [InlineData(IncidentKind.Edit, "0a1b", "the configuration changed: reloaded h1, by pbm (secret)", "the configuration changed")]
    public void Incident_keeps_its_whole_cause_only_for_operators(IncidentKind kind, string key, string stored, string start)
    {
        var table = new IncidentTable(new ManualClock());

        table.Merge([new Incident(kind, key, "h1", 10, stored) { Nodes = ["h1"] }]);

        var incident = Assert.Single(table.Read());
        Assert.Equal(stored, incident.For(Audience.Operator).Cause);
        Assert.StartsWith(start, incident.For(Audience.Viewer).Cause);
        Assert.DoesNotContain("secret", incident.For(Audience.Viewer).Cause);
    }

    [Theory]
    [InlineData("order", "h2 is drained, by alice from 192.0.2.7", false)]
    [InlineData("frontend", "a client is over the limit login, 5 requests if path /a: ban 1h", false)]
    [InlineData("vip", "backup to master", true)]
    public void Event_that_can_have_an_issuer_or_a_rule_has_no_text_for_viewers(string kind, string text, bool isPublic)
    {
        var entry = Decode<EventMessages.NodeEvent>(
            $$"""{"node":"h1","incarnation":1,"sequence":1,"unixMs":1,"kind":"{{kind}}","subject":"a","text":"{{text}}","gapMs":-1}""");

        Assert.Equal(text, entry.TextFor(Audience.Token));
        Assert.Equal(isPublic ? text : "only operators see the details", entry.TextFor(Audience.Viewer));
    }

    [Fact]
    public void Failure_has_its_message_and_request_only_for_operators()
    {
        var group = Decode<FailureGroup>("""
            {"node":"h1","key":{"frontend":"www","backend":"a","server":"","status":403,"cause":"script-refused"},
            "reason":"To run /secret.php, add it","count":1,"latest":[{"unixMs":1,"id":"secret","request":"GET /secret.php"}]}
            """.ReplaceLineEndings(""));

        Assert.Same(group, group.For(Audience.Operator));
        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(EntryCodec<FailureGroup>.Encode(group.For(Audience.Viewer))));
    }

    private static T Decode<T>(string line)
        where T : class => Assert.Single(EntryCodec<T>.Decode(Encoding.UTF8.GetBytes(line)))!;
}
