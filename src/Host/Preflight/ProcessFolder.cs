namespace HaActors.Host.Preflight;

/// <summary>A process's folder in /proc. What cannot be read is empty, because the process may end or belong to another user.</summary>
internal sealed class ProcessFolder(string folder)
{
    public string Id => Path.GetFileName(folder);

    public string Name => Read("comm").TrimEnd();

    /// <summary>Identifies its network namespace.</summary>
    public string Network => TryRead(() => new FileInfo($"{folder}/ns/net").LinkTarget);

    public string WorkingFolder => TryRead(() => new FileInfo($"{folder}/cwd").LinkTarget);

    public static IEnumerable<ProcessFolder> List(string root) =>
        Directory.GetDirectories(root).Select(each => new ProcessFolder(each)).Where(process => process.Id.All(char.IsAsciiDigit));

    public static string TryRead(Func<string?> read)
    {
        try
        {
            return read() ?? "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return "";
        }
    }

    public string Read(string file) => TryRead(() => File.ReadAllText($"{folder}/{file}"));

    /// <summary>Returns the targets of its file descriptors.</summary>
    public IEnumerable<string> ListDescriptors() => TryRead(() => string.Join('\n', Directory.GetFileSystemEntries($"{folder}/fd")))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(link => TryRead(() => new FileInfo(link).LinkTarget));
}
