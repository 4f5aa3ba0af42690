using HaActors.Net.Folders;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// Keeps scripts from running in an entry of a site that has only <c>root</c>, such as an upload folder. The script's own path decides, so
/// neither a rewrite nor a pattern such as <c>*.php</c> opens the folder. Allocates nothing. Used only on the loop's thread.
/// </summary>
internal sealed class ScriptPermission(LoopPath[] paths)
{
    // Patterns first, then paths from the longest.
    private readonly (LoopPath Path, string Refusal)[] _entries =
    [
        .. paths.Where(path => path.Settings is { RunsScripts: not null, Prefix.Length: > 0 }).OrderByDescending(path => path.IsPattern)
            .ThenByDescending(path => path.Prefix.Length).Select(path => (path, Describe(path))),
    ];

    /// <summary>True if any part of the site runs PHP.</summary>
    public bool HasPhp { get; } = paths.Any(path => path.Settings.RunsScripts == true);

    /// <summary>Returns why a script may not run, or null.</summary>
    /// <param name="url">The script's own URL path, normalized.</param>
    /// <param name="root">The configured folder in which it was found.</param>
    /// <param name="name">Its path below that folder, with a leading slash.</param>
    public string? FindRefusal(ReadOnlySpan<byte> url, string root, string name)
    {
        foreach (var (path, refusal) in _entries)
        {
            var runs = path.Settings.RunsScripts == true;
            if ((!runs || !path.IsPattern) && path.Matches(url))
                return runs || HasOwnPattern(path, url) ? null : refusal;
        }

        // A folder inside the root has two URLs if its entry gives it another one.
        foreach (var (path, refusal) in _entries)
        {
            if (path is { IsPattern: false, Settings: { RunsScripts: false, Folder: { } folder } } && Contains(folder, root, name))
                return refusal;
        }

        return null;
    }

    /// <summary>True if a script has an entry with <c>php</c> that names a folder of uploads below the script's root.</summary>
    /// <param name="prefix">The URL path of that root.</param>
    /// <param name="name">The script's normalized path below it.</param>
    public bool RunsUpload(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> name)
    {
        foreach (var (path, _) in _entries)
        {
            var below = path.Settings.Prefix.AsSpan(Math.Min(prefix.Length, path.Settings.Prefix.Length));
            if (path.Settings.RunsScripts == true && UploadFolders.AreNamedIn(below) && path.Matches([.. prefix, .. name]))
                return true;
        }

        return false;
    }

    private static string Describe(LoopPath path) =>
        $"The script is in {path.Settings.Prefix}, which has only root and so runs nothing. "
        + "To run one script there, give its path an entry with php.";

    private static bool Contains(ReadOnlySpan<char> folder, ReadOnlySpan<char> root, ReadOnlySpan<char> name)
    {
        root = root.TrimEnd('/');
        var below = folder.StartsWith(root) ? folder[root.Length..].TrimEnd('/') : default;
        return below is ['/', ..] && name.StartsWith(below) && name[below.Length..] is ['/', ..];
    }

    /// <summary>True if a matching pattern with <c>php</c> names the entry, as <c>/app/*.php</c> does for <c>/app</c>.</summary>
    private bool HasOwnPattern(LoopPath entry, ReadOnlySpan<byte> url)
    {
        foreach (var (path, _) in _entries)
        {
            if (path is { IsPattern: true, Settings.RunsScripts: true } && path.Matches(url)
                && path.Settings.Prefix.Contains(entry.Settings.Prefix, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
