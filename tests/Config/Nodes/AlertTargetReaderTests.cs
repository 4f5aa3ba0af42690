using HaActors.Net.Model.Alerts;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

public sealed class AlertTargetReaderTests
{
    private const string Base = TestConfig.Node + """
        ha.sites."shop.test" { aliases = [www.shop.test], to = "10.0.0.1:80", https = off }
        ha.services.db { listen = 5432, to = "10.0.0.2" }

        """;

    private const string Key = "hunter2hunter2hunter2hunter2hunt";

    [Fact]
    public void Named_target_inherits_the_level_the_user_and_the_endpoint_but_no_channel()
    {
        var alerts = Read($$"""
            webhook = "https://a.test/", min-level = bad, script-user = alerts, pagerduty-url = "https://eu.test/"
            targets.pager { pagerduty = {{Key}}, program = /bin/true }
            """);

        var pager = alerts.Targets[1];
        Assert.Equal(
            (AlertLevel.Bad, "alerts", "https://eu.test/", ""), (pager.MinLevel, pager.User, pager.PagerDutyUrl.Text, pager.Webhook.Text));
        Assert.Equal(AlertLevel.Bad, alerts.MinLevel);
    }

    [Fact]
    public void Target_with_a_lower_level_leaves_the_others_theirs()
    {
        var alerts = Read("""ntfy = "https://a.test/t", min-level = bad, targets.x { webhook = "https://b.test", min-level = warning }""");

        Assert.Equal([AlertLevel.Bad, AlertLevel.Warning], alerts.Targets.Select(target => target.MinLevel));
        Assert.Equal(AlertLevel.Warning, alerts.MinLevel);
    }

    [Fact]
    public void Sites_may_be_aliases_and_services()
    {
        var alerts = Read("""smtp = "smtp://mail.test", targets.shop { mail = "a@b.test", sites = [WWW.shop.test, shop.test, db] }""");

        Assert.Equal(["shop.test", "db"], Assert.Single(alerts.Targets).Sites.AsEnumerable());
    }

    [Theory]
    [InlineData("x { min-level = bad }", "x", "needs mail, webhook")]
    [InlineData("x = \"https://a.test/hunter2\"", "x", "must be a block")]
    [InlineData("x.webhook = \"ftp://a.test/hunter2\"", "x.webhook", "must be a URL")]
    [InlineData("x.pagerduty = hunter2", "x.pagerduty", "32 letters and digits")]
    [InlineData("x { mail = \"a@b.test\", sites = shop.tset }", "x.sites", "did you mean shop.test?")]
    [InlineData("x { mail = \"a@b.test\", sites = sites-http }", "x.sites", "must be the name of a site")]
    [InlineData("x { mail = \"a@b.test\", delay = 1s }", "x.delay", "unknown key")]
    [InlineData("x { mail = \"a@b.test\", script-user = bob }", "x.script-user", "needs program")]
    [InlineData("x { mail = \"a@b.test\", pagerduty-url = \"https://a.test/\" }", "x.pagerduty-url", "needs pagerduty")]
    public void Invalid_target_is_refused_without_showing_a_secret(string entry, string path, string rule)
    {
        var error = TestConfig.ReadSingleError($"{Base}ha.alerts.targets {{ {entry} }}");

        Assert.Equal($"ha.alerts.targets.{path}", error.Path);
        Assert.Contains(rule, error.Rule);
        Assert.DoesNotContain("hunter2", $"{error}");
    }

    [Fact]
    public void Urls_and_keys_are_hidden_but_the_sites_are_not()
    {
        var written = TestConfig.Text(Base + $$"""
            ha.alerts.pagerduty = {{Key}}
            ha.alerts.targets.x { webhook = "https://a.test/hunter2", ntfy = "https://a.test/hunter2", pagerduty = {{Key}}, sites = [db] }
            """).Written;

        var shown = Secrets.Hide(written).Select(value => value.Value).ToList();

        Assert.DoesNotContain(shown, value => value.Contains("hunter2"));
        Assert.Contains("db", shown);
    }

    private static AlertSettings Read(string keys) => TestConfig.ReadValid($"{Base}ha.alerts {{\n{keys}\n}}").Services.Alerts;
}
