using System.Text.RegularExpressions;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads the keys with which a backend serves a folder.</summary>
internal static partial class StaticFolderReader
{
    /// <summary>Returns null if the backend has no <c>root</c>.</summary>
    public static StaticFolder? Read(Section section)
    {
        const string fileRule = "must be a file in the root folder, such as index.html, or empty";
        var index = section.GetMatchingText("index", FileOrEmptyPattern(), fileRule);
        var fallback = section.GetMatchingText("fallback", FileOrEmptyPattern(), fileRule);
        if (section.GetScalar("root") is not { Text.Length: > 0 } root)
        {
            if (section.Path != "ha.backend-defaults" && (section.FindOwn("index") ?? section.FindOwn("fallback")) is { } unused)
                section.Reading.Fail(unused, "needs root, the folder to serve");
            return null;
        }

        if (root.Text[0] != '/' || root.Text.Contains('\0'))
            section.Reading.Fail(root, "must be the absolute path of a folder");
        else if ((section.FindOwn("servers") ?? section.FindOwn("discovery")) is not null)
            section.Reading.Fail(root, "cannot be combined with servers or discovery; use a second backend");
        else if (!section.Reading.IsOffline && !Directory.Exists(root.Text))
            section.Reading.Warnings.Add($"{root.Path}: there is no folder {root.Text} on this machine, so requests get 503");
        return new StaticFolder(root.Text, index, fallback);
    }

    [GeneratedRegex(@"^(/?[\w-][\w.-]*(/[\w-][\w.-]*)*)?\z")]
    private static partial Regex FileOrEmptyPattern();
}
