using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <summary>The files that the Ansible role copies to a node before it starts the node and runs <c>config apply</c>.</summary>
internal static partial class DeployedFiles
{
    private const int MarkerFormat = 1, MaxMarkerBytes = 256;

    /// <summary>
    /// Leaves out the files that the role lists in the node's file, so that a start never publishes them. They are comments there, because
    /// an earlier release would refuse a new key.
    /// </summary>
    public static List<OriginalFile> Exclude(IEnumerable<OriginalFile> files, ConfigResult running)
    {
        var changed = files.Where(file => file.IsChanged || file.State == OriginalState.Removed).ToList();
        var text = changed.Count > 0 ? running.Own?.LoadText()?.Text : null;
        var deployed = Mark().Matches(text ?? "").Select(mark => Path.GetFullPath(mark.Groups[1].Value)).ToHashSet();
        return changed.FindAll(file => !deployed.Contains(file.Path));
    }

    /// <summary>
    /// Whether a file has content that the role has yet to apply. The role writes the digest to <c>.NAME.pending</c> before it replaces the
    /// file, and deletes that after the apply. A change by hand has another digest, so a reload still publishes it.
    /// </summary>
    public static bool IsPending(string path)
    {
        var marker = Path.Combine(Path.GetDirectoryName(path)!, $".{Path.GetFileName(path)}.pending");
        try
        {
            return File.Exists(marker) && InputFile.ReadText(marker, MaxMarkerBytes).Split(' ', '\n') is [var format, var digest, ..]
                && format == $"{MarkerFormat}" && digest == OriginalFiles.DigestOf(path);
        }
        catch (InputFileException)
        {
            return false;
        }
    }

    [GeneratedRegex("^# Deployed file: (/.*)$", RegexOptions.Multiline)]
    private static partial Regex Mark();
}
