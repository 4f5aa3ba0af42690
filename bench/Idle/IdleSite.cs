using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Story;

namespace HaActors.Bench.Idle;

/// <summary>Three nodes with an address each and nothing to do, in a lab of their own.</summary>
/// <param name="lab">Its name.</param>
/// <param name="programs">Folder of haactors and pbm.</param>
/// <param name="isEarlier">See <see cref="LabNode.IsEarlier"/>.</param>
internal sealed class IdleSite(string lab, string programs, bool isEarlier) : IDisposable
{
    private readonly LabNode[] _nodes = [.. Enumerable.Range(1, 3).Select(i => new LabNode($"h{i}", $"10.77.0.{10 + i}", programs) { IsEarlier = isEarlier })];

    /// <summary>CPU time of a node since its start, the mean of all.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(_nodes.Average(node => node.Resources().CpuSeconds));

    /// <summary>The part of it that the threads for adverts and beats took.</summary>
    public TimeSpan WireCpu => ProcessorShare.Of(_nodes.Select(node => node.ProcessId), "redundancy", "capture eth0").Ran / _nodes.Length;

    /// <summary>Resident memory of a node, the mean of all.</summary>
    public double Megabytes => _nodes.Average(node => node.Resources().ResidentMegabytes);

    /// <param name="defaults">Keys for <c>vip-defaults</c>.</param>
    public void Start(string defaults)
    {
        LabNetwork.Name = lab;
        LabNetwork.Remove();
        LabNetwork.Create(_nodes.ToDictionary(node => node.Name, node => $"{node.Address}/16"));
        var shared = Path.Combine(LabNetwork.StateFolder, "cluster.conf");
        File.WriteAllLines(shared, [
            $"ha.cluster.seeds = [{string.Join(", ", _nodes.Select(node => $"\"{node.Address}:4053\""))}]",
            $"ha.vip-defaults {{ {defaults} }}",
            .. Enumerable.Range(1, _nodes.Length).Select(i => $"ha.vips.v{i} {{ id = {i}, addresses = [\"10.77.1.{i}/16\"] }}"),
        ]);
        foreach (var node in _nodes)
        {
            node.WriteConfig(shared);
            node.Start();
        }
    }

    /// <summary>Whether the nodes are one cluster and have an address each. Nodes that are not cost less.</summary>
    public bool Serves()
    {
        LabNetwork.Name = lab;
        return LabSite.IsOneCluster(_nodes) && _nodes.All(node => LabSite.Present(node).Count(address => address.StartsWith("10.77.1.", StringComparison.Ordinal)) == 1);
    }

    public void Dispose()
    {
        LabNetwork.Name = lab;
        NodeLogs.Keep(isEarlier ? "idle-earlier" : "idle");
        LabNetwork.Remove();
        foreach (var node in _nodes)
            node.Dispose();
    }
}
