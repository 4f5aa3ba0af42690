using HaActors.Config;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Brings a starting node to the cluster's latest revision before it opens a listener or takes part in an election.</summary>
internal static class StartupRevision
{
    /// <summary>Updates the store from the running seeds, and repairs it if it is damaged.</summary>
    /// <param name="machine">Only the settings of the machine are used.</param>
    /// <exception cref="RevisionException">The cluster has a newer revision, which could not be downloaded.</exception>
    public static async Task CatchUpAsync(
        HostSettings machine, RevisionStore store, IRolloutNetwork network, IEnumerable<ClusterNode> seeds)
    {
        var fetcher = new RevisionFetcher(store, network);
        var own = store.IsReadable ? store.History : RevisionHistory.Empty;
        var comparison = await fetcher.CompareAsync(machine, seeds, own);
        var next = comparison.Join(own);
        // An unreadable history is replaced only by one with revisions, so that the node does not fall back to its file unnoticed.
        if (next.Revisions.IsEmpty && own.Revisions.IsEmpty)
            return;

        // The loader reports a bundle that remains damaged.
        await fetcher.TryDownloadAsync(next.Head.Bundle, [.. comparison.Peers]);
        if (next.Digest == own.Digest)
            return;
        await fetcher.FetchBundlesAsync(next, comparison.Peers);
        store.Save(next);
    }
}
