using System.Globalization;
using HaActors.Actors.Alerts;

namespace HaActors.Host.History;

/// <summary>Notices when the wall clock is set, as by NTP after a boot. Times are milliseconds. Not thread-safe.</summary>
internal sealed class ClockSteps(IncidentTable table)
{
    private const long MinStep = 5000;

    private long _offset = table.ClockOffset;
    private long _suspended = ReadSuspendedTime();

    /// <summary>Returns how far the clock was set forward since the last call; negative if it was set back, and otherwise 0.</summary>
    public long Take()
    {
        var step = table.ClockOffset - _offset;
        _offset += step;
        if (Math.Abs(step) < MinStep)
            return 0;

        // The monotonic clock also stands still while the machine is suspended, which is no step.
        var suspended = ReadSuspendedTime() - _suspended;
        _suspended += suspended;
        // The two clocks behind that time are coarse, and are not read at the same moment.
        if (suspended >= MinStep)
            step -= suspended;
        return Math.Abs(step) < MinStep ? 0 : step;
    }

    private static long ReadSuspendedTime()
    {
        try
        {
            var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
            return (long)(1000 * uptime) - Environment.TickCount64;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            return 0;
        }
    }
}
