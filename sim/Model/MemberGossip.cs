using System.Collections.Immutable;
using Akka.Cluster;
using HaActors.Actors.Cluster;

namespace HaActors.Sim.Model;

/// <summary>The states of a member, in the order in which they override each other.</summary>
internal enum MemberState
{
    Joining,
    Up,
    Leaving,
    Exiting,
    Down,

    /// <summary>Removed after it was downed.</summary>
    Removed,

    /// <summary>Removed after it left gracefully.</summary>
    Left,
}

/// <summary>One member's knowledge of its cluster. Immutable; a method that changes nothing returns the same instance.</summary>
internal sealed class MemberGossip
{
    public static readonly MemberGossip Empty = new([]);

    private readonly Entry[] _entries;

    /// <summary>The active members that another active member reports as unreachable.</summary>
    private readonly ActorHost[] _unreachable;

    private MemberGossip(Entry[] entries)
    {
        _entries = entries;
        _unreachable = [.. Active.SelectMany(entry => entry.Missing).Intersect(Active.Select(entry => entry.Member))];
    }

    public IEnumerable<ActorHost> Members => _entries.Where(entry => entry.State < MemberState.Removed).Select(entry => entry.Member);

    private IEnumerable<Entry> Active => _entries.Where(entry => entry.State < MemberState.Exiting);

    public MemberState? StateOf(ActorHost member) => Find(member)?.State;

    public bool IsUnreachable(ActorHost member) => _unreachable.Contains(member);

    public MemberGossip With(ActorHost member, MemberState state) => Merge(new Entry(member, state, 0, []));

    public MemberGossip WithObservation(ActorHost observer, ActorHost[] missing)
    {
        var own = Find(observer)!;
        return own.Missing.SequenceEqual(missing) ? this : Merge(own with { Version = own.Version + 1, Missing = missing });
    }

    public MemberGossip Merge(MemberGossip other) => other._entries.Aggregate(this, (merged, entry) => merged.Merge(entry));

    /// <summary>The leader advances the states, but only while every member is reachable.</summary>
    public MemberGossip AfterLeaderActions() => _unreachable.Length > 0 ? this : _entries.Aggregate(this, Advance);

    public MemberGossip AfterDowning(ActorHost self) =>
        _unreachable.Length == 0 ? this : SelectLosers(self).Aggregate(this, (next, loser) => next.With(loser, MemberState.Down));

    public Membership ToView(ActorHost self)
    {
        var missing = Active.SelectMany(entry => entry.Missing).Where(member => member != self).ToList();
        var nodes = Members.Reverse().DistinctBy(member => member.Machine).ToImmutableSortedDictionary(
            member => member.Machine.Name,
            member => new NodeMember(
                member.Machine.Name,
                member.Self.Uid,
                member.Self.Address,
                Enum.Parse<MemberStatus>($"{StateOf(member)}"),
                !missing.Contains(member)),
            StringComparer.Ordinal);
        var leader = Active.Where(entry => !missing.Contains(entry.Member)).MinBy(entry => entry.State == MemberState.Joining);
        return new Membership(leader?.Member.Self.Address, self.Self.Address, nodes);
    }

    private static MemberGossip Advance(MemberGossip gossip, Entry entry) => entry.State switch
    {
        MemberState.Joining => gossip.With(entry.Member, MemberState.Up),
        MemberState.Leaving => gossip.With(entry.Member, MemberState.Exiting),
        MemberState.Exiting => gossip.With(entry.Member, MemberState.Left),
        MemberState.Down => gossip.With(entry.Member, MemberState.Removed),
        _ => gossip,
    };

    /// <summary>Follows <see cref="DowningActor"/> and the keep-majority strategy of Akka's split brain resolver.</summary>
    private IEnumerable<ActorHost> SelectLosers(ActorHost self)
    {
        if (Members.Count(member => StateOf(member) != MemberState.Down) == 2)
            return _unreachable.Where(member => member != self);

        // An unreachable member whose own observations arrive is connected indirectly. The resolver downs all such members.
        var indirect = _unreachable.Where(member => Find(member)!.Missing.Intersect(_unreachable).Any()).ToList();
        if (indirect.Count > 0)
            return indirect;

        var voters = Active.Where(entry => entry.State != MemberState.Joining).Select(entry => entry.Member).ToList();
        var margin = (voters.Except(_unreachable).Count() * 2) - voters.Count;
        var survives = margin > 0 || (margin == 0 && voters is [var lowest, ..] && !_unreachable.Contains(lowest));
        return survives ? _unreachable : Members.Except(_unreachable);
    }

    private MemberGossip Merge(Entry entry)
    {
        if (Find(entry.Member) is { } known)
        {
            if (known.State >= entry.State && known.Version >= entry.Version)
                return this;

            var state = entry.State > known.State ? entry.State : known.State;
            entry = (entry.Version > known.Version ? entry : known) with { State = state };
        }

        return Replace(entry);
    }

    private MemberGossip Replace(Entry entry) => new(
    [
        .. _entries.Where(other => other.Member != entry.Member).Append(entry)
            .OrderBy(other => (other.Member.Machine.Index, other.Member.Self.Uid)),
    ]);

    private Entry? Find(ActorHost member)
    {
        foreach (var entry in _entries)
        {
            if (entry.Member == member)
                return entry;
        }

        return null;
    }

    /// <param name="Version">Orders the values of <paramref name="Missing"/>.</param>
    /// <param name="Missing">The members whose heartbeats this member does not receive.</param>
    private sealed record Entry(ActorHost Member, MemberState State, int Version, ActorHost[] Missing);
}
