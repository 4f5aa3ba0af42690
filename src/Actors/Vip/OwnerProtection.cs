using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>The inputs that determine the priority with which this node defends a VIP that it owns.</summary>
/// <param name="MaxPriority">
/// The highest priority that this node may use as Master; one of the values in <see cref="OwnerPriority"/>. When a partition heals, the
/// owner with the higher value keeps the VIP.
/// </param>
/// <param name="IsHealthy">Every backend that the VIP requires has a usable server, as seen from this node.</param>
internal readonly record struct OwnerCondition(byte MaxPriority, bool IsHealthy)
{
    public bool IsDrained { get; init; }

    /// <summary>True if heartbeats arrive from another node, whether or not that node is a cluster member.</summary>
    public bool HasLivePeer { get; init; }

    /// <summary>
    /// True if this node is serving clients while a peer counts as failed. That peer may only be cut off by a partition, and may return as
    /// a second owner of the VIP.
    /// </summary>
    public bool HasClientsOfLostPeer { get; init; }

    /// <summary>
    /// True if the first-ranked node is reachable, but a weighted track may keep its priority too low to take the VIP from an owner.
    /// </summary>
    public bool HasWeightedSuccessor { get; init; }
}

/// <summary>
/// Adjusts this node's election priorities for a VIP so that a healthy owner loses its VIP only by a handover. See
/// <see cref="OwnerPriority"/>.
/// </summary>
internal static class OwnerProtection
{
    public static VipMessages.SetPreference ApplyToPlanned(VipMessages.SetPreference planned, VipRanking ranking, OwnerCondition condition)
    {
        // A node that is alone and unfit has a low priority so that third-party routers can take the VIP. However, another HaActors node
        // would then take the VIP without a handover, so raise the priority if such a node may be present.
        if (ranking.IsSpared && planned.Priority is not null)
        {
            var isProtected = condition.IsHealthy && (condition.HasLivePeer || condition.HasClientsOfLostPeer);
            return isProtected ? planned with { WhileMaster = PriorityWithoutPlan(condition) } : planned;
        }

        var isFirst = planned.Priority == OwnerPriority.Planned;
        return planned with
        {
            WhileMaster = planned.WhileMaster is { } priority ? Math.Min(priority, condition.MaxPriority) : null,
            YieldsOnTimeout = !isFirst && (planned.Priority is null || !condition.IsHealthy || condition.HasWeightedSuccessor),
        };
    }

    public static VipMessages.SetPreference ApplyToFallback(VipMessages.SetPreference fallback, OwnerCondition condition) =>
        fallback.Priority is null
            ? fallback
            : fallback with
            {
                Priority = condition is { IsHealthy: true, IsDrained: false } ? fallback.Priority : RankPriority.Spared,
                WhileMaster = condition.IsHealthy ? PriorityWithoutPlan(condition) : RankPriority.Spared,
            };

    /// <summary>
    /// Adjusts the priority of a node that receives no packets from its peers, so that the peers can take its VIPs. If no client traffic
    /// reaches the node either, it gives up every VIP. If clients do reach it, it defends only the VIPs that the plan gave it, because it
    /// may have taken the other VIPs from healthy owners. If all nodes are in this state, as during a switch outage, the planned owners
    /// keep their VIPs afterwards.
    /// </summary>
    public static VipMessages.SetPreference ForDeafNode(VipMessages.SetPreference preference, bool hasClients, bool isPlannedOwner) =>
        preference.Priority is not { } backupPriority || (hasClients && isPlannedOwner) ? preference
        : hasClients ? preference with { WhileMaster = Math.Min(backupPriority, preference.WhileMaster ?? backupPriority) }
        : new(
            RankPriority.Spared,
            isPlannedOwner ? RankPriority.DeafOwner : RankPriority.Spared,
            "this node receives nothing from its peers or from clients");

    private static byte PriorityWithoutPlan(OwnerCondition condition) => Math.Min(OwnerPriority.Provisional, condition.MaxPriority);
}
