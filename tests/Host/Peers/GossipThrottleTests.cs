using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Host.Peers;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

public sealed class GossipThrottleTests
{
    [Fact]
    public void Throttle_recognizes_the_two_ticks_of_Akka_and_no_other() => Assert.Equal(
        2,
        typeof(Cluster).Assembly.GetTypes().Where(type => type.IsClass && type.Name.EndsWith("Tick", StringComparison.Ordinal))
            .Select(RuntimeHelpers.GetUninitializedObject).Count(GossipThrottle.AppliesTo));

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Rounds_are_skipped_only_while_the_cluster_is_settled()
    {
        using var system = ActorSystem.Create("throttle", """
            akka { loglevel = off, stdout-loglevel = off, actor.provider = cluster }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        var cluster = Cluster.Get(system);
        Assert.Equal(8, CountRounds(cluster.State));

        await cluster.JoinAsync(cluster.SelfAddress);

        Poll.Until(() => CountRounds(cluster.State) == 2, TimeSpan.FromSeconds(30));
        var state = cluster.State;
        Assert.Equal(8, CountRounds(state.Copy(seenBy: [])));
        Assert.Equal(8, CountRounds(state.Copy(unreachable: [.. state.Members])));
        Assert.Equal(8, CountRounds(state.Copy(members: [state.Members[0].Copy(MemberStatus.Leaving)])));
    }

    private static int CountRounds(ClusterEvent.CurrentClusterState state)
    {
        var throttle = new GossipThrottle(() => state);
        return Enumerable.Range(0, 8).Count(_ => throttle.TryStartRound());
    }
}
