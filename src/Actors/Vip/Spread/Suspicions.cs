using System.Collections.Immutable;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// Tracks which nodes have been suspected dead by others, for one VIP. A suspected node may in fact be alive, while other nodes have
/// accepted connections in its hash slots. The suspected node gets its slots back once its report confirms that it knows of the suspicion.
/// Immutable.
/// </summary>
internal sealed record Suspicions
{
    private ImmutableDictionary<(string By, string About), long> Known { get; init; } = [];

    /// <summary>The ID of this node's last suspicion of each peer.</summary>
    public ImmutableDictionary<string, long> Own { get; private init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>
    /// For each peer that has suspected this node of being dead, the ID of the latest such suspicion that this node has received.
    /// </summary>
    public ImmutableDictionary<string, long> Received { get; private init; } = ImmutableDictionary<string, long>.Empty;

    /// <param name="number">An ID that this node has never used, even before a restart.</param>
    public Suspicions Raise(string about, long number) => this with { Own = Own.SetItem(about, number) };

    /// <summary>Merges the suspicions that a peer reports.</summary>
    /// <returns>The merged suspicions, and the nodes that the peer has newly suspected.</returns>
    public (Suspicions Merged, IEnumerable<string> Suspected) Merge(string self, string by, ClusterMessages.SpreadMember member)
    {
        var changed = (member.Doubts ?? []).Where(suspicion => Known.GetValueOrDefault((by, suspicion.Key)) != suspicion.Value).ToList();
        var merged = changed.Aggregate(this, (all, suspicion) => all with
        {
            Known = all.Known.SetItem((by, suspicion.Key), suspicion.Value),
            Received = suspicion.Key == self ? all.Received.SetItem(by, suspicion.Value) : all.Received,
        });
        return (merged, changed.Select(suspicion => suspicion.Key));
    }

    /// <summary>Whether a node has acknowledged this node's last suspicion of it.</summary>
    public bool IsAcknowledged(string self, string node, ClusterMessages.SpreadMember member) =>
        !Own.TryGetValue(node, out var number)
        || (member.HeardDoubts ?? ImmutableDictionary<string, long>.Empty).GetValueOrDefault(self) == number;
}
