using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Commands;

public sealed class StatusSummaryTests
{
    private static readonly AdminMessages.VipRow Web = new("web", "10.77.0.101/24", "h1", "master", 254, "h1 h2", "", "");
    private static readonly AdminMessages.NodeRow Node = new("h1", "", NodeStatus.Up, 100, 1, false, 0, 0, 0, 1, 1, 0.5, "");
    private static readonly ServerView Server = Views.Server("s1", "10.0.0.21:80");
    private static readonly StatusMessages.ServiceReport App = Views.App(Server);

    [Fact]
    public void Healthy_cluster_reports_only_that_all_vips_are_served()
    {
        var finding = Assert.Single(Views.Lines([Web, Web with { Name = "mail" }], [Node], App, [], []));
        Assert.Equal((StatusLevel.Good, "2 of 2 addresses served"), (finding.Level, finding.Text));
    }

    [Fact]
    public void Vip_without_an_owner_sets_the_status_to_bad()
    {
        var lines = Views.Lines([Web with { Owner = "" }], [Node], App, [], []);

        Assert.Equal(["VIP web has no owner", "0 of 1 address served"], lines.Select(line => line.Text));
        Assert.All(lines, line => Assert.Equal((StatusLevel.Bad, "web"), (line.Level, line.Subjects)));
    }

    [Theory]
    [InlineData(NodeStatus.Down, false, "", StatusLevel.Warning, "h1 missing")]
    [InlineData(NodeStatus.Silent, false, "", StatusLevel.Warning, "h1 silent")]
    [InlineData(NodeStatus.Unreachable, true, "", StatusLevel.Warning, "h1 unreachable")]
    [InlineData(NodeStatus.Joining, false, "", StatusLevel.Wanted, "h1 joining")]
    [InlineData(NodeStatus.Up, false, "h2 h3", StatusLevel.Warning, "h1 cannot reach h2 h3")]
    [InlineData(NodeStatus.Up, true, "", StatusLevel.Wanted, "h1 drained")]
    internal void Missing_unreachable_joining_or_drained_node_is_listed_in_the_status(
        NodeStatus status, bool drained, string unreachable, StatusLevel level, string text)
    {
        var finding = Assert.Single(
            Views.Lines(
                [], [Node with { Status = status, Drained = drained, Unreachable = unreachable }], App, [], []));
        Assert.Equal((level, text, "h1"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Theory]
    [InlineData(HealthState.Down, AdminState.Ready, StatusLevel.Warning, "10.0.0.21:80 down (app degraded)")]
    [InlineData(HealthState.GoingUp, AdminState.Ready, StatusLevel.Warning, "10.0.0.21:80 down (app degraded)")]
    [InlineData(HealthState.Draining, AdminState.Ready, StatusLevel.Wanted, "1 server draining")]
    [InlineData(HealthState.Up, AdminState.Drain, StatusLevel.Wanted, "1 server draining")]
    [InlineData(HealthState.Down, AdminState.Maint, StatusLevel.Wanted, "1 server in maintenance")]
    internal void Server_out_of_service_is_counted(HealthState state, AdminState admin, StatusLevel level, string text)
    {
        var finding =
            Assert.Single(
                Views.Lines([], [Node], Views.App(Server, Views.Server("s2", Server.Address, state, admin)), [], []));
        Assert.Equal((level, text, "app/s2"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Fact]
    public void Backend_whose_servers_all_have_weight_0_is_bad()
    {
        var finding = Assert.Single(Views.Lines([], [Node], Views.App(Views.Server("s1", "a:80", weight: 0)), [], []));
        Assert.Equal((StatusLevel.Bad, "app has no server with a weight above 0"), (finding.Level, finding.Text));
    }

    [Theory]
    [InlineData(HealthState.Up, "app has no server, because a:80 is drained and no other has its role")]
    [InlineData(HealthState.Standby, "app has no server with the required role")]
    public void Drain_is_the_cause_of_an_outage_only_if_the_drained_server_has_the_role(HealthState drained, string text)
    {
        var service = Views.App(Views.Server("s1", "a:80", drained, AdminState.Drain), Views.Server("s2", "b:80", HealthState.Standby));
        Assert.StartsWith(text, Views.Lines([], [Node], service, [], [])[0].Text);
    }

    [Fact]
    public void Frontend_closed_on_several_nodes_is_listed_once()
    {
        var closed = new AdminMessages.TrafficRow(TrafficType.Frontend, "", "www", "h1", FrontendState.Closed, 0, 0, 0, 0, 0, 0, 0);
        var finding = Assert.Single(
            Views.Lines(
                [], [Node], App, [closed, closed with { Node = "h2" }, closed with { Name = "mail", State = FrontendState.Open }], []));
        Assert.Equal((StatusLevel.Wanted, "1 frontend closed", "www"), (finding.Level, finding.Text, finding.Subjects));
    }

    [Fact]
    public void Frontend_of_a_node_that_has_left_is_not_reported_as_closed()
    {
        var closed = new AdminMessages.TrafficRow(TrafficType.Frontend, "", "www", "h2", FrontendState.Closed, 0, 0, 0, 0, 0, 0, 0);

        Assert.Empty(Views.Lines([], [Node], App, [closed], []));
        Assert.Equal(
            "h2 missing",
            Assert.Single(Views.Lines([], [Node with { Name = "h2", Status = NodeStatus.Down }], App, [closed], [])).Text);
    }

    [Fact]
    public void Backend_without_a_usable_server_is_listed_before_other_findings()
    {
        var findings = Views.Lines(
            [Web],
            [Node with { Drained = true }],
            Views.App(Views.Server("s1", Server.Address, HealthState.Down), Views.Server("s2", Server.Address, admin: AdminState.Drain)),
            [],
            []);
        Assert.Equal(
            ["10.0.0.21:80 down (app unavailable)", "1 server draining", "h1 drained", "1 of 1 address served"],
            findings.Select(finding => finding.Text));
    }

    [Fact]
    public void Node_problem_is_listed_before_the_count_of_served_vips()
    {
        var findings =
            Views.Lines(
                [Web], [Node], App, [], [new(ProblemKind.Disk, ProblemSeverity.Warning, "h1: full", "") { Nodes = ["h1"] }]);
        Assert.Equal([(StatusLevel.Warning, "h1"), (StatusLevel.Good, "")], findings.Select(finding => (finding.Level, finding.Subjects)));
    }

    [Theory]
    [InlineData(ProblemSeverity.Bad, "CRITICAL: a / b?c\nbad: 0 of 1 address served")]
    [InlineData(ProblemSeverity.Warning, "WARNING: a / b?c\nwarning: 0 of 1 address served")]
    public void Vip_with_a_reported_problem_does_not_count_as_served(ProblemSeverity severity, string text) =>
        Assert.Equal(
            text,
            NagiosText.Format(
                Views.Lines([Web], [Node], App, [], [new(ProblemKind.Unknown, severity, "a | b\nc", "") { Vips = ["web"] }])));

    [Fact]
    public void Drained_node_gives_Nagios_status_OK() => Assert.Equal(
        "OK: h1 drained\ngood: 1 of 1 address served",
        NagiosText.Format(Views.Lines([Web], [Node with { Drained = true }], App, [], [])));
}
