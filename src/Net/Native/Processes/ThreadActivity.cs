using System.Globalization;

namespace HaActors.Net.Native.Processes;

/// <summary>The scheduler's view of a thread, from its stat file (proc_pid_stat(5)).</summary>
/// <param name="IsRunnable">True if the thread is running or waiting for a processor.</param>
/// <param name="MajorFaults">The pages that the thread had to load from disk.</param>
internal readonly record struct ThreadActivity(bool IsRunnable, TimeSpan CpuTime, long MajorFaults)
{
    private const int MillisecondsPerTick = 10;     // USER_HZ is 100

    public static string FolderOfCurrentThread() => $"/proc/{new FileInfo("/proc/thread-self").LinkTarget}";

    /// <summary>Returns the values of a blocked thread if the file cannot be read.</summary>
    public static ThreadActivity Read(string folder)
    {
        if (KernelFile.Read($"{folder}/stat") is not { Length: > 0 } stat)
            return default;
        // The fields from the third one follow the thread's name, which may contain spaces.
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return new ThreadActivity(fields[0] == "R", TimeSpan.FromMilliseconds((Field(14) + Field(15)) * MillisecondsPerTick), Field(12));

        long Field(int number) => long.Parse(fields[number - 3], CultureInfo.InvariantCulture);
    }
}
