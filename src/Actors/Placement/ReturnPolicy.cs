using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Placement;

/// <summary>
/// Decides what a node's return means for its former VIPs. A VIP goes back to the majority of its connections, if the move is harmless and
/// the node is among the fittest, which a flapping node is not. Otherwise the planner treats the successor like any other owner. Pure.
/// </summary>
internal sealed class ReturnPolicy(ClusterSnapshot snapshot, NodeConfiguration settings)
{
    /// <summary>The undecided returns, by VIP name.</summary>
    public ImmutableDictionary<string, VipReturn> FindReturns() => (
        from vip in settings.Vips
        let node = snapshot.FindFormerOwner(vip.Name)
        where node is not null && !snapshot.IsDrainedOrStopping(node) && !FailsTrack(node, vip)
        select KeyValuePair.Create(vip.Name, Judge(vip, node))).ToImmutableDictionary();

    /// <summary>
    /// True if a weighted track seems to have moved the VIP. That is no outage: the ranking stays, so the VIP returns with the priority.
    /// </summary>
    public bool IsMovedByWeight(VipSettings vip) =>
        snapshot.HasUnplannedOwner(vip.Name) && snapshot.FindOwned(vip.Name)!.HasPreempted
        && settings.Tracks.Any(track => track.Weight != 0 && vip.Track.Contains(track.Name));

    private VipReturn Judge(VipSettings vip, string node)
    {
        if (!IsBack(node, vip))
            return new VipReturn(node, ReturnPhase.Away);

        // The checks of a node that was cut off need a moment to pass again.
        if (LacksServers(node, vip))
        {
            var hasWaited = snapshot.Plan.Rankings.GetValueOrDefault(vip.Name)?.Awaited == node;
            return new VipReturn(node, hasWaited ? ReturnPhase.Away : ReturnPhase.Recovering);
        }

        // A returning member brings its own view that the others were unreachable.
        var isViewComplete = snapshot.View.Nodes.Keys.All(snapshot.HasCurrentReport);
        var lead = IsHarmless(vip) ? FindLead(node, vip) : 0;
        return new VipReturn(node, isViewComplete && lead is not null ? ReturnPhase.Ready : ReturnPhase.Reporting, GoesBack: lead > 0);
    }

    private bool IsBack(string node, VipSettings vip) =>
        snapshot.View.Nodes.GetValueOrDefault(node) is { IsUp: true, Reachable: true } member
        && snapshot.HasReported(member)
        && snapshot.Reports[node].Load?.Idle.Contains(vip.Name) != true;

    private bool LacksServers(string node, VipSettings vip)
    {
        var report = snapshot.Reports[node];
        var owner = snapshot.Reports[snapshot.Owners().GetValueOrDefault(vip.Name, node)];
        var map = ServiceMap.Of(settings);
        var affected = (report.EmptyBackends ?? []).Except(owner.EmptyBackends ?? []).SelectMany(map.FrontendsOf).SelectMany(map.VipsOf);
        return vip.Requires.Any(report.FailedBackends.Contains) || affected.Any(each => each.Name == vip.Name);
    }

    private bool FailsTrack(string node, VipSettings vip) =>
        snapshot.Reports.GetValueOrDefault(node)?.FailedTracks?.Any(vip.Track.Contains) == true;

    // A node keeps no connections if the relay's path is blocked, so its count is the evidence for that path.
    private bool IsHarmless(VipSettings vip) => TakeoverPolicy.Decide(vip, settings.Vips, EvidenceFor).IsEarly();

    private TakeoverEvidence EvidenceFor(VipSettings vip) =>
        new(snapshot.HasDatabaseSessions(vip.Name) ? RelayEvidence.Database : RelayEvidence.Proven);

    /// <summary>How many more connections to the VIP's group the node has than its successor. Null while a count is missing.</summary>
    private long? FindLead(string node, VipSettings vip)
    {
        var group = SyncGroupPlanning.GroupOf(vip.Name, settings.Vips);
        if (!group.Any(member => snapshot.Keeps(node, member)))
            return 0;

        long? lead = 0;
        foreach (var member in group)
        {
            var owner = snapshot.Owners().GetValueOrDefault(member, node);
            if (snapshot.Keeps(node, member))
                lead += snapshot.CountConnections(node, member);
            if (owner != node)
                lead -= snapshot.CountConnections(owner, member);
        }

        return lead;
    }
}
