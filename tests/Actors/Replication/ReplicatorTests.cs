using System.Text;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Tests.Replication;

public sealed class ReplicatorTests
{
    [Fact]
    public void Change_is_sent_once_to_each_peer_and_no_further_messages_follow()
    {
        var cluster = Settled(3, "old");
        cluster.Sent.Clear();

        cluster.Add("h1", "new");
        for (var i = 0; i < 100; i++)
            cluster.Step();

        Assert.Equal(
            [("h2", "new\n"), ("h3", "new\n")], cluster.Sent.Select(sent => (sent.To, Encoding.UTF8.GetString(sent.Page.Entries.Span))));
        Assert.All(cluster.Nodes.Values, node => Assert.True(node.Replicator.IsIdle));
    }

    [Fact]
    public void Large_table_arrives_despite_loss_duplication_and_reordering()
    {
        var cluster = Settled(3);
        cluster.Loss = 0.4;

        cluster.Add("h1", Entries(5000));
        cluster.Settle();

        cluster.AssertAllHave(Entries(5000));
    }

    [Fact]
    public void Restarted_process_receives_the_whole_table()
    {
        var cluster = Settled(2, Entries(5000));

        cluster.RestartProcess("h1");
        cluster.Settle();

        cluster.AssertAllHave(Entries(5000));
    }

    [Fact]
    public void Restarted_actor_with_an_empty_table_receives_the_whole_table()
    {
        var cluster = Settled(2, "a");

        cluster.RestartActor("h2", keepsTable: false);
        cluster.Settle();

        cluster.AssertAllHave(["a"]);
    }

    [Fact]
    public void Changes_that_were_not_yet_sent_are_delivered_after_an_actor_restart()
    {
        var cluster = Settled(2);

        cluster.Add("h1", "a");
        cluster.RestartActor("h1", keepsTable: true);
        cluster.Settle();

        cluster.AssertAllHave(["a"]);
    }

    [Fact]
    public void Tables_from_both_sides_of_a_partition_are_merged_when_the_partition_heals()
    {
        var cluster = Settled(3);
        cluster.Partition("h3");
        cluster.Add("h1", "left");
        cluster.Add("h3", "right");
        cluster.Settle();
        Assert.Equal(["left"], cluster.Nodes["h2"].Table);

        cluster.Partition();
        cluster.Settle();

        cluster.AssertAllHave(["left", "right"]);
    }

    [Fact]
    public void Change_that_reached_only_one_peer_before_its_node_died_is_replicated_to_all_nodes()
    {
        var cluster = Settled(3);
        cluster.Stalled = "h3";
        cluster.Add("h1", "last");
        cluster.Step();
        Assert.Empty(cluster.Nodes["h3"].Table);

        cluster.Remove("h1");
        cluster.Stalled = null;
        cluster.Settle();

        cluster.AssertAllHave(["last"]);
    }

    [Fact]
    public void Discarded_entries_are_sent_again_on_request()
    {
        var cluster = Settled(2, "a");
        cluster.Nodes["h2"].Table.Clear();

        cluster.Nodes["h2"].Replicator.RequestFullCopies();
        cluster.Settle();

        cluster.AssertAllHave(["a"]);
    }

    [Fact]
    public void Backlog_overflow_is_reported_and_repaired_without_delaying_other_peers()
    {
        var cluster = new SimulatedCluster(3, maxBacklogBytes: 10_000);
        cluster.Settle();
        cluster.Stalled = "h3";
        var overflowed = new HashSet<string>();
        foreach (var chunk in Entries(1000).Chunk(20))
        {
            overflowed.UnionWith(cluster.Add("h1", chunk));
            cluster.Step();
        }

        Assert.Equal(["h3"], overflowed);
        Assert.Equal(1000, cluster.Nodes["h2"].Table.Count);
        Assert.Equal(Outbox.Window, cluster.Sent.Where(sent => sent.To == "h3" && !sent.Page.Entries.IsEmpty).Distinct().Count());

        cluster.Stalled = null;
        cluster.Settle();
        cluster.AssertAllHave(Entries(1000));
    }

    [Fact]
    public void New_entry_is_replicated_before_a_running_full_sync_finishes()
    {
        var cluster = Settled(2, Entries(9000));
        cluster.RestartProcess("h2");
        cluster.Step();

        cluster.Add("h1", "urgent");
        cluster.Step();

        Assert.Contains("urgent", cluster.Nodes["h2"].Table);
        Assert.True(cluster.Nodes["h2"].Table.Count < 9000);
    }

    [Fact]
    public void Full_sync_finishes_although_the_backlog_keeps_overflowing()
    {
        var cluster = new SimulatedCluster(2, maxBacklogBytes: 1);
        cluster.Add("h1", Entries(9000));
        for (var i = 0; i < 10; i++)
        {
            Assert.NotEmpty(cluster.Add("h1", $"change {i}"));
            cluster.Step();
        }

        Assert.Superset(Entries(9000).ToHashSet(), cluster.Nodes["h2"].Table);
    }

    [Fact]
    public void Retransmissions_back_off_to_a_fixed_interval()
    {
        var replicator = new Replicator(1, () => [], 1000);
        replicator.SetMembers([new("h2", 1, true)]);
        Assert.Single(replicator.Flush());

        Assert.Equal([2, 6, 14, 22, 30], Enumerable.Range(1, 30).Where(_ => replicator.Tick().Count > 0).ToList());
    }

    [Fact]
    public void Random_faults_never_lose_an_entry_that_a_running_node_has()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var cluster = new SimulatedCluster(random.Next(2, 6), seed, maxBacklogBytes: 300) { Loss = random.NextDouble() / 2 };
            for (var step = 0; step < 60; step++)
            {
                var node = $"h{random.Next(cluster.Nodes.Count) + 1}";
                Action action = random.Next(12) switch
                {
                    0 => () => cluster.RestartProcess(node),
                    1 => () => cluster.RestartActor(node, keepsTable: true),
                    2 => () => cluster.Partition(node),
                    3 => () => cluster.Partition(),
                    4 => () => cluster.Stalled = cluster.Stalled is null ? node : null,
                    5 => cluster.Nodes[node].Replicator.RequestFullCopies,
                    _ => () => cluster.Add(node, $"{step}".PadRight(100)),
                };
                action();
                cluster.Step();
            }

            var surviving = cluster.Nodes.Values.SelectMany(node => node.Table).ToHashSet();
            cluster.Stalled = null;
            cluster.Partition();
            cluster.Settle();
            Assert.True(cluster.Nodes.Values.All(node => node.Table.IsSupersetOf(surviving)), $"An entry is missing with seed {seed}.");
        }
    }

    private static string[] Entries(int count) => [.. Enumerable.Range(0, count).Select(i => $"{i}".PadRight(100, '.'))];

    private static SimulatedCluster Settled(int nodes, params string[] entries)
    {
        var cluster = new SimulatedCluster(nodes);
        cluster.Add("h1", entries);
        cluster.Settle();
        return cluster;
    }
}
