using HaActors.Proxy.Limits;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Limits;

public sealed class TrackedRateTests
{
    private static readonly UInt128 Ann = 2_000_001;
    private static readonly UInt128 Bob = 2_000_002;

    [Fact]
    public void Request_rate_decays_linearly_to_zero_over_the_next_period()
    {
        var rates = Create();
        for (var i = 0; i < 100; i++)
            rates.Add(Ann, 1_000_000 + i);
        rates.Add(Bob, 1_000_000);

        Assert.Equal((100, 1), (rates.Get(Ann, 1_009_999), rates.Get(Bob, 1_000_000)));
        Assert.Equal((50, 10, 0), (rates.Get(Ann, 1_015_000), rates.Get(Ann, 1_019_000), rates.Get(Ann, 1_020_000)));
        Assert.Equal(0, rates.Get(3, 1_000_000));
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(1_004_000)]
    [InlineData(1_009_999)]
    public void Burst_of_a_new_or_idle_client_counts_fully_for_one_period(long first)
    {
        var rates = Create();
        foreach (var start in new[] { first, first + 20_000, first + 47_000 })
        {
            rates.Add(1, start, 10);

            Assert.Equal((10, 10, 5), (rates.Get(1, start), rates.Get(1, start + 9_999), rates.Get(1, start + 15_000)));
        }
    }

    [Fact]
    public void Rate_keeps_its_phase_in_a_new_worker()
    {
        var (former, rates) = (Create(), Create());
        former.Add(Ann, 1_000_000, 10);
        foreach (var batch in former.TakeChanges(() => 1_001_000))
            rates.Merge(batch, 1_001_000);

        rates.Add(Ann, 1_008_000, 10);

        Assert.Equal((20, 10), (rates.Get(Ann, 1_009_999), rates.Get(Ann, 1_015_000)));
    }

    [Fact]
    public void Client_is_listed_for_as_long_as_it_has_an_open_connection()
    {
        var rates = Create();
        rates.Add(Ann, 0);
        rates.Add(Bob, 0);
        Assert.True(rates.Connections!.TryIncrement(Ann));

        rates.Sweep(100_000);
        Assert.Equal([Ann], rates.ListKeys());

        rates.Connections.Decrement(Ann);
        rates.Sweep(200_000);
        Assert.Empty(rates.ListKeys());
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Rate_of_a_frequent_client_stays_accurate_among_a_million_other_clients()
    {
        var rates = Create();
        for (var i = 0; i < 1_000_000; i++)
        {
            rates.Add((uint)i, 1_000_000);
            if (i % 1000 == 0)
                rates.Add(Ann, 1_000_000);
        }

        Assert.InRange(rates.Get(Ann, 1_000_000), 900, 1000);
    }

    [Fact]
    public async Task Concurrent_counts_are_not_lost()
    {
        var rates = Create();
        rates.Add(Ann, 1_000_000);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => DedicatedThread.Run(() =>
        {
            for (var i = 0; i < 10_000; i++)
                rates.Add(Ann, 1_000_000);
        })));

        Assert.Equal(40_001, rates.Get(Ann, 1_000_000));
    }

    private static RateTable Create() => new RateTableRegistry().GetRates("all", TimeSpan.FromSeconds(10));
}
