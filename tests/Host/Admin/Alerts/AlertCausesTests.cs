using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Alerts;
using HaActors.Host.Tests.Admin.Commands;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Admin.Alerts;

public sealed class AlertCausesTests
{
    private static readonly StatusMessages.ProblemRow Consequence = new("not-served", ProblemSeverity.Bad, "", "") { IsPartial = true };

    [Fact]
    public void Dead_login_service_is_one_cause_with_its_sites()
    {
        var login = new BackendView("auth", "auth", [Views.Server("s", "a:9091", HealthState.Down)]) { Guards = ["shop"] };

        var cause = Assert.Single(Find(Views.Of(login, new("shop", "shop.test", []) { Site = "shop.test" }), Consequence));

        Assert.Equal((true, "login service a:9091 is down (shop.test unavailable)"), (cause.IsBad, cause.Text));
        Assert.Equal(["shop.test"], cause.Sites);
    }

    [Fact]
    public void Drained_server_and_rebooting_node_are_no_causes() => Assert.Empty(Find(
        Views.App(Views.Server("s", "a:80", HealthState.Down, AdminState.Drain)),
        Consequence,
        Problem("stopped-member") with { IsExpected = true }));

    [Theory]
    [InlineData("no-heartbeats", "stopped-member")]
    [InlineData("only-errors", "failed-requests")]
    [InlineData("certificate-expiring", "certificate")]
    public void Stages_of_one_incident_are_one_cause(string first, string second) =>
        Assert.Single(Find(Views.Of(), Problem(first), Problem(second)));

    [Fact]
    public void Any_other_problem_is_a_cause_with_the_command_of_its_text() =>
        Assert.Equal("haactors lb clients", Assert.Single(Find(Views.Of(), Problem("future-kind"))).Command);

    private static StatusMessages.ProblemRow Problem(string kind) =>
        new(kind, ProblemSeverity.Warning, "See haactors lb clients.", "") { Nodes = ["h2"] };

    private static IReadOnlyList<AlertCause> Find(StatusMessages.ServiceReport service, params StatusMessages.ProblemRow[] problems) =>
        new AlertCauses(service, [], [], problems, new([])).BuildView().Causes;
}
