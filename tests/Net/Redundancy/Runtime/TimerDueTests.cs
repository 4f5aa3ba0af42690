using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class TimerDueTests
{
    private const long Second = 1_000_000;

    [Fact]
    public void Advert_timers_of_many_vips_are_batched_and_never_late()
    {
        long[] started = [.. Enumerable.Range(0, 250).Select(i => (40 * Ticks.PerSecond) + (i * Ticks.PerSecond / 250))];

        long[] due = [.. started.Select(now => DueOf(RedundancyTimer.Advert, Second, now))];

        Assert.InRange(due.Distinct().Count(), 8, 9);
        Assert.All(started.Zip(due), pair => Assert.InRange(pair.First + Ticks.PerSecond - pair.Second, 0, Ticks.PerSecond / 8));
        // From then on they are an interval apart.
        Assert.Equal(due.Select(time => time + Ticks.PerSecond), due.Select(time => DueOf(RedundancyTimer.Advert, Second, time + 100)));
    }

    [Fact]
    public void Master_down_timer_is_not_rounded_for_batching() =>
        Assert.Equal(12_345 + Ticks.PerSecond, DueOf(RedundancyTimer.MasterDown, Second, 12_345));

    private static long DueOf(RedundancyTimer timer, long delay, long now) =>
        VipStepper.ComputeDueTime(new RedundancyEffect(RedundancyEffectKind.StartTimer, Timer: timer, Delay: delay), now);
}
