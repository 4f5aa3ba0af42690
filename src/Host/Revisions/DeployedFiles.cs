using System.Text.RegularExpressions;
using HaActors.Config;

namespace HaActors.Host.Revisions;

/// <summary>
/// The files that a tool copies to a node before it starts the node and runs <c>config apply</c>. The Ansible role lists them in the
/// node's file, as comments, because an earlier release would refuse a new key.
/// </summary>
internal static partial class DeployedFiles
{
    /// <summary>Returns the changed files that have a base and that no tool will apply. A start considers only these.</summary>
    public static List<OriginalFile> Exclude(IEnumerable<OriginalFile> files, ConfigResult running)
    {
        var changed = files.Where(file => file.HasBase && (file.IsChanged || file.State == OriginalState.Removed)).ToList();
        var text = changed.Count > 0 ? running.Own?.LoadText()?.Text : null;
        var deployed = Mark().Matches(text ?? "").Select(mark => Path.GetFullPath(mark.Groups[1].Value)).ToHashSet();
        return changed.FindAll(file => !deployed.Contains(file.Path));
    }

    [GeneratedRegex("^# Deployed file: (/.*)$", RegexOptions.Multiline)]
    private static partial Regex Mark();
}
