using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// The progress of this node's planned moves. One per process, because a reload must not end the connections that remain on previous
/// owners. Used by one handover actor at a time; other threads only read <see cref="Kept"/>.
/// </summary>
public sealed class PlannedMoves
{
    // The number of a node's reports that must arrive before they are trusted over its handover messages. One is not enough, because the
    // first may have been sent before the node's state changed.
    private const int ReportsToConfirm = 2;

    // Reports that arrive closer together count as one. After an outage, a backlog of old reports arrives at once, and a newer handover
    // message can overtake it on the way through this node's actors.
    private static readonly TimeSpan MinReportSpacing = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, (VipSettings Vip, HandoverState State)> _moves = [];
    private readonly Dictionary<string, (AnnouncedOwner Who, ReportCounter Since)> _announcedOwners = [];
    private readonly Dictionary<string, ReportCounter> _idle = [];      // previous owners that report no kept connections
    private readonly Dictionary<string, NodeRoute> _earlierKeepers = [];
    private readonly Dictionary<(string Vip, Type Kind), (HandoverEvent Event, long End)> _deadlines = [];

    private volatile ImmutableSortedSet<string> _kept = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The last cluster snapshot, or null before the first.</summary>
    public ClusterSnapshot? Snapshot { get; set; }

    /// <summary>The VIPs whose connections this node keeps. Updated before the new owner is notified.</summary>
    public ImmutableSortedSet<string> Kept => _kept;

    public bool IsKeeping => !_kept.IsEmpty;

    public IEnumerable<(VipSettings Vip, HandoverState State)> All => _moves.Values;

    public HandoverState this[string vip] => _moves.TryGetValue(vip, out var move) ? move.State : HandoverState.Initial;

    public void Set(VipSettings vip, HandoverState state)
    {
        _moves[vip.Name] = (vip, state);
        _kept = state.Keeping is null ? _kept.Remove(vip.Name) : _kept.Add(vip.Name);
        if (state.IsMaster || state.Keeping is not null)
            _earlierKeepers.Remove(vip.Name);
    }

    /// <summary>
    /// Returns the KeepingEnded messages to send again if <see cref="Snapshot"/> has a new member. Each entry is a VIP for which this node
    /// no longer serves old connections, together with the earlier owner that this node was forwarding to. The messages are repeated
    /// because an owner that was outside the cluster when they were first sent still forwards packets to this node.
    /// </summary>
    /// <param name="before">The members of the previous snapshot.</param>
    public IReadOnlyList<KeyValuePair<string, NodeRoute>> KeepingEndsToResend(IEnumerable<NodeMember> before) =>
        _earlierKeepers.Count > 0 && Snapshot?.View.Nodes.Values.ExceptBy(before.Select(Identity), Identity).Any() == true
            ? [.. _earlierKeepers]
            : [];

    /// <param name="next">The earlier owner that still keeps connections, or null if there is none.</param>
    public void OnKeepingEnded(string vip, NodeRoute? next)
    {
        if (next is not null && _moves.ContainsKey(vip))
            _earlierKeepers[vip] = next;
    }

    public void Remove(string vip)
    {
        _kept = _kept.Remove(vip);
        _idle.Remove(vip);
        _moves.Remove(vip);
        _earlierKeepers.Remove(vip);
        _announcedOwners.Remove(vip);
        foreach (var deadline in _deadlines.Keys.Where(deadline => deadline.Vip == vip).ToArray())
            _deadlines.Remove(deadline);
    }

    /// <summary>Records when an event is due, replacing an earlier one of the same type.</summary>
    /// <param name="end">A value of <see cref="TimeProvider.GetTimestamp"/>.</param>
    public void SetDeadline(string vip, HandoverEvent handoverEvent, long end) =>
        _deadlines[(vip, handoverEvent.GetType())] = (handoverEvent, end);

