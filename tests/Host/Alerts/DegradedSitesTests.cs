using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Tests.Alerts;

/// <summary>The shop has two servers, and staging has only the one that fails. A team and a pager want only the shop.</summary>
public sealed class DegradedSitesTests : AlertScenario
{
    private static readonly Effect Shop = new("shop", Impact.Degraded, ["shop"]), Staging = new("staging", Impact.Degraded, ["staging"]);
    private static readonly Finding Warning = Server with { Effects = [Shop, Staging] };
    private static readonly Finding Mixed = Outage with { Effects = [Shop, Staging with { Impact = Impact.Unavailable }] };

    public DegradedSitesTests()
    {
        Cluster.AddTarget("team", new(AlertLevel.Warning, ["shop"]));
        Cluster.AddTarget("pager", new(AlertLevel.Bad, ["shop"]));
        Cluster.AddTarget("other", new(AlertLevel.Warning, ["blog"]));
    }

    [Fact]
    public void Only_the_target_of_the_degraded_site_gets_a_warning()
    {
        Run(60, Mixed);
        Assert.Contains("\nSites: shop\n", Cluster.Delivered.Single(each => each.Target == "team").Alert.Message);
        Run(60);

        Assert.Equal(["WARNING", "RESOLVED"], LabelsOf("team"));
        Assert.Equal(["CRITICAL", "RESOLVED"], LabelsOf("webhook"));
        Assert.Equal(4, Cluster.Delivered.Count);
    }

    [Fact]
    public void Warning_has_its_own_delay_and_recovery_while_the_neighbour_stays_down()
    {
        Evidence = Outcome.Lasts;
        Run(60, Failing("staging"));
        Run(15, Mixed);
        Run(60, Failing("staging"));
        Assert.Empty(LabelsOf("team"));

        Run(60, Mixed);
        Run(60, Failing("staging"));

        Assert.Equal(["WARNING", "RESOLVED"], LabelsOf("team"));
        Assert.Equal(["CRITICAL"], LabelsOf("webhook"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Change_of_the_neighbours_level_repeats_no_warning(bool beginsAsWarning)
    {
        Run(60, beginsAsWarning ? Warning : Mixed);
        Run(60, beginsAsWarning ? Mixed : Warning);
        Run(60);

        Assert.Equal(["WARNING", "RESOLVED"], LabelsOf("team"));
    }

    [Fact]
    public void Site_that_goes_down_too_is_critical_and_not_resolved()
    {
        Run(60, Mixed);
        Run(120, Failing("shop", "staging"));

        Assert.Equal(["WARNING", "CRITICAL"], LabelsOf("team"));
        Assert.Equal(["CRITICAL"], LabelsOf("pager"));
    }

    [Fact]
    public void Warning_stays_open_while_its_site_has_an_outage_under_another_key()
    {
        Run(60, Mixed);
        var status = new StatusReport(new Observations(new StatusMessages.ServiceReport([], [])), [Failing("shop", "staging")]);
        var shop = Failing("shop") with { Key = "site shop on server a:80" };
        var split = new AlertView([Failing("staging"), shop], [], (_, _, _, _) => Outcome.Lasts);
        var team = new AlertTarget("team", (_, _) => Task.CompletedTask) { Filter = new(AlertLevel.Warning, ["shop"]) };

        var causes = DegradedSites.AddCauses(split, status, [team], Table.Read()).Causes;

        Assert.Contains(causes, cause => cause.Key == "degraded team on server a:80");
    }

    [Theory]
    [InlineData("staging", 1)]
    [InlineData("shop", 0)]
    [InlineData("a:80", 0)]
    public void Warning_is_silenced_by_its_own_site_or_server(string name, int messages)
    {
        Table.Write([Silences.CreateEntry(name, "h1", Table.Now, Table.Now + 300_000)]);

        Run(90, Mixed);

        Assert.Equal(messages, LabelsOf("team").Count());
    }

    [Theory]
    [InlineData("webhook", true)]
    [InlineData("both", true)]
    [InlineData("webhook", false)]
    public void Death_of_a_server_is_sent_beside_its_open_alert(string target, bool isBad)
    {
        Cluster.AddTarget("both", new(AlertLevel.Warning, ["shop", "staging"]));
        Evidence = Outcome.Lasts;
        var broken = (isBad ? Failing("staging") : Server with { Effects = [Staging] }) with { Cause = "requests to a fail" };
        var dead = (isBad ? Mixed : Warning) with { Kind = FindingKinds.ServerDown };
        Run(60, broken);

        Run(60, dead);
        Assert.Contains("a is down", Cluster.Delivered.Last(each => each.Target == target).Alert.Title);
        Run(60, broken with { Kind = isBad ? "failed-requests" : "only-errors" });

        Assert.Equal([isBad ? "CRITICAL" : "WARNING", "WARNING", "RESOLVED"], LabelsOf(target));
        Assert.Empty(LabelsOf("pager"));
    }

    [Fact]
    public void Death_that_the_shared_alert_names_is_not_sent_again()
    {
        Run(120, Mixed with { Kind = FindingKinds.ServerDown });

        Assert.Equal(["CRITICAL"], LabelsOf("webhook"));
    }

    [Theory]
    [InlineData("a:80", ServerCondition.Usable, "Recovered")]
    [InlineData("a:80", ServerCondition.Draining, "Taken out of service")]
    [InlineData("b:80", ServerCondition.Usable, "Removed from the configuration")]
    public void Warning_ends_as_the_server_has_for_its_own_site(string address, ServerCondition condition, string ending)
    {
        Evidence = Outcome.Lasts;
        Run(60, Mixed);
        var shop = new BackendView("shop", "shop", [new("s", address, HealthState.Up, condition, default)]) { Entries = ["shop"] };
        var seen = new Observations(new StatusMessages.ServiceReport([], []) { Backends = [shop] });
        Adjust = (_, view) => view with { Status = new StatusReport(seen, [.. view.Causes]) };

        Run(60, Failing("staging"));

        Assert.Contains($". {ending} after", Cluster.Delivered.Last(each => each.Target == "team").Alert.Message);
    }

    [Fact]
    public void Service_leads_its_alert_and_its_recovery()
    {
        Adjust = (_, view) => view with { Services = ["db"] };

        Run(60, Failing("blog", "wiki"), Failing("db") with { Key = "server d:5432", Cause = "d is down" });
        Run(60);

        Assert.Equal(
            ["CRITICAL: d is down (and 1 more)", "RESOLVED: d is down (and 1 more)"],
            Cluster.Delivered.Where(each => each.Target == "webhook").Select(each => each.Alert.Title));
    }

    private IEnumerable<string> LabelsOf(string target) =>
        Cluster.Delivered.Where(each => each.Target == target).Select(each => each.Alert.Label);
}
