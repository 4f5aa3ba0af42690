using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>Finds the clients that an earlier version of a file would admit again, and the commands that have locked them out.</summary>
internal sealed class Readmissions(RevisionStore store, ConfigBundle bundle)
{
    private const int MaxCauses = 5;

    private readonly Dictionary<string, FileKind> _kinds = FileKinds.Of(bundle);
    private readonly HashSet<string> _blocking = FileKinds.ListBlocking(bundle);
    private readonly HashSet<string> _tokenKeys = TokenKeyFiles.List(bundle);

    /// <summary>Whether the file decides who has access.</summary>
    public bool IsGuard(string path) => _blocking.Contains(path) || _tokenKeys.Contains(path) || Admits(_kinds.GetValueOrDefault(path));

    /// <summary>Returns a line for each command that the content would undo.</summary>
    public IEnumerable<string> Describe(string path, byte[] content)
    {
        if (!IsGuard(path) || store.Versions.FindLatest(path) is not { } latest || latest.AsSpan().SequenceEqual(content))
            return [];
        if (_tokenKeys.Contains(path) && !TokenKeyFiles.HasRemovedKey(content, latest))
            return [];
        var kind = _kinds.GetValueOrDefault(path);
        var log = store.Versions.Logs.Of(path);
        if (!kind.HasEntries())
            return [$"{path}: an earlier version, replaced {DescribeCause(log.Find(ConfigBundle.IdOf(latest)))}"];

        var earlier = new EntryFile(kind, content);
        var current = new EntryFile(kind, latest);
        var report = new EntryReport(earlier, current);
        return (from key in earlier.ListDifferences(current)
                let action = FindAction(key)
                where action is not null
                group key by (Action: action, Cause: log.Find(current.EntryOf(key))) into same
                select $"{path}: {report.FormatKeys([.. same])}, {same.Key.Action} {DescribeCause(same.Key.Cause)}").Take(MaxCauses);

        string? FindAction(string key) => (earlier.Has(key), current.Has(key)) switch
        {
            (true, false) when Admits(kind) => "removed",
            (true, true) when kind == FileKind.Passwords => "whose password was changed",
            (false, true) when _blocking.Contains(path) => "blocked",
            _ => null,
        };
    }

    private static bool Admits(FileKind kind) => kind.GrantsAccess() && kind != FileKind.UserMap;

    private string DescribeCause(ChangeCause? cause)
    {
        if (cause is null)
            return "in an earlier revision";
        var author = cause.Author ?? store.History.Find(cause.Revision)?.Author;
        return author is null ? $"in revision {cause.Revision}" : $"by {author} in revision {cause.Revision}";
    }
}
