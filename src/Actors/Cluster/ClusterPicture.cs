using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Cluster;

/// <summary>
/// What one node knows of the cluster: members, their reports and verdicts, the plan in force. Immutable; the gossip actor owns
/// the present one and its parent spreads it. Every method is a pure merge.
/// </summary>
/// <param name="Plan">In force; <see cref="Plan.None"/> before the first.</param>
/// <param name="Reports">The newest report of each node, kept as long as the node is a member or not yet known to be one.</param>
/// <param name="Health">The newest verdicts of each node.</param>
/// <param name="Stale">Nodes whose last report is too old to say what they own.</param>
public sealed record ClusterPicture(
    NodeView View,
    Plan Plan,
    ImmutableSortedDictionary<string, ClusterMessages.NodeReport> Reports,
    VerdictTable Health,
    ImmutableHashSet<string> Stale) : INodeMessage
{
    // Each VIP asks for its own.
    private KnownOwners? _owners;

    /// <summary>When this node heard each report, by <see cref="TimeProvider.GetTimestamp"/>.</summary>
    public ImmutableDictionary<string, long> HeardAt { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>What operators have commanded.</summary>
    public OperatorIntent Intent { get; init; } = OperatorIntent.Empty;

    /// <summary>The drains that the plan follows or, without a plan, that the next one will follow.</summary>
    public ImmutableSortedSet<string> Drains => Plan.Epoch > 0 ? Plan.Drains : Intent.Drains;

    /// <summary>As <see cref="Drains"/>: node by VIP.</summary>
    public ImmutableSortedDictionary<string, string> Pins => Plan.Epoch > 0 ? Plan.Pins : Intent.Pins;

    /// <summary>Nodes that were members.</summary>
    public AbsenceTable Absent { get; init; } = AbsenceTable.Empty;

    /// <summary>The last reports of nodes that are members no more, for as long as they count as lost.</summary>
    public ImmutableDictionary<string, ClusterMessages.NodeReport> LastReports { get; init; } = ImmutableDictionary<string, ClusterMessages.NodeReport>.Empty;

    /// <summary>What a node knows before anyone has said anything.</summary>
    public static ClusterPicture Empty(Address self) => new(
        new NodeView(null, self, ImmutableSortedDictionary<string, NodeMember>.Empty),
        Plan.None,
        ImmutableSortedDictionary.Create<string, ClusterMessages.NodeReport>(StringComparer.Ordinal),
        VerdictTable.Empty,
        []);

    /// <summary>Takes in a new view; what departed nodes said counts no more.</summary>
    public ClusterPicture With(NodeView view) =>
        (this with { View = view, LastReports = LastReports.SetItems(Reports.Where(report => !view.Nodes.ContainsKey(report.Key))) })
        .Without(View.Nodes.Keys.Where(name => !view.Nodes.ContainsKey(name)))
        .With(Absent);

    /// <summary>Takes in who is absent.</summary>
    public ClusterPicture With(AbsenceTable absent)
    {
        var gone = LastReports.Keys.Where(name => View.Nodes.ContainsKey(name) || absent.Entries.GetValueOrDefault(name)?.IsExpected != false).ToList();
        return ReferenceEquals(absent, Absent) && gone.Count == 0 ? this : this with { Absent = absent, LastReports = LastReports.RemoveRange(gone) };
    }

    /// <summary>Takes in who has fallen silent; what silent strangers said is forgotten.</summary>
    public ClusterPicture WithStale(ImmutableHashSet<string> stale) =>
        stale.SetEquals(Stale) ? this : (this with { Stale = stale }).Without(stale.Where(name => !View.Nodes.ContainsKey(name)));

    /// <summary>Takes in a report if it is newer than the one at hand.</summary>
    /// <param name="now"><see cref="TimeProvider.GetTimestamp"/>.</param>
    public ClusterPicture With(ClusterMessages.NodeReport report, long now = 0) =>
        Reports.TryGetValue(report.Node, out var known)
        && !IsNewer(report.Node, report.Incarnation, report.Version, known.Incarnation, known.Version)
            ? this
            : this with
            {
                Reports = Reports.SetItem(report.Node, report),
                Stale = Stale.Remove(report.Node),
                HeardAt = HeardAt.SetItem(report.Node, now),
            };

    /// <summary>
    /// Takes in verdicts if they are newer than those at hand. A node's report goes before its verdicts, so verdicts without one
    /// come from a node that has left; nobody would forget them again.
    /// </summary>
    public ClusterPicture With(ClusterMessages.HealthReport report) =>
        !Reports.ContainsKey(report.Node)
        || Health.Before(report) is { } known
        && !IsNewer(report.Node, report.Incarnation, report.Version, known.Incarnation, known.Version)
            ? this
            : this with { Health = Health.With(report) };

    /// <summary>Takes in a plan if it supersedes the one at hand.</summary>
    public ClusterPicture With(Plan plan) => plan.Supersedes(Plan) ? this with { Plan = plan } : this;

    /// <summary>
    /// Who says that it is Master for which VIP. If several do, as in the moment of a change, the best ranked counts, and one that
    /// is stopping only if no other does.
    /// </summary>
    public ImmutableDictionary<string, string> Owners()
    {
        // A copy with other reports takes the field along.
        if (_owners is { } known && ReferenceEquals(known.Of, this))
            return known.ByVip;

        var claims = from report in Reports.Values
                     where IsHeard(report.Node)
                     from owned in report.Owned
                     group report.Node by owned.Vip;
        var owners = claims.ToImmutableDictionary(
            claim => claim.Key,
            claim => claim.MinBy(node => (Reports[node].Drained, (uint)RankOf(claim.Key, node)))!);
        _owners = new KnownOwners(this, owners);
        return owners;
    }

    /// <summary>The VIPs that no node has, and that another router of the segment has instead, as the nodes hear it.</summary>
    public ImmutableDictionary<string, ClusterMessages.ForeignVip> Foreign()
    {
        var heard = Reports.Values.Where(report => report.Foreign is not null && IsHeard(report.Node)).SelectMany(report => report.Foreign!.Value).ToList();
        if (heard.Count == 0)
            return ImmutableDictionary<string, ClusterMessages.ForeignVip>.Empty;

        var owners = Owners();
        var nodes = View.Nodes.Values.Select(node => $"{node.Address.Host}:").Concat(Absent.Entries.Values.Select(lost => lost.Address)).ToList();
        return heard.Where(vip => !owners.ContainsKey(vip.Vip) && !nodes.Exists(node => node.StartsWith($"{vip.Address}:", StringComparison.Ordinal)))
            .GroupBy(vip => vip.Vip)
            .ToImmutableDictionary(claims => claims.Key, claims => claims.MaxBy(vip => vip.Priority)!);
    }

    /// <summary>Whether the node's last report can be taken for the present.</summary>
    public bool IsHeard(string node) =>
        !Stale.Contains(node) && View.Nodes.TryGetValue(node, out var member) && member.Reachable;

    /// <summary>Whether the node is on its way out by its own wish.</summary>
    public bool IsStopping(string node) =>
        (Reports.TryGetValue(node, out var report) && report.Drained) || (View.Nodes.TryGetValue(node, out var member) && member.IsLeaving);

    /// <summary>Whether the node is to have no VIPs, as it is drained by an operator or stops.</summary>
    public bool IsWithdrawn(string node) => Drains.Contains(node) || IsStopping(node);

    /// <summary>
    /// Whether every member in reach has reported and none knows a newer plan: then nothing is missing to plan, or to act on the plan.
    /// </summary>
    public bool IsSettled() =>
        View.Nodes.Values.All(node => !node.IsUp || !node.Reachable || HasReported(node))
        && CatalogComparison.IsComplete(this)
        && Reports.Values.All(report => report.Epoch == 0 || !IsBehind(report));

    /// <summary>Whether the member has reported in its present incarnation.</summary>
    public bool HasReported(NodeMember node) =>
        Reports.TryGetValue(node.Name, out var report) && report.Incarnation == node.Incarnation;

    /// <summary>Whether the sender of a report knows a newer plan than this node.</summary>
    public bool IsBehind(ClusterMessages.NodeReport report) => report.PlanStamp.IsLaterThan(Plan.Stamp);

    /// <summary>Place of a node in a VIP's ranking, from 0; -1: not ranked.</summary>
    public int RankOf(string vip, string node) =>
        Plan.Rankings.TryGetValue(vip, out var ranking) ? ranking.Nodes.IndexOf(node) : -1;

    private sealed class KnownOwners(ClusterPicture of, ImmutableDictionary<string, string> byVip)
    {
        public ClusterPicture Of => of;

        public ImmutableDictionary<string, string> ByVip => byVip;
    }

    private ClusterPicture Without(IEnumerable<string> nodes)
    {
        var gone = nodes.ToImmutableHashSet();
        return this with
        {
            Reports = Reports.RemoveRange(gone),
            Health = Health.Without(gone),
            Stale = Stale.Except(gone),
            HeardAt = HeardAt.RemoveRange(gone),
        };
    }

    // An incarnation that the view knows beats one that it does not; between two unknown ones the later message counts.
    private bool IsNewer(string node, long incarnation, long version, long knownIncarnation, long knownVersion) =>
        incarnation == knownIncarnation
            ? version > knownVersion
            : !View.Nodes.TryGetValue(node, out var member) || member.Incarnation != knownIncarnation;
}
