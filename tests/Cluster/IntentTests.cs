using System.Net;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class IntentTests
{
    [Fact]
    public async Task Commands_from_both_sides_of_a_partition_merge_and_a_discarded_command_is_reported()
    {
        await using var cluster = new TestCluster { CanPartition = true };
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();

        await cluster.PartitionAsync("h3", async () =>
        {
            await SetAsync(cluster["h3"], "s1", AdminState.Maint, null);
            await SetAsync(cluster["h3"], "s2", AdminState.Maint, null);
            await SetAsync(cluster["h1"], "s1", null, 50);
            await SetAsync(cluster["h1"], "s2", AdminState.Drain, null);
        });

        await Poll.UntilAsync(
            () => cluster.RunningNodes.Select(node => node.Intent.Current.Overrides).All(servers =>
                (servers.StateOf("app", "s1"), servers.WeightOf("app", "s1", 100), servers.StateOf("app", "s2"))
                == (AdminState.Maint, 50, AdminState.Drain)),
            "all nodes have the commands of both sides");
        await Poll.UntilAsync(async () => (await ConflictsAsync(cluster["h2"])).Any(), "the conflict is an event");
        Assert.Contains("server-state app/s2: \"maint\" from h3 was discarded", Assert.Single(await ConflictsAsync(cluster["h2"])));
    }

    [Fact]
    public async Task Drain_command_persisted_on_one_node_takes_effect_when_that_node_joins()
    {
        var stored = OperatorIntent.Empty.Merge(
            [IntentEntry.CreateNext(null, new IntentKey(IntentKey.Drain, "h2"), OperatorIntent.Drained, 1, "h3")]);
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);

        cluster.Start("h3", intent: stored);

        await Poll.UntilAsync(
            () => cluster.Loads().GetValueOrDefault("h3") == 3 && !cluster.Loads().ContainsKey("h2"), "h2 is drained");
    }

    [Fact]
    public async Task Acknowledged_command_has_been_replicated_to_every_reachable_node()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();
        await cluster.AgreedVipsAsync();

        await SetAsync(cluster["h3"], "s1", AdminState.Maint, null);
        await cluster.CrashAsync("h3");

        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => node.Intent.Current.Overrides.StateOf("app", "s1") == AdminState.Maint),
            "the others have it");
    }

    [Fact]
    public async Task Replies_to_commands_and_bans_name_a_node_that_has_just_been_cut_off()
    {
        await using var cluster = new TestCluster { CanPartition = true };
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();
        await cluster.AgreedVipsAsync();

        await cluster.PartitionAsync("h3", async () => Assert.All(
            await Task.WhenAll(
                cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "s1", AdminState.Drain, null)),
                cluster["h1"].AskAsync<AdminMessages.ChangeResult>(
                    new ClientMessages.AddBan(IPNetwork.Parse("192.0.2.0/24"), TimeSpan.FromHours(1), ""))),
            result => Assert.Contains("h3", result.Unreached)));
    }

    private static async Task SetAsync(TestNode node, string server, AdminState? state, int? weight)
    {
        var result = await node.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", server, state, weight));
        Assert.True(result.Accepted, result.Text);
    }

    private static async Task<IEnumerable<string>> ConflictsAsync(TestNode node) =>
        (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(1000, "", 0))).Rows
        .Select(row => row.Text).Where(text => text.StartsWith("Conflicting", StringComparison.Ordinal));
}
