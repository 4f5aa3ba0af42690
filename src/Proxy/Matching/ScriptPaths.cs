using System.Text;

namespace HaActors.Proxy.Matching;

/// <summary>Recognizes the paths whose end a server passes to a script, such as <c>/index.php/x.css</c>. Allocates nothing.</summary>
internal static class ScriptPaths
{
    private static readonly string[] Extensions = [".php", ".phtml", ".phar", ".cgi", ".fcgi", ".pl", ".py", ".asp", ".jsp", ".cfm"];

    /// <summary>Whether a server may select its resource by less of the path than a pattern has matched.</summary>
    /// <param name="path">Normalized.</param>
    /// <param name="pattern">As written. A script that it names is meant, unless only the end of the path matches that name.</param>
    public static bool MayEndEarlier(ReadOnlySpan<byte> path, string pattern)
    {
        if (path.Contains((byte)';') || path.IndexOf("%00"u8) >= 0)
            return true;
        if (FindScript(path, out var extension) == 0)
            return false;
        var name = extension.AsSpan(1);
        var isLast = pattern[0] == '~' ? pattern[^1] == '$' && pattern.AsSpan(..^1).EndsWith(name) : pattern.AsSpan().EndsWith(name);
        return !pattern.AsSpan().Contains(name, StringComparison.Ordinal) || isLast;
    }

    /// <summary>Returns the length of the path up to the end of the first script that more segments follow; 0 if there is none.</summary>
    public static int MeasureScript(ReadOnlySpan<byte> path) => FindScript(path, out _);

    private static int FindScript(ReadOnlySpan<byte> path, out string found)
    {
        var end = path.LastIndexOf((byte)'/') + 1;
        for (var folders = path[..end]; folders.IndexOf((byte)'.') is >= 0 and var dot; folders = folders[(dot + 1)..])
        {
            foreach (var extension in Extensions)
            {
                found = extension;
                if (StartsWith(folders[dot..], extension))
                    return end - folders.Length + dot + folders[dot..].IndexOf((byte)'/');
            }
        }

        found = "";
        return 0;
    }

    // Also .aspx and .php5, but not .plugins.
    private static bool StartsWith(ReadOnlySpan<byte> text, string extension) =>
        text.Length > extension.Length && Ascii.EqualsIgnoreCase(text[..extension.Length], extension)
        && (char)text[extension.Length] is var next && (next is 'x' or 'X' || !char.IsAsciiLetter(next));
}
