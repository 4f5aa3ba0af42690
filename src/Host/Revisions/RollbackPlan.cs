namespace HaActors.Host.Revisions;

/// <summary>The versions of the files that the operator has chosen for a rollback.</summary>
internal enum RollbackFiles
{
    /// <summary>Those of the target, except for what was published separately since. They must admit nobody again.</summary>
    Default,

    /// <summary>Those of the target.</summary>
    Restore,

    /// <summary>The current ones.</summary>
    Keep,
}

/// <summary>What a rollback does with the files that the configuration names.</summary>
/// <param name="Bundle">The bundle to apply.</param>
/// <param name="Restored">The files that differ from the head's afterward.</param>
/// <param name="Kept">The files that keep a later version than the target's.</param>
internal sealed record RollbackPlan(ConfigBundle Bundle, IReadOnlyList<string> Restored, IReadOnlyList<string> Kept)
{
    /// <param name="earlier">The target's bundle, with the values of the variables that the rollback uses.</param>
    public static RollbackPlan Create(
        RevisionStore store, RevisionHistory history, Revision target, ConfigBundle earlier, RollbackFiles choice)
    {
        var old = earlier.ListFiles();
        var kept = (choice == RollbackFiles.Restore ? [] : FindKeptFiles(store, history, target, KeepsFilesOf))
            .Where(file => Covers(earlier, old, file.Key) && !AreEqual(old.GetValueOrDefault(file.Key), file.Value)).ToDictionary();
        var next = earlier.WithFiles(kept);
        var head = store.Versions.TryRead(history.Head.Bundle);
        var files = next.ListFiles();
        var current = head?.ListFiles() ?? [];
        var restored = files.Keys.Union(current.Keys.Where(next.NamesFolderOf)).Except(kept.Keys)
            .Where(path => !AreEqual(files.GetValueOrDefault(path), current.GetValueOrDefault(path)));
        return new RollbackPlan(next, [.. restored.Order(StringComparer.Ordinal)], [.. kept.Keys.Order(StringComparer.Ordinal)]);

        // Between two revisions with the same text, only files can be meant.
        bool KeepsFilesOf(Revision later) =>
            choice == RollbackFiles.Keep || (history.HasTextOf(target.Id) ? later.IsRenewal : later.TextId is not null);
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
            if (store.Versions.TryRead(revision.Bundle) is not { } bundle)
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

    private static bool Covers(ConfigBundle bundle, Dictionary<string, byte[]> files, string path) =>
        files.ContainsKey(path) || bundle.NamesFolderOf(path);

    private static bool AreEqual(byte[]? one, byte[]? other) =>
        one is null ? other is null : other is not null && one.AsSpan().SequenceEqual(other);
}
