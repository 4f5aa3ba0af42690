using System.Collections.Concurrent;

namespace HaActors.Host.Revisions;

/// <param name="Copies">The digests of a bundle's files, by their original paths.</param>
internal sealed record FileManifest(ILookup<string, string> Copies, string[] Folders, Dictionary<string, FileKind> Kinds);

/// <summary>Looks up the versions of files in the stored revisions. Thread-safe.</summary>
internal sealed class FileVersions(RevisionStore store)
{
    private readonly ConcurrentDictionary<string, FileManifest> _manifests = [];

    /// <summary>Returns null if the bundle is missing. A node that has just joined may not have the earlier ones yet.</summary>
    public FileManifest? FindManifest(string id)
    {
        if (_manifests.TryGetValue(id, out var known))
            return known;
        if (TryRead(id) is not { } bundle)
            return null;
        foreach (var unused in _manifests.Keys.Except(store.History.Bundles))
            _manifests.TryRemove(unused, out _);
        var copies = bundle.FileSets.Values.SelectMany(set => set).ToLookup(file => file.Path, file => ConfigBundle.IdOf(file.Content));
        var names = bundle.References.Values.SelectMany(reference => reference.Names.Values).Distinct();
        return _manifests[id] = new FileManifest(copies, [.. names.Where(name => !copies.Contains(name))], FileKinds.Of(bundle));
    }

    /// <summary>The revision that made the cluster's version of a file. Null if the history does not show it.</summary>
    public Revision? FindLastChange(string path)
    {
        var revisions = store.History.Revisions.Insert(0, Revision.OwnFiles);
        for (var at = revisions.Length - 1; at > 0; at--)
        {
            if (FindDigest(revisions[at - 1], path) != FindDigest(revisions[at], path))
                return revisions[at].Parent == revisions[at - 1].Id ? revisions[at] : null;
        }

        return null;
    }

    /// <summary>The content of a file in the last revision that names it, or null.</summary>
    public byte[]? FindLatest(string path) =>
        store.History.Revisions.Reverse().Select(revision => FindDigest(revision, path)).OfType<string>().FirstOrDefault() is { } digest
            ? FindContent(path, digest)
            : null;

    /// <summary>Compares a changed file with the cluster's version. Returns null if its earlier content is unknown.</summary>
    public FileComparison? Compare(OriginalFile file, byte[] local, byte[] cluster)
    {
        if (file.Seen.Length == 0)
            return file.Kind.GrantsAccess() ? CompareNew(file, local, cluster) : null;
        if ((store.SeenContents.Find(file.Seen) ?? FindContent(file.Path, file.Seen)) is not { } earlier)
            return null;

        var isSuperseded = file.Kind == FileKind.Passwords && FindRevision(file.Path, file.Digest) is not null;
        return new FileComparison(file.Kind, local, cluster, [earlier]) { IsSuperseded = isSuperseded };
    }

    /// <summary>A file that this machine did not have may come from any version, or from <c>htpasswd -c</c>.</summary>
    private FileComparison? CompareNew(OriginalFile file, byte[] local, byte[] cluster)
    {
        var history = store.History;
        if (history.Revisions.Length < history.Head.Number || history.Bundles.Any(id => FindManifest(id) is null))
            return null;
        var versions = history.Revisions.Select(revision => FindDigest(revision, file.Path)).OfType<string>().Distinct()
            .Select(digest => FindContent(file.Path, digest) ?? local).ToList();
        var comparison = new FileComparison(file.Kind, local, cluster, versions);
        var isDerived = file.Kind == FileKind.Passwords && comparison.SharesEntry;
        return isDerived ? comparison : new FileComparison(file.Kind, local, cluster, [.. versions, []]);
    }

    private byte[]? FindContent(string path, string digest) =>
        FindRevision(path, digest) is { } revision ? TryRead(revision.Bundle)?.ListFiles()[path] : null;

    private Revision? FindRevision(string path, string digest) =>
        store.History.Revisions.LastOrDefault(revision => FindDigest(revision, path) == digest);

    private string? FindDigest(Revision revision, string path) => FindManifest(revision.Bundle)?.Copies[path].FirstOrDefault();

    private ConfigBundle? TryRead(string id) => id.Length > 0 && store.HasIntactBundle(id) ? store.ReadBundle(id) : null;
}