    /// <summary>
    /// All recorded deadlines, including those that have passed. Including them is harmless, because raising an outdated event has no
    /// effect.
    /// </summary>
    public IEnumerable<(string Vip, HandoverEvent Event, long End)> Deadlines =>
        _deadlines.Select(deadline => (deadline.Key.Vip, deadline.Value.Event, deadline.Value.End));

    /// <summary>
    /// Returns the node that last announced taking the VIP, or null. Announcements arrive before the regular node reports. After two
    /// reports from that node, the reports take precedence: the node may have lost the VIP again to the old owner, which never gave it up
    /// and so announces nothing.
    /// </summary>
    public AnnouncedOwner? AnnouncedOwnerOf(string vip) => _announcedOwners.GetValueOrDefault(vip).Who;

    /// <param name="next">Where the node forwards packets of unknown connections.</param>
    public void SetAnnouncedOwner(string vip, string node, NodeRoute? next) =>
        _announcedOwners[vip] = (new AnnouncedOwner(node, next), StartCounting(node));

    public void ClearAnnouncedOwner(string vip) => _announcedOwners.Remove(vip);

    /// <summary>
    /// Counts the node reports in a new <see cref="Snapshot"/>. A node's announcement that it has taken a VIP is dropped once two reports
    /// from that node have arrived.
    /// </summary>
    public void CountReports(TimeProvider time)
    {
        foreach (var (vip, (owner, since)) in _announcedOwners)
            _announcedOwners[vip] = (owner, Count(since, time));

        ClearAnnouncements(since => since.Reports >= ReportsToConfirm);
    }

    /// <summary>
    /// Finds the moves that redirect packets to a node whose reports in <see cref="Snapshot"/> show no kept connections. The message in
    /// which that node announced the end of its connections may have been lost, for example while this node was cut off.
    /// </summary>
    public IReadOnlyList<(string Vip, string Keeper)> FindIdlePreviousOwners(TimeProvider time)
    {
        foreach (var (vip, (_, state)) in _moves)
        {
            if (state.Route?.Node is { } previousOwner
                && Snapshot?.Reports.GetValueOrDefault(previousOwner)?.Kept is { } kept
                && !kept.Contains(vip))
            {
                _idle[vip] = _idle.TryGetValue(vip, out var known) && known.Node == previousOwner
                    ? Count(known, time)
                    : StartCounting(previousOwner);
            }
            else
            {
                _idle.Remove(vip);
            }
        }

        return [.. _idle.Where(idle => idle.Value.Reports >= ReportsToConfirm).Select(idle => (idle.Key, idle.Value.Node))];
    }

    public void ClearAnnouncementsOf(string node) => ClearAnnouncements(since => since.Node == node);

    private void ClearAnnouncements(Func<ReportCounter, bool> condition)
    {
        foreach (var vip in _announcedOwners.Where(taken => condition(taken.Value.Since)).Select(taken => taken.Key).ToArray())
            _announcedOwners.Remove(vip);
    }

    private static (string, long) Identity(NodeMember node) => (node.Name, node.Incarnation);

    private long LastReportAt(string node) => Snapshot?.ReceivedAt.GetValueOrDefault(node) ?? 0;

    private ReportCounter StartCounting(string node) => new(node, LastReportAt(node), 0);

    private ReportCounter Count(ReportCounter counter, TimeProvider time) =>
        LastReportAt(counter.Node) is var at && time.GetElapsedTime(counter.CountedAt, at) >= MinReportSpacing
            ? counter with { CountedAt = at, Reports = counter.Reports + 1 }
            : counter;

    /// <summary>Counts the reports that a node has sent since its last handover message.</summary>
    /// <param name="CountedAt">When the last counted report arrived, as a value of <see cref="TimeProvider.GetTimestamp"/>.</param>
    private sealed record ReportCounter(string Node, long CountedAt, int Reports);
}

/// <summary>A node that has announced taking a VIP.</summary>
/// <param name="Next">Where it forwards packets of unknown connections, or null.</param>
public sealed record AnnouncedOwner(string Node, NodeRoute? Next);
