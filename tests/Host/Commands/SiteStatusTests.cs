using System.Collections.Immutable;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Host.Commands.Metrics;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands;

/// <summary>Tests how the snapshot of what is served appears in the status, in the tables and in the metrics.</summary>
public sealed class SiteStatusTests
{
    private static readonly NodeConfiguration Settings = TestConfig.ReadValid(TestConfig.Node + """
        ha.sites {
          "shop.test" { aliases = [www.shop.test], to = "a:80" }
          "blog.test" { to = ["a:80", "b:80"], paths."/api".to = "a:80" }
          "docs.test" { https = off, redirect = "https://blog.test" }
        }
        """).Services;

    private static readonly ServerView A = Views.Server("a_80", "a:80"), B = Views.Server("b_80", "b:80");
    private static readonly ServerView DeadA = Views.Server("a_80", "a:80", HealthState.Down);
    private static readonly AdminMessages.VipRow Web = new("web", "10.77.0.101/24", "h1", "master", 254, "h1", "", "");

    private static readonly StatusMessages.ServiceReport Outage = Service(
        Site(EntryState.Down, Backend("shop.test", false, DeadA)),
        Site(EntryState.Partial, Backend("blog.test/api", false, DeadA), Backend("blog.test", true, DeadA, B)),
        Site(EntryState.Up, Backend("docs.test", true)));

    [Fact]
    public void Services_are_counted_and_listed_beside_sites()
    {
        var settings = TestConfig.ReadValid("ha.services.db { protocol = mysql, to = a }").Services;
        var service = new EntryView("db", EntryState.Degraded, [new BackendView("db", "db", [DeadA, B])], []) { Kind = EntryKind.Service };
        var report = Outage with { Entries = Outage.Entries.Add(service) };

        Assert.Contains(Findings(report), finding => finding is { Level: StatusLevel.Good, Text: "1 of 1 service served" });
        Assert.Equal(
            [new ServiceRow("db", "mysql", "degraded", "1/2", 3, 9, "0.0.0.0:3306 [::]:3306", true, "")],
            ServiceTable.Build(settings, report, [new(TrafficType.Frontend, "", "db", "h1", FrontendState.Open, 3, 0, 0, 0, 9, 0, 0)]));
    }

    [Fact]
    public void Healthy_site_without_a_vip_is_reported_as_served()
    {
        var finding = Assert.Single(Findings(Service(Site(EntryState.Up, Backend("shop.test", true, A)))));

        Assert.Equal((StatusLevel.Good, "1 of 1 site served"), (finding.Level, finding.Text));
    }

    [Fact]
    public void Dead_server_is_one_finding_with_its_address_and_the_affected_sites()
    {
        var findings = Views.Lines([Web], [], Outage, [], [NoServer("site-shop_test"), NoServer("site-blog_test_api")]);

        Assert.Equal(
            ["a:80 down (shop.test, blog.test/api unavailable; blog.test degraded)", "1 of 3 sites served"],
            findings.Select(finding => finding.Text));
        Assert.All(findings, finding => Assert.Equal(StatusLevel.Bad, finding.Level));
    }

    [Fact]
    public void Table_begins_with_the_sites_while_json_stays_worst_first_and_keeps_generated_names()
    {
        var findings = Findings(Service(Site(EntryState.Degraded, Backend("blog.test", true, DeadA, B))));

        Assert.Equal([("good", ""), ("warning", "a:80")], StatusRow.From(findings, RowFormat.Table).Select(row => (row.Level, row.About)));
        Assert.Equal(
            [("warning", "site-blog_test/a_80"), ("good", "")],
            StatusRow.From(findings, RowFormat.Json).Select(row => (row.Level, row.About)));
    }

    [Fact]
    public void Backend_that_is_empty_for_another_reason_keeps_its_finding()
    {
        var maintained = Views.Server("a_80", "a:80", admin: AdminState.Maint);
        var service = Service(
            Site(EntryState.Down, Backend("shop.test", false, maintained)), Site(EntryState.Down, Backend("blog.test", false, maintained)));

        Assert.Equal(
            ["shop.test, blog.test have no server", "0 of 2 sites served", "a:80 in maintenance"],
            Findings(service).Select(finding => finding.Text));
    }

    [Fact]
    public void Node_that_gets_no_clients_and_cannot_serve_a_site_is_a_warning_on_every_node()
    {
        var here = Service(Site(EntryState.Degraded, Backend("shop.test", true, DeadA)));
        var elsewhere = Service(Site(EntryState.Up, Backend("shop.test", true, A))) with
        {
            Faults = [new(FaultKind.Servers, "h2", "", []) { Backend = "site-shop_test" }],
        };

        Assert.StartsWith("WARNING: a:80 down (shop.test unavailable on h1)", NagiosText.Format(Findings(here)));
        Assert.StartsWith("WARNING: shop.test has no server on h2", NagiosText.Format(Findings(elsewhere)));
    }

