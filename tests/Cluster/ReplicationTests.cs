using System.Collections.Concurrent;
using System.Net;
using Akka.Actor;
using Akka.Configuration;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Limits;
using HaActors.Net.Proxy.Stick;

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
        LimitTable AddLimit(string node) => cluster[node].DataPlane.Guard.UpdateLimits("www", [limit]).Single();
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
    public async Task Bans_stick_entries_and_events_replicate_to_and_from_a_version_0_1_node()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await BanAsync(node, "192.0.2.1/32");
        node.DataPlane.PendingStickChanges.Enqueue(new StickEntry("app", "new", "s1", 1000));
        node.Guardian.Tell(new EventMessages.CommandExecuted("new", ""));

        var received = new ConcurrentQueue<IClusterMessage>();
        var configuration = ConfigurationFactory.ParseString("akka.cluster.app-version = \"0.1.0\"")
            .WithFallback(ConfigurationFactory.ParseString(TestNode.Configuration("old", 0)));
        var old = ActorSystem.Create("ha", configuration);
        try
        {
            old.ActorOf(Props.Create(() => new OldActor(received, true)), "ha");
            Akka.Cluster.Cluster.Get(old).Join(node.Address);
            int Deliveries(string network) =>
                received.OfType<ClusterMessages.Bans>().Count(bans => bans.Entries.Any(ban => ban.Network == network));

            await TestCluster.UntilAsync(() => Deliveries("192.0.2.1") > 1, "the retransmission of an unacknowledged ban");
            await BanAsync(node, "192.0.2.2/32");
            await TestCluster.UntilAsync(() => Deliveries("192.0.2.2") > 0, "a ban that is set while versions are mixed");
            await TestCluster.UntilAsync(() => received.Contains(new ClusterMessages.BansTaken(77)), "the acknowledgement");
            Assert.True(node.DataPlane.Guard.Bans.Contains([192, 0, 2, 9]));

            await TestCluster.UntilAsync(() => node.DataPlane.StickEntries.Count == 3, "both pages of the old node's stick table");
            await TestCluster.UntilAsync(
                () => received.OfType<ClusterMessages.StickBatch>().Any(batch => batch.Entries.Any(entry => entry.Key == "new")),
                "the stick entry");
            await TestCluster.UntilAsync(
                () => received.OfType<EventMessages.EventBatch>().Any(batch => batch.Events.Any(each => each.Subject == "new")),
                "the event");
            await HasEventAsync(node, "old event");
            Assert.DoesNotContain(received, message => message is Actors.Replication.ReplicationMessages.Page);
        }
        finally
        {
            await old.Terminate();
        }
    }

    private static async Task BanAsync(TestNode node, string network) => Assert.True(
        (await node.AskAsync<AdminMessages.ChangeResult>(
            new ClientMessages.AddBan(IPNetwork.Parse(network), TimeSpan.FromHours(1), ""))).Accepted);

    private static Task HasEventAsync(TestNode node, string subject) => TestCluster.UntilAsync(
        async () => (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(10, subject, 0))).Rows.Length == 1,
        $"the event {subject} on {node.Name}");

    /// <summary>Records what it receives and responds with the messages of release 0.1. It ignores the first batch of bans.</summary>
    private sealed class OldActor : ReceiveActor
    {
        public OldActor(ConcurrentQueue<IClusterMessage> received, bool isGuardian)
        {
            foreach (var name in isGuardian ? ["bans", "stick-gossip", "events", "limits", "traffic-totals"] : Array.Empty<string>())
                Context.ActorOf(Props.Create(() => new OldActor(received, false)), name);

            Receive<IClusterMessage>(message =>
            {
                received.Enqueue(message);
                foreach (var response in Respond(message, received.OfType<ClusterMessages.Bans>().Count()))
                    Sender.Tell(response);
            });
        }

        private static IClusterMessage[] Respond(IClusterMessage message, int banBatches)
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            return message switch
            {
                ClusterMessages.Bans bans when banBatches > 1 =>
                [
                    new ClusterMessages.BansTaken(bans.Number),
                    new ClusterMessages.Bans([new Ban("192.0.2.9", now, now + 600_000, false, "old", "")]) { Number = 77 },
                ],
                ClusterMessages.AskStick ask =>
                    [new ClusterMessages.StickPiece(
                        ask.Attempt, [new("app", ["s1"], [new($"{ask.Place}", 0, now)])], "app", ask.Place == 0 ? 8 : -1)],
                EventMessages.EventBatch => [new EventMessages.EventBatch([new("old", 1, 1, now, "order", "old event", "", -1)])],
                _ => [],
            };
        }
    }
}
