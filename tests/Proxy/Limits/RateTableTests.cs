using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Limits;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Limits;

public sealed class RateTableTests
{
    private const long Period = 10_000;
    private const long Start = 100 * Period;
    private const long Day = TimeSpan.MillisecondsPerDay;
    private const uint Client = 7;

    private static readonly LimitSettings Rate = new(
        "r", new LimitKey(StickKey.Source), LimitCount.Requests, 3, TimeSpan.FromMilliseconds(Period), new LimitAction.Reject());

    private static readonly LimitSettings Open = Rate with { Count = LimitCount.OpenConnections, Period = TimeSpan.Zero };

    [Theory]
    [InlineData(0)]
    [InlineData(Period - 1)]
    public void Burst_is_counted_for_exactly_one_period_regardless_of_its_start_time(long offset)
    {
        var counters = New(Rate);
        counters.Add(Client, Start + offset, 3);

        Assert.Equal(3, counters.Get(Client, Start + offset + Period - 1));
        Assert.Equal(0, counters.Get(Client, Start + offset + Period));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Day - 1)]
    public void Daily_count_lasts_one_day_also_on_a_peer_that_joins_late(long start)
    {
        var daily = Rate with { Period = TimeSpan.FromDays(1) };
        var (here, there) = (New(daily), New(daily));
        here.Add(Client, start, 3);

        Merge(there, here.ReadAll(() => start + Day - 10), 0);

        Assert.Equal((3, 3), (here.Get(Client, start + Day - 1), there.Get(Client, 9)));
        Assert.Equal((0, 0), (here.Get(Client, start + Day), there.Get(Client, 10)));
    }

    [Fact]
    public void Daily_count_of_many_bytes_decays_without_overflow()
    {
        var counters = New(Rate with { Count = LimitCount.BytesOut, Period = TimeSpan.FromDays(1) });
        counters.Add(Client, 0, 500_000_000_000);
        counters.Add(Client, Day - 2, 500_000_000_000);

        Assert.Equal(500_000_000_000, counters.Get(Client, Day + (Day / 2) - 1));
    }

    [Fact]
    public void Client_sending_steadily_at_the_rate_limit_is_never_counted_as_exceeding_it()
    {
        var counters = New(Rate);
        for (var i = 0; i < 50; i++)
        {
            var now = Start + 300 + (i * Period / 4);
            counters.Add(Client, now, 1);
            Assert.Equal(Math.Min(i + 1, 4), counters.Get(Client, now));
        }
    }

    [Fact]
    public void Counts_of_fifty_thousand_clients_are_all_replicated_to_a_peer_in_one_sync()
    {
        var (here, there) = (New(Rate), New(Rate));
        var clients = Enumerable.Range(0, 50_000).Select(i => (UInt128)i).ToList();
        clients.ForEach(client => here.Add(client, Start, 3));

        Merge(there, here.TakeChanges(() => Start), Start);

        Assert.DoesNotContain(clients, client => there.Get(client, Start) != 3);
        Assert.False(here.Sweep(Start) || there.Sweep(Start));
        Assert.Empty(here.TakeChanges(() => Start));
    }

    [Fact]
    public void Replicated_count_expires_on_time_on_a_peer_with_a_different_clock()
    {
        var (here, there) = (New(Rate), New(Rate));
        here.Add(Client, Start + 9000, 3);

        Merge(there, here.TakeChanges(() => Start + 11_000), now: 5_555_000);

        Assert.Equal((3, 0), (there.Get(Client, 5_555_000 + 7999), there.Get(Client, 5_555_000 + 8000)));
    }

    [Fact]
    public void Replication_batches_that_are_duplicated_reordered_or_echoed_do_not_distort_the_counts()
    {
        var (here, there) = (New(Rate), New(Rate));
        here.Add(Client, Start, 1);
        var early = here.TakeChanges(() => Start).ToList();
        here.Add(Client, Start, 1);
        var late = here.TakeChanges(() => Start).ToList();
        there.Add(Client, Start, 5);

        Merge(there, [.. late, .. early, .. late, .. early], Start);
        Merge(here, there.ReadAll(() => Start), Start);

        Assert.Equal((7, 7), (here.Get(Client, Start), there.Get(Client, Start)));
    }

    [Fact]
    public void Restarted_node_recovers_its_counts_from_a_peer_and_adds_new_counts_to_them()
    {
        var (dead, peer, restarted) = (New(Rate), New(Rate), New(Rate));
        dead.Add(Client, Start, 3);
        Merge(peer, dead.TakeChanges(() => Start), Start);

        restarted.Add(Client, Start, 1);
        Merge(restarted, peer.ReadAll(() => Start), Start);
        Merge(peer, restarted.TakeChanges(() => Start), Start);

        Assert.Equal((4, 4), (restarted.Get(Client, Start), peer.Get(Client, Start)));
    }

    [Fact]
    public void Full_table_keeps_the_highest_counts_and_reports_that_it_is_full()
    {
        var (small, large, smallPeer) = (New(Rate with { Size = 64 }), New(Rate), New(Rate with { Size = 64 }));
        foreach (var counters in new[] { small, large })
        {
            counters.Add(Client, Start, 9);
            Merge(smallPeer, large.TakeChanges(() => Start), Start);
            for (var other = 100u; other < 1000; other++)
                counters.Add(other, Start, 1);
        }

        Merge(smallPeer, large.TakeChanges(() => Start), Start);

        Assert.All([small, smallPeer], counters =>
            Assert.Equal((9, true), (counters.Get(Client, Start), counters.Sweep(Start))));
    }

    [Fact]
    public void Expired_counts_are_replaced_without_being_reported_as_dropped()
    {
        var (here, there) = (New(Rate with { Size = 64 }), New(Rate with { Size = 64 }));
        for (var client = 0u; client < 1000; client++)
        {
            var now = Start + (client * Period / 4);
            here.Add(client, now, 1);
            Merge(there, here.TakeChanges(() => now), now);
        }

        Assert.False(here.Sweep(Start + (250 * Period)) || there.Sweep(Start + (250 * Period)));
    }

    [Fact]
    public void Open_connections_are_included_in_the_count_of_a_peer_node_until_they_close()
    {
        var (here, there) = (new ConnectionLeases(New(Open)), New(Open));
        Assert.True(here.TryAdd(Client));
        var first = here.TakeChanges(Start).ToList();
        Merge(there, first, Start);
        var now = Start;
        for (; now < Start + (5 * ConnectionLeases.Lease); now += 250)
        {
            Assert.Equal(1, there.Get(Client, now));
            Merge(there, here.TakeChanges(now), now);
        }

        here.Remove(Client);
        Merge(there, [.. here.TakeChanges(now), .. first], now);

        Assert.Equal(0, there.Get(Client, now));
        Assert.Empty(here.TakeChanges(now + Period));
    }

    [Fact]
    public void Peer_follows_open_connections_through_thousands_of_versions()
    {
        var (here, there) = (new ConnectionLeases(New(Open)), New(Open));
        for (var now = Start; now < Start + (2000 * 250); now += 500)
        {
            Assert.True(here.TryAdd(Client));
            var opened = here.TakeChanges(now).ToList();
            Merge(there, opened, now);
            Assert.Equal(1, there.Get(Client, now));

            here.Remove(Client);
            Merge(there, [.. here.TakeChanges(now + 250), .. opened], now + 250);
            Assert.Equal(0, there.Get(Client, now + 250));
        }
    }

    [Fact]
    public void Connection_counts_of_a_dead_node_expire_and_are_not_replicated_further()
    {
        var (dead, peer) = (new ConnectionLeases(New(Open)), New(Open));
        Assert.True(dead.TryAdd(Client));
        Merge(peer, dead.TakeChanges(Start), Start);

        Assert.Empty(peer.ReadAll(() => Start));
        Assert.Equal((1, 0), (peer.Get(Client, Start), peer.Get(Client, Start + ConnectionLeases.Lease)));
    }

    [Fact]
    public void Counts_of_a_limit_with_another_period_are_not_merged()
    {
        var (here, same, other) = (new LimitRegistry(), new LimitRegistry(), new LimitRegistry());
        here.UpdateLimits("www", [Rate with { Period = TimeSpan.FromMinutes(30) }]).Single()
            .Count(new LimitSource(Client, 0), Environment.TickCount64, 1);
        same.UpdateLimits("www", [Rate with { Period = TimeSpan.FromMinutes(30), Max = 100 }]);
        other.UpdateLimits("www", [Rate with { Period = TimeSpan.FromHours(1) }]);

        var batch = Assert.Single(here.TakeChangedCounts());

        Assert.Equal((true, false), (same.TryMergeCounts(batch), other.TryMergeCounts(batch)));
    }

    [Fact]
    public void Request_counts_survive_a_reload_that_changes_the_table_size()
    {
        var (limits, limit, source) = (new LimitRegistry(), Rate with { Period = TimeSpan.FromHours(1) }, new LimitSource(Client, 0));
        limits.UpdateLimits("www", [limit]).Single().Count(source, Environment.TickCount64, 4);

        var resized = limits.UpdateLimits("www", [limit with { Size = 100_000 }]).Single();

        Assert.True(resized.IsExceeded(source, Environment.TickCount64));
    }

    [Fact]
    public void Cleared_rate_starts_again_from_zero_although_a_peer_repeats_its_old_count()
    {
        var (here, there) = (New(Rate), New(Rate));
        here.Add(Client, Start, 3);
        there.Add(Client, Start, 3);
        Merge(here, there.TakeChanges(() => Start), Start);

        here.Clear(Client, Start + 100);
        Merge(here, there.ReadAll(() => Start + 200), Start + 200);
        Assert.Equal(0, here.Get(Client, Start + 200));

        there.Clear(Client, Start + 300);
        there.Add(Client, Start + 400, 1);
        Merge(here, there.TakeChanges(() => Start + 400), Start + 400);
        Assert.Equal(1, here.Get(Client, Start + 400));
    }

    [Fact]
    public void Removed_ban_clears_only_the_limits_that_ban()
    {
        var registry = new LimitRegistry();
        var slow = Rate with { Period = TimeSpan.FromHours(1) };
        var tables = registry.UpdateLimits("www", [slow, slow with { Name = "b", Then = new LimitAction.Ban(slow.Period) }]);
        var source = LimitSource.FromAddress([192, 0, 2, 7], Rate.Key);
        foreach (var table in tables)
            table.Count(source, Environment.TickCount64, 9);

        registry.ClearBanCounts(Networks.Parse("192.0.2.7")!.Value);

        Assert.Equal([true, false], tables.Select(table => table.IsExceeded(source, Environment.TickCount64)));
    }

    [Fact]
    public void Counting_and_reading_do_not_allocate_once_the_table_has_grown()
    {
        var (here, there) = (New(Rate with { Size = 64 }), New(Rate));
        there.Add(Client, Start, 1);
        Merge(here, there.TakeChanges(() => Start), Start);
        var next = 0u;

        Allocations.AssertNone(() =>
        {
            for (var end = next + 1000; next < end; next++)
            {
                here.Add(next, Start, 1);
                _ = here.Get(next, Start) + here.Get(Client, Start);
            }
        });
    }

    private static RateTable New(LimitSettings limit) => new("www", limit);

    private static void Merge(RateTable into, IEnumerable<LimitCountBatch> batches, long now)
    {
        foreach (var batch in batches)
            into.Merge(batch, now);
    }
}
