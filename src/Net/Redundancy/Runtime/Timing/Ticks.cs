using System.Diagnostics;

namespace HaActors.Net.Redundancy.Runtime.Timing;

/// <summary>The unit of the redundancy thread's monotonic clock.</summary>
internal static class Ticks
{
    public static readonly long PerMicrosecond = Stopwatch.Frequency / 1_000_000;

    public static readonly long PerSecond = Stopwatch.Frequency;

    public static long From(TimeSpan duration) => (long)duration.TotalMicroseconds * PerMicrosecond;
}
