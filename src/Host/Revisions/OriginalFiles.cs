using System.Security.Cryptography;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Net.Native;

namespace HaActors.Host.Revisions;

/// <summary>How a file of this machine relates to the copy in a revision.</summary>
internal enum OriginalState
{
    /// <summary>It equals the copy, or this machine does not have it.</summary>
    InSync,

    /// <summary>It differs only because the cluster has moved on.</summary>
    Stale,

    /// <summary>It was changed on this machine.</summary>
    Changed,

    /// <summary>It was changed on this machine, which did not have the cluster's version.</summary>
    Diverged,

    /// <summary>It was deleted from a folder of certificates.</summary>
    Removed,
}

/// <param name="Digest">Of its content. Empty if it is missing.</param>
/// <param name="Seen">The digest to remember for the next comparison.</param>
internal sealed record OriginalFile(string Path, OriginalState State, string Digest, string Seen)
{
    public bool IsChanged => State is OriginalState.Changed or OriginalState.Diverged;
}

/// <summary>
/// Compares the files that a revision names with the content that this node last saw in them. Modification times are not used, because
/// tools both preserve and reset them. Not thread-safe.
/// </summary>
internal sealed class OriginalFiles(RevisionStore store)
{
    private const string Missing = "";

    private readonly Dictionary<string, Manifest> _manifests = [];

    /// <summary>Returns the files of a bundle, its folders, and any further certificates in them.</summary>
    /// <param name="node">This node's name.</param>
    public List<OriginalFile> Compare(string bundle, string node)
    {
        foreach (var unused in _manifests.Keys.Except(store.History.Bundles.Append(bundle)).ToList())
            _manifests.Remove(unused);
        var (copies, folders) = FindManifest(bundle) ?? throw RevisionJson.CreateUnreadableError("the running revision");
        var seen = store.SeenFiles;
        var listed = folders.ToDictionary(folder => folder, ListCertificates);
        var paths = copies.Select(copy => copy.Key).Union(listed.Values.SelectMany(files => files));
        return [.. paths.Select(Examine), .. folders.Select(folder => new OriginalFile(folder, OriginalState.InSync, Missing, Missing))];

        OriginalFile Examine(string path)
        {
            var digest = DigestOf(path);
            var folder = folders.FirstOrDefault(each => ConfigBundle.IsInFolder(path, each));
            var last = seen.GetValueOrDefault(path);
            if (digest == Missing)
            {
                // An empty or missing folder is a machine without originals, not a request to remove all certificates.
                var isRemoved = last is { Length: > 0 } && folder is not null && listed[folder].Count > 0;
                return new(path, isRemoved ? OriginalState.Removed : OriginalState.InSync, digest, last ?? Missing);
            }

            if (copies.Contains(path) && copies[path].All(copy => copy == digest))
                return new(path, OriginalState.InSync, digest, digest);
            last ??= folder is not null && seen.ContainsKey(folder) ? Missing : FindSupplied(path, digest, copies[path], node);
            if (last is null || last == digest || IsLateCopy(path, digest, last))
                return new(path, OriginalState.Stale, digest, digest);
            return new(path, copies[path].All(copy => copy == last) ? OriginalState.Changed : OriginalState.Diverged, digest, last);
        }
    }

    private static List<string> ListCertificates(string folder) => Directory.Exists(folder)
        ? [.. CertificateFiles.Expand(new ConfigReadContext(), new ConfigScalar("", "", folder)).Select(file => file.Text)]
        : [];

    private static string DigestOf(string path)
    {
        try
        {
            if (!File.Exists(path))
                return Missing;
            using var stream = NonBlockingFile.OpenRead(path);
            if (!stream.CanSeek)
                return Missing;
            // A device has no length, and may have no end.
            return Convert.ToHexStringLower(SHA256.HashData(stream.Length == 0 ? Stream.Null : stream));
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return Missing;
        }
    }

    /// <summary>True if the file has only advanced to a version that the cluster has already replaced.</summary>
    private bool IsLateCopy(string path, string digest, string last) =>
        store.History.Revisions.LastOrDefault(each => Has(each, path, digest) || Has(each, path, last)) is { } latest
        && !Has(latest, path, last);

    /// <summary>
    /// For a file without a record, as after an upgrade from release 0.4: the digest of the copy if the history proves that it was read on
    /// this node and that the present content is new. Otherwise null.
    /// </summary>
    private string? FindSupplied(string path, string digest, IEnumerable<string> copies, string node)
    {
        var revisions = store.History.Revisions;
        if (copies.FirstOrDefault() is not { } copy || revisions.Any(each => Has(each, path, digest)))
            return null;
        var first = revisions.FirstOrDefault(each => Has(each, path, copy));
        if (first is null || first.Node != node)
            return null;
        return first.Number == 1 || revisions.Any(each => each.Id == first.Parent && FindManifest(each.Bundle) is not null) ? copy : null;
    }

    private bool Has(Revision revision, string path, string digest) => FindManifest(revision.Bundle) is { } manifest
        && manifest.Copies[path].DefaultIfEmpty(Missing).Contains(digest);

    // A node that has just joined may not have the earlier bundles yet.
    private Manifest? FindManifest(string id)
    {
        if (_manifests.TryGetValue(id, out var known))
            return known;
        if (id.Length == 0 || !store.HasIntactBundle(id) || store.ReadBundle(id) is not { } bundle)
            return null;
        var copies = bundle.FileSets.Values.SelectMany(set => set).ToLookup(file => file.Path, file => ConfigBundle.IdOf(file.Content));
        var names = bundle.References.Values.SelectMany(reference => reference.Names.Values).Distinct();
        return _manifests[id] = new Manifest(copies, [.. names.Where(name => !copies.Contains(name))]);
    }

    /// <param name="Copies">The digests of a bundle's files, by their original paths.</param>
    private sealed record Manifest(ILookup<string, string> Copies, string[] Folders);
}
