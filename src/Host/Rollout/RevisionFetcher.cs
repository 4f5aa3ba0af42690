using HaActors.Config;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Copies revisions from other nodes to this node's store.</summary>
internal sealed class RevisionFetcher(RevisionStore store, IRolloutNetwork network)
{
    /// <summary>Requests the histories of the other nodes. Those that do not respond are left out.</summary>
    /// <param name="isBlank">See <see cref="HistoryComparison.IsBlank"/>.</param>
    public async Task<HistoryComparison> CompareAsync(
        HostSettings settings, IEnumerable<ClusterNode> nodes, RevisionHistory own, bool isBlank = false)
    {
        var self = $"{new HostPort($"{settings.Services.Node.Address}", settings.Cluster.Port)}";
        var peers = await Task.WhenAll(nodes.Where(node => node.Endpoint != self).Select(node => QueryAsync(node, own)));
        return new HistoryComparison(self, settings.Services.Seeds, [.. peers.OfType<PeerHistory>()]) { IsBlank = isBlank };
    }

    /// <summary>Downloads the bundles of a history that this node lacks.</summary>
    /// <exception cref="RevisionException">No peer could supply the bundle of the head.</exception>
    public async Task FetchBundlesAsync(RevisionHistory history, IReadOnlyList<PeerHistory> peers)
    {
        var sources = peers.ToList();
        var head = history.Head.Bundle;
        if (head.Length > 0 && !store.HasBundle(head) && await TryDownloadAsync(head, sources) is { } error)
            throw new RevisionException(error);

        // The other bundles are needed only for a rollback, so a failure is left to the next synchronization.
        foreach (var bundle in history.Bundles.Reverse().Where(bundle => store.IsDurable && !store.HasBundle(bundle)))
            await TryDownloadAsync(bundle, sources);
    }

    public async Task DownloadAsync(ClusterNode peer, string bundle)
    {
        if (bundle.Length == 0 || store.HasIntactBundle(bundle))
            return;

        using var content = new MemoryStream();
        RolloutResponse response;
        do
        {
            response = await network.SendAsync(peer, new RolloutRequest.GetChunk(bundle, content.Length));
            content.Write(response.Chunk);
        }
        while (response.Chunk.Length > 0 && content.Length <= ConfigBundle.MaxEncodedBytes);

        var bytes = content.ToArray();
        if (ConfigBundle.IdOf(bytes) != bundle)
            throw new RevisionException($"cannot download the configuration from {peer.Name}: {response.Error ?? "its copy is damaged"}");
        store.AddBundle(bytes);
    }

    /// <summary>Returns null on success, otherwise the last error.</summary>
    /// <param name="sources">A peer that fails is removed, so that it causes at most one timeout.</param>
    public async Task<string?> TryDownloadAsync(string bundle, List<PeerHistory> sources)
    {
        var error = "no reachable node has the files of the revision";
        foreach (var source in sources.FindAll(source => source.History.Bundles.Contains(bundle)))
        {
            try
            {
                await DownloadAsync(source.Node, bundle);
                return null;
            }
            catch (RevisionException e)
            {
                error = e.Message;
                sources.Remove(source);
            }
        }

        return error;
    }

    private async Task<PeerHistory?> QueryAsync(ClusterNode node, RevisionHistory own) =>
        await network.SendAsync(node, new RolloutRequest.GetHistory(Revision.OwnFiles) { Digest = own.Digest }) switch
        {
            { Error: not null } => null,
            { IsSameHistory: true } => new PeerHistory(node, own),
            { History: null } => new PeerHistory(node, RevisionHistory.Empty),
            { History: { Format: RevisionHistory.CurrentFormat } history } => new PeerHistory(node, history),
            _ => null,
        };
}
