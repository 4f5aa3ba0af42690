using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Cache;

/// <summary>Three nodes cache a site through simultaneous misses, purges, a partition and the loss of all servers.</summary>
internal sealed class CacheScenario(ScenarioReporter reporter, LabSite site, Origin origin)
{
    public const int Nodes = 3;
    public const int Addresses = 1;

    private const string Shop = "shop.example", Blog = "blog.example";
    private const int OriginPort = 8080;
    private const int SimultaneousMisses = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RequestPause = TimeSpan.FromMilliseconds(20);

    public static void Run(ScenarioReporter reporter, LabSite site) => Run(reporter, site, TimeSpan.FromSeconds(30));

    /// <param name="outage">How long the servers are stopped, at least.</param>
    public static void Run(ScenarioReporter reporter, LabSite site, TimeSpan outage)
    {
        using var origin = new Origin(LabSite.Watcher, OriginPort);
        var scenario = new CacheScenario(reporter, site, origin);
        LabSite.ShortenDownAfter();
        scenario.Start();
        scenario.MissTogether();
        scenario.PurgeAllNodes();
        scenario.StopServers(outage);
        scenario.PurgeWhileAway();
    }

    private void Start()
    {
        reporter.Step("Three nodes start, each with a cache");
        origin.Start();
        // Responses wait while the scenario opens its connections, which takes seconds on a busy machine.
        site.Configure($$"""
            ha.frontends.www { mode = http, backend = pages }
            ha.backends.pages {
              servers.origin.address = "{{LabSite.WatcherAddress}}:{{OriginPort}}"
              check { inter = 300ms, timeout = 5s, rise = 1, fall = 2 }
              cache { lock-timeout = 1m }
            }
            """);
        foreach (var node in site.Nodes)
            node.Start();
        reporter.Require(Timeout, "they form one cluster", () => LabSite.IsOneCluster([.. site.Nodes]) && site.ReadHolders().Count == 1);
        RequireOriginState("up");
    }

    private void MissTogether()
    {
        reporter.Step($"{SimultaneousMisses} clients request a page that is not stored");
        var node = site.Nodes[0];
        var pages = Visitor.GetTogether(node.Address, Shop, Origin.SlowPath, SimultaneousMisses, () =>
        {
            reporter.Await(Timeout, "all are connected", () => node.ShowTable("traffic").Any(row =>
                row["name"] == "www" && row["node"] == node.Name && int.Parse(row["sessions"]) >= SimultaneousMisses));
            origin.ReleaseSlowPage();
        });
        var served = pages.Count(page => page == new Page(200, "1"));
        reporter.Check(served == SimultaneousMisses, $"{served} receive the page");
        reporter.Check(origin.CountRequests(Origin.SlowPath) == 1, $"requests to the server: {origin.CountRequests(Origin.SlowPath)}");

        Visitor.Get(node.Address, Shop, "/private");
        reporter.Await(Timeout, "another node shows the hit rate, and why a page was not stored", () => site.Nodes[1].ShowTable("cache")
            .Any(row => row["node"] == node.Name && row["hitPercent"].StartsWith("99.") && row["notStored"] == "private:1"));
    }

    private void PurgeAllNodes()
    {
        reporter.Step("One command purges three nodes");
        (string Host, string Path)[] urls = [(Shop, "/news/1"), (Shop, "/news/2"), (Shop, "/about"), (Blog, "/news/1")];
        (string[] Switches, int Purged)[] commands =
            [([$"http://{Shop}/news/1"], 1), (["-prefix", $"{Shop}/news/"], 2), (["-site", Shop], 3)];
        var before = Array.ConvertAll(urls, url => GetFromAllNodes(url.Host, url.Path));
        foreach (var ((switches, purged), node) in commands.Zip(site.Nodes))
        {
            // A node that stalls on a busy machine confirms too late, and the reply says so.
            reporter.Require(Timeout, "all nodes confirm", () => !Purge(node, switches).Contains("Not all nodes"));
            var after = Array.ConvertAll(urls, url => GetFromAllNodes(url.Host, url.Path));
            var renewed = before.Zip(after, (old, now) => now.Except(old).Count(page => page.Status == 200));
            reporter.Check(
                renewed.SequenceEqual(urls.Select((_, i) => i < purged ? Nodes : 0)),
                $"every node fetches {purged} of {urls.Length} pages again");
            before = after;
        }
    }

