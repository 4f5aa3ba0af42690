namespace HaActors.Host.Revisions;

/// <summary>Derives the <see cref="FileLogs"/> of a history, also for the revisions of releases that wrote none.</summary>
internal sealed class FileLogBuilder(FileVersions versions, RevisionHistory history)
{
    public FileLogs Read()
    {
        var logs = new FileLogs(0, []);
        Stack<Revision> unlogged = [];
        foreach (var revision in history.Revisions.Reverse())
        {
            if (versions.TryRead(revision.Bundle)?.Logs is { } stored && stored.Revision == revision.Number)
            {
                logs = stored;
                break;
            }

            unlogged.Push(revision);
        }

        foreach (var revision in unlogged)
        {
            if (versions.TryRead(revision.Bundle) is not { } bundle)
                continue;
            var isDeployment = !revision.IsRollback && (revision.TextId is null || revision.IsDeployment);
            logs = Advance(logs, revision.Number, bundle, revision.IsRollback, isDeployment ? [] : null);
        }

        return logs;
    }

    /// <summary>Returns the bundle for the next revision, with its logs. That is the head's bundle if nothing changes.</summary>
    /// <param name="deployed">For <c>config apply</c>, the digests of the node's own files by path. Otherwise null.</param>
    public ConfigBundle AddLogs(ConfigBundle next, bool isRollback, Dictionary<string, string>? deployed)
    {
        if (history.Head.Number == 0)
            return next;
        if (versions.TryRead(history.Head.Bundle) is { } head && head.Text == next.Text && head.HasSameContent(next))
            return head;
        var logs = Advance(Read(), history.Head.Number + 1, next, isRollback, deployed);
        return next with { Logs = logs.Files.Count > 0 ? logs : null };
    }

    private FileLogs Advance(FileLogs logs, int number, ConfigBundle bundle, bool isRollback, Dictionary<string, string>? deployed)
    {
        // The revisions that are missing between two listed ones have changed only files, so their changes count as published.
        var hasGap = number != logs.Revision + 1;
        var kinds = FileKinds.Of(bundle);
        var contents = bundle.ListFiles();
        var next = new FileLogs(number, []);
        foreach (var path in contents.Keys.Union(logs.Files.Keys).Order(StringComparer.Ordinal))
        {
            var known = logs.Files.GetValueOrDefault(path, new FileLog(IsComplete: true, []));
            var log = new FileLog(known.IsComplete && !hasGap, known.Changes);
            var content = contents.GetValueOrDefault(path);
            var digest = content is null ? "" : ConfigBundle.IdOf(content);
            var isNamed = content is not null || bundle.NamesFolderOf(path);
            if (isNamed && FindEarlierDigest(path, number) is { } earlier && earlier != digest)
            {
                var cause = new ChangeCause(number, hasGap ? null : deployed?.GetValueOrDefault(path, digest), isRollback && !hasGap);
                var kind = kinds.GetValueOrDefault(path, FileKind.Opaque);
                log = kind.GrantsAccess()
                    ? log.Append(ListChanges(kind, versions.FindContent(path, earlier), content), cause, FileLog.MaxEntries)
                    : log.Append([earlier, digest], cause, FileLog.MaxVersions);
            }

            if (content is not null || versions.FindLatestDigest(path) is not null)
                next.Files[path] = log;
        }

        return next;
    }

    private static HashSet<string> ListChanges(FileKind kind, byte[]? before, byte[]? after)
    {
        var changed = new EntryFile(kind, before ?? []).Grants.ToHashSet();
        changed.SymmetricExceptWith(new EntryFile(kind, after ?? []).Grants);
        return changed;
    }

    /// <summary>Empty if the file was missing in its folder. Null if no earlier revision names either.</summary>
    private string? FindEarlierDigest(string path, int number) => history.Revisions.Reverse().Where(revision => revision.Number < number)
        .Select(revision => versions.FindManifest(revision.Bundle)).OfType<FileManifest>()
        .FirstOrDefault(each => each.Copies.Contains(path) || each.Folders.Any(folder => ConfigBundle.IsInFolder(path, folder)))
        ?.Copies[path].FirstOrDefault("");
}
