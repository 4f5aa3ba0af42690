using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Limits;

namespace HaActors.Proxy.Tests.Limits;

/// <summary>What a limit promises to a client, on generated patterns of bursts, pauses and new workers.</summary>
public sealed class RatePromiseTests
{
    private const long Period = 10_000;
    private const uint Client = 7;

    private static readonly LimitSettings Limit = new(
        "r", new LimitKey(StickKey.Source), LimitCount.Requests, 0, TimeSpan.FromMilliseconds(Period), new LimitAction.Reject());

    public static TheoryData<int> Limits => [1, 2, 3, 4, 7, 10, 100];

    [Theory]
    [MemberData(nameof(Limits))]
    public void Client_within_its_limit_is_never_refused(int max)
    {
        var table = new RateTable("www", Limit);
        List<long> sent = [];
        foreach (var (now, isNewWorker) in Generate(max))
        {
            table = isNewWorker ? Replace(table, now) : table;
            if (CountInPeriod(sent, now) == max)
                continue;
            sent.Add(now);
            Assert.InRange(table.Add(Client, now, 1, max), 1, max);
        }
    }

    [Theory]
    [MemberData(nameof(Limits))]
    public void No_period_admits_more_than_a_quarter_above_the_limit(int max)
    {
        foreach (var countsAll in new[] { true, false })
        {
            var table = new RateTable("www", Limit);
            List<long> admitted = [];
            foreach (var (now, isNewWorker) in Generate(max))
            {
                table = isNewWorker ? Replace(table, now) : table;
                if ((countsAll || table.Get(Client, now) < max) && table.Add(Client, now, 1, max) <= max)
                    admitted.Add(now);
                Assert.InRange(CountInPeriod(admitted, now), 0, max * 5 / 4);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Limits))]
    public void Wait_ends_in_the_first_second_in_which_a_request_is_admitted(int max)
    {
        var table = new RateTable("www", Limit);
        foreach (var (now, _) in Generate(max).Where(each => table.Add(Client, each.Time, 1, max) > max))
        {
            var end = now + (1000 * table.GetSecondsUntil(Client, now, max - 1));

            Assert.Equal((false, true), (table.Get(Client, end - 1000) < max, table.Get(Client, end) < max));
        }
    }

    [Theory]
    [InlineData(64)]
    [InlineData(65_536)]
    public void Table_forgets_no_key_until_it_is_full_and_then_reports_that(int size)
    {
        var table = new RateTable("www", Limit with { Size = size });
        for (var expired = 0u; expired < size; expired++)
            table.Add(UInt128.MaxValue - expired, 0);
        for (var key = 1u; key < size; key++)
            table.Add(key, Period);
        Assert.False(table.Sweep(Period));

        table.Add(0, Period);

        Assert.True(table.Sweep(Period + 1000));
        Assert.DoesNotContain(Enumerable.Range(0, size), key => table.Get((uint)key, Period) != 1);
    }

    [Theory]
    [InlineData(100, 30_000)]
    [InlineData(50_000, 50_000 * 70)]
    public void Memory_follows_the_number_of_keys(int keys, long maxBytes)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var table = new RateTable("www", Limit);
        for (var key = 0u; key < keys; key++)
            table.Add(key, 0);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, maxBytes);
    }

    [Fact]
    public void Key_that_is_always_busy_takes_at_most_140_bytes()
    {
        const int keys = 50_000;
        var before = GC.GetAllocatedBytesForCurrentThread();
        var table = new RateTable("www", Limit);
        for (var now = 0L; now < 3 * Period; now += Period / 10)
        {
            for (var key = 0u; key < keys; key++)
                table.Add(key, now, 1, max: 100);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, keys * 140);
    }

    [Fact]
    public void Counts_of_a_peer_are_passed_on_with_their_whole_window_numbers()
    {
        var table = new RateTable("www", Limit);
        long[] windows = [1_048_576, 1_048_575];
        var counts = LimitCountBatch.Pack([(Client, new IntervalCount(1, 0))], 0);

        foreach (var window in windows)
            table.Merge(new LimitCountBatch("www", "r", table.Rule, Origin: 5, window, Version: 0, counts), 0);

        Assert.Equal(windows, table.ReadAll(() => 0).Select(batch => batch.Window).OrderDescending());
    }

    private static int CountInPeriod(List<long> times, long now) => times.Count - 1 - times.FindLastIndex(time => time <= now - Period);

    private static RateTable Replace(RateTable table, long now)
    {
        var next = new RateTable("www", Limit);
        foreach (var batch in table.ReadAll(() => now))
            next.Merge(batch, now);
        return next;
    }

    private static IEnumerable<(long Time, bool IsNewWorker)> Generate(int seed)
    {
        var random = new Random(seed);
        long[] gaps = [0, 1, 20, Period / 100, Period / 7];
        var now = uint.MaxValue - (100 * Period);
        for (var burst = 0; burst < 500; burst++)
        {
            now += random.NextInt64(Period + 100) / (1 + random.Next(4));
            var gap = gaps[random.Next(gaps.Length)];
            for (var left = 1 + random.Next(random.Next(2) == 0 ? 2 : 2 * seed); left > 0; left--)
                yield return (now += gap, random.Next(200) == 0);
        }
    }
}
