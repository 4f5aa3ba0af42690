using HaActors.Proxy.Limits;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Limits;

public sealed class RateTableTests
{
    private static readonly byte[] Ann = [10, 0, 0, 1];
    private static readonly byte[] Bob = [10, 0, 0, 2];

    [Fact]
    public void Request_rate_decays_linearly_to_zero_over_the_next_period()
    {
        var rates = new RateTable(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 100; i++)
            rates.Count(Ann, 1_000_000 + i);
        rates.Count(Bob, 1_000_000);

        Assert.Equal((100, 1), (rates.GetRate(Ann, 1_009_999), rates.GetRate(Bob, 1_000_000)));
        Assert.Equal((50, 10, 0), (rates.GetRate(Ann, 1_015_000), rates.GetRate(Ann, 1_019_000), rates.GetRate(Ann, 1_020_000)));
        Assert.Equal(0, rates.GetRate([10, 0, 0, 3], 1_000_000));
    }

    [Theory]
    [InlineData(1_000_000)]
    [InlineData(1_004_000)]
    [InlineData(1_009_999)]
    public void Burst_of_a_new_or_idle_client_counts_fully_for_one_period(long first)
    {
        var rates = new RateTable(TimeSpan.FromSeconds(10));
        foreach (var start in new[] { first, first + 20_000, first + 47_000 })
        {
            rates.Count(1, start, 10);

            Assert.Equal((10, 10, 5), (rates.GetRate(1, start), rates.GetRate(1, start + 9_999), rates.GetRate(1, start + 15_000)));
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Table_for_a_million_clients_never_exceeds_its_documented_memory()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var rates = new RateTable(TimeSpan.FromSeconds(10), 1_000_000);
        for (ulong client = 1; client <= 2_000_000; client++)
            rates.Count(client, 1_000_000, 1);

        // 28 bytes each.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 44_000_000, 44_100_000);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Rate_of_a_frequent_client_stays_accurate_among_a_million_other_clients()
    {
        var rates = new RateTable(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 1_000_000; i++)
        {
            rates.Count(BitConverter.GetBytes(i), 1_000_000);
            if (i % 1000 == 0)
                rates.Count(Ann, 1_000_000);
        }

        Assert.InRange(rates.GetRate(Ann, 1_000_000), 900, 1000);
    }

    [Fact]
    public async Task Concurrent_counts_are_not_lost()
    {
        var rates = new RateTable(TimeSpan.FromSeconds(10));
        rates.Count(Ann, 1_000_000);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => DedicatedThread.Run(() =>
        {
            for (var i = 0; i < 10_000; i++)
                rates.Count(Ann, 1_000_000);
        })));

        Assert.Equal(40_001, rates.GetRate(Ann, 1_000_000));
    }
}
