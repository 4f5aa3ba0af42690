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
    private readonly LabCluster _cluster = LabCluster.Numbered(programs, 3);

    /// <summary>The mean CPU time per node since startup.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(Nodes.Average(node => node.Resources().CpuSeconds));

    /// <summary>The part of the CPU time used by the advert and heartbeat threads.</summary>
    public TimeSpan RedundancyCpu =>
        CpuSchedulingStats.Read(Nodes.Select(node => node.ProcessId), "redundancy", "capture eth0").Ran / Nodes.Length;

    /// <summary>The mean resident memory per node.</summary>
    public double Megabytes => Nodes.Average(node => node.Resources().ResidentMegabytes);

    private LabNode[] Nodes => _cluster.Nodes;

    /// <param name="defaults">Keys for <c>vip-defaults</c>.</param>
    public void Start(string defaults)
    {
        LabNetwork.Name = lab;
        LabNetwork.Remove();
        _cluster.CreateNetwork(16);
        foreach (var node in Nodes)
            node.IsEarlierVersion = isEarlier;
        var vips = Enumerable.Range(1, Nodes.Length).Select(i => $"ha.vips.v{i} {{ id = {i}, addresses = [\"10.77.1.{i}/16\"] }}\n");
        _cluster.Start($"ha.cluster.seeds = {_cluster.Seeds}\nha.vip-defaults {{ {defaults} }}\n{string.Concat(vips)}");
    }

    /// <summary>
    /// True if the nodes form one cluster and have one address each. Nodes in any other state would use less CPU, which would distort the
    /// measurement.
    /// </summary>
    public bool IsServing()
    {
        LabNetwork.Name = lab;
        return LabSite.IsOneCluster(Nodes)
            && Nodes.All(node =>
                LabSite.InterfaceAddresses(node).Count(address => address.StartsWith("10.77.1.", StringComparison.Ordinal)) == 1);
    }

    public void Dispose()
    {
        LabNetwork.Name = lab;
        NodeLogs.Save(isEarlier ? "idle-earlier" : "idle");
        LabNetwork.Remove();
        _cluster.Dispose();
    }
}
