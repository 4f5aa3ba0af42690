namespace HaActors.Host.Revisions;

/// <summary>The history that a running node has reported.</summary>
internal sealed record PeerHistory(ClusterNode Node, RevisionHistory History);

/// <summary>Decides from the histories of its peers which history a node follows. Pure; no clock takes part.</summary>
/// <param name="self">This node's endpoint.</param>
/// <param name="seeds">The endpoints in <c>ha.cluster.seeds</c>, which define the cluster that this node is meant to belong to.</param>
internal sealed class HistoryComparison(string self, IReadOnlyList<string> seeds, IReadOnlyList<PeerHistory> peers)
{
    public IReadOnlyList<PeerHistory> Peers => peers;

    /// <summary>True if this node runs a file without shared keys, so that it loses nothing by following any history.</summary>
    public bool IsBlank { get; init; }

    /// <summary>The peers' histories, the most widespread first.</summary>
    private IEnumerable<RevisionHistory> Candidates => peers.Select(peer => peer.History)
        .OrderByDescending(history => HoldersOf(history).Count())
        .ThenBy(history => history.Head.Id, StringComparer.Ordinal)
        .ThenByDescending(history => history.Lineage.Length);

    /// <summary>For a running node: advances to the latest descendant of its head, and records all other lines as forks.</summary>
    public RevisionHistory Follow(RevisionHistory own)
    {
        while (Candidates.FirstOrDefault(other => CanAdvance(own, other)) is { } descendant)
            own = own.SwitchTo(descendant);
        // Remember having been part of a cluster that runs its own files, which distinguishes this node from an empty machine.
        if (own.Revisions.IsEmpty && HoldersOf(own).Count() > own.Nodes.Length)
            own = own with { Nodes = [.. HoldersOf(own)] };
        return own.WithForks(peers.SelectMany(peer => peer.History.Forks.Prepend(peer.History.AsFork())));
    }

    /// <summary>
    /// For a starting node: like <see cref="Follow"/>, but a newcomer first switches to the history of the cluster that it joins.
    /// </summary>
    public RevisionHistory Join(RevisionHistory own) =>
        Follow(Candidates.FirstOrDefault(other => IsNewcomerTo(own, other)) is { } cluster ? own.SwitchTo(cluster) : own);

    /// <summary>The peers that will not reach this history without an operator.</summary>
    public IEnumerable<PeerHistory> FindRivals(RevisionHistory own) => peers.Where(peer => peer.History.Revisions.IsEmpty
        ? !own.Nodes.Contains(peer.Node) && peer.History.Forks.Any(fork => own.Contains(fork.Head))
        : !own.Contains(peer.History.Head));

    /// <summary>Whether a conflicting revision runs on more nodes than this history does.</summary>
    public bool IsOutnumbered(RevisionHistory own)
    {
        var rivals = FindRivals(own).ToList();
        var allies = 1 + peers.Count - rivals.Count;
        return rivals.CountBy(rival => rival.History.Head.Id).Any(same => same.Value > allies);
    }

    private bool CanAdvance(RevisionHistory own, RevisionHistory other)
    {
        // Every history descends from the empty one, but a cluster that runs its own files must not follow a newcomer.
        if (own.Revisions.IsEmpty && !IsBlank && !NodesOf(other).Contains(self) && !IsMostOfSite(NodesOf(other)))
            return false;
        return other.Head.Number > own.Head.Number && other.Contains(own.Head);
    }

    private bool IsNewcomerTo(RevisionHistory own, RevisionHistory other)
    {
        if (own.Revisions.IsEmpty)
            return own.Forks.IsEmpty && own.Nodes.IsEmpty && !HoldersOf(own).Any();
        if (own.Head.Site == other.Head.Site || own.Lineage.Intersect(other.Lineage).Any())
            return false;

        List<string> ownNodes = [self, .. NodesOf(own)];
        // Peers without revisions may be replaced machines, so they prevail only over a history that is known to involve no seed.
        if (other.Revisions.IsEmpty)
            return !own.Nodes.IsEmpty && !seeds.Intersect(ownNodes).Any();
        return !seeds.Intersect(ownNodes).Any() || (IsMostOfSite(NodesOf(other)) && !IsMostOfSite(ownNodes));
    }

    private bool IsMostOfSite(IEnumerable<string> endpoints)
    {
        HashSet<string> cluster = [self, .. seeds, .. peers.Select(peer => peer.Node.Endpoint)];
        return 2 * cluster.Intersect(endpoints).Count() > cluster.Count;
    }

    /// <summary>The nodes for which a history was committed, and those that follow it now.</summary>
    private IEnumerable<string> NodesOf(RevisionHistory history) => history.Nodes.Concat(HoldersOf(history)).Select(node => node.Endpoint);

    private IEnumerable<ClusterNode> HoldersOf(RevisionHistory history) =>
        peers.Where(peer => peer.History.Head.Id == history.Head.Id).Select(peer => peer.Node);
}
