using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Acme;

/// <summary>
/// This node's view of its peers, which decides whether this node may order a certificate. Ordering uses no cluster-wide lock, so a failed
/// node cannot leave a stale lock behind.
/// </summary>
/// <param name="Digests">
/// The summary of each reachable peer's ACME table, by node name. A value is null until that peer has sent its summary.
/// </param>
/// <param name="OrderDelay">
/// How long to wait for missing nodes, which may have the certificate or be ordering it. Zero if this node is part of a majority.
/// </param>
/// <param name="Since">When the wait for missing nodes began, from <see cref="TimeProvider.GetTimestamp"/>.</param>
public sealed record AcmePeers(ImmutableDictionary<string, AcmeDigest?> Digests, TimeSpan OrderDelay, long Since)
{
    /// <summary>The view before the actors have started.</summary>
    public static readonly AcmePeers None = new([], TimeSpan.MaxValue, 0) { IsStarting = true };

    /// <summary>True if there are peers, but the cluster connections are not authenticated, so private keys cannot be shared.</summary>
    public bool IsUnauthenticated { get; init; }

    /// <summary>True until this node is a member of a cluster, even of its own.</summary>
    public bool IsStarting { get; init; }

    /// <summary>Returns the reason why this node may not order a certificate now, or null if it may.</summary>
    public string? ReasonNotToOrder(TimeProvider time) => this switch
    {
        { IsUnauthenticated: true } => "the cluster has no key; create one with haactors cluster-key and restart the nodes",
        { IsStarting: true } when time.GetElapsedTime(Since) < OrderDelay => "waiting for this node to finish starting",
        _ when time.GetElapsedTime(Since) < OrderDelay => "waiting for a majority of the nodes",
        _ => null,
    };

    /// <summary>True if this node has every ACME entry that its peers have, and the peers have applied every entry of this node.</summary>
    public bool AreInSyncWith(AcmeDigest own) => Digests.Values.All(digest => digest?.HasEntriesOf(own) == true);

    /// <summary>
    /// Returns the node that orders a certificate: the one that has already started the order, otherwise the first by name. After failed
    /// attempts, the next node takes over the order, because one node may be unable to reach the CA.
    /// </summary>
    public string SelectOrderingNode(string self, AcmeRenewal renewal)
    {
        if (Digests.IsEmpty)
            return self;
        var candidates = Digests.Where(peer => peer.Value?.CanOrder(renewal.Id) == true).Select(peer => peer.Key)
            .Append(self).Order(StringComparer.Ordinal).ToList();
        // The challenge type alternates with each failure, so the ordering node changes only after every second failure.
        return renewal.IsOrdering && candidates.Contains(renewal.Author)
            ? renewal.Author
            : candidates[(renewal.Failures + 1) / 2 % candidates.Count];
    }
}
