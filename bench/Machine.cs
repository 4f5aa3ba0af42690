using System.Diagnostics;
using System.Globalization;

namespace HaActors.Bench;

/// <summary>The machine that everything runs on.</summary>
internal static class Machine
{
    private const int IdleField = 4;        // index in the first line of /proc/stat (proc_stat(5)); the name is field 0
    private const int WaitingField = 5;
    private const double MinIdleShare = 0.95;  // idle fraction of the total CPU time

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Waits until the machine is nearly idle. The compiler stays busy for a few seconds after building the programs.</summary>
    /// <returns>The share of the CPU time that was in use at the end of the wait, 0-1.</returns>
    public static double WaitUntilIdle()
    {
        var idleShare = 0.0;
        var start = Stopwatch.GetTimestamp();
        for (var (before, idle) = Ticks(); Stopwatch.GetElapsedTime(start) < WaitTimeout;)
        {
            Thread.Sleep(SampleInterval);
            var (now, idleNow) = Ticks();
            idleShare = (double)(idleNow - idle) / (now - before);
            if (idleShare >= MinIdleShare)
                return 1 - idleShare;
            (before, idle) = (now, idleNow);
        }

        Console.Error.WriteLine("bench: this machine is busy, so the measured times will be too high");
        return 1 - idleShare;
    }

    private static (long All, long Idle) Ticks()
    {
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..]
            .Select(field => long.Parse(field, CultureInfo.InvariantCulture)).ToArray();
        return (fields.Sum(), fields[IdleField - 1] + fields[WaitingField - 1]);
    }
}
