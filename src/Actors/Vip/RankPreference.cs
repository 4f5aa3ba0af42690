using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>Converts this node's rank in a plan, or in a fallback ranking, to a VRRP preference.</summary>
internal static class RankPreference
{
    /// <summary>Returns the preference under a plan. A node that is not ranked stays out of the election.</summary>
    public static VipMessages.SetPreference FromPlan(Plan plan, VipRanking ranking, string self)
    {
        var (rank, nodes) = (ranking.Nodes.IndexOf(self), ranking.Nodes.Length);
        if (ranking.IsSpared && rank >= 0)
        {
            return new VipMessages.SetPreference(RankPriority.Spared, RankPriority.Spared,
                $"plan {plan.Epoch}: this node yields to any other router, {ranking.Reason}");
        }

        return rank switch
        {
            < 0 => new VipMessages.SetPreference(
                null, nodes == 0 ? null : OwnerPriority.Holding, $"plan {plan.Epoch} does not rank {self}"),
            0 => new VipMessages.SetPreference(
                RankPriority.ForPlannedRank(0, nodes), RankPriority.ForPlannedRank(0, nodes),
                $"plan {plan.Epoch}: rank 0 of {nodes}, {ranking.Reason}")
            {
                // Until the handover is prepared, use the second-ranked node's priority, so that this node and the second-ranked node do
                // not preempt each other just after a takeover.
                UntilPrepared = RankPriority.ForPlannedRank(1, Math.Max(2, nodes)),
                IsRelief = ranking.IsRelief,
            },
            _ => new VipMessages.SetPreference(
                RankPriority.ForPlannedRank(rank, nodes), OwnerPriority.Holding,
                $"plan {plan.Epoch}: rank {rank} of {nodes}, {ranking.Reason}"),
        };
    }

    /// <summary>Returns the preference without a cluster plan, from the last known ranking or else from the settings.</summary>
    public static VipMessages.SetPreference FromFallbackRanking(
        VipRanking? remembered, ImmutableArray<string> derived, string self)
    {
        var nodes = remembered is not null && remembered.Nodes.Contains(self) ? remembered.Nodes : derived;
        var rank = nodes.IndexOf(self);
        var source = nodes == derived ? "the configuration" : "the last plan";
        byte? priority = rank < 0 ? null : RankPriority.ForFallbackRank(rank, nodes.Length);
        return new VipMessages.SetPreference(
            priority,
            priority,
            rank < 0 ? $"no plan, and {self} is not eligible" : $"no plan: rank {rank} of {nodes.Length} according to {source}");
    }
}
