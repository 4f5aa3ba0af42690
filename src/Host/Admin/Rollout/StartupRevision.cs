using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.State;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Brings a starting node to the cluster's latest revision before it opens a listener or takes part in an election.</summary>
internal static class StartupRevision
{
    /// <summary>Returns the configuration to start with. The result contains errors if this node cannot run the latest revision.</summary>
    /// <param name="own">The node's own file, without errors.</param>
    /// <param name="peers">The seeds that are running.</param>
    public static async Task<ConfigResult> LoadAsync(
        ConfigResult own, HaConfigReader reader, RevisionStore? store, IRolloutNetwork network, IEnumerable<RolloutPeer> peers)
    {
        try
        {
            if (store is null)
                throw new RevisionException($"needs a state folder; set {StateFolder.Variable}, as systemd does");
            var fetcher = new RevisionFetcher(store, network);
            if (await fetcher.FindNewerAsync(peers, GetIntactHeadRevision(store)) is var (peer, history))
                await fetcher.FetchHistoryAsync(peer, history);

            return store.Unpack(store.History.Head.Bundle) is { } overlay ? reader.ReadDocument(own.Own!, overlay, revision: 1) : own;
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            const string key = "ha.admin.apply.enabled";
            var source = own.Written.First(value => value.Path == key).Source;
            return new(null, [new(key, null, $"{e.Message}. Set this key to off to start from the node's file", source)], [], []);
        }
    }

    /// <summary>
    /// Returns the latest stored revision. A damaged store is treated as empty, so that the node downloads a peer's copy and thereby
    /// repairs it.
    /// </summary>
    private static Revision GetIntactHeadRevision(RevisionStore store)
    {
        try
        {
            return store.History.Head is var head && (head.Bundle.Length == 0 || store.HasBundle(head.Bundle)) ? head : Revision.OwnFiles;
        }
        catch (RevisionException)
        {
            return Revision.OwnFiles;
        }
    }
}
