using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class PlacementStabilityTests
{
    [Fact]
    public async Task Leader_crash_moves_only_the_vips_of_the_leader_and_preserves_pins()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var others = cluster.RunningNodes.Select(node => node.Name).Where(name => name != leader).ToList();
        var pinned = (await cluster.AgreedVipsAsync()).Rows.First(row => row.Owner == others[0]).Name;
        Assert.True((await cluster[others[1]].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip(pinned, others[1]))).Accepted);
        await Poll.UntilAsync(() => cluster.Lan.Owners[pinned] == others[1] && cluster.Imbalance() == 0, "the pin has taken effect");
        await cluster.AgreedVipsAsync();
        var before = cluster.Lan.Takeovers.Length;

        await cluster.CrashAsync(leader);
        await Poll.UntilAsync(
            async () => (await cluster.AgreedVipsAsync()).Rows.All(row => !row.Ranking.Contains(leader)), "the new leader has planned");

        Assert.Equal(2, cluster.Lan.Takeovers.Length - before);
        var released = await cluster[others[0]].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.ReleaseVip(pinned));
        Assert.True(released.Accepted, released.Text);
    }

    [Fact]
    public async Task Rebalancing_does_not_exceed_the_max_number_of_moves_per_plan()
    {
        await using var cluster = new TestCluster
        {
            Placement = new PlacementSettings
            {
                HoldDown = TimeSpan.FromMilliseconds(100),
                MaxMoves = 1,
                MoveInterval = TimeSpan.FromMilliseconds(500),
            },
        };
        await cluster.StartAsync(2);
        await cluster.AgreedVipsAsync();
        var before = cluster.Lan.Takeovers.Length;
        var planBefore =
            (await cluster["h1"].AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.Max(row => row.Epoch);

        cluster.Start("h3");

        await Poll.UntilAsync(() => cluster.Imbalance() == 0, "the third has its share");
        Assert.Equal(["h3", "h3"], cluster.Lan.Takeovers.Skip(before).Select(takeover => takeover.Node));
        // A busy machine may need an extra plan for a move. Events from another node's plans arrive slightly later.
        await Poll.UntilAsync(
            async () =>
                (await PlansAfterAsync(cluster, planBefore)).Count(plan => plan.StartsWith("1 of 6", StringComparison.Ordinal)) >= 2,
            "there was a plan for each of the two moves");
        Assert.All(await PlansAfterAsync(cluster, planBefore), plan => Assert.Matches("^[01] of 6", plan));
    }

    [Fact]
    public async Task Failover_shows_in_the_output_of_the_events_command_the_explain_command_and_the_what_if_command()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var vip = (await cluster.AgreedVipsAsync()).Rows.First(row => row.Owner == "h3").Name;
        await cluster.CrashAsync("h3");
        await Poll.UntilAsync(
            async () => (await EventsAsync(cluster, "h1", "h3")).Any(row =>
                row.Kind == "node" && row.Text.StartsWith("removed from the cluster (was at 127.0.0.1:", StringComparison.Ordinal)),
            "the loss is told");

        foreach (var node in cluster.RunningNodes)
        {
            await Poll.UntilAsync(
                async () => (await EventsAsync(cluster, node.Name, vip)).Any(
                    row =>
                        row.Kind == "vip"
                        && row.Node == cluster.Lan.Owners[vip]
                        && row.Text.StartsWith("backup to master: ", StringComparison.Ordinal)),
                $"{node.Name} knows who took {vip}");
            var explained = await node.AskAsync<AdminMessages.ExplainTable>(new AdminMessages.ExplainVip(vip));
            Assert.Contains(explained.Rows, row => row.Kind == "rule" && row.Node == cluster.Lan.Owners[vip]);
        }

        var whatIf = await cluster["h2"].AskAsync<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf("lose", "h1"));
        Assert.Equal(3, whatIf.Rows.Length);
        Assert.All(whatIf.Rows, row => Assert.Equal(("h1", "h2", "wire"), (row.From, row.To, row.How)));
    }

    private static async Task<IEnumerable<string>> PlansAfterAsync(TestCluster cluster, long epoch) =>
        (await EventsAsync(cluster, "h1", "")).Where(row => row.Kind == "plan" && long.TryParse(row.Subject, out var made) && made > epoch)
            .Select(row => row.Text);

    private static async Task<ImmutableArray<EventMessages.EventRow>> EventsAsync(TestCluster cluster, string node, string about) =>
        (await cluster[node].AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(1000, about, 0))).Rows;
}
