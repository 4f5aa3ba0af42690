using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>
/// Selects this node's election priorities for a VIP from the placement plan or, without a plan, from a fallback ranking. Owned by the VIP
/// supervisor.
/// </summary>
internal sealed class PreferenceSelector(ServiceSettings settings, RetainedClusterState memory, OutsideNodes outside)
{
    // How many counter readings must show new client data to confirm that clients still reach this node after its peers fell silent. One is
    // not enough, because the first reading may count data that arrived before the silence.
    private const int ReadingsToConfirm = 2;

    private readonly ImmutableDictionary<string, ImmutableArray<string>> _derived = FallbackRanking.Compute(settings);
    private readonly string _self = settings.Node.Name;
    private ImmutableDictionary<string, ClusterMessages.ForeignVip> _foreign =
        ImmutableDictionary<string, ClusterMessages.ForeignVip>.Empty;
    private HashSet<string> _possiblyOutside = [];
    private ClusterSnapshot? _snapshot;
    private ReachableShare _share;

    public ServiceSettings Settings { get; set; } = settings;

    public PeerLiveness Peers { get; set; } = PeerLiveness.Unknown;

    private Plan LastPlan => _snapshot is { Plan.Epoch: > 0 } ? _snapshot.Plan : memory.Last;

    // If neither side of a partition has a clear majority, the side with clients wins, because it has connections to lose.
    private byte MaxOwnerPriority => (_share, memory.Clients.HasClients) switch
    {
        (_, var hasClients) when memory.IsCutOff => hasClients ? OwnerPriority.Uncertain : OwnerPriority.Isolated,
        (ReachableShare.Majority, _) or (not ReachableShare.Minority, true) => OwnerPriority.Planned,
        (ReachableShare.Minority, true) => OwnerPriority.Provisional,
        (not ReachableShare.Minority, false) when memory.HadMajority => OwnerPriority.Uncertain,
        _ => OwnerPriority.Isolated,
    };

    // True if this node may be able to send packets but not receive them. The peers of such a node still receive its adverts, so it could
    // hold VIPs that it cannot serve. Silent peers are no sign of that in a two-node cluster, where the survivor of a failure normally
    // receives nothing from its peer. There, the other hosts must be silent too.
    private bool MayBeDeaf => !ReceivesDespiteSilence && (Peers.IsIsolated || (Peers.IsSilent && HasLostMajority));

    private bool HasLostMajority => memory.IsCutOff || (_share == ReachableShare.Minority && Settings.Seeds.Length > 2);

    private bool ReceivesDespiteSilence => memory.Clients.HasClients && memory.ActiveReadingsInSilence >= ReadingsToConfirm;

    /// <param name="bytesIn">Received from clients since the process started.</param>
    /// <returns>True if preferences may have changed.</returns>
    public bool OnTrafficRead(long bytesIn)
    {
        var before = (memory.Clients.HasClients, ReceivesDespiteSilence);
        memory.ActiveReadingsInSilence = Peers.IsAnyAlive ? 0
            : Math.Min(memory.ActiveReadingsInSilence + (Peers.IsSilent && bytesIn > memory.Clients.BytesIn ? 1 : 0), ReadingsToConfirm);
        memory.Clients = memory.Clients.WithReading(bytesIn);
        return (memory.Clients.HasClients, ReceivesDespiteSilence) != before;
    }

    public void Update(ClusterSnapshot snapshot)
    {
        (_snapshot, _foreign) = (snapshot, snapshot.ExternalMasters());

        // Find the VIPs that a node of an earlier release may own outside the cluster. Such a node does not raise its priority as owner, so
        // this node would preempt it by using the priority from a plan.
        _possiblyOutside = snapshot.View.IsAlone || outside.ArePresent
            ? [.. Settings.Vips.Select(vip => vip.Name).Except(outside.ArePresent ? snapshot.Owners().Keys : _foreign.Keys)]
            : [];

        _share = Quorum.GetReachableShare(snapshot, Settings.Seeds);
        memory.HadMajority |= _share is ReachableShare.Majority or ReachableShare.MajorityOfRemaining;
    }

    /// <param name="followsPlan">
    /// False until this node is a cluster member and has the reports of the other members and the latest plan.
    /// </param>
    public VipMessages.SetPreference Select(VipSettings vip, bool isMaster, bool followsPlan)
    {
        var preference = SelectByRank(vip, isMaster, followsPlan);
        if (!MayBeDeaf)
            return preference;

        var isPlannedOwner = LastPlan.Rankings.GetValueOrDefault(vip.Name)?.Nodes.FirstOrDefault() == _self;
        return OwnerProtection.ForDeafNode(preference, memory.Clients.HasClients, isPlannedOwner);
    }

    private VipMessages.SetPreference SelectByRank(VipSettings vip, bool isMaster, bool followsPlan)
    {
        var condition = ConditionFor(vip);
        if (followsPlan && _snapshot is { Plan: var plan } snapshot && plan.Includes(_self)
            && plan.Rankings.GetValueOrDefault(vip.Name) is { } ranking
            && (ranking.IsSpared || isMaster || !_possiblyOutside.Contains(vip.Name)))
        {
            var planned =
                TakeoverReadiness.DeferUntilReady(vip, RankPreference.FromPlan(plan, ranking, _self), isMaster, Settings, snapshot);
            var hasWeightedSuccessor = ranking.Nodes is [var first, ..] && snapshot.HasCurrentReport(first) && HasWeightedTrack(vip);
            return OwnerProtection.ApplyToPlanned(
                isMaster || planned.Priority != RankPriority.HighestPlanned ? planned : WithOwner(planned, vip, snapshot),
                ranking,
                condition with { HasWeightedSuccessor = hasWeightedSuccessor });
        }

        return OwnerProtection.ApplyToFallback(
            RankPreference.FromFallbackRanking(LastPlan.Rankings.GetValueOrDefault(vip.Name), _derived[vip.Name], _self), condition);
    }

    private VipMessages.SetPreference WithOwner(VipMessages.SetPreference first, VipSettings vip, ClusterSnapshot snapshot)
    {
        if (snapshot.Owners().GetValueOrDefault(vip.Name) is not { } owner || owner == _self)
            return first with { Owner = _foreign.GetValueOrDefault(vip.Name)?.Address };

        // If the owner was not a member when the plan was made, wait for the next plan, which takes that node's VIPs into account.
        return snapshot.Plan.Includes(owner)
            ? first with { Owner = owner }
            : first with { MustWait = true, Cause = $"{first.Cause}; waits for a plan that includes the owner {owner}" };
    }

    private OwnerCondition ConditionFor(VipSettings vip)
    {
        var failed = _snapshot?.Reports.GetValueOrDefault(_self)?.FailedBackends ?? [];
        return new OwnerCondition(MaxOwnerPriority, !vip.Requires.Any(failed.Contains))
        {
            IsDrained = _snapshot?.Drains.Contains(_self) == true,
            HasLivePeer = Peers.IsAnyAlive,
            HasClientsOfLostPeer = memory.Clients.HasClients && _snapshot?.Absent.Lost.Any() == true,
        };
    }

    private bool HasWeightedTrack(VipSettings vip) => Settings.Tracks.Any(track => track.Weight != 0 && vip.Track.Contains(track.Name));
}
