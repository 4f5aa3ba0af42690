using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Commands;

public sealed class VerdictTests
{
    private static readonly AdminMessages.VipRow Web = new("web", "10.77.0.101/24", "h1", "master", 254, "h1 h2", "", "");
    private static readonly AdminMessages.NodeRow Node = new("h1", "", "up", 100, 1, false, 0, 0, 0, 1, 1, 0.5, "");
    private static readonly AdminMessages.ServerRow Server = new("app", "s1", "", "up", "ready", "L4OK", 100, 0, 0);

    [Fact]
    public void Cluster_that_is_well_has_one_finding()
    {
        var finding = Assert.Single(Verdict.Of([Web, Web with { Name = "mail" }], [Node], [Server], [], []));
        Assert.Equal((VerdictLevel.Good, "2 of 2 addresses served"), (finding.Level, finding.Text));
    }

    [Fact]
    public void Address_without_an_owner_is_bad()
    {
        var finding = Assert.Single(Verdict.Of([Web with { Owner = "" }], [Node], [Server], [], []));
        Assert.Equal((VerdictLevel.Bad, "0 of 1 address served", "web"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Theory]
    [InlineData("down", false, "", VerdictLevel.Warning, "h1 missing")]
    [InlineData("silent", false, "", VerdictLevel.Warning, "h1 silent")]
    [InlineData("unreachable", true, "", VerdictLevel.Warning, "h1 unreachable")]
    [InlineData("joining", false, "", VerdictLevel.Wanted, "h1 joining")]
    [InlineData("up", false, "h2 h3", VerdictLevel.Warning, "h1 cannot reach h2 h3")]
    [InlineData("up", true, "", VerdictLevel.Wanted, "h1 drained")]
    internal void Node_that_is_not_in_full_service_is_named(string status, bool drained, string unreachable, VerdictLevel level, string text)
    {
        var finding = Assert.Single(Verdict.Of([], [Node with { Status = status, Drained = drained, Unreachable = unreachable }], [Server], [], []));
        Assert.Equal((level, text, "h1"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Theory]
    [InlineData("down", "ready", VerdictLevel.Warning, "1 server down")]
    [InlineData("going-up", "ready", VerdictLevel.Warning, "1 server down")]
    [InlineData("draining", "ready", VerdictLevel.Wanted, "1 server draining")]
    [InlineData("up", "drain", VerdictLevel.Wanted, "1 server draining")]
    [InlineData("down", "maint", VerdictLevel.Wanted, "1 server in maintenance")]
    internal void Server_out_of_service_is_counted(string state, string admin, VerdictLevel level, string text)
    {
        var finding = Assert.Single(Verdict.Of([], [Node], [Server, Server with { Server = "s2", State = state, Admin = admin }], [], []));
        Assert.Equal((level, text, "app/s2"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Fact]
    public void Closed_frontend_is_named_once()
    {
        var closed = new AdminMessages.TrafficRow("frontend", "", "www", "h1", "closed", 0, 0, 0, 0, 0, 0, 0);
        var finding = Assert.Single(Verdict.Of([], [Node], [Server], [closed, closed with { Node = "h2" }, closed with { Name = "mail", State = "open" }], []));
        Assert.Equal((VerdictLevel.Wanted, "1 frontend closed", "www"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Fact]
    public void Backend_without_a_server_comes_first()
    {
        var findings = Verdict.Of([Web], [Node with { Drained = true }], [Server with { State = "down" }, Server with { Server = "s2", Admin = "drain" }], [], []);
        Assert.Equal(["app has no server", "1 server down", "h1 drained", "1 server draining", "1 of 1 address served"], findings.Select(finding => finding.Text));
    }

    [Fact]
    public void Problem_of_a_node_comes_before_the_served_addresses()
    {
        var findings = Verdict.Of([Web], [Node], [Server], [], [new("disk", ProblemSeverity.Warning, "h1: full", "") { Nodes = ["h1"] }]);
        Assert.Equal([(VerdictLevel.Warning, "h1"), (VerdictLevel.Good, "")], findings.Select(finding => (finding.Level, finding.Subjects)));
    }

    [Theory]
    [InlineData(ProblemSeverity.Bad, "CRITICAL: 0 of 1 address served\nbad: a / b?c")]
    [InlineData(ProblemSeverity.Warning, "WARNING: 0 of 1 address served\nwarning: a / b?c")]
    public void Address_with_a_problem_does_not_count_as_served(ProblemSeverity severity, string text) =>
        Assert.Equal(text, NagiosText.Of(Verdict.Of([Web], [Node], [Server], [], [new("owner", severity, "a | b\nc", "") { Vips = ["web"] }])));

    [Fact]
    public void Drain_is_ok_for_Nagios() => Assert.Equal(
        "OK: h1 drained\ngood: 1 of 1 address served", NagiosText.Of(Verdict.Of([Web], [Node with { Drained = true }], [Server], [], [])));
}
