using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Idle;

/// <summary>Three idle nodes with one address each, in their own lab.</summary>
/// <param name="lab">The lab's name.</param>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="isEarlier">See <see cref="LabNode.IsEarlierVersion"/>.</param>
internal sealed class IdleSite(string lab, string programs, bool isEarlier) : IDisposable
{
    private readonly LabNode[] _nodes =
        [.. Enumerable.Range(1, 3).Select(i => new LabNode($"h{i}", $"10.77.0.{10 + i}", programs) { IsEarlierVersion = isEarlier })];

    /// <summary>The mean CPU time per node since startup.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(_nodes.Average(node => node.Resources().CpuSeconds));

    /// <summary>The part of the CPU time used by the advert and heartbeat threads.</summary>
    public TimeSpan RedundancyCpu =>
        CpuSchedulingStats.Read(_nodes.Select(node => node.ProcessId), "redundancy", "capture eth0").Ran / _nodes.Length;

    /// <summary>The mean resident memory per node.</summary>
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

    /// <summary>
    /// True if the nodes form one cluster and have one address each. Nodes in any other state would use less CPU, which would distort the
    /// measurement.
    /// </summary>
    public bool IsServing()
    {
        LabNetwork.Name = lab;
        return LabSite.IsOneCluster(_nodes)
            && _nodes.All(node =>
                LabSite.InterfaceAddresses(node).Count(address => address.StartsWith("10.77.1.", StringComparison.Ordinal)) == 1);
    }

    public void Dispose()
    {
        LabNetwork.Name = lab;
        NodeLogs.Save(isEarlier ? "idle-earlier" : "idle");
        LabNetwork.Remove();
        foreach (var node in _nodes)
            node.Dispose();
    }
}
