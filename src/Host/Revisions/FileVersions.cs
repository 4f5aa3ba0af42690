using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace HaActors.Host.Revisions;

/// <param name="Copies">The digests of a bundle's files, by their original paths.</param>
/// <param name="Includes">See <see cref="CopiedIncludes.Find"/>.</param>
internal sealed record FileManifest(ILookup<string, string> Copies, string[] Folders, Dictionary<string, FileKind> Kinds, Match[] Includes)
{
    /// <inheritdoc cref="ConfigBundle.Variables"/>
    public Dictionary<string, string?> Variables { get; init; } = [];
}

/// <summary>Looks up the versions of files in the stored revisions. Thread-safe.</summary>
internal sealed class FileVersions(RevisionStore store)
{
    private readonly ConcurrentDictionary<string, FileManifest> _manifests = [];
    private volatile KnownLogs? _logs;

    /// <summary>The logs of the latest revision.</summary>
    public FileLogs Logs
    {
        get
        {
            var history = store.History;
            var state = $"{history.Head.Id} {history.Bundles.Count(store.HasBundle)}";
            if (_logs is not { } known || known.State != state)
                _logs = known = new KnownLogs(state, new FileLogBuilder(this, history).Read());
            return known.Logs;
        }
    }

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
        string[] folders = [.. names.Where(name => !copies.Contains(name))];
        return _manifests[id] = new FileManifest(copies, folders, FileKinds.Of(bundle), CopiedIncludes.Find(bundle.Text))
        {
            Variables = bundle.Variables ?? [],
        };
    }

    /// <summary>The content of a file in the last revision that names it, or null.</summary>
    public byte[]? FindLatest(string path) => FindLatestDigest(path) is { } digest ? FindContent(path, digest) : null;

    public string? FindLatestDigest(string path) =>
        store.History.Revisions.Reverse().Select(revision => FindDigest(revision, path)).OfType<string>().FirstOrDefault();

    public byte[]? FindContent(string path, string digest) =>
        FindRevision(path, digest) is { } found ? TryRead(found.Bundle)?.ListFiles()[path] : null;

    /// <summary>The digests of a bundle's files that differ from the latest revision's, by path.</summary>
    public Dictionary<string, string> FindNewFiles(ConfigBundle bundle) =>
        bundle.ListDigests().Where(file => FindDigest(store.History.Head, file.Key) != file.Value).ToDictionary();

    /// <summary>The last listed revision with this version of a file, or null.</summary>
    public Revision? FindRevision(string path, string digest) =>
        store.History.Revisions.LastOrDefault(revision => FindDigest(revision, path) == digest);

    /// <summary>Returns null for the empty id, and for a bundle that is missing or damaged.</summary>
    public ConfigBundle? TryRead(string id) => id.Length > 0 && store.HasIntactBundle(id) ? store.ReadBundle(id) : null;

    private string? FindDigest(Revision revision, string path) => FindManifest(revision.Bundle)?.Copies[path].FirstOrDefault();

    private sealed record KnownLogs(string State, FileLogs Logs);
}
