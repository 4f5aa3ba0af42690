namespace HaActors.Host.State;

/// <summary>
/// An empty file in the runtime folder, whose time says when the node last ran. That folder is in memory, so an update costs no disk write.
/// It outlasts a crash, but not a power cut.
/// </summary>
/// <param name="folder">Null if the node has no runtime folder.</param>
internal sealed class AliveStamp(string? folder)
{
    private readonly string? _path = string.IsNullOrEmpty(folder) ? null : Path.Combine(folder, "alive");

    /// <summary>Returns Unix milliseconds, or 0 if there is no file.</summary>
    public long Read() => File.Exists(_path) ? new DateTimeOffset(File.GetLastWriteTimeUtc(_path)).ToUnixTimeMilliseconds() : 0;

    public void Write(DateTimeOffset now)
    {
        if (_path is null)
            return;
        try
        {
            if (!File.Exists(_path))
                File.WriteAllBytes(_path, []);
            File.SetLastWriteTimeUtc(_path, now.UtcDateTime);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A crash then counts like a power cut.
        }
    }
}
