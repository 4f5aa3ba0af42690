using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>Measures a block list that all routes inherit. The routes, the loops and the list grow together.</summary>
internal static class ListGrowth
{
    private const int NetworksPerSite = 1000;
    private const int SitesPerLoop = 12;

    public static void Measure(string programs)
    {
        using var pair = new NodePair(programs, "sites of three routes; 1,000 networks a site", 200);
        Console.WriteLine($"  with {CountLoops(20)} and {CountLoops(200)} loops");
        pair.Compare("start without the list, ms", node => node.Start(node.Size, Describe(node.Size)).TotalMilliseconds);
        var before = pair.Nodes.ToDictionary(node => node, ReadPeakMegabytes);
        pair.Compare("reload that adds the list, ms", node => node.MeasureCpu(() => AddList(node)).TotalMilliseconds);
        pair.Compare("growth of the worker's peak memory, MB", node => ReadPeakMegabytes(node) - before[node]);
    }

    private static int CountLoops(int sites) => Math.Max(2, sites / SitesPerLoop);

    private static double ReadPeakMegabytes(SizedNode node)
    {
        using var worker = Process.GetProcessById(node.Node.WorkerIds.Single());
        return worker.PeakWorkingSet64 / 1048576.0;
    }

    private static void AddList(SizedNode node)
    {
        var file = Path.Combine(LabNetwork.StateFolder, $"{node.Node.Name}.networks");
        // Every other network, so that no two merge into one range.
        File.WriteAllLines(
            file, Enumerable.Range(0, node.Size * NetworksPerSite).Select(i => $"{11 + (i >> 15)}.{(i >> 7) & 255}.{(i & 127) * 2}.0/24"));
        node.Reload($"ha.site-defaults.deny = [\"{file}\"]");
    }

    private static IEnumerable<string> Describe(int sites) =>
    [
        $"ha.node.threads = {CountLoops(sites)}",
        "ha.site-defaults.https = off",
        "ha.frontends.www.rules = [\"return 200\"]",
        .. from number in Enumerable.Range(1, sites)
           let server = $"\"127.0.0.1:{SizedNode.ServerPort}\""
           select $$"""ha.sites."s{{number}}.test:81" { to = {{server}}, paths { "/a".to = {{server}}, "/b".to = {{server}} } }""",
    ];
}
