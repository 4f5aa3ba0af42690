using HaActors.Actors.Messages;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>
/// Crashes the previous or the new owner in each step of a planned move. The address must end up with an owner, and the move must leave no
/// state.
/// </summary>
public sealed class HandoverDeathTests
{
    [Theory]
    [InlineData("rules", true)]
    [InlineData("rules", false)]
    [InlineData("draining", true)]
    [InlineData("draining", false)]
    public async Task Crash_of_either_node_during_a_vip_move_leaves_an_owner_and_no_handover_state(string step, bool ownerDies)
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(3) };
        await cluster.StartAsync(3);
        await cluster.WaitForHandoversAsync();
        var (owner, newOwner, commandNode) = await RolesAsync(cluster);
        cluster[owner].Handover.Connections = 1;
        var busy = cluster[newOwner];
        busy.Handover.BlockedCallPrefix = step == "rules" ? "relay" : "";

        Assert.True((await cluster[commandNode].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", newOwner))).Accepted);
        if (step == "draining")
            await Poll.UntilAsync(() => cluster.Lan.Owners["v1"] == newOwner, $"{newOwner} has v1");

        await cluster.CrashAsync(ownerDies ? owner : newOwner);
        busy.Handover.Release();
        foreach (var node in cluster.RunningNodes)
            node.Handover.Connections = 0;

        await Poll.UntilAsync(
            () => cluster.RunningNodes.Any(node => node.Name == cluster.Lan.Owners.GetValueOrDefault("v1")), "v1 has a living owner");
        await cluster.WaitForHandoversAsync();
        await Poll.UntilAsync(() => cluster.Imbalance() <= 1 && cluster.Lan.Owners.Count == 3, "all have one, even");
        await cluster.WaitForHandoversAsync();
    }

    // The leader and first seed survives, so that either crash is replanned immediately.
    private static async Task<(string Owner, string Taker, string Asked)> RolesAsync(TestCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var owner = cluster.Lan.Owners["v1"];
        var others = cluster.RunningNodes.Select(node => node.Name).Where(name => name != owner).ToList();
        if (owner == leader)
        {
            // Move v1 off the leader first.
            Assert.True((await cluster[leader].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", others[0]))).Accepted);
            await Poll.UntilAsync(() => cluster.Lan.Owners["v1"] == others[0], $"{others[0]} has v1");
            await cluster.WaitForHandoversAsync();
            return (others[0], others[1], leader);
        }

        return (owner, others.First(name => name != leader), leader);
    }
}