    private void StopServers(TimeSpan outage)
    {
        reporter.Step($"All servers stop for {outage.TotalSeconds:0} s, under traffic");
        string[] paths = ["/short/1", "/short/2", "/about"];
        var pages = paths.SelectMany(path => GetFromAllNodes(Shop, path)).ToList();
        using var done = new ManualResetEventSlim();
        var traffic = NamespaceThread.Start(LabSite.Client, () =>
        {
            while (!done.Wait(RequestPause))
                pages.AddRange(paths.SelectMany(path => GetFromAllNodes(Shop, path)));
        });
        try
        {
            origin.Stop();
            RequireOriginState("down");
            Thread.Sleep(outage);
            reporter.Check(Visitor.Get(site.Addresses[0], Shop, "/new").Status == 503, "a page that is not stored gets status 503");
            reporter.Check(site.Nodes[0].ShowTable("status").Any(row => row["level"] == "bad"), "the status reports the outage");
            origin.Start();
            RequireOriginState("up");
        }
        finally
        {
            done.Set();
            traffic.Join();
        }

        var failures = pages.FindAll(page => page.Status != 200);
        var summary = $"{failures.Count} of {pages.Count} requests for stored pages failed";
        reporter.Check(failures.Count == 0, summary + string.Concat(failures.Take(3).Select(page => $"; {page}")));
        reporter.RecordMeasurement(summary);
        reporter.Await(Timeout, "every node has served expired pages", () =>
            site.Nodes[0].ShowTable("cache").Count(row => row["stale"] != "0") == Nodes);
        reporter.Await(Timeout, "they are fetched again", () => !GetFromAllNodes(Shop, paths[0]).Intersect(pages).Any());
    }

    private void PurgeWhileAway()
    {
        reporter.Step("A node misses a purge, because it is cut off from the cluster");
        var away = site.Nodes[2];
        var purged = Visitor.Get(away.Address, Blog, "/old");
        var kept = Visitor.Get(away.Address, Blog, "/kept");
        LabSite.BlockClusterPort([away], [site.Nodes[0], site.Nodes[1]]);
        reporter.Check(Purge(site.Nodes[0], [$"{Blog}/old"]).Contains($"applies on {away.Name} once reached"), "the reply names that node");
        reporter.Check(Visitor.Get(away.Address, Blog, "/old") == purged, "it still serves the page");

        // The packets of the purge are still queued for retransmission. Without their sender, only h2 can pass the purge on.
        site.Nodes[0].Kill();
        LabSite.UnblockClusterPort([away]);
        reporter.Await(Timeout, $"it applies the purge when it returns, although {site.Nodes[0].Name} has died", () =>
            Visitor.Get(away.Address, Blog, "/old") is { Status: 200 } page && page != purged);
        reporter.Check(Visitor.Get(away.Address, Blog, "/kept") == kept, "it keeps its other pages");
    }

    private List<Page> GetFromAllNodes(string host, string path) => [.. site.Nodes.Select(node => Visitor.Get(node.Address, host, path))];

    private void RequireOriginState(string state) => reporter.Require(Timeout, $"every node sees the server as {state}", () =>
        site.Nodes.All(node => node.ShowTable("lb").Any(row => row["server"] == "origin" && row["state"] == state)));

    private string Purge(LabNode node, string[] switches)
    {
        var (status, output, error) = Shell.Try("ip", node.BuildPbmArguments(["cache", "purge", .. switches]));
        reporter.Log($"{node.Name}: pbm cache purge {string.Join(' ', switches)}: {output.Trim().ReplaceLineEndings(" ")}");
        return status == 0 ? output : throw new LabException($"cache purge ended with status {status}: {error}");
    }
}
