using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;

namespace HaActors.Host.Rollout;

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
        if (running.Overlay is null)
            return new FileChanges();

        var head = follower.Store.History.Head;
        var changes = follower.FindChangedFiles(running, deployment);
        var changed = changes.Conflicts.FindAll(file => file.IsChanged);
        var copies = await AskPeersAsync(changed, file => file.Digest);
        foreach (var file in changed.Where(file => IsCurrentOnOne(file, copies) || (file.IsNewAndShorter && IsOnAll(file, copies))))
        {
            changes.Conflicts.Remove(file);
            changes.Edited.Add(file with { Resalted = [] });
        }

        var salted = changes.Conflicts.FindAll(file => file.ChangeDigest is not null);
        var sameChanges = await AskPeersAsync(salted, file => file.ChangeDigest!);
        foreach (var file in salted.Where(file => IsCurrentOnOne(file, sameChanges)))
        {
            changes.Conflicts.Remove(file);
            changes.Edited.Add(file);
        }

        // The other node may have published its change meanwhile.
        return salted.Count > 0 && follower.Store.History.Head != head ? await FindChangesAsync(running, deployment) : changes;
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
        var files = store.History.Contains(request.Known) ? follower.FindChangedFiles(reloader.Loaded).All : [];
        return files
            .Where(file => request.Digests.TryGetValue(file.Path, out var sent) && (sent == file.Digest || sent == file.ChangeDigest))
            .ToDictionary(file => file.Path, file => file.State is OriginalState.InSync or OriginalState.Changed);
    }

    /// <summary>Names the outdated files. May be empty.</summary>
    public string DescribeOutdated()
    {
        try
        {
            return reloader.Loaded.Overlay is null ? "" : follower.FindChangedFiles(reloader.Loaded).OutdatedMessage ?? "";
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

    /// <summary>Whether a peer has the same digest, and the cluster's version as its base.</summary>
    private static bool IsCurrentOnOne(OriginalFile file, Dictionary<string, bool>[] peers) =>
        peers.Any(same => same.GetValueOrDefault(file.Path));

    // No node needs to have had the cluster's version, as after haactors edit FILE.
    private static bool IsOnAll(OriginalFile file, Dictionary<string, bool>[] peers) =>
        peers.Length > 0 && peers.All(same => same.ContainsKey(file.Path));

    private async Task<Dictionary<string, bool>[]> AskPeersAsync(List<OriginalFile> files, Func<OriginalFile, string> digestOf)
    {
        if (files.Count == 0)
            return [];
        var peers = network.Members.Where(member => member.Name != reloader.Current.Services.Node.Name);
        return await Task.WhenAll(peers.Select(peer => CompareAsync(peer, files.Select(file => (file.Path, digestOf(file))))));
    }
}
