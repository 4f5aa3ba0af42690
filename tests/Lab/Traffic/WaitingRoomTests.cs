using System.Globalization;
using System.Net;
using HaActors.Lab.Network;
using HaActors.Lab.Overload;
using HaActors.Lab.Tests.Site;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>A PHP site that makes 20 pages a second, while crawlers request 60.</summary>
[Collection(LabCollection.Name)]
public sealed class WaitingRoomTests(ITestOutputHelper log)
{
    private const string Vip = "10.77.0.101", Client = "c", Php = "10.77.0.3:9000";
    private const double CrawlRate = 60, PromptSeconds = 4;

    [Fact]
    public void Admitted_visitors_are_served_through_a_crawl_across_a_failover()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster, (Client, "10.77.0.3/24"));
        cluster.CreateKey();
        cluster.Start($$"""
            ha.cluster { name = lab, seeds = {{cluster.Seeds}} }
            ha.vips.web { id = 51, addresses = ["{{Vip}}/24"], home = h1 }
            ha.placement.return-home = true
            {{StartSite()}}
            """);
        LabNode h1 = cluster.Nodes[0], h2 = cluster.Nodes[1];
        cluster.Await("h1 to own the address", () => LabNetwork.ReadAddresses(h1.Name).Contains(Vip));
        var end = double.MaxValue;
        var crawl = new Crawl(new(IPAddress.Parse(Vip), 80), Vip, CrawlRate, followsRefresh: true)
        {
            Continues = each => each.Now < Volatile.Read(ref end),
        };
        List<CrawlVisit> visits = [];
        var clients = NamespaceThread.Start(Client, () => visits = crawl.Run());
        double failover = 0;
        try
        {
            cluster.Await("crawlers to give up", () => crawl.Now > 25);
            AssertRoomInUse(cluster, h2);
            Assert.Contains(Vip, LabNetwork.ReadAddresses(h1.Name));
            failover = crawl.Now;
            h1.Kill();
            cluster.Await("the room of h2", () => ReadMetric(h2, "pages_total") > 0);
        }
        finally
        {
            Volatile.Write(ref end, Math.Max(crawl.Now, failover + 15));
            clients.Join();
        }

        // The requests in progress end with the node.
        var counted = visits.Where(visit => visit.Began > 15 && Math.Abs(visit.Began - failover) > 1).ToList();
        foreach (var kind in counted.GroupBy(visit => visit.Kind))
            log.WriteLine($"{kind.Key}: {string.Join(' ', kind.OrderBy(visit => visit.Began).Select(visit => $"{visit.Took:0.0}"))}");
        foreach (var kind in counted.Where(visit => visit.Kind != ClientKind.New).GroupBy(visit => visit.Kind))
        {
            Assert.InRange(kind.Count(visit => visit.Took <= PromptSeconds), 0.9 * kind.Count(), kind.Count());
            Assert.DoesNotContain(kind, visit => visit.GotCookie);
        }

        var newcomers = counted.FindAll(visit => visit.Kind == ClientKind.New && visit.Began > failover);
        Assert.NotEmpty(newcomers);
        Assert.All(newcomers, visit => Assert.InRange(visit.Took, 0, 30));
        cluster.Await("the room to close", () => !h2.Pbm("status").Output.Contains("waiting room", StringComparison.Ordinal));
        h2.Kill();
    }

    [Fact]
    public async Task Chromium_without_JavaScript_follows_the_page_to_its_URL()
    {
        BrowserSession.Require();
        using var cluster = LabCluster.Numbered(Programs.Folder, 1);
        using var hosts = LabFixture.Hosts(cluster, (Client, "10.77.0.3/24"));
        cluster.Start(StartSite());
        var node = cluster.Nodes[0];
        var origin = $"http://{node.Address}";
        await using var browser = await BrowserSession.StartAsync(Client, new() { BaseURL = origin, JavaScriptEnabled = false });
        using var done = new ManualResetEventSlim();
        var crawl = new Crawl(new(IPAddress.Parse(node.Address), 80), node.Address, CrawlRate, followsRefresh: false)
        {
            Continues = _ => !done.IsSet,
        };
        var clients = NamespaceThread.Start(Client, () => crawl.Run());
        try
        {
            cluster.Await("the room", () => ReadMetric(node, "pages_total") > 0);
            var url = $"{origin}/wiki?title=a%20b";
            // Without a pass, a few browsers are admitted at once.
            var status = 200;
            for (var attempt = 0; attempt < 50 && status == 200; attempt++)
                status = (await browser.Page.GotoAsync(url))!.Status;

            Assert.Equal(503, status);
            await browser.WaitForTextAsync("body", "the page /wiki?title=a%20b with 0 cookies");
            Assert.Equal(url, browser.Page.Url);
        }
        finally
        {
            done.Set();
            clients.Join();
        }
    }

    private static void AssertRoomInUse(LabCluster cluster, LabNode standby)
    {
        cluster.Await("the warning", () => standby.Pbm("status").Output.Contains("waiting room", StringComparison.Ordinal));
        var site = Assert.Single(standby.ShowTable("site"));
        Assert.InRange(int.Parse(site["waiting"], CultureInfo.InvariantCulture), 100, 1000);
        Assert.InRange(int.Parse(site["waitSeconds"], CultureInfo.InvariantCulture), 5, 30);
        Assert.Equal("up", site["state"]);
    }

    private static double ReadMetric(LabNode node, string name) =>
        (PageReader.Read(node.Name, LabNode.PagesPort, "/metrics") ?? "").Split('\n')
            .Where(line => line.StartsWith($"haactors_waiting_room_{name}", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    /// <summary>Starts PHP-FPM, and returns the configuration of its site.</summary>
    private static string StartSite()
    {
        var program = Directory.GetFiles("/usr/sbin", "php-fpm*").FirstOrDefault();
        Assert.SkipWhen(program is null, "needs the Debian package php-fpm");
        var root = Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, "www")).FullName;
        File.WriteAllText(
            $"{root}/index.php", "<?php usleep(100000); echo 'the page ', $_SERVER['REQUEST_URI'], ' with ', count($_COOKIE), ' cookies';");
        var config = Path.Combine(LabNetwork.StateFolder, "fpm.conf");
        File.WriteAllText(config, $"[global]\nerror_log = /dev/null\n[www]\nlisten = {Php}\npm = static\npm.max_children = 2\n");
        Shell.Start($"{config}.log", "ip", "netns", "exec", LabNetwork.NamespaceOf(Client), program, "-nFR", "-y", config).Dispose();
        Poll.Until(() => Programs.RunIn(Client, "ss", "-Hltn", "sport = 9000").Output.Length > 0);
        return $"ha.sites.\"*\" {{ root = \"{root}\", php = \"{Php}\", maxconn = 2, waiting-room = on }}\n";
    }
}
