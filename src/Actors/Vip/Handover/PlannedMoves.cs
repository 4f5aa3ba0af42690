using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Net.Model;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// How far this node's planned moves are. One per process: a reload must not end the connections that moves have left with their former
/// owners. Used by one handover actor at a time; others only read <see cref="Kept"/>.
/// </summary>
public sealed class PlannedMoves
{
    // The first may have been under way when the node said something else.
    private const int ReportsThatCount = 2;

    private readonly Dictionary<string, (VipSettings Vip, HandoverState State)> _moves = [];
    private readonly Dictionary<string, (VipTaker Who, Heard Since)> _takers = [];
    private readonly Dictionary<string, Heard> _idle = [];      // former owners that report to keep nothing
    private readonly Dictionary<string, KeeperRoute> _earlierKeepers = [];
    private readonly Dictionary<(string Vip, Type Kind), (HandoverEvent Event, long End)> _limits = [];

    private volatile ImmutableSortedSet<string> _kept = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>What was known of the cluster last; null: nothing yet.</summary>
    public ClusterPicture? Picture { get; set; }

    /// <summary>The VIPs whose connections this node keeps. A taker hears of it only after it is said here.</summary>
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
    /// If <see cref="Picture"/> has a new member: each VIP whose keeping has ended here, with the earlier keeper that this node was
    /// forwarding to. An owner that was outside the cluster at that time has missed the route and still sends the packets here.
    /// </summary>
    /// <param name="before">The members of the previous picture.</param>
    public IReadOnlyList<KeyValuePair<string, KeeperRoute>> EndsToRepeat(IEnumerable<NodeMember> before) =>
        _earlierKeepers.Count > 0 && Picture?.View.Nodes.Values.ExceptBy(before.Select(Identity), Identity).Any() == true
            ? [.. _earlierKeepers]
            : [];

    /// <param name="next">Null if no earlier keeper is left.</param>
    public void OnKeepingEnded(string vip, KeeperRoute? next)
    {
        if (next is not null && _moves.ContainsKey(vip))
            _earlierKeepers[vip] = next;
    }

    public void Forget(string vip)
    {
        _kept = _kept.Remove(vip);
        _idle.Remove(vip);
        _moves.Remove(vip);
        _earlierKeepers.Remove(vip);
        _takers.Remove(vip);
        foreach (var limit in _limits.Keys.Where(limit => limit.Vip == vip).ToArray())
            _limits.Remove(limit);
    }

    /// <summary>Notes when an event is due. A later one of its kind takes its place.</summary>
    /// <param name="end"><see cref="TimeProvider.GetTimestamp"/>.</param>
    public void SetLimit(string vip, HandoverEvent happened, long end) => _limits[(vip, happened.GetType())] = (happened, end);

    /// <summary>Events that are due, or were: those that are late change nothing any more.</summary>
    public IEnumerable<(string Vip, HandoverEvent Event, long End)> Limits => _limits.Select(limit => (limit.Key.Vip, limit.Value.Event, limit.Value.End));

    /// <summary>
    /// Who said last that it took the VIP, sooner than the reports, which are collected for a while; null: nobody. Two reports later those
    /// know better: it may have lost the VIP at once to an owner that never ceased to be one, and says nothing.
    /// </summary>
    public VipTaker? TakerOf(string vip) => _takers.GetValueOrDefault(vip).Who;

    /// <param name="next">Where it sends packets of connections that it does not know.</param>
    public void SetTaker(string vip, string node, KeeperRoute? next) => _takers[vip] = (new VipTaker(node, next), new Heard(node, ReportOf(node), 0));

    public void ForgetTaker(string vip) => _takers.Remove(vip);

    /// <summary>Counts the reports in a new <see cref="Picture"/>, and forgets takers with their second one.</summary>
    public void CountReports()
    {
        foreach (var (vip, (who, since)) in _takers)
            _takers[vip] = (who, since.Next(ReportOf(who.Node)));

        ForgetTakers(since => since.Reports >= ReportsThatCount);
    }

    /// <summary>
    /// Moves whose packets this node sends to one that keeps nothing of them any more, by its reports in <see cref="Picture"/>: its own word may have been lost,
    /// as on the way to a node that was cut off.
    /// </summary>
    public IReadOnlyList<(string Vip, string Keeper)> FindIdleKeepers()
    {
        foreach (var (vip, (_, state)) in _moves)
        {
            if (state.Route?.Node is { } keeper && Picture?.Reports.GetValueOrDefault(keeper)?.Kept is { } kept && !kept.Contains(vip))
                _idle[vip] = _idle.TryGetValue(vip, out var known) && known.Node == keeper ? known.Next(ReportOf(keeper)) : new Heard(keeper, ReportOf(keeper), 0);
            else
                _idle.Remove(vip);
        }

        return [.. _idle.Where(idle => idle.Value.Reports >= ReportsThatCount).Select(idle => (idle.Key, idle.Value.Node))];
    }

    public void ForgetTakersOf(string node) => ForgetTakers(since => since.Node == node);

    private void ForgetTakers(Func<Heard, bool> condition)
    {
        foreach (var vip in _takers.Where(taken => condition(taken.Value.Since)).Select(taken => taken.Key).ToArray())
            _takers.Remove(vip);
    }

    private static (string, long) Identity(NodeMember node) => (node.Name, node.Incarnation);

    private long ReportOf(string node) => Picture?.Reports.GetValueOrDefault(node)?.Version ?? 0;

    /// <summary>Reports of a node since it was last heard of in another way.</summary>
    /// <param name="Version">Of the last one; by what versions grow says nothing.</param>
    private sealed record Heard(string Node, long Version, int Reports)
    {
        public Heard Next(long version) => version == Version ? this : new Heard(Node, version, Reports + 1);
    }
}

/// <summary>A node that says that it took a VIP.</summary>
/// <param name="Next">Where it sends packets of connections that it does not know; null: nowhere.</param>
public sealed record VipTaker(string Node, KeeperRoute? Next);
