using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Reports a problem in the node's status while a disk that the node writes to is full, and when lines of the session log are lost.
/// </summary>
/// <param name="folders">The folders that the node writes to. Enumerated for each check.</param>
/// <param name="lostSessionLines">Reads the number of lines lost since the process started.</param>
/// <param name="freeBytes">Returns the free space of a folder's file system, or null if unknown.</param>
internal sealed class DiskMonitor(
    NodeProblems problems, IEnumerable<string> folders, Func<long> lostSessionLines, Func<string, long?> freeBytes)
{
    /// <summary>How long the status keeps reporting the problem after a session log line was lost.</summary>
    public static readonly TimeSpan LossLifetime = TimeSpan.FromSeconds(30);

    // A disk with less free space than this counts as full. The threshold is above zero because a failed write may leave a few blocks free.
    private const long MinFreeBytes = 64 * 1024;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private string[] _checked = [];
    private long _lostSessionLines;

    /// <summary>Returns the state folder. If the session log or standard output is a file, also returns the folder of that file.</summary>
    /// <param name="sessionLog">Returns the current file, which a reload can change; null or empty for none.</param>
    public static IEnumerable<string> FoldersOfThisProcess(Func<string?> sessionLog)
    {
        var output = new FileInfo("/proc/self/fd/1").LinkTarget is ['/', ..] target && !target.StartsWith("/dev/", StringComparison.Ordinal)
            ? target
            : null;
        string?[] folders =
        [
            Environment.GetEnvironmentVariable("STATE_DIRECTORY")?.Split(':')[0],
            Path.GetDirectoryName(sessionLog()),
            Path.GetDirectoryName(output),
        ];
        foreach (var folder in folders.OfType<string>().Where(folder => folder.Length > 0).Distinct())
            yield return folder;
    }

    /// <summary>Returns null if the folder is missing or its file system reports no size.</summary>
    public static long? GetFreeBytes(string folder)
    {
        try
        {
            return new DriveInfo(folder) is { TotalSize: > 0 } drive ? drive.AvailableFreeSpace : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Checks periodically. A file system that hangs blocks one pool thread, not the caller.</summary>
    public async Task RunAsync(Task stop)
    {
        using var timer = new PeriodicTimer(Interval);
        _ = stop.ContinueWith(_ => timer.Dispose(), TaskScheduler.Default);
        while (await timer.WaitForNextTickAsync())
            Check();
    }

    public void Check()
    {
        (var former, _checked) = (_checked, [.. folders]);
        foreach (var folder in former.Except(_checked))
            problems.Clear("disk", folder);
        foreach (var folder in _checked)
        {
            if (freeBytes(folder) < MinFreeBytes)
                problems.Raise("disk", folder, $"the disk holding {folder} is full, so logs or state cannot be written. Free some space.");
            else
                problems.Clear("disk", folder);
        }

        var lost = lostSessionLines();
        if (lost > _lostSessionLines)
        {
            problems.Raise(
                "log", "sessions", "lines of the session log were lost. Check the target of ha.log.sessions.to.", lifetime: LossLifetime);
        }

        _lostSessionLines = lost;
    }
}
