using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Admin.Commands;

/// <summary>Tests how the state of servers appears by site, in the status and in <c>site show</c>.</summary>
public sealed class SiteStatusTests
{
    private static readonly ImmutableArray<SiteSettings> Sites =
    [
        new(["shop.test", "www.shop.test"], true, [new("/admin", "shop-admin"), new("", "shop")]),
        new(["blog.test"], true, [new("/api", "blog-api"), new("", "blog")]),
        new(["docs.test"], false, [new("", "docs")]),
    ];

    private static readonly AdminMessages.ServerRow[] Servers =
    [
        Server("shop-admin", "a:80", "down"), Server("shop", "a:80", "down"), Server("blog-api", "a:80", "down"),
        Server("blog", "a:80", "down"), Server("blog", "b:80", "up"),
    ];

    [Fact]
    public void Dead_server_is_one_finding_with_its_address_and_the_affected_sites()
    {
        var findings = StatusSummary.CollectFindings(
            [new("web", "10.77.0.101/24", "h1", "master", 254, "h1", "", "")], [], Servers, [], [NoServer("shop"), NoServer("blog-api")],
            Sites);

        Assert.Equal(
            ["a:80 down (shop.test, blog.test/api unavailable; blog.test degraded)", "0 of 1 address fully served"],
            findings.Select(finding => finding.Text));
        Assert.All(findings, finding => Assert.Equal(StatusLevel.Bad, finding.Level));
    }

    [Fact]
    public void Backend_that_is_empty_for_another_reason_keeps_its_finding()
    {
        var findings = StatusSummary.CollectFindings(
            [], [], [Server("shop", "a:80", "up") with { Admin = "maint" }, Server("blog", "b:80", "up")], [], [NoServer("blog")], Sites);

        Assert.Equal(
            ["h1 has no usable server in blog", "shop.test has no server", "1 server in maintenance"],
            findings.Select(finding => finding.Text));
    }

    [Fact]
    public void Many_dead_servers_share_a_short_finding()
    {
        var findings = StatusSummary.CollectFindings([], [], [.. "abcde".Select(name => Server($"{name}", $"{name}:80", "down"))], [], []);

        Assert.Equal("a:80, b:80, c:80 and 2 more down (a, b, c and 2 more unavailable)", Assert.Single(findings).Text);
    }

    [Fact]
    public void Site_row_sums_its_backends_over_all_nodes()
    {
        var traffic = new AdminMessages.TrafficRow("backend", "blog", "blog", "h1", "", 0, 2, 0, 0, 0, 0, 0) { Requests = 10 };
        var certificates = new AdminMessages.CertificateTable([])
        {
            Sites = ImmutableDictionary<string, AdminMessages.CertificateRow>.Empty.Add("blog.test", new("", "", "", "2030-01-01")),
        };

        var rows = SiteTable.Build(
            Sites,
            Servers,
            [
                traffic, traffic with { Node = "h2" }, traffic with { Backend = "blog-api", Answers5xx = 3 },
                traffic with { Type = "server" },
            ],
            certificates);

        Assert.Equal(
            [
                new("shop.test", "down", "0/1", 0, 0, 0, "unmatched", "", "www.shop.test", "shop-admin shop"),
                new("blog.test", "degraded", "1/2", 6, 30, 3, "valid", "2030-01-01", "", "blog-api blog"),
                new SiteRow("docs.test", "up", "", 0, 0, 0, "", "", "", "docs"),
            ],
            rows);
    }

    private static AdminMessages.ServerRow Server(string backend, string address, string state) =>
        new(backend, address, address, state, "ready", "", 100, 0, 0);

    private static StatusMessages.ProblemRow NoServer(string backend) =>
        new("owner-without-servers", ProblemSeverity.Bad, $"h1 has no usable server in {backend}", "")
        {
            Vips = ["web"],
            EmptyBackend = backend,
        };
}
