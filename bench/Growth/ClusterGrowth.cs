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
        LabNode[] usual = CreateNodes(programs, "usual", 1, 3), large = CreateNodes(programs, "large", 2, 10);
        LabNode[] all = [.. usual, .. large];
        GrowthTable.PrintHeader("nodes", usual.Length, large.Length);
        try
        {
            LabNetwork.Create(all.ToDictionary(node => node.Name, node => $"{node.Address}/24"));
            // Put the two clusters on separate switches, or each would receive the other's adverts.
            LabNetwork.SetPartitioned(usual.Select(node => node.Name), apart: true);
            Start(usual, "10.77.1");
            Start(large, "10.77.2");
            Wait.Until("both clusters", () => IsServing(usual) && IsServing(large), all);
            Thread.Sleep(SettleTime);

            var (ofUsual, ofLarge) = (new CpuMeter(usual), new CpuMeter(large));
            Thread.Sleep(MeasureTime);
            GrowthTable.PrintRow("idle, % of a core per node", ofUsual.Percent, ofLarge.Percent);
            GrowthTable.PrintRow("resident memory per node, MB", AverageMegabytes(usual), AverageMegabytes(large));
            if (!IsServing(usual) || !IsServing(large))
                throw new BenchException("a cluster lost a member or an owner, so its nodes were not idle; the machine may be overloaded");
        }
        finally
        {
            foreach (var node in all)
                node.Dispose();
        }
    }

    private static LabNode[] CreateNodes(string programs, string prefix, int subnet, int count) =>
        [.. Enumerable.Range(1, count).Select(i => new LabNode($"{prefix}{i}", $"10.77.{subnet}.{10 + i}", programs))];

    private static void Start(LabNode[] nodes, string network)
    {
        var shared = Path.Combine(LabNetwork.StateFolder, $"{nodes[0].Name}-cluster.conf");
        File.WriteAllLines(shared, [
            $"ha.cluster.seeds = [{string.Join(", ", nodes.Select(node => $"\"{node.Address}:4053\""))}]",
            .. Enumerable.Range(1, nodes.Length).Select(i => $"ha.vips.v{i} {{ id = {i}, addresses = [\"{network}.{100 + i}/24\"] }}"),
        ]);
        foreach (var node in nodes)
        {
            node.WriteConfig(shared);
            node.Start();
        }
    }

    private static bool IsServing(LabNode[] nodes) =>
        LabSite.IsOneCluster(nodes) && nodes[0].ShowTable("vip").Count(row => row["owner"].Length > 0) == nodes.Length;

    private static double AverageMegabytes(LabNode[] nodes) => nodes.Average(node => node.Resources().ResidentMegabytes);
}
