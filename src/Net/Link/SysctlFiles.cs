using System.Globalization;
using System.IO.Enumeration;

namespace HaActors.Net.Link;

/// <summary>The configured values of kernel settings, as <c>sysctl --system</c> reads them (sysctl.d(5)).</summary>
/// <param name="root">The root of the file system.</param>
internal sealed class SysctlFiles(string root = "/")
{
    // A file hides those of the same name in later folders.
    private static readonly string[] Folders = ["etc/sysctl.d", "run/sysctl.d", "usr/local/lib/sysctl.d", "usr/lib/sysctl.d"];

    /// <summary>The configured value of a setting, or null if no readable file sets it to a number.</summary>
    /// <param name="path">Below /proc/sys.</param>
    public int? FindValue(string path)
    {
        try
        {
            var files = Folders.Select(folder => Path.Combine(root, folder)).Where(Directory.Exists)
                .SelectMany(folder => Directory.GetFiles(folder, "*.conf"))
                .DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal)
                .Append(Path.Combine(root, "etc/sysctl.conf")).Where(File.Exists);
            return files.SelectMany(File.ReadLines).Select(line => ParseValue(line, path)).LastOrDefault(value => value is not null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Keys separate their parts by dots or slashes and may contain wildcards. A comment matches no key.
    private static int? ParseValue(string line, string path) =>
        line.Split('=', StringSplitOptions.TrimEntries) is [var key, var text]
        && FileSystemName.MatchesSimpleExpression(key.TrimStart('-').Replace('.', '/'), path.Replace('.', '/'), ignoreCase: false)
        && int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
}
