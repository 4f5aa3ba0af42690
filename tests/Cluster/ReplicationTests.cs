using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Proxy.Limits;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Replicated tables across the death of a node.</summary>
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
            Poll.UntilAsync(() => clients.TrueForAll(client => table.IsExceeded(client, Environment.TickCount64)), what);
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

    private static Task HasEventAsync(TestNode node, string subject) => Poll.UntilAsync(
        async () => (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(10, subject, 0))).Rows.Length == 1,
        $"the event {subject} on {node.Name}");
}
