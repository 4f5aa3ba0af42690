using HaActors.Actors.Common;
using HaActors.Host.Revisions;

namespace HaActors.Host.SharedFiles;

/// <summary>Reads and describes the files that <c>config apply --publish</c> takes whole from this node.</summary>
internal static class PublishedFiles
{
    /// <summary>Returns the files with their content, except certificates and CRLs that the cluster has already.</summary>
    /// <param name="bundle">The new configuration.</param>
    /// <exception cref="RevisionException">A path other than a folder matches nothing, or a file is missing or unreadable.</exception>
    public static List<OriginalFile> Read(ConfigBundle bundle, Deployment deployment, FileChanges changes)
    {
        if (deployment.Published.Count == 0)
            return [];
        var named = bundle.ListFiles().Keys;
        RevisionException.ThrowIfAny(
            from path in ListUnmatched(bundle, deployment)
            where !Directory.Exists(path)
            select $"--publish {path}: must be or contain a shared file that the configuration names: "
                + NameList.Format(named.DefaultIfEmpty("none")));
        var kinds = FileKinds.Of(bundle);
        var certificates = changes.All.Except(changes.Whole).Select(file => file.Path);
        var paths = named.Where(deployment.Publishes).Except(certificates);
        return [.. paths.Select(path => ReadFile(path) with { Kind = kinds.GetValueOrDefault(path) })];
    }

    /// <summary>Returns the paths that have no file of the configuration. A repository's folder may get its first one later.</summary>
    public static IEnumerable<string> ListUnmatched(ConfigBundle bundle, Deployment deployment) =>
        deployment.Published.Where(path => !bundle.ListFiles().Keys.Any(file => Deployment.Covers(path, file)));

    /// <summary>Returns each file that differs from the cluster's last version, with its differing entries.</summary>
    public static IEnumerable<string> Describe(IEnumerable<OriginalFile> files, FileChanges changes, FileVersions versions)
    {
        foreach (var file in files.Where(file => versions.FindLatestDigest(file.Path) != file.Digest))
        {
            // The cluster's version may hold secrets although the new text uses the file in another way.
            var kind = changes.Whole.Where(old => old.Path == file.Path).Append(file).Max(each => each.Kind);
            var entries = "";
            if (kind.HasEntries() && versions.FindLatest(file.Path) is { } latest)
            {
                var report = new EntryReport(new EntryFile(kind, file.Read()), new EntryFile(kind, latest));
                entries = report.DescribeReplacement(versions.Logs.Of(file.Path));
            }

            yield return entries.Length > 0 ? $"{file.Path} ({entries})" : file.Path;
        }
    }

    private static OriginalFile ReadFile(string path)
    {
        try
        {
            var file = new OriginalFile(path, OriginalState.Changed, Digest: "", Seen: "");
            return file with { Digest = ConfigBundle.IdOf(file.Read()) };
        }
        catch (RevisionException e)
        {
            throw new RevisionException($"--publish needs this node's version of each file: {e.Message}");
        }
    }
}
