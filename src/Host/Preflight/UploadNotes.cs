using System.Text.RegularExpressions;
using HaActors.Net.Folders;

namespace HaActors.Host.Preflight;

/// <summary>Names the scripts that get 404 only because they are in a folder named uploads.</summary>
internal static class UploadNotes
{
    private const int MaxNotes = 10;

    // Plugins put an index.php with only a comment into their folders.
    private const int MaxPlaceholderLength = 64;

    // An empty list lets all scripts run, so these keep them running beside a new entry.
    private static readonly string[] AllScripts = ["/*.php", "/*"];

    /// <summary>Each script gets a line of its own, because any of them may be a visitor's file.</summary>
    public static IEnumerable<string> List(CheckedFolder folder, FolderFindings found)
    {
        if (folder.Backend.Php is not { } php)
            return [];
        var key = folder.Entry is { Prefix: [_, ..] prefix } ? $"paths.{Quote(prefix)}.php-scripts" : "php-scripts";
        var entries = php.ScriptEntries.Length == 0 ? AllScripts : php.ScriptEntries.Split('\n');
        return found.UploadedScripts
            .Where(script => !script.Contains('*') && (php.UploadScripts.Length == 0 || !Regex.IsMatch(script, php.UploadScripts)))
            .Where(script => !HasOwnEntry(folder, script) && !IsPlaceholder(folder.Settings.Root + script))
            .Take(MaxNotes)
            .Select(script => $"{script} is in a folder uploads, so it gets 404. If it is no visitor's file and must run, write "
                + $"{key} = [{string.Join(", ", entries.Append(script).Select(Quote))}]");
    }

    private static bool HasOwnEntry(CheckedFolder folder, string script) => folder.Site?.Paths.Any(
        entry => entry.RunsScripts == true && FolderCheck.Matches(entry, folder.Prefix + script)
            && UploadFolders.AreNamedIn(entry.Prefix.AsSpan(Math.Min(folder.Prefix.Length, entry.Prefix.Length)))) == true;

    private static bool IsPlaceholder(string path)
    {
        try
        {
            return new FileInfo(path) is { Name: "index.php", Length: <= MaxPlaceholderLength, LinkTarget: null } file
                && (file.Length == 0 || File.ReadAllText(path).Contains("Silence is golden", StringComparison.OrdinalIgnoreCase));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string Quote(string text) => $"\"{text.Replace(@"\", @"\\").Replace("\"", "\\\"")}\"";
}
