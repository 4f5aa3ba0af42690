using HaActors.Actors.Common;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <summary>The files that the running revision names, and that differ on this machine.</summary>
internal sealed class FileChanges
{
    private const int MaxListed = 4;

    /// <summary>The files that wait for a reload.</summary>
    public List<OriginalFile> Edited { get; } = [];

    /// <summary>The chains and keys that are published without a command.</summary>
    public List<OriginalFile> Renewed { get; } = [];

    /// <summary>The files that the cluster's copies have superseded.</summary>
    public List<OriginalFile> Stale { get; } = [];

    /// <summary>A sentence for each changed certificate that must not be published.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>The next value of <see cref="RevisionStore.SeenFiles"/>.</summary>
    public Dictionary<string, string> Seen { get; init; } = [];

    public List<OriginalFile> Publishable => [.. Edited, .. Renewed];

    /// <summary>What needs the operator's attention, or null.</summary>
    public string? Message => Edited.Count > 0
        ? $"Changed but not in effect: {NamesOf(Edited)}. Run haactors reload on this node."
        : Refusals.FirstOrDefault();

    public static string NamesOf(IEnumerable<OriginalFile> files) => NameList.Format(files.Select(file => file.Path), MaxListed);

    /// <summary>Returns the bundle with the present content of the given files.</summary>
    public static ConfigBundle Apply(ConfigBundle bundle, IEnumerable<OriginalFile> files) =>
        bundle.WithFiles(files.DistinctBy(file => file.Path).ToDictionary(file => file.Path, Read));

    /// <summary>Warns of changes from other nodes that publishing would overwrite. Null if there are none.</summary>
    public string? DescribeOverwritten() => Edited.FindAll(file => file.State == OriginalState.Diverged) is [_, ..] diverged
        ? $"note: this node did not have the cluster's version of {NamesOf(diverged)}, which its file now replaces in full"
        : null;

    private static byte[]? Read(OriginalFile file)
    {
        if (file.State == OriginalState.Removed)
            return null;
        var content = InputFile.ReadBytes(file.Path, ConfigBundle.MaxFileBytes);
        return file.Digest.Length == 0 || ConfigBundle.IdOf(content) == file.Digest
            ? content
            : throw new RevisionException($"{file.Path} is being written; try again");
    }
}
