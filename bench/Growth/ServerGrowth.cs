using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>Measures a scrape of <c>/metrics</c> on a node with many checked servers, in backends of 100.</summary>
internal static class ServerGrowth
{
    private const int ServersPerBackend = 100;

    public static void Measure(string programs)
    {
        using var pair = new NodePair(programs, "servers", 5000);
        pair.Compare("start, ms", node => node.Start(CountBackends(node), BuildSiteConfig(CountBackends(node))).TotalMilliseconds);
        foreach (var node in pair.Nodes)
            Wait.Until($"the checks of {node.Node.Name}", () => IsComplete(Scrape(node), node), node.Node);
        pair.Compare("scrape of /metrics, ms", MeasureScrape, rounds: 7, warmUps: 5);
        pair.Compare("size of /metrics, MB", node => Scrape(node).Length / 1e6);
        pair.Compare("resident memory, MB", node => node.Node.Resources().ResidentMegabytes);
    }

    private static int CountBackends(SizedNode node) => node.Size / ServersPerBackend;

    private static double MeasureScrape(SizedNode node) => node.MeasureCpu(() =>
    {
        if (!IsComplete(Scrape(node), node))
            throw new BenchException($"/metrics of {node.Node.Name} does not report {node.Size} successful checks");
    }).TotalMilliseconds;

    private static string Scrape(SizedNode node) => PageReader.Read(node.Node.Name, LabNode.PagesPort, "/metrics") ?? "";

    private static bool IsComplete(string metrics, SizedNode node) => metrics.AsSpan().Count("state=\"L4OK\"") == node.Size;

    // The site's configuration. Its check interval is so long that no check runs during the measurement, after the first check of each
    // server.
    private static IEnumerable<string> BuildSiteConfig(int backends) =>
    [
        $"ha.frontends.www.rules = [{string.Join(", ", Enumerable.Range(1, backends).Select(FormatRule))}]",
        .. Enumerable.Range(1, backends).Select(backend =>
            $"ha.backends.b{backend} {{ check {{ type = tcp, inter = 1h }}, servers {{ {string.Join(", ", FormatServers(backend))} }} }}"),
    ];

    private static string FormatRule(int backend) => $"\"use-backend b{backend} if {{ host site{backend}.bench.test }}\"";

    private static IEnumerable<string> FormatServers(int backend) =>
        Enumerable.Range(1, ServersPerBackend).Select(i => $"s{i}.address = \"127.1.{backend}.{i}:{SizedNode.ServerPort}\"");
}
