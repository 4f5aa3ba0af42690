using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>What decides how firmly this node holds one VIP.</summary>
/// <param name="HasMajority">This node is on the side of a partition that should win when it heals (<see cref="Quorum"/>).</param>
/// <param name="IsHealthy">Every backend that the VIP requires has a usable server, as seen from this node.</param>
internal readonly record struct OwnerStanding(bool HasMajority, bool IsHealthy)
{
    public bool IsDrained { get; init; }

    /// <summary>Another node sends heartbeats, whether or not it is a member.</summary>
    public bool HasLivePeer { get; init; }

    /// <summary>A track with a weight may keep the priority of the first node, which is reachable, below that of any owner.</summary>
    public bool HasWeightedSuccessor { get; init; }
}

/// <summary>Adjusts a preference so that a healthy owner loses its VIP only by a handover. See <see cref="OwnerPriority"/>.</summary>
internal static class OwnerProtection
{
    public static VipMessages.SetPreference ForPlan(VipMessages.SetPreference planned, VipRanking ranking, OwnerStanding standing)
    {
        // Stepping back is meant for routers of other makes. One of our nodes would take the VIP without a handover.
        if (ranking.IsSpared && planned.Priority is not null)
            return standing is { IsHealthy: true, HasLivePeer: true } ? planned with { WhileMaster = OwnerPriority.Provisional } : planned;

        var isFirst = planned.Priority == OwnerPriority.Planned;
        return planned with
        {
            WhileMaster = standing.HasMajority || planned.WhileMaster is null ? planned.WhileMaster : OwnerPriority.Provisional,
            YieldsOnTimeout = !isFirst && (planned.Priority is null || !standing.IsHealthy || standing.HasWeightedSuccessor),
        };
    }

    public static VipMessages.SetPreference ForFallback(VipMessages.SetPreference fallback, OwnerStanding standing) =>
        fallback.Priority is null
            ? fallback
            : fallback with
            {
                Priority = standing is { IsHealthy: true, IsDrained: false } ? fallback.Priority : RankPriority.Spared,
                WhileMaster = standing.IsHealthy ? OwnerPriority.Provisional : RankPriority.Spared,
            };
}
