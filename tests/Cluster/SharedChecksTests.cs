using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class SharedChecksTests
{
    [Fact]
    public async Task One_node_probes_each_server_and_the_others_take_over_when_it_is_lost()
    {
        await using var cluster = new TestCluster { Backend = Samples.Backend with { Check = Samples.Check with { ProbedBy = 1 } } };
        await cluster.StartAsync(3);
        var prober = "";
        await Poll.UntilAsync(
            async () =>
            {
                var s1 = await ViewsAsync(cluster, "h1");
                var probers = s1.Where(row => row.Check != nameof(ProbeCode.Unknown)).Select(row => row.Node).ToArray();
                prober = probers.FirstOrDefault("");
                // At first every node runs its own check.
                return s1.Length == 3 && probers.Length == 1 && s1.All(row => row.State == "up");
            },
            "one node alone probes s1");

        // All nodes act on the prober's result.
        cluster[prober].Probes.Set("s1", ProbeCode.L7STS);
        await Poll.UntilAsync(
            async () => (await ViewsAsync(cluster, "h1")).All(row => row.State == "down")
                && cluster.RunningNodes.All(node => node.DataPlane.Pools["app"].Servers is [{ Name: "s2" }]),
            "nobody uses s1");

        await cluster.CrashAsync(prober);
        var survivor = cluster.RunningNodes.First().Name;
        await Poll.UntilAsync(
            async () => await ViewsAsync(cluster, survivor) is { Length: 2 } views && views.All(row => row.State == "up")
                && views.Count(row => row.Check != nameof(ProbeCode.Unknown)) == 1,
            "another one probes s1, and finds it well");
    }

    [Fact]
    public async Task Health_check_load_on_a_server_does_not_grow_with_the_number_of_nodes()
    {
        await using var cluster = new TestCluster { Backend = Samples.Backend with { Check = Samples.Check with { ProbedBy = 1 } } };
        await cluster.StartAsync(3);
        await WaitForSingleProberAsync(cluster, "s1");
        cluster.Start("h4");
        cluster.Start("h5");
        await Poll.UntilAsync(async () => (await ViewsAsync(cluster, "h1")).Length == 5, "five nodes tell of s1");

        var prober = await WaitForSingleProberAsync(cluster, "s1");

        // Only the prober checks the server, at the rate of one check. On a busy machine another node may probe briefly when it misses the
        // prober's reports. If all five probed, there would be 160 more.
        var others = cluster.RunningNodes.Where(node => node.Name != prober).ToArray();
        var (before, othersBefore) = (cluster[prober].Probes.CountOf("s1"), others.Sum(node => node.Probes.CountOf("s1")));
        await Poll.UntilAsync(() => cluster[prober].Probes.CountOf("s1") >= before + 40, "forty probes");
        Assert.InRange(others.Sum(node => node.Probes.CountOf("s1")) - othersBefore, 0, 10);
    }

    [Fact]
    public async Task New_node_uses_the_check_results_of_its_peers()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        foreach (var node in cluster.RunningNodes)
            node.Probes.Set("s1", ProbeCode.L7STS);

        await Poll.UntilAsync(
            async () => await ViewsAsync(cluster, "h1") is { Length: 2 } views && views.All(row => row.State == "down"), "s1 is down");

        // This node would not run its own check for an hour.
        cluster.Start("h3", Samples.Backend with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } });
        var started = cluster["h3"].DataPlane;
        await Poll.UntilAsync(
            () => started.Pools.TryGetValue("app", out var pool) && pool.Servers is [{ Name: "s2" }],
            "h3 hears that s1 is down and s2 is not");

        Assert.Equal(0, cluster["h3"].Probes.CountOf("s1") + cluster["h3"].Probes.CountOf("s2"));
        foreach (var node in cluster.RunningNodes)
            node.Probes.Set("s1", ProbeCode.L7OK);

        await Poll.UntilAsync(() => started.Pools["app"].Servers.Length == 2, "h3 hears that s1 is back");
    }

    /// <summary>Waits until all nodes have a health state and only one has its own check result.</summary>
    private static async Task<string> WaitForSingleProberAsync(TestCluster cluster, string server)
    {
        string[] probers = [];
        await Poll.UntilAsync(
            async () =>
            {
                var rows = (await cluster[cluster.RunningNodes.First().Name].AskAsync<AdminMessages.HealthTable>(
                    AdminMessages.GetHealth.Instance)).Rows
                    .Where(row => row.Server == server).ToArray();
                probers = [.. rows.Where(row => row.Check != nameof(ProbeCode.Unknown)).Select(row => row.Node)];
                return rows.Length == cluster.RunningNodes.Count() && probers.Length == 1 && rows.All(row => row.State == "up");
            },
            "one node alone probes");
        return probers[0];
    }

    private static async Task<AdminMessages.HealthRow[]> ViewsAsync(TestCluster cluster, string node) =>
    [
        .. (await cluster[node].AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance)).Rows.Where(row =>
            row.Server == "s1"),
    ];
}
