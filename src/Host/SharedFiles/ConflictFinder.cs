using HaActors.Config;
using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>
/// Reads the input of <see cref="EntryComparison"/>, and remembers its results while that input stays the same. Every synchronization and
/// each step of a reload examines a changed file again. Not thread-safe.
/// </summary>
internal sealed class ConflictFinder(RevisionStore store)
{
    private Dictionary<Request, OriginalFile> _results = [];

    /// <summary>Adds the findings to the files with entries that the command offers, and returns all others as they are.</summary>
    /// <param name="bundle">The id of the bundle with the cluster's versions.</param>
    /// <param name="deployment">Null for a reload.</param>
    public List<OriginalFile> Examine(List<OriginalFile> files, string bundle, Deployment? deployment)
    {
        var known = _results;
        _results = [];
        return files.ConvertAll(file => IsOffered(file, deployment) ? TryExamine(file) : file);

        OriginalFile TryExamine(OriginalFile file)
        {
            try
            {
                var request = new Request(file, bundle, store.Versions.Logs, deployment);
                return _results[request] = known.GetValueOrDefault(request) ?? Examine(request);
            }
            catch (Exception e) when (RevisionException.IsExpected(e))
            {
                return file.State == OriginalState.Diverged ? file with { Undone = e.Message } : file;
            }
        }
    }

    private static bool IsOffered(OriginalFile file, Deployment? deployment) =>
        file.Kind.HasEntries() && deployment?.Publishes(file.Path) != true
        && (file.IsChanged || (file.State == OriginalState.Stale && deployment is not null));

    private OriginalFile Examine(Request request)
    {
        var (file, bundle, logs, deployment) = request;
        var content = file.Read();
        var isEmpty = ConfigReadContext.CountEntries(content) == 0;
        if (file.State == OriginalState.Changed && !isEmpty && file.Kind != FileKind.Passwords)
            return file;

        var current = store.ReadBundle(bundle)!.ListFiles()[file.Path];
        // The rollout refuses an emptied map of mail users, because it can tell how many would move.
        isEmpty &= file.Kind != FileKind.UserMap;
        file = file with { IsEmptied = isEmpty && EmptiedFiles.IsGuarded(file.Kind, ConfigReadContext.CountEntries(current)) };
        if (file.State == OriginalState.Changed && file.Kind != FileKind.Passwords)
            return file;

        var local = new EntryFile(file.Kind, content);
        var cluster = new EntryFile(file.Kind, current);
        if (file.State == OriginalState.Changed)
            return file with { ChangeDigest = new PasswordComparison(file, local, cluster, cluster, logs.Of(file.Path)).ChangeDigest };

        var earlier = FindEarlier(file) is { } before ? new EntryFile(file.Kind, before) : null;
        var comparison = new EntryComparison(file, local, cluster, earlier, logs.Of(file.Path));
        List<string> undone = [.. deployment is null ? comparison.ListUndone() : comparison.ListUndone(deployment)];
        file = file with
        {
            IsResent = !file.IsChanged && comparison.IsSentBy(deployment!),
            IsNewAndShorter = comparison.IsNewAndShorter(undone),
            Undone = new EntryReport(local, cluster).DescribeUndone(undone),
        };
        return file.Kind == FileKind.Passwords ? AddSalts(file, comparison.Passwords, undone) : file;
    }

    /// <summary>The content of this machine's file before its change. Null if the file is new, or that content is unknown.</summary>
    private byte[]? FindEarlier(OriginalFile file)
    {
        if (file.Seen.Length == 0)
            return null;
        if (file.Seen == file.Digest)
            return file.Read();
        return store.SeenContents.Find(file.Seen) ?? store.Versions.FindContent(file.Path, file.Seen);
    }

    private OriginalFile AddSalts(OriginalFile file, PasswordComparison passwords, List<string> undone) => file with
    {
        Resalted = passwords.ListResalted(IsRecent),
        ChangeDigest = undone.Count > 0 && undone.TrueForAll(passwords.AwaitsOtherNode) ? passwords.ChangeDigest : null,
    };

    private bool IsRecent(int number) => store.History.Find(number) is { } revision
        && store.Time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(revision.Time) < PasswordComparison.MaxToolDelay;

    private sealed record Request(OriginalFile File, string Bundle, FileLogs Logs, Deployment? Deployment);
}
