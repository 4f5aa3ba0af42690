namespace HaActors.Host.Revisions;

/// <summary>
/// Reads the input of <see cref="EntryMerge"/>, and remembers its results while that input stays the same. Every synchronization and each
/// step of a reload examines a changed file again. Not thread-safe.
/// </summary>
internal sealed class FileMerger(RevisionStore store)
{
    private Dictionary<Request, OriginalFile> _results = [];

    /// <summary>Merges the password files and admitting lists that the command offers, and returns all others as they are.</summary>
    /// <param name="bundle">The id of the running bundle.</param>
    /// <param name="deployment">Null for a reload.</param>
    public List<OriginalFile> Merge(List<OriginalFile> files, string bundle, Deployment? deployment)
    {
        var known = _results;
        _results = [];
        return files.ConvertAll(file => IsOffered(file, deployment) ? TryMerge(file) : file);

        OriginalFile TryMerge(OriginalFile file)
        {
            try
            {
                var request = new Request(file, bundle, store.History.Head.Number, store.Versions.Logs, deployment);
                return _results[request] = known.GetValueOrDefault(request) ?? EntryMerge.Run(ReadInput(request), request.Head);
            }
            catch (Exception e) when (RevisionException.IsExpected(e))
            {
                return file;
            }
        }
    }

    private static bool IsOffered(OriginalFile file, Deployment? deployment) =>
        file.Kind.GrantsAccess() && deployment?.Publishes(file.Path) != true
        && (file.IsChanged || (file.State == OriginalState.Stale && deployment is not null));

    private MergeInput ReadInput(Request request)
    {
        var file = request.File;
        var local = new EntryFile(file.Kind, file.Read());
        var cluster = new EntryFile(file.Kind, store.ReadBundle(request.Bundle)!.ListFiles()[file.Path]);
        var earlier = store.Versions.FindEarlier(file) switch
        {
            null => null,
            var content when content.AsSpan().SequenceEqual(cluster.Content) => cluster,
            var content when content.AsSpan().SequenceEqual(local.Content) => local,
            var content => new EntryFile(file.Kind, content),
        };
        return new MergeInput(file, local, cluster, earlier, request.Logs.Of(file.Path), request.Deployment);
    }

    private sealed record Request(OriginalFile File, string Bundle, int Head, FileLogs Logs, Deployment? Deployment);
}
