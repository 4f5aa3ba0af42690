using System.IO.Enumeration;
using System.Text.RegularExpressions;
using HaActors.Net.Model;

namespace HaActors.Net.Folders;

/// <summary>Decides by their names which files and folders are hidden.</summary>
internal static partial class HiddenNames
{
    /// <summary>True if a path may have this segment.</summary>
    public static bool IsVisible(StaticFolder folder, string name) => FileLookup.IsPublic(name) || IsUnhidden(folder, name);

    /// <summary>True if a regular file with this name may be sent.</summary>
    public static bool IsSent(StaticFolder folder, string name) =>
        (FileLookup.IsPublic(name) && !IsSource(folder, name)) || IsUnhidden(folder, name);

    /// <summary>True for a path below the root that runs. Nothing runs that only <c>unhide</c> has made visible.</summary>
    public static bool IsScript(StaticFolder folder, string path) => folder.RunsPhp && PhpFiles.IsScript(path)
        && (folder.Unhidden.Length == 0 || Array.TrueForAll(path.TrimStart('/').Split('/'), FileLookup.IsPublic));

    /// <summary>True for the name of a backup, dump, database, log or private key, also if it is rotated or compressed.</summary>
    public static bool IsPrivateData(ReadOnlySpan<char> name) => PrivateDataPattern().IsMatch(name);

    /// <summary>True if <c>unhide</c> has the name.</summary>
    public static bool IsListed(StaticFolder folder, ReadOnlySpan<char> name)
    {
        if (folder.Unhidden.Length == 0)
            return false;
        foreach (var line in folder.Unhidden.AsSpan().Split('\n'))
        {
            var pattern = folder.Unhidden.AsSpan(line);
            if ((name is not ['.', ..] || pattern is ['.', ..]) && FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false))
                return true;
        }

        return false;
    }

    private static bool IsSource(StaticFolder folder, string name) =>
        PhpFiles.IsSource(name) || (folder.RunsPhp && PhpFiles.IsInclude(name));

    private static bool IsUnhidden(StaticFolder folder, string name)
    {
        if (folder is { IsInternal: false, Unhidden: "" } || name is "" or "." or ".." || name.AsSpan().ContainsAny('/', '\0'))
            return false;
        if (folder.IsInternal)
            return true;
        // The source of a script that can run is never sent, not even through a link.
        return !(folder.RunsPhp && PhpFiles.IsScript(name) && name[0] != '.') && IsListed(folder, name);
    }

    [GeneratedRegex(
        @"(\.(bak|bkp|backup|old|orig|save|sw[op]|(my|pg)?sql|(pg)?dump|dmp|wpress|(sqlite[23]?|s3db|db3?)(-wal|-shm|-journal)?|mdb|log"
        + @"|key|pem|p12|pfx|ppk|jks)|~|^(php_)?error_?log|^id_(rsa|dsa|ecdsa|ed25519))"
        + @"([-.][0-9][-0-9]*)?(\.(tar|t?gz|bz2|xz|zst|br|zip|7z))*\z"
        + @"|^backups?([-_.].*)?\.(tar|t?gz|bz2|xz|zst|zip|7z)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PrivateDataPattern();
}
