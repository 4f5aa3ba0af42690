using Akka.Actor;
using Akka.Cluster;
using HaActors.Tests.Shared;

namespace HaActors.Engine.Tests;

/// <summary>
/// Akka's behaviour when a cluster forms, a node rejoins and a member leaves. The join logic and the restart of a node's actor system rely
/// on it.
/// </summary>
public sealed class ClusterTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Only_the_first_seed_node_forms_a_cluster()
    {
        var absent = $"akka.tcp://{ClusterNode.SystemName}@127.0.0.1:{TestPorts.Next()}";
        var port = TestPorts.Next();
        await using var second = ClusterNode.Start($"""
            akka.cluster.seed-nodes = ["{absent}", "akka.tcp://{ClusterNode.SystemName}@127.0.0.1:{port}"]
            akka.remote.dot-netty.tcp.port = {port}
            akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 3s
            """);
        var shutdown = CoordinatedShutdown.Get(second.System);

        // The node gives up after three times its seed-node-timeout. As a member of its own cluster it would keep running.
        await second.System.WhenTerminated.WaitAsync(3 * Probe.TestTimeout);

        Assert.IsType<CoordinatedShutdown.ClusterJoinUnsuccessfulReason>(shutdown.ShutdownReason);
    }

    [Fact]
    public async Task Restarted_first_seed_node_joins_the_existing_cluster()
    {
        var port = TestPorts.Next();
        var first = ClusterNode.Start($"akka.remote.dot-netty.tcp.port = {port}");
        // The survivor must not down itself during the restart.
        await using var second = ClusterNode.Start("akka.cluster.split-brain-resolver.stable-after = 10m");
        var seeds = new[] { first.Address, second.Address };
        await ClusterNode.Form(first, second);
        await first.Crash();

        // With the short timeout, one late or lost reply would make the node form its own cluster.
        await using var again = ClusterNode.Start($"akka.remote.dot-netty.tcp.port = {port}\nakka.cluster.seed-node-timeout = 30s");
        again.Cluster.JoinSeedNodes(seeds);

        await again.Events.WaitFor<ClusterEvent.MemberUp>(e => e.Member.UniqueAddress == second.Cluster.SelfUniqueAddress);
        await second.Events.WaitFor<ClusterEvent.MemberUp>(e => e.Member.UniqueAddress == again.Cluster.SelfUniqueAddress);
    }

    /// <summary>The host then starts a new actor system in the same process.</summary>
    [Fact]
    public async Task Live_member_that_is_downed_terminates_its_actor_system()
    {
        var nodes = await ClusterNode.StartCluster(2);
        await using var stays = nodes[0];
        await using var downed = nodes[1];

        stays.Cluster.Down(downed.Address);

        await downed.System.WhenTerminated.WaitAsync(TestTimeout);
        await stays.Events.WaitFor<ClusterEvent.MemberRemoved>(e => e.Member.Address.Equals(downed.Address));
    }

    /// <summary>The member is Exiting, not Down, so its peers need not wait for missed heartbeats.</summary>
    [Fact]
    public async Task Coordinated_shutdown_makes_the_node_leave_the_cluster_gracefully()
    {
        // A leader's last message may be lost when its connections close, so the other node leaves.
        var nodes = (await ClusterNode.StartCluster(2)).OrderBy(node => node.Address, Member.AddressOrdering).ToArray();
        await using var stays = nodes[0];
        await using var leaver = nodes[1];

        await CoordinatedShutdown.Get(leaver.System).Run(CoordinatedShutdown.UnknownReason.Instance).WaitAsync(TestTimeout);

        var removed = await stays.Events.WaitFor<ClusterEvent.MemberRemoved>(e => e.Member.Address.Equals(leaver.Address));
        Assert.Equal(MemberStatus.Exiting, removed.PreviousStatus);
    }
}
