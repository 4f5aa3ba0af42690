using HaActors.Actors.Barrier;
using HaActors.Actors.Messages;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>What holds when a command replies.</summary>
public sealed class BarrierTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new() { AwaitsAllNodes = true, Backend = Samples.Backend with { Check = null } };

    public async ValueTask InitializeAsync() => await _cluster.StartAsync(2);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Every_data_plane_has_the_change()
    {
        await RunAsync(new AdminMessages.SetServer("app", "s1", AdminState.Drain, null));
        AssertPools("s2");

        await RunAsync(new ServerMessages.AddServer("app", ServerEntry.Parse("s3 127.0.0.1:8083")));
        AssertPools("s2", "s3");

        await RunAsync(new AdminMessages.DrainNode("h2", true));
        Assert.True(_cluster["h2"].DataPlane.IsStopping);
    }

    [Fact]
    public async Task Tables_of_every_node_have_counts_that_are_not_older_than_the_command()
    {
        for (var sessions = 1; sessions <= 10; sessions++)
        {
            foreach (var node in _cluster.RunningNodes)
            {
                node.DataPlane.Servers = [new ServerCounters("app", "s1", sessions, sessions, 0, 0, 0)];
                node.DataPlane.Clients = sessions;
            }

            await RunAsync(new AdminMessages.SetServer("app", "s1", null, sessions));

            foreach (var node in _cluster.RunningNodes)
            {
                var server = (await node.AskAsync<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows[0];
                var nodes = await node.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance);
                Assert.Equal((sessions, 2 * sessions), (server.Weight, server.Sessions));
                Assert.Equal([sessions, sessions], nodes.Rows.Select(row => row.Sessions));
            }
        }

        Assert.False((await _cluster["h1"].AskAsync<BarrierMessages.Settled>(new BarrierMessages.Settle())).MayLag);
    }

    [Fact]
    public async Task Node_whose_worker_falls_silent_during_the_command_is_unreached()
    {
        var plane = _cluster["h2"].DataPlane;
        var silence = new TaskCompletionSource();
        plane.Silence = silence.Task;
        plane.Resumed = new TaskCompletionSource().Task;

        var reply = _cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "s1", AdminState.Drain, null));
        await Poll.UntilAsync(() => plane.Pools["app"].Servers.Length == 1, "the worker is sent the pool");
        Assert.False(reply.IsCompleted);
        silence.SetResult();

        Assert.Equal("h2", Assert.Single((await reply).Unreached));
        Assert.Contains("The worker of h2 does not respond.", (await reply).Text);
    }

    private async Task RunAsync(IIntentQuery command)
    {
        var result = await _cluster["h1"].AskAsync<AdminMessages.ChangeResult>(command);
        Assert.True(result.Accepted, result.Text);
        Assert.Empty(result.Unreached);
    }

    private void AssertPools(params string[] servers) =>
        Assert.All(_cluster.RunningNodes, node => Assert.Equal(servers, node.DataPlane.Pools["app"].Servers.Select(each => each.Name)));
}
