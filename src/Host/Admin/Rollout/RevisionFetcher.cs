using HaActors.Host.Revisions;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Copies revisions from other nodes to this node's store.</summary>
internal sealed class RevisionFetcher(RevisionStore store, IRolloutNetwork network)
{
    /// <summary>
    /// Asks the peers for a history that is newer than the given revision. Returns the newest such history and the peer that has it, or
    /// null if no peer reports one.
    /// </summary>
    public async Task<(RolloutPeer Peer, RevisionHistory History)?> FindNewerAsync(IEnumerable<RolloutPeer> peers, Revision known)
    {
        var request = new RolloutRequest.GetHistory(known);
        (RolloutPeer Peer, RevisionHistory History)? newest = null;
        foreach (var (peer, response) in await Task.WhenAll(peers.Select(async peer => (peer, await network.SendAsync(peer, request)))))
        {
            if (response.History is { Format: RevisionHistory.CurrentFormat } found && found.Head.Supersedes(newest?.History.Head ?? known))
                newest = (peer, found);
        }

        return newest;
    }

    /// <summary>Downloads the configuration bundles of a history that this node lacks, then stores the history.</summary>
    public async Task FetchHistoryAsync(RolloutPeer peer, RevisionHistory history)
    {
        foreach (var bundle in history.Bundles)
        {
            try
            {
                await DownloadAsync(peer, bundle);
            }
            catch (RevisionException) when (bundle != history.Head.Bundle)
            {
                // Not fatal: the files of earlier revisions are needed only for a rollback. The next commit tries to download them again.
                break;
            }
        }

        store.Save(history);
    }

    public async Task DownloadAsync(RolloutPeer peer, string bundle)
    {
        if (bundle.Length == 0 || store.HasBundle(bundle))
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
}
