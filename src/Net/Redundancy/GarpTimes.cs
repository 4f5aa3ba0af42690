using HaActors.Net.Model.Vips;

namespace HaActors.Net.Redundancy;

/// <summary><see cref="GarpSettings"/> with durations in microseconds, as the state machine uses them.</summary>
public readonly record struct GarpTimes(
    int Repeat, long Delay, long Interval, long Refresh, int RefreshRepeat, int LowerPrioRepeat, long LowerPrioDelay, int Verify)
{
    public static GarpTimes From(GarpSettings settings) => new(
        settings.Repeat,
        ToMicroseconds(settings.Delay),
        ToMicroseconds(settings.Interval),
        ToMicroseconds(settings.Refresh),
        settings.RefreshRepeat,
        settings.LowerPrioRepeat,
        ToMicroseconds(settings.LowerPrioDelay),
        settings.Verify);

    private static long ToMicroseconds(TimeSpan duration) => duration.Ticks / TimeSpan.TicksPerMicrosecond;
}
