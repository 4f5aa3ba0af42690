using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>A <c>config apply</c>. It also sends the unchanged files that earlier deployments have outdated.</summary>
/// <param name="ExportedAt">The number of the revision from which its text was exported, or null.</param>
internal sealed record Deployment(int? ExportedAt)
{
    public bool IsExport => ExportedAt is not null;

    /// <summary>The full paths of <c>--publish</c>.</summary>
    public IReadOnlyList<string> Published { get; init; } = [];

    public static bool Covers(string path, string file) => file == path || ConfigBundle.IsInFolder(file, path);

    public bool Publishes(string file) => Published.Any(path => Covers(path, file));

    /// <summary>
    /// An export stands for the cluster's files as they were then, so an unchanged file undoes nothing before it. The exception is the
    /// file of a deployment that was rolled back.
    /// </summary>
    public bool Overrides(ChangeCause cause, OriginalFile file, FileLog log) => cause.Deployed is not null
        && (!IsExport || file.IsChanged || cause.Revision > ExportedAt || (cause.IsRolledBack && log.HasRolledBack(file.Seen)));
}
