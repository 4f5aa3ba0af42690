using HaActors.Net.Folders;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Reports a problem in the node's status while a disk that the node writes to is full or hangs, while the process log is not being read,
/// and when lines of the session log are lost.
/// </summary>
/// <param name="folders">The folders that the node writes to. Enumerated for each check.</param>
/// <param name="lostSessionLines">Reads the number of lines lost since the process started.</param>
/// <param name="freeBytes">Returns the free space of a folder's file system, or null if unknown.</param>
internal sealed class DiskMonitor(
    NodeProblems problems, IEnumerable<string> folders, Func<long> lostSessionLines, Func<string, long?> freeBytes)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long the status keeps reporting the problem after a session log line was lost.</summary>
    public static readonly TimeSpan LossLifetime = TimeSpan.FromSeconds(30);

    // A disk with less free space than this counts as full. The threshold is above zero because a failed write may leave a few blocks free.
    private const long MinFreeBytes = 64 * 1024;

    // A disk hangs if it has not responded after this many waits. They are counted, so that a pause of the node counts only once.
    private const int MaxWaits = 3, WaitMilliseconds = 450;

    private readonly Dictionary<string, Task<long?>> _probes = [];
    private long? _currentLine;
    private long _lostSessionLines;

    /// <summary>See <see cref="Logging.ProcessLog.CurrentLine"/>.</summary>
    public Func<long?> CurrentLogLine { get; init; } = () => null;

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

    public void Check()
    {
        CheckDisks();
        var line = CurrentLogLine();
        if (line is not null && line == _currentLine)
        {
            problems.Raise(
                ProblemKind.Log, "output", "the journal or standard output is not being read, so the node's log lines wait or are lost.");
        }
        else
        {
            problems.Clear(ProblemKind.Log, "output");
        }

        _currentLine = line;

        var lost = lostSessionLines();
        if (lost > _lostSessionLines)
        {
            problems.Raise(
                ProblemKind.Log,
                "sessions",
                "lines of the session log were lost. Check the target of ha.log.sessions.to.",
                lifetime: LossLifetime);
        }

        _lostSessionLines = lost;
    }

    private void CheckDisks()
    {
        string[] current = [.. folders];
        foreach (var folder in _probes.Keys.Except(current))
        {
            _probes.Remove(folder);
            problems.Clear(ProblemKind.Disk, folder);
        }

        // A folder has one probe at a time, and only a new one is waited for.
        List<Task> started = [];
        foreach (var folder in current.Where(folder => _probes.GetValueOrDefault(folder) is not { IsCompleted: false }))
            started.Add(_probes[folder] = DiskThreads.RunAsync(() => freeBytes(folder)));
        var waits = 0;
        while (waits < MaxWaits && !Task.WaitAll([.. started], WaitMilliseconds))
            waits++;
        foreach (var (folder, probe) in _probes)
        {
            if (!probe.IsCompleted)
            {
                problems.Raise(
                    ProblemKind.Disk, folder, $"the disk holding {folder} does not respond, so logs or state cannot be written.");
            }
            else if (probe.Result < MinFreeBytes)
            {
                problems.Raise(
                    ProblemKind.Disk, folder, $"the disk holding {folder} is full, so logs or state cannot be written. Free some space.");
            }
            else
            {
                problems.Clear(ProblemKind.Disk, folder);
            }
        }
    }
}
