using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace HaActors.Net.Folders;

/// <summary>Recognizes PHP files by their names.</summary>
internal static partial class PhpFiles
{
    private const int MaxSearchedEntries = 1000;

    /// <summary>Only this exact spelling runs, because an application's upload filter may know no other.</summary>
    public static bool IsScript(string name) => name.EndsWith(".php", StringComparison.Ordinal);

    /// <summary>True for any spelling of a PHP file and for its copies: a name that contains .php and is not that of an asset.</summary>
    public static bool IsSource(string path) => HasMark(path, SourcePattern());

    /// <summary>Like <see cref="IsSource"/>, for the ending .inc. That is PHP only in a folder that runs PHP.</summary>
    public static bool IsInclude(string path) => HasMark(path, IncludePattern());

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

    private static bool HasMark(string path, Regex mark) => mark.IsMatch(Path.GetFileName(path.AsSpan())) && !AssetPattern().IsMatch(path);

    [GeneratedRegex(@"\.(php|phtml)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SourcePattern();

    [GeneratedRegex(@"\.inc(?![A-Za-z])")]
    private static partial Regex IncludePattern();

    // No editor or backup tool gives a copy one of these endings.
    [GeneratedRegex(
        @"\.(m?js|css|map|wasm|html?|pdf|png|jpe?g|gif|webp|avif|svg|ico|woff2?|[ot]tf|eot|mp[34]|webm|ogg)(\.(gz|br))?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex AssetPattern();
}
