using System.Diagnostics;

namespace HaActors.Lab.Explore;

/// <summary>A monotonic clock that reports UTC times, so that the explorer's observations can be compared with the nodes' logs.</summary>
internal static class Clock
{
    private static readonly DateTime Origin = DateTime.UtcNow;
    private static readonly long OriginTimestamp = Stopwatch.GetTimestamp();

    public static DateTime Now => Origin + Stopwatch.GetElapsedTime(OriginTimestamp);

    public static string Format(DateTime time) => $"{time:HH:mm:ss.fff}";

    public static void SleepUntil(DateTime time)
    {
        if (time - Now is { Ticks: > 0 } left)
            Thread.Sleep(left);
    }
}
