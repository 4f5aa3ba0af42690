using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Web.Live;
using HaActors.Net.Health;

namespace HaActors.Host.Tests.Admin.Web.Live;

/// <summary>One host has the servers of four sites and two services.</summary>
public sealed class HeadlineTests
{
    [Theory]
    [InlineData(0, ProbeCode.L4OK, NodeStatus.Up, "4 of 4 sites served")]
    [InlineData(6, ProbeCode.L4TOUT, NodeStatus.Up, "app4, app5, app0 and 3 more sites are down: 10.0.0.24 does not respond")]
    [InlineData(6, ProbeCode.L4TOUT, NodeStatus.Unreachable, "app4, app5, app0 and 3 more sites are down: node lb2 does not respond")]
    [InlineData(2, ProbeCode.L4CON, NodeStatus.Up, "app0 and app1 are down: 2 servers on 10.0.0.24 fail their checks")]
    [InlineData(1, ProbeCode.L7STS, NodeStatus.Up, "app0 is down: 10.0.0.24:3000 fails its check")]
    public void Header_names_what_is_down_and_then_the_host_once(int dead, ProbeCode code, NodeStatus node, string text)
    {
        var entries = Enumerable.Range(0, 6).Select(i => CreateEntry(i, i < dead, code)).ToList();
        var service = new StatusMessages.ServiceReport([], [])
        {
            Node = "lb1",
            Entries = [.. entries],
            Backends = [.. entries.SelectMany(entry => entry.Backends)],
        };
        var seen = new Observations(service) { Nodes = [new("lb2", "10.0.0.24:4053", node, 100, 0, false, 0, 0, 0, 0, 0, 0, "")] };

        var lines = new Headline(StatusReport.Evaluate(seen)).ListLines();

        Assert.Equal(text, lines[0].Text);
        Assert.All(lines.Skip(1), line => Assert.True(line.IsCount));
        Assert.Equal(dead > 0, lines[0].Details.Contains("haactors health show", StringComparison.Ordinal));
        Assert.Equal(node != NodeStatus.Up, lines[0].Details.StartsWith("lb2 unreachable", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("app0", "app1 is down: 10.0.0.24:3001 refuses connections", StatusLevel.Bad)]
    [InlineData("app0 app1", "10.0.0.24:3000 down", StatusLevel.Wanted)]
    public void Silenced_site_does_not_lead_the_header(string silenced, string text, StatusLevel level)
    {
        var entries = Enumerable.Range(0, 3).Select(i => CreateEntry(i, i < 2, ProbeCode.L4CON, "Connection refused")).ToList();
        var backends = entries.SelectMany(entry => entry.Backends);
        var service = new StatusMessages.ServiceReport([], []) { Node = "lb1", Entries = [.. entries], Backends = [.. backends] };

        var status = SilencedFindings.Demote(StatusReport.Evaluate(new(service)), silenced.Split(' ').ToHashSet());

        Assert.StartsWith(text, new Headline(status).ListLines()[0].Text);
        Assert.Equal(level, status.Findings.Max(finding => finding.Level));
    }

    private static EntryView CreateEntry(int number, bool isDead, ProbeCode code, string detail = "failed")
    {
        var name = $"app{number}";
        var server = new ServerView("s", $"10.0.0.24:{3000 + number}", HealthState.Up, ServerCondition.Usable, default);
        if (isDead)
            server = server with { Condition = ServerCondition.Down, FailedChecks = [new("lb1", detail, default) { Code = code }] };
        var backend = new BackendView(name, name, [server]) { Entries = [name], ServesClients = !isDead };
        return new(name, isDead ? EntryState.Down : EntryState.Up, [backend], [])
        {
            Kind = number < 4 ? EntryKind.Site : EntryKind.Service,
        };
    }
}
