using System.Text;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Site;

/// <summary>Three nodes with many addresses and servers, a client, and one host that simulates all the servers.</summary>
internal sealed class BigSite : IDisposable
{
    public const int Vips = 250;
    public const int Servers = 5000;
    public const int Port = 80;
    public const string Client = "client";

    private const int Backends = 50;
    private const int ServerPort = 7000;
    private const string ServerHost = "server";
    private const string ServerAddress = "10.77.0.3";

    // The health check interval is long, so that a regularly scheduled check is not mistaken for one that a configuration change triggered.
    private const string Check = "{ type = tcp, inter = 10s }";

    private readonly LabCluster _cluster;
    private readonly PageServer _servers;

    /// <param name="programs">Folder of haactors and pbm.</param>
    public BigSite(string programs)
    {
        _cluster = LabCluster.Numbered(programs, 3);
        _cluster.CreateNetwork(16, (Client, "10.77.0.2/16"), (ServerHost, $"{ServerAddress}/16"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(ServerHost), "route", "add", "local", "10.80.0.0/16", "dev", "lo");
        foreach (var node in Nodes)
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf(node.Name), "route", "add", "10.80.0.0/16", "via", ServerAddress);

        _servers = PageServer.Start(ServerHost, ServerPort);
        _cluster.Configure(BuildConfig(weight: 100));
    }

    public IReadOnlyList<LabNode> Nodes => _cluster.Nodes;

    public static IReadOnlyList<string> Addresses { get; } = [.. Enumerable.Range(1, Vips).Select(i => $"10.77.1.{i}")];

    /// <summary>Writes the shared configuration with the given weight for one server.</summary>
    public void SetWeight(int weight) => File.WriteAllText(_cluster.SharedConfig, BuildConfig(weight));

    private string BuildConfig(int weight)
    {
        var text = new StringBuilder("ha {\n");
        text.Append($"  cluster {{ name = site, port = {LabCluster.Port}, seeds = {_cluster.Seeds} }}\n  vips {{\n");
        for (var i = 0; i < Vips; i++)
            text.Append($"    v{i + 1} {{ id = {i + 1}, addresses = [\"{Addresses[i]}/16\"], requires = [b{(i % Backends) + 1}] }}\n");
        text.Append($"  }}\n  frontends {{ www {{ bind = [\"*:{Port}\"], backend = b1 }} }}\n  backends {{\n");
        for (var backend = 0; backend < Backends; backend++)
        {
            text.Append($"    b{backend + 1} {{ check {Check}, servers {{\n");
            for (var i = backend * (Servers / Backends); i < (backend + 1) * (Servers / Backends); i++)
            {
                text.Append(
                    $"      s{i + 1} {{ address = "
                    + $"\"10.80.{i / 250}.{(i % 250) + 1}:{ServerPort}\"{(i == 0 ? $", weight = {weight}" : "")} }}\n");
            }

            text.Append("    } }\n");
        }

        return text.Append("  }\n}\n").ToString();
    }

    public int[] AddressesPerNode() =>
    [
        .. Nodes.Select(node =>
            LabSite.InterfaceAddresses(node).Count(address => address.StartsWith("10.77.1.", StringComparison.Ordinal))),
    ];

    /// <summary>
    /// True if any node holds an address. Much cheaper than <see cref="AddressesPerNode"/>, which would use 5% of the CPUs during startup.
    /// </summary>
    public bool HasOwners() =>
        Nodes.Any(node => File.ReadAllText($"/proc/{node.ProcessId}/net/fib_trie").Contains("10.77.1.", StringComparison.Ordinal));

    /// <summary>True if every node has logged, for every backend, that it uses all servers.</summary>
    public bool UsesAllServers() => Nodes.All(node => File.ReadLines(node.Log)
        .Count(line => line.Contains($" uses {Servers / Backends} of ", StringComparison.Ordinal)
            || (line.Split(" uses ") is [_, var servers] && servers.Split(' ').Length == Servers / Backends)) >= Backends);

    /// <summary>Returns the log lines in which a node became the owner of an address.</summary>
    public string[] ReadTakeoverLogLines() => [.. Nodes.SelectMany(node => File.ReadLines(node.Log)
        .Where(line => line.Contains(" to master: ", StringComparison.Ordinal)).Select(line => $"{node.Name}: {line}"))];

    public void Dispose()
    {
        _servers.Dispose();
        _cluster.Dispose();
    }
}
