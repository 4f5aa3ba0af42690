using HaActors.Host.Lifecycle;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class BackoffTests
{
    private readonly ManualClock _time = new() { Elapsed = TimeSpan.FromDays(1) };

    [Fact]
    public void Delay_doubles_up_to_30_seconds()
    {
        var backoff = new Backoff(_time);
        Assert.Equal([1, 2, 4, 8, 16, 30, 30], Enumerable.Range(0, 7).Select(_ => (int)backoff.NextDelay().TotalSeconds));
    }

    [Fact]
    public void Backoff_resets_after_a_quiet_period()
    {
        var backoff = new Backoff(_time);
        backoff.NextDelay();
        backoff.NextDelay();
        _time.Elapsed += TimeSpan.FromMinutes(3);
        Assert.Equal(TimeSpan.FromSeconds(1), backoff.NextDelay());
    }
}
