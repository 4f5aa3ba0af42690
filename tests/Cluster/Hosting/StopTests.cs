using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Cluster.Tests.Hosting.HostedCluster;

namespace HaActors.Cluster.Tests.Hosting;

public sealed class StopTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stop_closes_the_listeners_and_waits_for_the_last_session_or_a_second_signal(bool isForced)
    {
        await using var node = new HostedNode();
        await node.StartAsync();
        await AwaitMembersAsync(node);
        node.DataPlane.Servers = [new ServerCounters("app", "s1", 1, 1, 0, 0, 0)];

        node.Requests.RequestOrForceStop();
        await Poll.UntilAsync(() => node.DataPlane.Frontends.IsEmpty);
        await node.Console.SettleAsync();
        Assert.False(node.Exited.IsCompleted);
        if (isForced)
            node.Requests.RequestOrForceStop();
        else
            node.DataPlane.Servers = [];

        Assert.Equal(0, await node.AwaitExitAsync());
        Assert.Equal(isForced, node.Log.Contains("stopped before the graceful shutdown finished", StringComparison.Ordinal));
        Assert.Empty(node.DataPlane.KillRequests);
    }

    [Fact]
    public async Task Stop_of_a_node_does_not_wait_for_down_after_of_a_lost_one()
    {
        await using var cluster = new HostedCluster(3, downAfter: "1h");
        await cluster.StartAsync();
        var (first, lost) = (cluster.Nodes[0], cluster.Nodes[2]);
        lost.SetIsolated(true);
        await Poll.UntilAsync(() => first.Cluster.State.Unreachable.Count == 1);

        await cluster.Nodes[1].StopAsync();

        await Poll.UntilAsync(() => first.Log.Contains($"h3 at {lost.Endpoint} is down", StringComparison.Ordinal));
    }
}
