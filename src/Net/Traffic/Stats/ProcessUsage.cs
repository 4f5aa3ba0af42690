using HaActors.Net.Native.Processes;

namespace HaActors.Net.Traffic.Stats;

/// <summary>The CPU time and the memory of a process, or of all workers together.</summary>
public sealed record ProcessUsage
{
    [Counter(CounterKind.Total)]
    public long CpuMilliseconds { get; init; }

    [Counter(CounterKind.Gauge)]
    public long ResidentBytes { get; init; }

    /// <summary>The resident bytes without the program's files, which the processes share and the kernel can evict.</summary>
    [Counter(CounterKind.Gauge)]
    public long OwnBytes { get; init; }

    /// <summary>Reads the values of this process. Performs file I/O.</summary>
    public static ProcessUsage Read()
    {
        var status = KernelFile.Read("/proc/self/status");
        return new ProcessUsage
        {
            CpuMilliseconds = (long)Environment.CpuUsage.TotalTime.TotalMilliseconds,
            ResidentBytes = GetBytes("VmRSS:"),
            OwnBytes = GetBytes("RssAnon:") + GetBytes("RssShmem:"),
        };

        long GetBytes(string label) => (KernelFile.FindNumber(status, label) ?? 0) << 10;
    }
}
