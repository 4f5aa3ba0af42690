using HaActors.Config;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// Compares conflicting files with those of the other nodes. Configuration management writes the same content everywhere, and may reload
/// a node first that never had the cluster's version. Thread-safe.
/// </summary>
internal sealed class OriginalComparison(Reloader reloader, RevisionFollower follower, IRolloutNetwork network, IRolloutNode node)
{
    // Keeps a request within one cluster message. Further conflicts are left to the node that had the cluster's version.
    private const int MaxFiles = 200;

    /// <summary>
    /// Finds this node's changed files. They are not in conflict if a node that had the cluster's version has the same content, or if all
    /// nodes have it. Only the former brings a revoked entry back, as the reload of that node would.
    /// </summary>
    public async Task<FileChanges> FindChangesAsync(ConfigResult running, Deployment? deployment = null)
    {
        var changes = running.Overlay is null ? new FileChanges() : follower.Store.FindChangedFiles(running, deployment);
        if (changes.Conflicts.Count is > 0 and <= MaxFiles && await ResolveAsync(changes.Conflicts) is { } resolved)
        {
            changes.Edited.AddRange(resolved);
            changes.Conflicts.Clear();
        }

        return changes;
    }

    /// <summary>Returns <see cref="RolloutResponse.SameFiles"/>.</summary>
    public Dictionary<string, bool> Compare(RolloutRequest.CompareFiles request)
    {
        var store = follower.Store;
        var files = store.History.Contains(request.Known) ? store.FindChangedFiles(reloader.Loaded).All : [];
        return files.Where(file => request.Digests.GetValueOrDefault(file.Path) == file.Digest)
            .ToDictionary(file => file.Path, file => file is { State: OriginalState.InSync or OriginalState.Changed, Conflict: null });
    }

    private async Task<List<OriginalFile>?> ResolveAsync(List<OriginalFile> files)
    {
        var settings = reloader.Current.Services;
        var digests = files.DistinctBy(file => file.Path).ToDictionary(file => file.Path, file => file.Digest);
        var request = new RolloutRequest.CompareFiles(follower.Store.History.Head, digests);
        var members = network.Members;
        var peers = members.Where(member => member.Name != settings.Node.Name);
        var responses = await Task.WhenAll(peers.Select(async peer => (await network.SendAsync(peer, request)).SameFiles ?? []));
        var roster = await node.GetRosterAsync(settings);
        var areAllAsked = responses.Length > 0 && roster.Stopped.Count == 0 && !roster.Expected.Except(members).Any();
        if (!files.TrueForAll(file => IsBasedOnCluster(file.Path) || (IsOnAllNodes(file.Path) && file.Conflict?.NeedsOperator != true)))
            return null;
        return files.ConvertAll(file => file.With(IsBasedOnCluster(file.Path) ? MergeConsent.Explicit : MergeConsent.SameOnAllNodes));

        bool IsBasedOnCluster(string path) => responses.Any(same => same.GetValueOrDefault(path));

        bool IsOnAllNodes(string path) => areAllAsked && responses.All(same => same.ContainsKey(path));
    }
}
