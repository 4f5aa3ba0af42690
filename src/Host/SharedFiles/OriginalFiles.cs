using System.Globalization;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Host.Revisions;
using HaActors.Net.Files;

namespace HaActors.Host.SharedFiles;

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
    public FileKind Kind { get; init; }

    /// <summary>The last revision that had the <see cref="Seen"/> content, or at which it first appeared. 0 if unknown.</summary>
    public int SeenAt { get; init; }

    /// <summary>True if the <see cref="Seen"/> content was once the cluster's version.</summary>
    public bool HasBase { get; init; }

    /// <summary>The later changes that the file would undo. See <see cref="EntryReport.DescribeUndone"/>.</summary>
    public string Undone { get; init; } = "";

    /// <summary>See <see cref="PasswordComparison.ListResalted"/>.</summary>
    public IReadOnlyList<string> Resalted { get; init; } = [];

    /// <summary>See <see cref="PasswordComparison.ChangeDigest"/>. Null if the same change on another node would not help.</summary>
    public string? ChangeDigest { get; init; }

    /// <summary>See <see cref="EntryComparison.IsSentBy"/>.</summary>
    public bool IsResent { get; init; }

    /// <summary>See <see cref="EntryComparison.IsNewAndShorter"/>.</summary>
    public bool IsNewAndShorter { get; init; }

    /// <summary>See <see cref="EmptiedFiles"/>.</summary>
    public bool IsEmptied { get; init; }

    /// <summary>The key of a stale or rejected certificate, otherwise null.</summary>
    public string? KeyFile { get; init; }

    /// <summary>True for a stale certificate or revocation list if the cluster has a later one for the same names or CA.</summary>
    public bool IsSuperseded { get; init; }

    public bool IsChanged => State is OriginalState.Changed or OriginalState.Diverged;

    /// <summary>Returns null for a removed file.</summary>
    public byte[]? ReadForCluster() => State == OriginalState.Removed ? null : Read();

    /// <exception cref="RevisionException">The file is unreadable, or no longer has the content that was examined.</exception>
    public byte[] Read()
    {
        try
        {
            var content = InputFile.ReadBytes(Path, ConfigBundle.MaxFileBytes);
            return Digest.Length == 0 || ConfigBundle.IdOf(content) == Digest
                ? content
                : throw new RevisionException($"{Path} is being written; try again", Retry.Later);
        }
        catch (InputFileException e)
        {
            throw new RevisionException(e.Message);
        }
    }
}

/// <summary>
/// Compares the files that a revision names with the content that this node last saw in them. Modification times are not used, because
/// tools both preserve and reset them.
/// </summary>
internal sealed class OriginalFiles(RevisionStore store)
{
    private const string Missing = "", WithoutBase = "unshared";

    /// <summary>Returns a value of <see cref="RevisionStore.SeenRevisions"/>.</summary>
    public static string FormatBase(OriginalFile file) => $"{file.Seen} {file.SeenAt}{(file.HasBase ? "" : $" {WithoutBase}")}";

    /// <summary>Returns the files of a bundle, its folders, and any further certificates in them.</summary>
    public List<OriginalFile> Compare(string bundle)
    {
        var (copies, folders, kinds, _) =
            store.Versions.FindManifest(bundle) ?? throw RevisionJson.CreateUnreadableError("the running revision");
        var seen = store.SeenFiles;
        var listed = folders.ToDictionary(folder => folder, ListCertificates);
        var paths = copies.Select(copy => copy.Key).Union(listed.Values.SelectMany(files => files));
        var revisions = store.SeenRevisions;
        var files = from file in paths.Select(Examine)
                    let isCurrent = copies[file.Path].Contains(file.Seen)
                    let classified = file with { Kind = kinds.GetValueOrDefault(file.Path) }
                    select AddBase(classified, isCurrent, revisions.GetValueOrDefault(file.Path));
        return [.. files, .. folders.Select(folder => new OriginalFile(folder, OriginalState.InSync, Missing, Missing))];

        OriginalFile Examine(string path)
        {
            var digest = FileDigest.Of(path);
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
            if (last == digest)
                return new(path, OriginalState.Stale, digest, digest);
            var hadCurrent = copies[path].All(copy => copy == last);
            return new(path, hadCurrent ? OriginalState.Changed : OriginalState.Diverged, digest, last);
        }
    }

    private OriginalFile AddBase(OriginalFile file, bool isCurrent, string? stored)
    {
        var head = store.History.Head.Number;
        if (file.Seen == Missing)
            return file;
        if (isCurrent)
            return file with { SeenAt = head, HasBase = true };
        if (stored?.Split(' ') is [var digest, var number, .. var marks] && digest == file.Seen
            && int.TryParse(number, CultureInfo.InvariantCulture, out var revision))
        {
            return file with { SeenAt = revision, HasBase = revision > 0 && marks is not [WithoutBase] };
        }

        if (store.Versions.FindRevision(file.Path, file.Seen) is { } found)
            return file with { SeenAt = found.Number, HasBase = true };
        return file with { SeenAt = file.IsChanged ? 0 : head };
    }

    private static List<string> ListCertificates(string folder) => Directory.Exists(folder)
        ? [.. CertificateFiles.Expand(new ConfigReadContext(), new ConfigScalar("", "", folder)).Select(file => file.Text)]
        : [];
}
