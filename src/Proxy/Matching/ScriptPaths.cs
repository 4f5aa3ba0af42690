using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>Recognizes the paths whose end a server passes to a script, such as <c>/index.php/x.css</c>. Allocates nothing.</summary>
internal static class ScriptPaths
{
    private static readonly string[] Extensions = [".php", ".phtml", ".phar", ".cgi", ".fcgi", ".pl", ".py", ".asp", ".jsp", ".cfm"];

    /// <summary>Whether a server may select its resource by less of the path than a pattern has matched.</summary>
    /// <param name="path">Normalized.</param>
    /// <param name="pattern">As written. A script that it names is meant.</param>
    public static bool MayEndEarlier(ReadOnlySpan<byte> path, string pattern)
    {
        if (path.Contains((byte)';') || path.IndexOf("%00"u8) >= 0)
            return true;
        var folders = path[..(path.LastIndexOf((byte)'/') + 1)];
        for (; folders.IndexOf((byte)'.') is >= 0 and var dot; folders = folders[(dot + 1)..])
        {
            foreach (var extension in Extensions)
            {
                if (StartsWith(folders[dot..], extension) && !pattern.AsSpan().Contains(extension.AsSpan(1), StringComparison.Ordinal))
                    return true;
            }
        }

        return false;
    }

    // Also .aspx and .php5, but not .plugins.
    private static bool StartsWith(ReadOnlySpan<byte> text, string extension) =>
        text.Length > extension.Length && Ascii.EqualsIgnoreCase(text[..extension.Length], extension)
        && (char)text[extension.Length] is var next && (next is 'x' or 'X' || !char.IsAsciiLetter(next));
}
