using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Providers;

namespace HaActors.Actors.Cluster;

/// <summary>
/// One node's view of the cluster: the members, their reports and health states, and the active plan. Immutable. The gossip actor owns the
/// current snapshot and its parent distributes it. Every method is a pure merge.
/// </summary>
/// <param name="Plan">The active plan; <see cref="Plan.None"/> before the first.</param>
/// <param name="Reports">
/// The latest report of each node. A report is kept while its node is a member, and also if it arrives before the node is known as a
/// member.
/// </param>
/// <param name="Health">The latest health reports of each node.</param>
/// <param name="Stale">Nodes whose last report is too old to show which VIPs they own.</param>
public sealed record ClusterSnapshot(
    Membership View,
    Plan Plan,
    ImmutableSortedDictionary<string, ClusterMessages.NodeReport> Reports,
    ClusterHealthTable Health,
    ImmutableHashSet<string> Stale) : INodeMessage
{
    // Cached, because the owners are looked up once per VIP.
    private OwnerCache? _owners;

    /// <summary>When this node received each report, from <see cref="TimeProvider.GetTimestamp"/>.</summary>
    public ImmutableDictionary<string, long> ReceivedAt { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>The state set by operator commands.</summary>
    public OperatorIntent Intent { get; init; } = OperatorIntent.Empty;

    /// <summary>
    /// The drained nodes according to the active placement plan. Before the first plan, the nodes that operators have drained.
    /// </summary>
    public ImmutableSortedSet<string> Drains => Plan.Epoch > 0 ? Plan.Drains : Intent.Drains;

    /// <summary>
    /// The node that each VIP is pinned to, by VIP name. Like <see cref="Drains"/>, it comes from the active plan if there is one.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Pins => Plan.Epoch > 0 ? Plan.Pins : Intent.Pins;

    /// <summary>
    /// The nodes in the host's record of the members, running or not. Unlike the seeds, it follows a node to a new address. Empty until the
    /// host has supplied it.
    /// </summary>
    public ImmutableArray<KnownMember> Roster { get; init; } = [];

    /// <summary>The former members.</summary>
    public AbsenceTable Absent { get; init; } = AbsenceTable.Empty;

    /// <summary>The last reports of former members. A report is kept for as long as its node counts as unexpectedly absent.</summary>
    public ImmutableDictionary<string, ClusterMessages.NodeReport> LastReports { get; init; } =
        ImmutableDictionary<string, ClusterMessages.NodeReport>.Empty;

    /// <summary>The initial snapshot, before any message has arrived.</summary>
    public static ClusterSnapshot Empty(Address self) => new(
        new Membership(null, self, ImmutableSortedDictionary<string, NodeMember>.Empty),
        Plan.None,
        ImmutableSortedDictionary.Create<string, ClusterMessages.NodeReport>(StringComparer.Ordinal),
        ClusterHealthTable.Empty,
        []);

    /// <summary>Merges a new membership and discards the state of departed nodes.</summary>
    public ClusterSnapshot With(Membership view) =>
        (this with { View = view, LastReports = LastReports.SetItems(Reports.Where(report => !view.Nodes.ContainsKey(report.Key))) })
        .Without(View.Nodes.Keys.Where(name => !view.Nodes.ContainsKey(name)))
        .With(Absent);

    /// <summary>Replaces the table of former members.</summary>
    public ClusterSnapshot With(AbsenceTable absent)
    {
        var gone = LastReports.Keys.Where(name =>
            View.Nodes.ContainsKey(name) || absent.Entries.GetValueOrDefault(name)?.IsExpected != false)
            .ToList();
        return ReferenceEquals(absent, Absent) && gone.Count == 0
            ? this
            : this with { Absent = absent, LastReports = LastReports.RemoveRange(gone) };
    }

    /// <summary>Sets the nodes whose reports are stale, and discards the state of those that are not members.</summary>
    public ClusterSnapshot WithStaleNodes(ImmutableHashSet<string> stale) =>
        stale.SetEquals(Stale) ? this : (this with { Stale = stale }).Without(stale.Where(name => !View.Nodes.ContainsKey(name)));

    /// <summary>Merges a report if it is newer than the stored one.</summary>
    /// <param name="now">A value of <see cref="TimeProvider.GetTimestamp"/>.</param>
    public ClusterSnapshot With(ClusterMessages.NodeReport report, long now = 0) =>
        Reports.TryGetValue(report.Node, out var known)
        && !IsNewer(report.Node, report.Incarnation, report.Version, known.Incarnation, known.Version)
            ? this
            : this with
            {
                Reports = Reports.SetItem(report.Node, report),
                Stale = Stale.Remove(report.Node),
                ReceivedAt = ReceivedAt.SetItem(report.Node, now),
            };

    /// <summary>
    /// Merges a health report if it is newer than the stored one. A node sends its node report first, so a health report without one comes
    /// from a departed node. It is ignored, because nothing would remove it later.
    /// </summary>
    public ClusterSnapshot With(ClusterMessages.HealthReport report) =>
        !Reports.ContainsKey(report.Node)
        || Health.FindPreviousReport(report) is { } known
        && !IsNewer(report.Node, report.Incarnation, report.Version, known.Incarnation, known.Version)
            ? this
            : this with { Health = Health.With(report) };

    /// <summary>Adopts the plan if it supersedes the current one.</summary>
    public ClusterSnapshot With(Plan plan) => plan.Supersedes(Plan) ? this with { Plan = plan } : this;

    /// <summary>
    /// Returns the owner of each VIP, which is the node that reports itself as Master. If several nodes do, as during a move, the
    /// best-ranked one is returned. A stopping node is returned only if no other node claims the VIP.
    /// </summary>
    public ImmutableDictionary<string, string> Owners()
    {
        // A record's "with" expression copies this cache too, so use the cache only if it was built for this very snapshot.
        if (_owners is { } known && ReferenceEquals(known.Of, this))
            return known.ByVip;

        var claims = from report in Reports.Values
                     where HasCurrentReport(report.Node)
                     from owned in report.Owned
                     group report.Node by owned.Vip;
        var owners = claims.ToImmutableDictionary(
            claim => claim.Key,
            claim => claim.MinBy(node => (Reports[node].Drained, (uint)RankOf(claim.Key, node)))!);
        _owners = new OwnerCache(this, owners);
        return owners;
    }

    /// <summary>Returns the VIPs that no node owns and that the nodes report as owned by another router on the segment.</summary>
    public ImmutableDictionary<string, ClusterMessages.ForeignVip> ExternalMasters()
    {
        var reported = Reports.Values.Where(report => report.Foreign is not null && HasCurrentReport(report.Node))
            .SelectMany(report => report.Foreign!.Value)
            .ToList();
        if (reported.Count == 0)
            return ImmutableDictionary<string, ClusterMessages.ForeignVip>.Empty;

        var owners = Owners();
        var nodes =
            View.Nodes.Values.Select(node => $"{node.Address.Host}:").Concat(Absent.Entries.Values.Select(lost => lost.Address)).ToList();
        return reported.Where(vip => !owners.ContainsKey(vip.Vip) && !nodes.Exists(node => HostText.IsOnHost(node, vip.Address)))
            .GroupBy(vip => vip.Vip)
            .ToImmutableDictionary(claims => claims.Key, claims => claims.MaxBy(vip => vip.Priority)!);
    }

    /// <summary>
    /// True if the host is a seed or a stored member, unless it was removed for good or its owner is known to be another router. A node
    /// that has just started may not have received its heartbeats.
    /// </summary>
    public bool MayRunNode(string host, IEnumerable<string> seeds) =>
        seeds.Concat(Roster.Select(member => member.Endpoint)).Any(endpoint => HostText.IsOnHost(endpoint, host))
        && !Intent.Forgotten.Any(gone => HostText.IsOnHost(gone.Address, host))
        && !ExternalMasters().Values.Any(vip => vip.Address == host);

    /// <summary>Whether the node is a reachable member and its last report is not stale.</summary>
    public bool HasCurrentReport(string node) =>
        !Stale.Contains(node) && View.Nodes.TryGetValue(node, out var member) && member.Reachable;

    /// <summary>Whether the node is shutting down or leaving gracefully.</summary>
    public bool IsStopping(string node) =>
        (Reports.TryGetValue(node, out var report) && report.Drained) || (View.Nodes.TryGetValue(node, out var member) && member.IsLeaving);

    /// <summary>Whether the node only gives up its VIPs and its membership for an upgrade, and keeps serving.</summary>
    public bool IsPaused(string node) => Reports.GetValueOrDefault(node) is { IsPaused: true };

    /// <summary>The node that keeps the VIP during its upgrade, even while it is outside the cluster. Null if there is none.</summary>
    public string? FindPausedOwner(string vip) =>
        Reports.Values.FirstOrDefault(report => HasCurrentReport(report.Node) && report.Stays?.Contains(vip) == true)?.Node
        ?? Reports.Values.Where(report => HasCurrentReport(report.Node)).SelectMany(report => report.Reserved ?? [])
            .FirstOrDefault(each => each.Vip == vip)?.Node;

    /// <summary>Whether a node has sessions of another program's database on the VIP. A move resets them.</summary>
    public bool HasDatabaseSessions(string vip) => Reports.Values.Any(report => report.Databases?.Contains(vip) == true);

    /// <summary>Unlike <see cref="Drains"/>, follows a command whose plan has not arrived yet, as the proxy does.</summary>
    public bool IsDrainedByOperator(string node) =>
        (Intent.Entries.ContainsKey(new IntentKey(IntentKey.Drain, node)) ? Intent.Drains : Drains).Contains(node);

    /// <summary>Whether the node should own no VIPs, because it is drained or stopping.</summary>
    public bool IsDrainedOrStopping(string node) => Drains.Contains(node) || IsStopping(node);

    /// <summary>
    /// Returns what a node has reported about the hosting provider's route for a VIP. Null if the VIP has no provider on that node.
    /// </summary>
    public RouteStatus? RouteOf(string vip, string? node) =>
        node is null ? null : Reports.GetValueOrDefault(node)?.Routes?.FirstOrDefault(route => route.Vip == vip);

    /// <summary>
    /// True if the hosting provider has confirmed that it routes the VIP to another node, and the given node has no API request in progress
    /// that could move the route back.
    /// </summary>
    public bool IsRoutedAwayFrom(string vip, string node) =>
        RouteOf(vip, node)?.HasLateClaim != true
        && Reports.Keys.Any(other => other != node && HasCurrentReport(other) && RouteOf(vip, other)?.IsRouted == true);

    /// <summary>
    /// True if every reachable member has sent a report and no member has a newer placement plan. The snapshot is then complete enough to
    /// make or apply a plan.
    /// </summary>
    public bool IsSettled() =>
        View.Nodes.Values.All(node => !node.IsUp || !node.Reachable || HasReported(node))
        && CatalogComparison.IsComplete(this)
        && Reports.Values.All(report => report.Epoch == 0 || !HasNewerPlan(report));

    /// <summary>Whether a report has arrived from the member's current actor system (incarnation), not only from an earlier one.</summary>
    public bool HasReported(NodeMember node) =>
        Reports.TryGetValue(node.Name, out var report) && report.Incarnation == node.Incarnation;

    /// <summary>Whether the sender of the report has a newer plan than this node.</summary>
    public bool HasNewerPlan(ClusterMessages.NodeReport report) => report.PlanStamp.IsLaterThan(Plan.Stamp);

    /// <summary>Returns the node's zero-based position in the VIP's ranking, or -1 if it is not ranked.</summary>
    public int RankOf(string vip, string node) =>
        Plan.Rankings.TryGetValue(vip, out var ranking) ? ranking.Nodes.IndexOf(node) : -1;

    private sealed class OwnerCache(ClusterSnapshot of, ImmutableDictionary<string, string> byVip)
    {
        public ClusterSnapshot Of => of;

        public ImmutableDictionary<string, string> ByVip => byVip;
    }

    private ClusterSnapshot Without(IEnumerable<string> nodes)
    {
        var gone = nodes.ToImmutableHashSet();
        return this with
        {
            Reports = Reports.RemoveRange(gone),
            Health = Health.Without(gone),
            Stale = Stale.Except(gone),
            ReceivedAt = ReceivedAt.RemoveRange(gone),
        };
    }

    // Messages from one run of a node's actor system (an incarnation) are ordered by version. A message from another incarnation replaces
    // the stored message, unless the stored one is from the incarnation that is currently a cluster member.
    private bool IsNewer(string node, long incarnation, long version, long knownIncarnation, long knownVersion) =>
        incarnation == knownIncarnation
            ? version > knownVersion
            : !View.Nodes.TryGetValue(node, out var member) || member.Incarnation != knownIncarnation;
}
