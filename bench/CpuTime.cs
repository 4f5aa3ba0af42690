using System.Runtime.InteropServices;

namespace HaActors.Bench;

/// <summary>CPU time that a process has used, user and system, including threads that have ended: clock_getcpuclockid(3).</summary>
internal static partial class CpuTime
{
    /// <exception cref="IOException">The process has ended.</exception>
    public static TimeSpan ReadForProcess(int pid) =>
        clock_getcpuclockid(pid, out var clock) == 0 && clock_gettime(clock, out var time) == 0
            ? TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick)
            : throw new IOException($"process {pid} has ended");

    [LibraryImport("libc")]
    private static partial int clock_getcpuclockid(int pid, out int clock);

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
