using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>Determines whether this node can pause for an upgrade without loss, and how far its VIPs have moved. Pure.</summary>
internal sealed class PauseReview(NodeConfiguration settings, ClusterSnapshot snapshot, PlannerInput input)
{
    private const string Joining = "the members have not agreed on a plan yet";

    private readonly string _self = settings.Node.Name;

    public static GuardianMessages.PauseOutlook Unsettled { get; } =
        new() { Obstacle = Joining, PendingDeparture = Joining, PendingReturn = Joining };

    private IEnumerable<string> Peers => snapshot.View.Nodes.Keys.Where(name => name != _self);

    private ClusterMessages.NodeReport Own => snapshot.Reports[_self];

    private IEnumerable<VipSettings> Contested =>
        settings.Vips.Where(vip => Own.Owned.Any(owned => owned.Vip == vip.Name) && FindSuccessor(vip) is not null);

    private IEnumerable<VipSettings> Movable => Contested.Where(vip => !Stays.Contains(vip.Name));

    private IReadOnlyList<string> Stays => field ??= Own.IsUpgrading ? Own.Stays ?? [] : SelectStays();

    public GuardianMessages.PauseOutlook Evaluate()
    {
        if (!snapshot.View.SelfIsUp || !snapshot.IsSettled() || !input.Nodes.Any(node => node.Name == _self))
            return Unsettled;
        return new GuardianMessages.PauseOutlook
        {
            IsSettled = true,
            Movable = [.. Movable.Select(vip => vip.Name)],
            Stays = [.. Stays],
            Rival = Peers.FirstOrDefault(peer => snapshot.Reports.GetValueOrDefault(peer) is { IsUpgrading: true }),
            Obstacle = FindObstacles().FirstOrDefault(),
            PendingDeparture = FindPendingDepartures().FirstOrDefault(),
            PendingReturn = FindPendingReturn(),
        };
    }

    /// <summary>A move would reset the sessions of a database, or send them to a machine that lacks the required role.</summary>
    private ImmutableArray<string> SelectStays()
    {
        if (Peers.Any(peer => snapshot.Reports.GetValueOrDefault(peer)?.Reserved is null))
            return [];

        var ports = DatabasePorts.Of(settings);
        return [.. Contested.Where(MustStay).SelectMany(vip => SyncGroupPlanning.GroupOf(vip.Name, settings.Vips)).Distinct()];

        bool MustStay(VipSettings vip) => vip.RelayInterface is not null && ports.TryGetValue(vip.Name, out var own)
            && (snapshot.HasDatabaseSessions(vip.Name) || (own.FollowsRole && SuccessorLacksRole(vip)));

        bool SuccessorLacksRole(VipSettings vip) => vip.Requires.Any(FindSuccessor(vip)!.FailedBackends.Contains);
    }

    private IEnumerable<string> FindObstacles()
    {
        if (!Peers.Any())
            yield return "a router outside the cluster can take over the VIPs";
        foreach (var peer in Peers)
        {
            if (!snapshot.HasCurrentReport(peer) || !snapshot.Reports.TryGetValue(peer, out var report))
                yield return $"{peer} is not reachable";
            else if (report.PausedPeers is null)
                yield return $"{peer} runs a release that does not wait for an upgrading node";
        }

        foreach (var vip in settings.Vips.Where(vip => vip.Spread != VipSpread.None))
            yield return $"all nodes serve {vip.Name} (spread)";
        foreach (var vip in Movable)
        {
            if (vip is not { IsRelayed: true, RelayInterface: not null, AddressOwner: false })
                yield return $"{vip.Name} does not keep its connections when it moves";

            // A fault that this node has too does not make the service worse.
            var successor = FindSuccessor(vip)!;
            var fitness = successor.FitnessFor(vip);
            if (fitness >= Fitness.Drained || (fitness > Fitness.ZeroWeight && fitness > OwnFitnessFor(vip)))
                yield return $"{vip.Name} would move to {successor.Name}, which {successor.FaultFor(vip)}";
        }
    }

    private IEnumerable<string> FindPendingDepartures()
    {
        if (!Own.IsPaused)
            yield return "the pause is not announced yet";
        foreach (var peer in Peers.Where(peer => snapshot.Reports.GetValueOrDefault(peer)?.PausedPeers?.Contains(_self) != true))
            yield return $"{peer} has not acknowledged the pause";
        foreach (var vip in Movable)
            yield return $"{vip.Name} has not moved";
        var leaving = settings.Vips.Where(vip => FindSuccessor(vip) is not null && !Stays.Contains(vip.Name));
        foreach (var vip in leaving.Where(vip => snapshot.RankOf(vip.Name, _self) == 0))
            yield return $"{vip.Name} is still planned for this node";
        foreach (var vip in settings.Vips.Where(vip => vip.Provider is not null && Own.Kept?.Contains(vip.Name) == true))
        {
            if (!snapshot.IsRoutedAwayFrom(vip.Name, _self))
                yield return $"the provider has not moved {vip.Name}";
        }
    }

    private string? FindPendingReturn()
    {
        if (Own is not { IsPaused: false, Reclaims: { } reclaims } || snapshot.Reports.Values.Any(StillWaits))
            return "the end of the pause is not acknowledged yet";

        var wanted = settings.Vips.Where(vip => reclaims.Contains(vip.Name) && OwnFitnessFor(vip) <= Fitness.Doubtful)
            .Where(vip => input.Pins.GetValueOrDefault(vip.Name, _self) == _self).ToList();
        if (wanted.Find(vip => vip.Preempt && !IsOwner(vip)) is { } awaited)
            return $"{awaited.Name} has not moved back";

        // The peers take a VIP that has stayed as soon as the node stops reserving it, unless they all know the plan that leaves it here.
        var hasPlanArrived = Peers.Where(snapshot.HasCurrentReport)
            .All(peer => snapshot.Reports.GetValueOrDefault(peer)?.Epoch >= snapshot.Plan.Epoch);
        var unplanned = wanted.Where(vip => Stays.Contains(vip.Name) && IsOwner(vip))
            .FirstOrDefault(vip => snapshot.RankOf(vip.Name, _self) != 0 || !hasPlanArrived);
        return unplanned is null ? null : $"{unplanned.Name} is not planned for this node again";

        bool IsOwner(VipSettings vip) => snapshot.Owners().GetValueOrDefault(vip.Name) == _self;

        bool StillWaits(ClusterMessages.NodeReport report) =>
            snapshot.HasCurrentReport(report.Node) && report.PausedPeers?.Contains(_self) == true;
    }

    private Fitness OwnFitnessFor(VipSettings vip) => input.Nodes.First(node => node.Name == _self).FitnessFor(vip);

    private PlannerNode? FindSuccessor(VipSettings vip) => input.Nodes
        .Where(node => node.Name != _self && node.Reachable && !node.MissingVips.Contains(vip.Name))
        .Where(node => vip.Eligible.IsEmpty || vip.Eligible.Contains(node.Name))
        .MinBy(node => node.FitnessFor(vip));
}
