using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace HaActors.Net.Folders;

/// <summary>Recognizes PHP files by their names.</summary>
internal static partial class PhpFiles
{
    private const int MaxSearchedEntries = 1000;

    // A word precedes those that it starts with, because the pattern does not backtrack.
    private const string CopyWords =
        "gz|br|zst|bz2|xz|backup|back|bak|bkp|bk|copy|disabled|dist|new|old|original|orig|rej|saved|save|swp|swo|tmp|dpkg-[a-z]+|ucf|rpm";

    /// <summary>Only this exact spelling runs, because an application's upload filter may know no other.</summary>
    public static bool IsScript(string name) => name.EndsWith(".php", StringComparison.Ordinal);

    /// <summary>True for any spelling of a PHP file, and for its compressed and backup copies.</summary>
    public static bool IsSource(string name) => SourcePattern().IsMatch(name);

    /// <summary>Returns the path of a PHP file among the first entries of a folder and its subfolders, or null. May block.</summary>
    public static string? FindAny(string folder)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true };
        try
        {
            var paths = new FileSystemEnumerable<string>(folder, (ref entry) => entry.IsDirectory ? "" : entry.ToFullPath(), options)
            {
                ShouldRecursePredicate = (ref entry) => (entry.Attributes & FileAttributes.ReparsePoint) == 0,
            };
            return paths.Take(MaxSearchedEntries).FirstOrDefault(IsSource);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        $@"\.(php|phtml)(?>{CopyWords}|[-0-9_~#@.:() ])*\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SourcePattern();
}
