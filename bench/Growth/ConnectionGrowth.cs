using HaActors.Net.Native.Processes;
using HaActors.Proxy.Core;

namespace HaActors.Bench.Growth;

/// <summary>Measures a node that holds many idle keep-alive connections.</summary>
internal static class ConnectionGrowth
{
    private const int Wanted = 100_000;
    private const string Host = "bench.test";

    // The number of connections held back from the descriptor limit, for the listeners and for the connections that send requests.
    private const int Spare = 200;

    public static void Measure(string programs)
    {
        var limit = DescriptorLimit.Read();
        var possible = new ResourceBudget(limit, Math.Min(Environment.ProcessorCount, 64)).MaxSessions(listeners: 0) - Spare;
        using var pair = new NodePair(programs, "open connections", Math.Min(Wanted, possible / 100 * 100));
        if (possible < Wanted)
            Console.WriteLine($"  (the descriptor limit of {limit} is too low for {Wanted} connections; see ulimit -Hn)");

        var clients = pair.Nodes.ToDictionary(node => node, _ => new HttpClients(Host));
        try
        {
            foreach (var node in pair.Nodes)
            {
                node.Start(backends: 1, [
                    "ha.frontends.www { backend = app, timeout-http-keep-alive = 1h }",
                    $"ha.backends.app.servers.s1.address = \"127.0.0.1:{SizedNode.ServerPort}\"",
                ]);
            }

            pair.Compare("request, before they open, µs", node => HttpClients.MeasureRequest(node, Host), rounds: 5, warmUps: 10);
            pair.Compare(
                "new connection with one request, µs",
                node => node.MeasureCpu(() => clients[node].Open(node.Size)).TotalMicroseconds / node.Size);
            pair.Compare("request, while they are open, µs", node => HttpClients.MeasureRequest(node, Host), rounds: 9);
            pair.CompareIdle();
            pair.Compare("resident memory, MB", node => node.Node.Resources().ResidentMegabytes);
            foreach (var each in clients.Values)
                each.EnsureOpen();
        }
        finally
        {
            foreach (var each in clients.Values)
                each.Dispose();
        }
    }
}
