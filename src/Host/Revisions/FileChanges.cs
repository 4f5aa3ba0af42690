using HaActors.Actors.Common;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <summary>The files that the running revision names, and that differ on this machine.</summary>
internal sealed class FileChanges
{
    private const int MaxListed = 4;

    /// <summary>Also has the files that do not differ.</summary>
    public IReadOnlyList<OriginalFile> All { get; init; } = [];

    /// <summary>The files that wait for a reload.</summary>
    public List<OriginalFile> Edited { get; } = [];

    /// <summary>The chains and keys that are published without a command.</summary>
    public List<OriginalFile> Renewed { get; } = [];

    /// <summary>The files that the cluster's copies have superseded.</summary>
    public List<OriginalFile> Stale { get; } = [];

    /// <summary>The files whose change began from another version than the cluster's.</summary>
    public List<OriginalFile> Conflicts { get; } = [];

    /// <summary>A sentence for each changed certificate that must not be published.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>The next value of <see cref="RevisionStore.SeenFiles"/>.</summary>
    public Dictionary<string, string> Seen => All.ToDictionary(file => file.Path, file => file.Seen);

    public List<OriginalFile> Publishable => [.. Edited, .. Renewed];

    /// <summary>What needs the operator's attention, or null.</summary>
    public string? Message => Edited.Count > 0
        ? $"Changed but not in effect: {NamesOf(Edited)}. Run haactors reload on this node."
        : Refusals.FirstOrDefault();

    /// <summary>Null if there are no conflicts.</summary>
    public string? ConflictMessage => Conflicts.Count == 0
        ? null
        : $"Not published, because the change did not begin from the cluster's version: {NamesOf(Conflicts)}. "
            + "Run haactors config fetch FILE and repeat the change, or replace the cluster's version with haactors config publish FILE.";

    /// <summary>The reasons for which a reload fails.</summary>
    public List<string> Errors => [.. Refusals.Append(ConflictMessage).OfType<string>()];

    public static string NamesOf(IEnumerable<OriginalFile> files) => NameList.Format(files.Select(file => file.Path), MaxListed);

    /// <summary>Returns the bundle with the present content of the given files.</summary>
    public static ConfigBundle Apply(ConfigBundle bundle, IEnumerable<OriginalFile> files) =>
        bundle.WithFiles(files.DistinctBy(file => file.Path).ToDictionary(file => file.Path, Read));

    private static byte[]? Read(OriginalFile file)
    {
        if (file.State == OriginalState.Removed)
            return null;
        var content = InputFile.ReadBytes(file.Path, ConfigBundle.MaxFileBytes);
        return file.Digest.Length == 0 || ConfigBundle.IdOf(content) == file.Digest
            ? content
            : throw new RevisionException($"{file.Path} is being written; try again", Retry.Later);
    }
}
