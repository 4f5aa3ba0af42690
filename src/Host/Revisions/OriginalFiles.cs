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

    /// <summary>It was changed on this machine, which had the cluster's version.</summary>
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
    /// <summary>True if this machine had the version that a rollback has just undone.</summary>
    public bool WasRolledBack { get; init; }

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
    public List<OriginalFile> Compare(string bundle)
    {
        foreach (var unused in _manifests.Keys.Except(store.History.Bundles.Append(bundle)).ToList())
            _manifests.Remove(unused);
        var (copies, folders, passwords) = FindManifest(bundle) ?? throw RevisionJson.CreateUnreadableError("the running revision");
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
                var isRemoved = last is not null && copies[path].Contains(last) && folder is not null && listed[folder].Count > 0;
                return new(path, isRemoved ? OriginalState.Removed : OriginalState.InSync, digest, last ?? Missing);
            }

            if (copies.Contains(path) && copies[path].All(copy => copy == digest))
                return new(path, OriginalState.InSync, digest, digest);
            last ??= folder is not null && seen.ContainsKey(folder) ? Missing : digest;
            // A list may be corrected after a rollback. A password file is edited user by user, so it would bring the mistake back.
            var wasRolledBack = !passwords.Contains(path) && WasRolledBack(path, last);
            if (last == digest)
                return new(path, OriginalState.Stale, digest, digest) { WasRolledBack = wasRolledBack };
            var hadCurrent = wasRolledBack || copies[path].All(copy => copy == last);
            return new(path, hadCurrent ? OriginalState.Changed : OriginalState.Diverged, digest, last);
        }
    }

    private static List<string> ListCertificates(string folder) => Directory.Exists(folder)
        ? [.. CertificateFiles.Expand(new ConfigReadContext(), new ConfigScalar("", "", folder)).Select(file => file.Text)]
        : [];

    private static bool NamesPasswords(string key) =>
        key.EndsWith(".password-file", StringComparison.Ordinal) || key.StartsWith("ha.userlists.", StringComparison.Ordinal);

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

    /// <summary>True if the latest change of a file was a rollback from the version with this digest.</summary>
    private bool WasRolledBack(string path, string digest)
    {
        var revisions = store.History.Revisions;
        for (var at = revisions.Length - 1; at > 0; at--)
        {
            var before = FindDigest(revisions[at - 1], path);
            if (before != FindDigest(revisions[at], path))
                return revisions[at].IsRollback && before == digest;
        }

        return false;
    }

    private string? FindDigest(Revision revision, string path) => FindManifest(revision.Bundle)?.Copies[path].FirstOrDefault();

    // A node that has just joined may not have the earlier bundles yet.
    private Manifest? FindManifest(string id)
    {
        if (_manifests.TryGetValue(id, out var known))
            return known;
        if (id.Length == 0 || !store.HasIntactBundle(id) || store.ReadBundle(id) is not { } bundle)
            return null;
        var copies = bundle.FileSets.Values.SelectMany(set => set).ToLookup(file => file.Path, file => ConfigBundle.IdOf(file.Content));
        var names = bundle.References.Values.SelectMany(reference => reference.Names.Values).Distinct();
        var passwords = bundle.References.Where(each => NamesPasswords(each.Key)).SelectMany(each => each.Value.Names.Values);
        return _manifests[id] = new Manifest(copies, [.. names.Where(name => !copies.Contains(name))], [.. passwords]);
    }

    /// <param name="Copies">The digests of a bundle's files, by their original paths.</param>
    private sealed record Manifest(ILookup<string, string> Copies, string[] Folders, string[] Passwords);
}
