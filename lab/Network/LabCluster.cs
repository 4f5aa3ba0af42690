using System.Diagnostics;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Network;

/// <summary>
/// Builds a site from its nodes: their network, their key, the file that they share and their processes. Disposing it leaves the processes
/// running; they end with the lab.
/// </summary>
public sealed class LabCluster(params IEnumerable<LabNode> nodes) : IDisposable
{
    /// <summary>The default of <c>ha.cluster.port</c>.</summary>
    public const int Port = 4053;

    /// <summary>Settings with which a stall of the machine marks no server down and no member unreachable.</summary>
    public const string SlowTimers = $"{SlowChecks}, ha.cluster.acceptable-pause = 8s";

    private const string SlowChecks = "ha.check-defaults.timeout = 20s";

    /// <summary>The path of the cluster key, next to the nodes' files. A change takes effect at a node's next start.</summary>
    public static string KeyFile => Path.Combine(LabNetwork.StateFolder, "cluster.key");

    /// <summary>The path of the file that all nodes of a lab's only cluster include.</summary>
    public static string DefaultSharedConfig => Path.Combine(LabNetwork.StateFolder, "cluster.conf");

    public LabNode[] Nodes { get; } = [.. nodes];

    /// <summary>Distinguishes the shared files if a lab has several clusters.</summary>
    public string? Name { get; init; }

    /// <summary>The path of the file that all nodes include.</summary>
    public string SharedConfig => Name is null ? DefaultSharedConfig : Path.Combine(LabNetwork.StateFolder, $"{Name}-cluster.conf");

    /// <summary>The value of <c>ha.cluster.seeds</c> that lists every node, in order.</summary>
    public string Seeds => FormatSeeds(Nodes.Select(node => node.ClusterAddress));

    /// <summary>Returns the nodes h1, h2, … with the addresses 10.77.0.11, 10.77.0.12, …</summary>
    /// <param name="programs">The folder that contains haactors and pbm.</param>
    public static LabCluster Numbered(string programs, int count) =>
        new(NodeNames(count).Select(name => new LabNode(name, AddressOf(name), programs)));

    /// <summary>Returns nodes with the given names and the addresses 10.77.0.11, 10.77.0.12, …</summary>
    /// <param name="programs">The folder that contains haactors and pbm.</param>
    public static LabCluster Named(string programs, params string[] names) =>
        new(names.Select((name, index) => new LabNode(name, $"10.77.0.{11 + index}", programs)));

    /// <summary>Returns h1, h2, …</summary>
    public static List<string> NodeNames(int count) => [.. Enumerable.Range(1, count).Select(number => $"h{number}")];

    /// <summary>Returns the address of one of the <see cref="NodeNames"/> in 10.NETWORK.0.0.</summary>
    public static string AddressOf(string name, int network = 77) => $"10.{network}.0.{10 + int.Parse(name[1..])}";

    public static string FormatSeeds(IEnumerable<string> addresses) =>
        $"[{string.Join(", ", addresses.Select(address => $"\"{address}:{Port}\""))}]";

    public LabNode GetNode(string name) => Nodes.First(node => node.Name == name);

    /// <summary>Returns the name and the address with a prefix length of each node.</summary>
    public IEnumerable<(string Name, string Address)> ListHosts(int prefixLength) =>
        Nodes.Select(node => (node.Name, $"{node.Address}/{prefixLength}"));

    /// <summary>Creates a switch with a host for each node, followed by the other hosts.</summary>
    /// <param name="others">Their addresses include a prefix length.</param>
    /// <returns>The address and prefix length of every host.</returns>
    public Dictionary<string, string> CreateNetwork(int prefixLength, params IEnumerable<(string Name, string Address)> others)
    {
        var hosts = ListHosts(prefixLength).Concat(others).ToDictionary();
        LabNetwork.Create(hosts);
        return hosts;
    }

    /// <summary>Creates <see cref="KeyFile"/>, with which the nodes authenticate each other.</summary>
    public void CreateKey() => Shell.Run(Path.Combine(Nodes[0].Programs, "haactors"), "cluster-key", KeyFile);

    /// <summary>Writes the shared file and the file of each node.</summary>
    public void Configure(string settings)
    {
        File.WriteAllText(SharedConfig, settings);
        foreach (var node in Nodes)
            node.WriteConfig(SharedConfig);
    }

    /// <summary>
    /// Like <see cref="Configure"/>, and starts the nodes. Returns when they are ready; several nodes with <see cref="Seeds"/> are then
    /// one cluster, and agree on the rankings.
    /// </summary>
    /// <param name="own">Returns more lines for a node's own file.</param>
    /// <param name="slowTimers">False leaves out <see cref="SlowTimers"/>, if timers are the subject.</param>
    public void Start(string settings, Func<LabNode, string>? own = null, bool slowTimers = true)
    {
        File.WriteAllText(SharedConfig, settings);
        // A cluster setting would open the cluster port of a single node.
        var timers = Nodes.Length > 1 ? SlowTimers : SlowChecks;
        foreach (var node in Nodes)
        {
            node.Defaults = slowTimers ? timers : "";
            node.WriteConfig(SharedConfig, own?.Invoke(node) ?? "");
            node.Start();
        }

        foreach (var node in Nodes)
            node.AwaitReady();
        if (Nodes.Length == 1 || !settings.Contains(Seeds, StringComparison.Ordinal))
            return;
        Await("one cluster", () => Nodes.All(node => node.ShowTable("node").Count(row => row["status"] == "up") == Nodes.Length));
        Await("one plan", () => Nodes.Select(ReadRankings).Distinct().Count() == 1);
    }

    /// <summary>Polls a condition and returns the time waited.</summary>
    /// <param name="details">
    /// Additional failure text. It follows the nodes' logs, so it survives when only the end of the output is kept.
    /// </param>
    /// <exception cref="TimeoutException">The message has each node's addresses, members and last log lines.</exception>
    public TimeSpan Await(string description, Func<bool> condition, Func<string>? details = null)
    {
        var start = Stopwatch.GetTimestamp();
        Poll.Until(condition, Poll.DefaultTimeout, () =>
        {
            var states = string.Join('\n', Nodes.Where(node => File.Exists(node.Log)).SelectMany(Describe));
            return $"{description}\n{states}\n{details?.Invoke()}";
        });
        return Stopwatch.GetElapsedTime(start);
    }

    public void Dispose()
    {
        foreach (var node in Nodes)
            node.Dispose();
    }

    private static string ReadRankings(LabNode node) => string.Join(';', node.ShowTable("vip").Select(row => row["ranking"]));

    private static IEnumerable<string> Describe(LabNode node)
    {
        var members = node.ShowTable("node").Select(row => $"{row["name"]}:{row["status"]}");
        return File.ReadLines(node.Log)
            .TakeLast(25)
            .Prepend($"holds {string.Join(' ', LabNetwork.ReadAddresses(node.Name))}, sees {string.Join(' ', members)}")
            .Select(line => $"{node.Name}: {line}");
    }
}
