using System.Diagnostics;

namespace HaActors.Proxy.Supervision;

/// <summary>Measures the CPU time of this process between two samples. One thread samples; any thread reads.</summary>
internal sealed class CpuMeter
{
    private long _sampledAt = Stopwatch.GetTimestamp();
    private TimeSpan _used = Environment.CpuUsage.TotalTime;
    private volatile int _percent;

    /// <summary>100 for each processor that was fully used.</summary>
    public int Percent => _percent;

    public void Sample()
    {
        var (now, used) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        _percent = (int)(100 * (used - _used) / Stopwatch.GetElapsedTime(_sampledAt, now));
        (_sampledAt, _used) = (now, used);
    }
}
