using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>
/// Runs lookups in one folder, which share the walk to its root and the change of identity. It must begin after all their requests, and
/// leaves nothing open. May block. Used by one thread; see <see cref="ThreadRights"/>.
/// </summary>
/// <param name="recent">Null to check the whole path step by step.</param>
internal sealed class FolderVisit(StaticFolder folder, bool maySwitch = true, RecentRoot? recent = null) : IDisposable
{
    private PathWalk? _walk;
    private PathEntry? _root;

    public FoundFile Open(FileLookup lookup)
    {
        if (folder.RunsPhp && lookup.FindKnownScript() is { } script)
            return script;
        if (_root is not null)
            _walk!.ReturnToRoot();
        else if (!TryBegin(recent?.Find()))
            return new FoundFile(FileMatch.Unreadable);
        _walk!.DefersOwners = recent is not null;
        var found = lookup.Open(_walk, _root);
        if (_walk.Confirm())
            return found;
        found.File?.Dispose();
        return TryBegin(known: null) ? lookup.Open(_walk, _root) : new FoundFile(FileMatch.Unreadable);
    }

    public void Dispose()
    {
        _walk?.Dispose();
        _walk = null;
        _root = null;
    }

    /// <summary>Returns false if the account does not exist.</summary>
    private bool TryBegin(PathEntry? known)
    {
        Dispose();
        if (FileAccount.Find(folder.User) is not { } account)
            return false;
        _walk = new PathWalk(account, maySwitch && ThreadRights.CanSwitch);
        _root = known is null ? null : _walk.ResumeAt(folder.Root, known);
        _root ??= recent is null ? _walk.FindRoot(folder.Root) : recent.Renew(_walk, folder.Root);
        return true;
    }
}

/// <summary>The latest checked path to a folder's root, for <see cref="PathWalk.ResumeAt"/>. Holds no descriptor. Thread-safe.</summary>
internal sealed class RecentRoot(TimeProvider time)
{
    /// <summary>A change of the rights above the root shows this much later. With the worker's 900 ms, that is within a second.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMilliseconds(50);

    private volatile Check? _latest;

    public PathEntry? Find() => _latest is { } check && time.GetElapsedTime(check.StartedAt) < Lifetime ? check.Root : null;

    public PathEntry? Renew(PathWalk walk, string path)
    {
        var startedAt = time.GetTimestamp();
        var root = walk.FindRoot(path);
        _latest = new Check(Detach(root), startedAt);
        return root;
    }

    private static PathEntry? Detach(PathEntry? entry) => entry is null ? null : entry with { Handle = -1, Parent = Detach(entry.Parent) };

    private sealed record Check(PathEntry? Root, long StartedAt);
}
