using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Growth;

/// <summary>Measures the idle nodes of a cluster of three and a cluster of ten, with one address per node.</summary>
internal static class ClusterGrowth
{
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(15);

    public static void Measure(string programs)
    {
        using LabCluster usual = CreateCluster(programs, "usual", 1, 3), large = CreateCluster(programs, "large", 2, 10);
        GrowthTable.PrintHeader("nodes", usual.Nodes.Length, large.Nodes.Length);
        usual.CreateNetwork(24, large.ListHosts(24));
        // Put the two clusters on separate switches, or each would receive the other's adverts.
        LabNetwork.SetPartitioned(usual.Nodes.Select(node => node.Name), apart: true);
        Start(usual, "10.77.1");
        Start(large, "10.77.2");
        Wait.Until("both clusters", () => IsServing(usual.Nodes) && IsServing(large.Nodes), [.. usual.Nodes, .. large.Nodes]);
        Thread.Sleep(SettleTime);

        var (ofUsual, ofLarge) = (new CpuMeter(usual.Nodes), new CpuMeter(large.Nodes));
        Thread.Sleep(MeasureTime);
        GrowthTable.PrintRow("idle, % of a core per node", ofUsual.Percent, ofLarge.Percent);
        GrowthTable.PrintRow("resident memory per node, MB", AverageMegabytes(usual.Nodes), AverageMegabytes(large.Nodes));
        if (!IsServing(usual.Nodes) || !IsServing(large.Nodes))
            throw new BenchException("a cluster lost a member or an owner, so its nodes were not idle; the machine may be overloaded");
    }

    private static LabCluster CreateCluster(string programs, string name, int subnet, int count) =>
        new(Enumerable.Range(1, count).Select(i => new LabNode($"{name}{i}", $"10.77.{subnet}.{10 + i}", programs))) { Name = name };

    private static void Start(LabCluster cluster, string network)
    {
        var vips = Enumerable.Range(1, cluster.Nodes.Length)
            .Select(i => $"ha.vips.v{i} {{ id = {i}, addresses = [\"{network}.{100 + i}/24\"] }}\n");
        cluster.Start($"ha.cluster.seeds = {cluster.Seeds}\n{string.Concat(vips)}", slowTimers: false);
    }

    private static bool IsServing(LabNode[] nodes) =>
        LabSite.IsOneCluster(nodes) && nodes[0].ShowTable("vip").Count(row => row["owner"].Length > 0) == nodes.Length;

    private static double AverageMegabytes(LabNode[] nodes) => nodes.Average(node => node.Resources().ResidentMegabytes);
}
