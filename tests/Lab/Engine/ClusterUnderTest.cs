using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Engine;

/// <summary>Three real node processes without VIPs, each in a namespace.</summary>
internal sealed class ClusterUnderTest : IDisposable
{
    /// <summary>The text that a node logs when it is removed from the cluster, regardless of which node decided it.</summary>
    private const string RemovedLogText = "this node is out of the cluster";

    private readonly LabCluster _cluster = LabCluster.Numbered(Programs.Folder, 3);
    private readonly IDisposable _network;

    private ClusterUnderTest() => _network = LabFixture.Hosts(_cluster, (Bystander.Name, $"{Bystander.Address}/24"));

    /// <summary>h1, h2, h3; h1 is the first seed.</summary>
    public LabNode[] Nodes => _cluster.Nodes;

    /// <summary>A host on the cluster's network that runs nothing.</summary>
    public static (string Name, string Address) Bystander => ("x", "10.77.0.14");

    /// <summary>Starts the cluster and returns when every node sees three members up.</summary>
    /// <param name="timing">Keys of ha.cluster that differ from the defaults.</param>
    /// <param name="own">Additional lines for a node's own configuration file.</param>
    public static ClusterUnderTest Start(string timing = "", Func<LabNode, string>? own = null)
    {
        PacketLoss.Require();
        var cluster = new ClusterUnderTest();
        try
        {
            cluster._cluster.Start($"ha.cluster {{ name = lab, seeds = {cluster._cluster.Seeds}, {timing} }}\n", own, slowTimers: false);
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
        _cluster.Await(
            $"{up} members up as seen by {string.Join(", ", nodes.Select(node => node.Name))}",
            () => nodes.All(node => Statuses(node) is var seen && seen.Count == up && seen.All(status => status == "up")));

    /// <summary>Waits until the cluster has removed the node.</summary>
    public TimeSpan AwaitRemoved(LabNode node) => _cluster.Await($"{node.Name} is removed", () => WasRemoved(node));

    /// <summary>Waits until the node sees at least one unreachable member.</summary>
    public TimeSpan AwaitUnreachable(LabNode node) =>
        _cluster.Await($"{node.Name} misses somebody", () => Statuses(node).Contains("unreachable"));

    /// <summary>Whether the cluster has removed the node since it was first started.</summary>
    public static bool WasRemoved(LabNode node) => File.ReadAllText(node.Log).Contains(RemovedLogText, StringComparison.Ordinal);

    public void Dispose()
    {
        _network.Dispose();
        _cluster.Dispose();
    }

    private static List<string> Statuses(LabNode node) => [.. LabSite.ReadLiveMembers(node).Select(row => row["status"])];
}
