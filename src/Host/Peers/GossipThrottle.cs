using Akka.Cluster;

namespace HaActors.Host.Peers;

/// <summary>
/// Skips most rounds of Akka's membership gossip while all members are up and have seen the same state. The short interval that makes a
/// join or a removal quick would otherwise cause nearly half of an idle cluster's messages. Heartbeats are not affected.
/// </summary>
internal sealed class GossipThrottle(Func<ClusterEvent.CurrentClusterState?> readState)
{
    // At 250 ms per round, this leaves Akka's default of one round per second.
    private const int RoundsPerIdleRound = 4;

    private int _round;

    /// <summary>The types are internal to Akka.</summary>
    public static bool AppliesTo(object message) =>
        message.GetType() is { Namespace: "Akka.Cluster", Name: "GossipTick" or "LeaderActionsTick" };

    public bool TryStartRound() => ++_round % RoundsPerIdleRound == 0 || !IsSettled(readState());

    private static bool IsSettled(ClusterEvent.CurrentClusterState? state) =>
        state is { Members.IsEmpty: false, Unreachable.IsEmpty: true }
        && state.Members.All(member => member.Status == MemberStatus.Up && state.SeenBy.Contains(member.Address));
}
