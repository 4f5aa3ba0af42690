using HaActors.Actors.Messages;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests a two-node site: whichever node dies, the other remains a cluster and accepts operator commands.</summary>
public sealed class PairTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Quick")]
    public async Task Surviving_node_takes_all_vips_and_the_restarted_node_takes_back_only_its_share(bool leaderDies)
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        await cluster.AllUpAsync();
        var leader = await cluster.LeaderAsync();
        var lost = leaderDies ? leader : cluster.RunningNodes.First(node => node.Name != leader).Name;
        var survivor = cluster.RunningNodes.First(node => node.Name != lost);

        var crashed = await cluster.CrashAsync(lost);

        // The command is sent before the crash has been detected.
        var drained = await survivor.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode(survivor.Name, true));
        Assert.True(drained.Accepted, drained.Text);
        Assert.True((await survivor.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode(survivor.Name, false))).Accepted);
        await cluster.AllUpAsync();
        Assert.All((await cluster.AgreedVipsAsync()).Rows, row => Assert.Equal(survivor.Name, row.Owner));

        var before = cluster.Lan.Takeovers.Length;
        cluster.Restart(crashed);
        await Poll.UntilAsync(() => cluster.Loads().GetValueOrDefault(lost) == 3, "the node that came back has its share");
        await cluster.AgreedVipsAsync();
        Assert.Equal(3, cluster.Lan.Takeovers.Length - before);
    }
}