    [Theory]
    [InlineData("pending", "", 0, StatusLevel.Wanted)]
    [InlineData("failing", "", 1, StatusLevel.Bad)]
    [InlineData("expired", "2020-01-01", 0, StatusLevel.Bad)]
    [InlineData("failing", "2030-01-01", 1, StatusLevel.Good)]
    internal void Site_is_served_only_with_a_certificate(string state, string ends, int failures, StatusLevel level)
    {
        var certificates = Certificates("shop.test", new("", "", "", ends) { State = state, Failures = failures });
        var service = StatusReport.AddCertificates(Service(Site(EntryState.Up, Backend("shop.test", true, A))), certificates);

        Assert.Equal(level, Assert.Single(Findings(service)).Level);
    }

    [Fact]
    public void Many_dead_servers_share_a_short_finding()
    {
        var backends = "abcde".Select(name => new BackendView($"{name}", $"{name}", [Views.Server("s", $"{name}:80", HealthState.Down)]));

        Assert.Equal(
            "a:80, b:80, c:80 and 2 more down (a, b, c and 2 more unavailable)", Assert.Single(Findings(Views.Of([.. backends]))).Text);
    }

    [Fact]
    public void Site_row_sums_its_backends_over_all_nodes()
    {
        var traffic = new AdminMessages.TrafficRow(TrafficType.Backend, "site-blog_test", "", "h1", FrontendState.None, 0, 2, 0, 0, 0, 0, 0)
        {
            ClientRequests = 10,
        };

        var rows = SiteTable.Build(
            Settings.Sites,
            Outage,
            [
                traffic, traffic with { Node = "h2" }, traffic with { Backend = "site-blog_test_api", Errors = 3, ConnectErrors = 17 },
                traffic with { Type = TrafficType.Server },
            ],
            Certificates("blog.test", new("", "", "", "2030-01-01")));

        Assert.Equal(
            [
                new("shop.test", "down", "0/1", 0, 0, 0, "unmatched", "", "www.shop.test", "site-shop_test") { FailsOn = "h1" },
                new("blog.test", "degraded", "1/2", 6, 30, 3, "valid", "2030-01-01", "", "site-blog_test_api site-blog_test")
                {
                    FailsOn = "h1",
                },
                new SiteRow("docs.test", "up", "", 0, 0, 0, "", "", "", "site-docs_test") { Served = true },
            ],
            rows);
    }

    [Fact]
    public void Address_row_sums_all_sites()
    {
        var servers = Outage.Backends.SelectMany(
            backend => backend.Servers, (backend, each) => new AdminMessages.ServerRow(backend.Name, each.Name, "", "", "", "", 1, 2, 3));

        Assert.Equal(
            [("a:80", "down", "0/3", 6, "shop.test, blog.test/api, blog.test"), ("b:80", "usable", "1/1", 2L, "blog.test")],
            AddressTable.Build(Outage, servers).Select(row => (row.Address, row.State, row.Usable, row.Sessions, row.Serves)));
    }

    [Fact]
    public void Table_shows_the_written_names_and_json_the_generated_ones()
    {
        AdminMessages.StickRow[] rows = [new("site-blog_test_api", "key", "a_80", 1)];

        Assert.Equal(["blog.test/api", "key", "a:80", "1.0"], Rows.ToResult(rows, RowFormat.Table, ServiceMap.Of(Settings)).Table!.Rows[0]);
        Assert.Contains("\"backend\":\"site-blog_test_api\"", Rows.ToResult(rows, RowFormat.Json, ServiceMap.Of(Settings)).Text);
    }

    [Theory]
    [InlineData("haactors_site_served{site=\"shop.test\"} 0")]
    [InlineData("haactors_site_served{site=\"docs.test\"} 1")]
    [InlineData("haactors_entry_served{kind=\"site\",name=\"shop.test\"} 0")]
    [InlineData("haactors_site_node_up{site=\"blog.test\",node=\"h1\"} 0")]
    [InlineData("haactors_backend_usable_servers{backend=\"site-blog_test\",site=\"blog.test\"} 1")]
    public void Snapshot_is_exported_as_metrics(string line)
    {
        var text = new PrometheusText();
        StatusMetrics.AddMetrics(text, Outage);

        Assert.Contains(line, text.ToString().Split('\n'));
    }

    private static List<StatusLine> Findings(StatusMessages.ServiceReport service) => Views.Lines([], [], service, [], []);

    private static AdminMessages.CertificateTable Certificates(string site, AdminMessages.CertificateRow row) =>
        new([]) { Sites = ImmutableDictionary<string, AdminMessages.CertificateRow>.Empty.Add(site, row) };

    private static BackendView Backend(string title, bool servesClients, params ServerView[] servers) =>
        new(ServiceMap.Of(Settings).ResolveBackend(title), title, [.. servers])
        {
            Site = title.Split('/')[0],
            ServesClients = servesClients,
        };

    private static EntryView Site(EntryState state, params BackendView[] backends) =>
        new(backends[0].Site, state, [.. backends], backends.Any(backend => backend.IsEmpty) ? ["h1"] : []);

    private static StatusMessages.ServiceReport Service(params EntryView[] sites) =>
        Views.Of([.. sites.SelectMany(site => site.Backends)]) with { Entries = [.. sites] };

    private static StatusMessages.ProblemRow NoServer(string backend) =>
        new(ProblemKind.OwnerWithoutServers, ProblemSeverity.Bad, $"h1 has no usable server in {backend}", "")
        {
            Vips = ["web"],
            IsConsequence = true,
            IsPartial = true,
        };
}
