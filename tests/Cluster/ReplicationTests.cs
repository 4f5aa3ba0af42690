using Akka.Actor;
using Akka.Configuration;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Proxy.Limits;

namespace HaActors.Cluster.Tests;

/// <summary>Replicated tables across the death of a node, and with a node of release 0.1.</summary>
public sealed class ReplicationTests
{
    [Fact]
    public async Task Crashed_node_recovers_its_rate_limit_counters_and_events_from_a_peer_after_a_restart()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var limit = new LimitSettings(
            "r", new LimitKey(StickKey.Source), LimitCount.Requests, 3, TimeSpan.FromHours(1), new LimitAction.Reject());
        var clients = Enumerable.Range(0, 20_000).Select(i => new LimitSource((UInt128)i, 0)).ToList();
        LimitTable AddLimit(string node) => cluster[node].DataPlane.Limits.UpdateLimits("www", [limit]).Single();
        Task AllOverAsync(LimitTable table, string what) =>
            TestCluster.UntilAsync(() => clients.TrueForAll(client => table.IsExceeded(client, Environment.TickCount64)), what);
        var (first, second) = (AddLimit("h1"), AddLimit("h2"));

        cluster["h1"].Guardian.Tell(new EventMessages.CommandExecuted("marker", "before the crash"));
        clients.ForEach(client => first.Count(client, Environment.TickCount64, 4));
        await AllOverAsync(second, "the counts on h2");
        await HasEventAsync(cluster["h2"], "marker");
        cluster.Restart(await cluster.CrashAsync("h1"));
        await HasEventAsync(cluster["h1"], "marker");

        // By now h1 has usually discarded the counts, because it has no limit for them yet.
        await AllOverAsync(AddLimit("h1"), "the counts on the restarted h1");
        await AllOverAsync(second, "the counts still on h2");
    }

    [Fact]
    public async Task Node_of_release_0_1_is_reported_as_a_skipped_release()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var configuration = ConfigurationFactory.ParseString("akka.cluster.app-version = \"0.1.0\"")
            .WithFallback(ConfigurationFactory.ParseString(TestNode.Configuration("old", 0)));
        var old = ActorSystem.Create("ha", configuration);
        try
        {
            Akka.Cluster.Cluster.Get(old).Join(node.Address);

            await TestCluster.UntilAsync(
                async () => (await node.AskAsync<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance)).Rows
                    .Any(row => row is { Kind: "skipped-release", Nodes: ["old"] }),
                "the warning");
        }
        finally
        {
            await old.Terminate();
        }
    }

    private static Task HasEventAsync(TestNode node, string subject) => TestCluster.UntilAsync(
        async () => (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(10, subject, 0))).Rows.Length == 1,
        $"the event {subject} on {node.Name}");
}
