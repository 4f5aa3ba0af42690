using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tests.Core;

public sealed class EventCoalescerTests
{
    [Fact]
    public void Events_are_coalesced_under_load()
    {
        var coalescer = new EventCoalescer(minBatchSize: 5);
        Assert.False(coalescer.IsCoalescing);

        Assert.InRange(CountCoalesced(ref coalescer, times: 1000, events: 8), 900, 1000);
    }

    [Fact]
    public void Events_of_a_single_client_are_rarely_delayed_by_coalescing()
    {
        var coalescer = new EventCoalescer(minBatchSize: 5);

        Assert.InRange(CountCoalesced(ref coalescer, times: 100_000, events: 1), 1, 100);
    }

    [Fact]
    public void Coalescing_starts_when_load_follows_a_long_quiet_period()
    {
        var coalescer = new EventCoalescer(minBatchSize: 5);
        CountCoalesced(ref coalescer, times: 1_000_000, events: 1);

        Assert.InRange(CountCoalesced(ref coalescer, times: 1000, events: 8), 700, 1000);
    }

    [Fact]
    public void Coalescing_stops_after_sustained_idleness_but_not_after_one_idle_poll()
    {
        var coalescer = new EventCoalescer(minBatchSize: 5);
        CountCoalesced(ref coalescer, times: 100, events: 10);

        coalescer.RecordBatch(0);
        Assert.True(coalescer.IsCoalescing);

        CountCoalesced(ref coalescer, times: 10, events: 0);
        Assert.False(coalescer.IsCoalescing);
    }

    private static int CountCoalesced(ref EventCoalescer coalescer, int times, int events)
    {
        var coalesced = 0;
        for (var i = 0; i < times; i++)
        {
            coalesced += coalescer.IsCoalescing ? 1 : 0;
            coalescer.RecordBatch(events);
        }

        return coalesced;
    }
}
