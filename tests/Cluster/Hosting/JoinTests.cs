using HaActors.Tests.Shared;
using static HaActors.Cluster.Tests.Hosting.HostedCluster;

namespace HaActors.Cluster.Tests.Hosting;

public sealed class JoinTests
{
    [Fact]
    public async Task First_seed_joins_the_cluster_that_a_later_seed_has_formed()
    {
        await using var cluster = new HostedCluster(2);
        await cluster.Nodes[1].StartAsync(cluster.Settings);
        await AwaitMembersAsync(cluster.Nodes[1]);

        await cluster.Nodes[0].StartAsync(cluster.Settings);

        await AwaitMembersAsync(cluster.Nodes);
        Assert.DoesNotContain("forming a new one", cluster.Nodes[0].Log);
    }

    [Fact]
    public async Task Nodes_of_a_split_pair_continue_alone_and_then_merge_with_their_commands()
    {
        await using var cluster = new HostedCluster(2);
        await cluster.StartAsync();
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);

        second.SetIsolated(true);
        await Task.WhenAll(AwaitMembersAsync(first), AwaitMembersAsync(second));
        await Poll.UntilAsync(() => second.Log.Contains($"h1 at {first.Endpoint} is down", StringComparison.Ordinal));
        Assert.Equal("h1", Assert.Single((await second.Console.SetServerAsync("app", "s1", "drain", "")).Unreached));
        second.SetIsolated(false);

        await AwaitMembersAsync(first, second);
        await Poll.UntilAsync(() => first.DataPlane.Pools["app"].Servers is [{ Name: "s2" }]);
    }
}
