using HaActors.Actors.Common;

namespace HaActors.Host.Revisions;

/// <summary>What a rollback does with the files that the configuration names.</summary>
/// <param name="Bundle">The bundle to apply. Null if it is the target's own.</param>
/// <param name="Restored">The files that differ from the head's afterward.</param>
/// <param name="Kept">The files that keep a later version than the target's.</param>
internal sealed record RollbackPlan(ConfigBundle? Bundle, IReadOnlyList<string> Restored, IReadOnlyList<string> Kept)
{
    /// <summary>A line for each password file, with the target's users that stay deleted.</summary>
    public IReadOnlyList<string> DeletedUsers { get; init; } = [];

    /// <param name="keepsFilesOf">Selects the later revisions whose changes of files stay in effect. Null to keep none.</param>
    public static RollbackPlan Create(RevisionStore store, RevisionHistory history, Revision target, Func<Revision, bool>? keepsFilesOf)
    {
        if (store.ReadBundle(target.Bundle) is not { } earlier)
            return new RollbackPlan(null, [], []);

        var old = earlier.ListFiles();
        var kept = (keepsFilesOf is null ? [] : FindKeptFiles(store, history, target, keepsFilesOf))
            .Where(file => Covers(earlier, old, file.Key) && !AreEqual(old.GetValueOrDefault(file.Key), file.Value)).ToDictionary();
        var next = earlier.WithFiles(kept);
        var head = TryRead(store, history.Head);
        // A deployment can change the text and delete a user at once. If the text is the same, the operator means the files.
        var deleted = keepsFilesOf is null || head?.HasSameText(earlier) == true ? [] : FindDeletedUsers(store, next);
        next = next.WithFiles(deleted.ToDictionary(file => file.Key, byte[]? (file) => file.Value.RemoveRestored()));
        var files = next.ListFiles();
        var current = head?.ListFiles() ?? [];
        var restored = files.Keys.Union(current.Keys.Where(next.NamesFolderOf)).Except(kept.Keys)
            .Where(path => !AreEqual(files.GetValueOrDefault(path), current.GetValueOrDefault(path)));
        var bundle = ReferenceEquals(next, earlier) ? null : next;
        return new RollbackPlan(bundle, [.. restored.Order(StringComparer.Ordinal)], [.. kept.Keys.Order(StringComparer.Ordinal)])
        {
            DeletedUsers = [.. deleted.Select(file => $"{file.Key}: {NameList.Format(file.Value.Restored)}")],
        };
    }

    /// <summary>Returns the password files of a bundle that would restore a user, by path.</summary>
    private static Dictionary<string, FileComparison> FindDeletedUsers(RevisionStore store, ConfigBundle bundle)
    {
        var kinds = FileKinds.Of(bundle);
        return (from file in bundle.ListFiles()
                where kinds.GetValueOrDefault(file.Key) == FileKind.Passwords
                let latest = store.Versions.FindLatest(file.Key) ?? file.Value
                let comparison = new FileComparison(FileKind.Passwords, file.Value, latest, [file.Value])
                where comparison.Restored.Any()
                select KeyValuePair.Create(file.Key, comparison)).ToDictionary();
    }

    /// <summary>Returns the latest content of each kept file, or null for one that was removed from its folder.</summary>
    private static Dictionary<string, byte[]?> FindKeptFiles(
        RevisionStore store, RevisionHistory history, Revision target, Func<Revision, bool> keepsFilesOf)
    {
        Dictionary<string, byte[]?> kept = [];
        var parent = target;
        var known = store.ReadBundle(target.Bundle)!.ListFiles();
        foreach (var revision in history.Revisions.Where(each => each.Number > target.Number))
        {
            if (TryRead(store, revision) is not { } bundle)
                continue;

            // The revisions that are missing between two listed ones have changed only files.
            var isKept = keepsFilesOf(revision) || revision.Parent != parent.Id;
            var files = bundle.ListFiles();
            foreach (var path in files.Keys.Union(known.Keys).Where(path => Covers(bundle, files, path)).ToList())
            {
                var content = files.GetValueOrDefault(path);
                if (kept.ContainsKey(path) || (isKept && !AreEqual(content, known.GetValueOrDefault(path))))
                    kept[path] = content;
                if (content is null)
                    known.Remove(path);
                else
                    known[path] = content;
            }

            parent = revision;
        }

        return kept;
    }

    private static ConfigBundle? TryRead(RevisionStore store, Revision revision) =>
        revision.Bundle.Length > 0 && store.HasIntactBundle(revision.Bundle) ? store.ReadBundle(revision.Bundle) : null;

    private static bool Covers(ConfigBundle bundle, Dictionary<string, byte[]> files, string path) =>
        files.ContainsKey(path) || bundle.NamesFolderOf(path);

    private static bool AreEqual(byte[]? one, byte[]? other) =>
        one is null ? other is null : other is not null && one.AsSpan().SequenceEqual(other);
}
