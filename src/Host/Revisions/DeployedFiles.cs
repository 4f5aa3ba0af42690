using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Net.Files;

namespace HaActors.Host.Revisions;

/// <summary>The files that the Ansible role copies to a node before it starts the node and runs <c>config apply</c>.</summary>
internal static partial class DeployedFiles
{
    private const int MarkerFormat = 1, MaxMarkerBytes = 256;

    /// <summary>
    /// Returns the files that the role lists in the node's file, which a start never publishes. They are comments there, because an earlier
    /// release would refuse a new key.
    /// </summary>
    public static IEnumerable<string> List(ConfigResult running) =>
        Mark().Matches(running.Own?.LoadText()?.Text ?? "").Select(mark => Path.GetFullPath(mark.Groups[1].Value));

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
                && format == $"{MarkerFormat}" && digest == FileDigest.Of(path);
        }
        catch (InputFileException)
        {
            return false;
        }
    }

    [GeneratedRegex("^# Deployed file: (/.*)$", RegexOptions.Multiline)]
    private static partial Regex Mark();
}
