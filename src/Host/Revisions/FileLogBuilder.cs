namespace HaActors.Host.Revisions;

/// <summary>The command that makes a revision.</summary>
/// <param name="Author">See <see cref="Revision.Author"/>.</param>
internal sealed record LoggedCommand(string Author, bool IsRollback, bool IsDeployment)
{
    /// <summary>For each password file, the users whose replaced hash is in doubt instead of revoked.</summary>
    public Dictionary<string, IReadOnlyList<string>> Resalted { get; init; } = [];
}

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
            logs = Advance(logs, revision.Number, bundle, new LoggedCommand(revision.Author, revision.IsRollback, isDeployment));
        }

        return logs;
    }

    /// <summary>Returns the bundle for the next revision, with its logs. That is the head's bundle if nothing changes.</summary>
    public ConfigBundle AddLogs(ConfigBundle next, LoggedCommand command)
    {
        if (history.Head.Number == 0)
            return next;
        if (versions.TryRead(history.Head.Bundle) is { } head && head.Text == next.Text && head.HasSameContent(next))
            return head;
        var logs = Advance(Read(), history.Head.Number + 1, next, command);
        return next with { Logs = logs.Files.Count > 0 ? logs : null };
    }

    private FileLogs Advance(FileLogs logs, int number, ConfigBundle bundle, LoggedCommand command)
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
                var deployed = command.IsDeployment ? digest : null;
                var cause = hasGap
                    ? new ChangeCause(number, Deployed: null, IsRolledBack: false)
                    : new ChangeCause(number, deployed, command.IsRollback) { Author = command.Author };
                var kind = kinds.GetValueOrDefault(path);
                var users = command.Resalted.GetValueOrDefault(path, []);
                log = kind.HasEntries()
                    ? AppendEntries(log, new(kind, versions.FindContent(path, earlier) ?? []), new(kind, content ?? []), users, cause)
                    : log.Append([earlier, digest], cause, FileLog.MaxVersions);
            }

            if (content is not null || versions.FindLatestDigest(path) is not null)
                next.Files[path] = log;
        }

        return next;
    }

    private static FileLog AppendEntries(FileLog log, EntryFile before, EntryFile after, IReadOnlyList<string> resalted, ChangeCause cause)
    {
        var equivalents = resalted.ToDictionary(before.EntryOf, after.EntryOf);
        var changed = before.Grants.ToHashSet();
        changed.SymmetricExceptWith(after.Grants);
        changed.ExceptWith(equivalents.Keys.Concat(equivalents.Values));
        changed.UnionWith(equivalents.Keys.Select(FileLog.DoubtOf));
        return log.Rename(equivalents).Append(changed, cause, FileLog.MaxEntries);
    }

    /// <summary>Empty if the file was missing in its folder. Null if no earlier revision names either.</summary>
    private string? FindEarlierDigest(string path, int number) => history.Revisions.Reverse().Where(revision => revision.Number < number)
        .Select(revision => versions.FindManifest(revision.Bundle)).OfType<FileManifest>()
        .FirstOrDefault(each => each.Copies.Contains(path) || each.Folders.Any(folder => ConfigBundle.IsInFolder(path, folder)))
        ?.Copies[path].FirstOrDefault("");
}
