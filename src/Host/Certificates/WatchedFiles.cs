namespace HaActors.Host.Certificates;

/// <summary>Files that are loaded together, such as a certificate and its key.</summary>
/// <typeparam name="T">Their loaded form.</typeparam>
internal sealed class WatchedFiles<T>(T configured, params string[] paths)
{
    private List<FileVersion> _versions = [];

    public T Configured { get; } = configured;

    public T Current { get; set; } = configured;

    /// <summary>When to load this version of the files, UTC; null if that is done.</summary>
    public DateTime? LoadAt { get; set; }

    /// <summary>Returns true once for each version. To avoid partly written files, it must have lasted since the previous call.</summary>
    public bool TryBeginLoad(DateTime now)
    {
        var before = _versions;
        _versions = [.. paths.Distinct().Select(VersionOf)];
        if (!_versions.SequenceEqual(before))
        {
            LoadAt = DateTime.MinValue;
            return false;
        }

        var isDue = LoadAt <= now;
        if (isDue)
            LoadAt = null;
        return isDue;
    }

    private static FileVersion VersionOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return new FileVersion(File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return default;
        }
    }

    private readonly record struct FileVersion(DateTime Written, long Length);
}
