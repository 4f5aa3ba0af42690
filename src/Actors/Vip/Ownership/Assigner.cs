using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Peers;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>Derives this node's <see cref="Assignment"/> for each VIP from what the node knows at one moment. Pure.</summary>
/// <param name="lastPlan">The active plan, or else the last one that this process had.</param>
/// <param name="hasOutsideNodes">See <see cref="OutsideNodes.ArePresent"/>.</param>
internal sealed class Assigner(
    NodeConfiguration settings,
    ClusterSnapshot snapshot,
    Plan lastPlan,
    ConnectivityEvidence evidence,
    HeardPeers peers,
    bool hasOutsideNodes)
{
    private static readonly Assignment Unable =
        new(VipRole.Fallback, RankPriority.Spared, "this node cannot serve the VIP, and a peer can") { Tenure = Tenure.None };

    private readonly string _self = settings.Node.Name;
    private readonly ImmutableDictionary<string, ClusterMessages.ForeignVip> _foreign = snapshot.ExternalMasters();

    public Connectivity Connectivity { get; } = evidence.Evaluate(peers, settings.Seeds.Length);

    /// <summary>True while a starting node has not opened its frontends, so that it would refuse the clients of a VIP.</summary>
    public bool AwaitsListeners { get; init; }

    /// <summary>See <see cref="ServiceOffers.GivesWay"/>.</summary>
    public Func<string, bool> GivesWay { get; init; } = _ => false;

    /// <param name="configured">The VIP's ranking according to the configuration alone.</param>
    /// <param name="followsPlan">False until this node is a member and has the other members' reports and the latest plan.</param>
    public Assignment Assign(VipSettings vip, ImmutableArray<string> configured, bool isMaster, bool followsPlan)
    {
        var ranking = followsPlan && snapshot.Plan.Includes(_self) ? snapshot.Plan.Rankings.GetValueOrDefault(vip.Name) : null;
        var last = lastPlan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? [];
        Assignment assignment;
        if (ranking is not null && (ranking.IsSpared || isMaster || !MayBeOwnedOutside(vip)))
            assignment = FromPlan(vip, ranking, isMaster);
        else if (last.Contains(_self))
            assignment = FromFallback(vip, last, "the last plan");
        else
            assignment = FromFallback(vip, configured, "the configuration");
        if (assignment.Role is not (VipRole.Excluded or VipRole.Unranked) && GivesWay(vip.Name))
            assignment = Unable;

        return assignment with
        {
            Connectivity = Connectivity,
            IsPlannedOwner = last.FirstOrDefault() == _self,
            Cause = Connectivity >= Connectivity.Deserted ? "this node receives nothing from its peers or from clients" : assignment.Cause,
        };
    }

    private Assignment FromPlan(VipSettings vip, VipRanking ranking, bool isMaster)
    {
        var rank = ranking.Nodes.IndexOf(_self);
        var nodes = ranking.Nodes.Length;
        var epoch = snapshot.Plan.Epoch;
        if (rank < 0)
        {
            var role = nodes == 0 ? VipRole.Excluded : VipRole.Unranked;
            return new Assignment(role, 0, $"plan {epoch} does not rank {_self}") { Tenure = Tenure.UntilTimeout };
        }

        if (ranking.IsSpared)
        {
            // The low priority is meant for other routers. A node that is outside the cluster or may return must not take the VIP.
            var expectsPeer = peers.IsAnyRunning || (evidence.HasClients && snapshot.Absent.Lost.Any());
            return new(VipRole.Fallback, RankPriority.Spared, $"plan {epoch}: this node yields to any other router, {ranking.Reason}")
            {
                Tenure = (IsHealthy(vip) && expectsPeer) || AwaitsOffer(vip) ? Tenure.UntilMoved : Tenure.None,
            };
        }

        // The plan's reason is about the first node. It would mislead as the cause of another node's takeover.
        var cause = $"plan {epoch}: rank {rank} of {nodes}, {(rank == 0 ? ranking.Reason : $"after {ranking.Nodes[rank - 1]}")}";
        if (rank > 0)
        {
            // A weighted track may keep the priority of the first node too low for a planned move.
            var mayNotMove = snapshot.HasCurrentReport(ranking.Nodes[0]) && HasWeightedTrack(vip);
            return new Assignment(VipRole.Successor, RankPriority.ForPlannedRank(rank, nodes), cause)
            {
                Tenure = IsHealthy(vip) && !mayNotMove ? Tenure.UntilMoved : Tenure.UntilTimeout,
            };
        }

        // As a backup, the first node has the priority of the second, so that the two do not preempt each other after a failover.
        var first = new Assignment(VipRole.First, RankPriority.ForPlannedRank(1, Math.Max(2, nodes)), cause)
        {
            IsForcedMove = ranking.IsRelief,
        };
        return isMaster ? first : WithOwner(first, vip);
    }

    private Assignment WithOwner(Assignment first, VipSettings vip)
    {
        if (snapshot.FindPausedOwner(vip.Name) is { } paused && paused != _self)
            return Wait($"{paused} keeps it during its upgrade");
        if (snapshot.Owners().GetValueOrDefault(vip.Name) is not { } owner || owner == _self)
            return first with { Owner = _foreign.GetValueOrDefault(vip.Name)?.Address };
        if (AwaitsListeners)
            return Wait("waits to take over until the frontends of this node listen");
        if (TakeoverReadiness.FindUnreadyBackend(vip, settings, snapshot) is { } backend)
            return Wait($"waits to take over until a health check of backend {backend} passes on this node");

        if (!snapshot.Plan.Includes(owner))
            return Wait($"waits for a plan that includes the owner {owner}");

        // An owner that must give the VIP up is relieved even where no majority can plan.
        var mustRelease = snapshot.IsDrainedOrStopping(owner) || vip.Requires.Any(snapshot.Reports[owner].FailedBackends.Contains);
        if (snapshot.HasUnplannedOwner(vip.Name) && !mustRelease)
            return Wait($"waits for a new plan, because {owner} has taken over");
        return first with { Owner = owner };

        Assignment Wait(string reason) => first with { Role = VipRole.Waiting, Cause = $"{first.Cause}; {reason}" };
    }

    private Assignment FromFallback(VipSettings vip, ImmutableArray<string> nodes, string source)
    {
        var rank = nodes.IndexOf(_self);
        if (rank < 0)
            return new Assignment(VipRole.Excluded, 0, $"no plan, and {_self} is not eligible");

        var isFit = IsHealthy(vip) && !snapshot.Drains.Contains(_self);
        var priority = isFit ? RankPriority.ForFallbackRank(rank, nodes.Length) : RankPriority.Spared;
        return new Assignment(VipRole.Fallback, priority, $"no plan: rank {rank} of {nodes.Length} according to {source}")
        {
            Tenure = IsHealthy(vip) || AwaitsOffer(vip) ? Tenure.UntilMoved : Tenure.None,
        };
    }

    /// <summary>True if a node outside this cluster may own the VIP. A priority from the plan could preempt that node.</summary>
    private bool MayBeOwnedOutside(VipSettings vip) =>
        hasOutsideNodes ? !snapshot.Owners().ContainsKey(vip.Name) : snapshot.View.IsAlone && !_foreign.ContainsKey(vip.Name);

    /// <summary>True if every backend that the VIP requires has a usable server, as seen from this node.</summary>
    private bool IsHealthy(VipSettings vip) =>
        snapshot.Reports.GetValueOrDefault(_self) is not { FailedBackends: [_, ..] failed } || !vip.Requires.Any(failed.Contains);

    /// <summary>A peer may have lost the same servers, so <see cref="ServiceOffers"/> decides whether an unhealthy owner yields.</summary>
    private bool AwaitsOffer(VipSettings vip) =>
        peers.All.Any(peer => peer.Node.Interface == vip.Interface && peers.Judge(peer) <= PeerVerdict.Stalled);

    private bool HasWeightedTrack(VipSettings vip) => settings.Tracks.Any(track => track.Weight != 0 && vip.Track.Contains(track.Name));
}
