namespace HaActors.Tests.Shared;

/// <summary>Lists the open descriptors of this process.</summary>
internal static class Descriptors
{
    /// <summary>
    /// Returns the number and target of each socket, pipe and similar descriptor. Files are omitted because the runtime can open assemblies
    /// at any time.
    /// </summary>
    public static IReadOnlySet<string> Open()
    {
        var open = new HashSet<string>();
        foreach (var path in Directory.GetFileSystemEntries("/proc/self/fd"))
        {
            if (new FileInfo(path).LinkTarget is { } target && !target.StartsWith('/'))
                open.Add($"{Path.GetFileName(path)} {target}");
        }

        return open;
    }
}
