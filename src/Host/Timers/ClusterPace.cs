using Akka.Cluster;

namespace HaActors.Host.Timers;

/// <summary>
/// Slows Akka's gossip to a round a second while all members agree. A join or a leave needs several rounds, so they come four times a second then; at
/// rest those only wake the node and its peers. Any thread.
/// </summary>
internal sealed class ClusterPace
{
    private volatile Func<ClusterEvent.CurrentClusterState>? _state;

    /// <summary>From now on; before, no round is left out.</summary>
    public void Follow(Func<ClusterEvent.CurrentClusterState> state) => _state = state;

    /// <summary>What is to be done at each round of a repeated message.</summary>
    /// <param name="tell">Delivers it.</param>
    /// <param name="clock">Of the <see cref="Agenda"/>, whose other timers fall on its whole seconds.</param>
    public Action Pace(object message, Action tell, Func<TimeSpan> clock)
    {
        // Akka keeps these types to itself.
        if (message.GetType().Name is not ("GossipTick" or "LeaderActionsTick"))
            return tell;

        var last = -1L;
        return () =>
        {
            var second = (long)clock().TotalSeconds;
            if (second == last && _state?.Invoke() is { } state && IsAtRest(state))
                return;
            last = second;
            tell();
        };
    }

    private static bool IsAtRest(ClusterEvent.CurrentClusterState state) =>
        state.Unreachable.IsEmpty && state.SeenBy.Count == state.Members.Count && state.Members.All(member => member.Status == MemberStatus.Up);
}
