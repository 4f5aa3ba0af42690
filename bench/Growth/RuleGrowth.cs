namespace HaActors.Bench.Growth;

/// <summary>Measures a frontend with many sites, each with a host rule and its own backend.</summary>
internal static class RuleGrowth
{
    public static void Measure(string programs)
    {
        using var pair = new NodePair(programs, "host rules, each with a backend", 1000);
        pair.Compare("start, ms", node => node.Start(backends: node.Size, BuildSiteConfig(node.Size)).TotalMilliseconds);
        pair.Compare("request for the last rule, µs", node => HttpClients.MeasureRequest(node, HostOf(node.Size)), rounds: 9, warmUps: 10);
        pair.CompareIdle();
        pair.Compare("reload of the frontend, ms", node => node.MeasureCpu(node.Reload).TotalMilliseconds, rounds: 3);
    }

    private static string HostOf(int site) => $"site{site:0000}.bench.test";

    private static IEnumerable<string> BuildSiteConfig(int size) =>
    [
        "ha.frontends.www.rules = [",
        .. Enumerable.Range(1, size).Select(i => $"  \"use-backend b{i} if {{ host {HostOf(i)} }}\""),
        "]",
        "ha.backends {",
        .. Enumerable.Range(1, size).Select(i => $"  b{i}.servers.s1.address = \"127.0.0.1:{SizedNode.ServerPort}\""),
        "}",
    ];
}
