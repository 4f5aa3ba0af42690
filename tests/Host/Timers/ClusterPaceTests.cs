using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Host.Timers;

namespace HaActors.Host.Tests.Timers;

public sealed class ClusterPaceTests
{
    private const int Rounds = 12;      // three seconds

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("GossipTick")]
    [InlineData("LeaderActionsTick")]
    public async Task Rounds_come_once_a_second_only_while_all_members_agree(string name)
    {
        var tick = RuntimeHelpers.GetUninitializedObject(typeof(Cluster).Assembly.GetTypes().Single(type => type.Name == name));
        var rest = await StateOfOneMemberAsync();

        Assert.Equal(3, Delivered(tick, rest));
        Assert.Equal(Rounds, Delivered(tick, rest.Copy(seenBy: [])));
        Assert.Equal(Rounds, Delivered(tick, rest.Copy(unreachable: [.. rest.Members])));
        Assert.Equal(Rounds, Delivered(tick, rest.Copy(members: [rest.Members[0].Copy(MemberStatus.Leaving)])));
        Assert.Equal(Rounds, Delivered(tick, null));
        Assert.Equal(Rounds, Delivered("another timer", rest));
    }

    private static int Delivered(object message, ClusterEvent.CurrentClusterState? state)
    {
        var (pace, now, delivered) = (new ClusterPace(), TimeSpan.Zero, 0);
        if (state is not null)
            pace.Follow(() => state);
        var round = pace.Pace(message, () => delivered++, () => now);
        for (var i = 0; i < Rounds; i++, now += TimeSpan.FromMilliseconds(250))
            round();
        return delivered;
    }

    private static async Task<ClusterEvent.CurrentClusterState> StateOfOneMemberAsync()
    {
        using var system = ActorSystem.Create(
            "pace", "akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }");
        var cluster = Cluster.Get(system);
        await cluster.JoinAsync(cluster.SelfAddress).WaitAsync(Limit);
        Assert.True(SpinWait.SpinUntil(() => cluster.State is { Members: [{ Status: MemberStatus.Up }], SeenBy.Count: 1 }, Limit));
        return cluster.State;
    }
}
