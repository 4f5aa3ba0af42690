using HaActors.Config;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// Compares this node's files with those of the other nodes. Configuration management writes the same content everywhere, and may reload
/// a node first that never had the cluster's version. Thread-safe.
/// </summary>
internal sealed class OriginalComparison(Reloader reloader, RevisionFollower follower, IRolloutNetwork network)
{
    // Keeps a request within one cluster message.
    private const int MaxFiles = 200;

    /// <summary>Finds this node's changed files. A file is not in conflict if the reload of another node would publish the same.</summary>
    public async Task<FileChanges> FindChangesAsync(ConfigResult running, Deployment? deployment = null)
    {
        var changes = running.Overlay is null ? new FileChanges() : follower.Store.FindChangedFiles(running, deployment);
        var conflicts = changes.Conflicts.FindAll(file => file.IsChanged);
        if (conflicts.Count == 0)
            return changes;

        var peers = network.Members.Where(member => member.Name != reloader.Current.Services.Node.Name);
        var responses = await Task.WhenAll(peers.Select(peer => CompareAsync(peer, conflicts.Select(file => (file.Path, file.Digest)))));
        foreach (var file in conflicts.Where(file => responses.Any(same => same.GetValueOrDefault(file.Path))))
        {
            changes.Conflicts.Remove(file);
            changes.Edited.Add(file with { Resalted = [] });
        }

        return changes;
    }

    /// <summary>Returns the <see cref="RolloutResponse.SameFiles"/> of a node.</summary>
    public async Task<Dictionary<string, bool>> CompareAsync(ClusterNode peer, IEnumerable<(string Path, string Digest)> files)
    {
        var request = new RolloutRequest.CompareFiles(follower.Store.History.Head, files.Take(MaxFiles).ToDictionary());
        return (await network.SendAsync(peer, request)).SameFiles ?? [];
    }

    /// <summary>Returns <see cref="RolloutResponse.SameFiles"/>.</summary>
    public Dictionary<string, bool> Compare(RolloutRequest.CompareFiles request)
    {
        var store = follower.Store;
        var files = store.History.Contains(request.Known) ? store.FindChangedFiles(reloader.Loaded).All : [];
        return files.Where(file => request.Digests.GetValueOrDefault(file.Path) == file.Digest)
            .ToDictionary(file => file.Path, file => file.State is OriginalState.InSync or OriginalState.Changed);
    }

    /// <summary>Returns the <see cref="FileChanges.OutdatedMessage"/>, or an empty text.</summary>
    public string DescribeOutdated()
    {
        try
        {
            return reloader.Loaded.Overlay is null ? "" : follower.Store.FindChangedFiles(reloader.Loaded).OutdatedMessage ?? "";
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return e.Message;
        }
    }

    /// <summary>Returns a line for each node that has outdated files. This node need not be a member yet.</summary>
    public async Task<IEnumerable<string>> ListOutdatedAsync()
    {
        var self = reloader.Current.Services.Node.Name;
        var peers = await Task.WhenAll(network.Members.Where(member => member.Name != self && reloader.Loaded.Overlay is not null)
            .Select(async peer => (peer.Name, (await network.SendAsync(peer, new RolloutRequest.ListOutdated())).Text)));
        return from each in peers.Append((Name: self, Text: DescribeOutdated())) where each.Text != "" select $"{each.Name}: {each.Text}";
    }
}
