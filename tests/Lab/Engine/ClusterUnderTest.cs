using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Engine;

/// <summary>Three real node processes without VIPs, each in a namespace.</summary>
internal sealed class ClusterUnderTest : IDisposable
{
    /// <summary>The text that a node logs when it is removed from the cluster, regardless of which node decided it.</summary>
    private const string RemovedLogText = "this node is out of the cluster";

    /// <summary>The timeout for operations that normally take seconds. It is long because the machine may be busy.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    private readonly IDisposable _network;

    private ClusterUnderTest(IDisposable network, LabNode[] nodes) => (_network, Nodes) = (network, nodes);

    /// <summary>h1, h2, h3; h1 is the first seed.</summary>
    public LabNode[] Nodes { get; }

    /// <summary>A host on the cluster's network that runs nothing.</summary>
    public static (string Name, string Address) Bystander => ("x", "10.77.0.14");

    /// <summary>Starts the cluster and returns when every node sees three members up.</summary>
    /// <param name="timing">Keys of ha.cluster that differ from the defaults.</param>
    /// <param name="own">Additional lines for a node's own configuration file.</param>
    public static ClusterUnderTest Start(string timing = "", Func<LabNode, string>? own = null)
    {
        PacketLoss.Require();
        (string Name, string Address)[] hosts = [("h1", "10.77.0.11"), ("h2", "10.77.0.12"), ("h3", "10.77.0.13")];
        var network = LabFixture.Hosts([.. hosts.Append(Bystander).Select(host => (host.Name, $"{host.Address}/24"))]);
        var cluster = new ClusterUnderTest(network, [.. hosts.Select(host => new LabNode(host.Name, host.Address, Programs.Folder))]);
        try
        {
            var seeds = string.Join(", ", hosts.Select(host => $"\"{host.Address}:4053\""));
            File.WriteAllText(Programs.SharedConfig, $"ha.cluster {{ name = lab, seeds = [{seeds}], {timing} }}\n");
            foreach (var node in cluster.Nodes)
            {
                node.WriteConfig(Programs.SharedConfig, own?.Invoke(node) ?? "");
                node.Start();
            }

            cluster.AwaitMembers(cluster.Nodes, up: 3);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>Waits until each node sees exactly the given number of members, all up and reachable.</summary>
    /// <returns>The time waited.</returns>
    public TimeSpan AwaitMembers(IReadOnlyCollection<LabNode> nodes, int up) =>
        Await(
            () => nodes.All(node => Statuses(node) is var seen && seen.Count == up && seen.All(status => status == "up")),
            $"{up} members up as seen by {string.Join(", ", nodes.Select(node => node.Name))}");

    /// <summary>Waits until the cluster has removed the node.</summary>
    public TimeSpan AwaitRemoved(LabNode node) => Await(() => WasRemoved(node), $"{node.Name} is removed");

    /// <summary>Waits until the node sees at least one unreachable member.</summary>
    public TimeSpan AwaitUnreachable(LabNode node) => Await(() => Statuses(node).Contains("unreachable"), $"{node.Name} misses somebody");

    /// <summary>Whether the cluster has removed the node since it was first started.</summary>
    public static bool WasRemoved(LabNode node) => File.ReadAllText(node.Log).Contains(RemovedLogText, StringComparison.Ordinal);

    public void Dispose()
    {
        _network.Dispose();
        foreach (var node in Nodes)
            node.Dispose();
    }

    private static List<string> Statuses(LabNode node) => [.. LabSite.ReadLiveMembers(node).Select(row => row["status"])];

    private TimeSpan Await(Func<bool> condition, string description)
    {
        var start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(start) > WaitTimeout)
            {
                throw new TimeoutException(
                    $"not within {WaitTimeout.TotalSeconds:0} s: "
                    + $"{description}{Environment.NewLine}{string.Join(Environment.NewLine, Nodes.SelectMany(Diagnostics))}");
            }

            Thread.Sleep(50);
        }

        return Stopwatch.GetElapsedTime(start);
    }

    private static IEnumerable<string> Diagnostics(LabNode node) =>
        File.ReadLines(node.Log).TakeLast(20).Prepend($"sees {string.Join(' ', Statuses(node))}").Select(line => $"{node.Name}: {line}");
}
