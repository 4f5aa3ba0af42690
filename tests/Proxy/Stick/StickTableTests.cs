using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Stick;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Stick;

public sealed class StickTableTests
{
    private const long Now = 1_700_000_000_000;

    [Fact]
    public void Key_is_found_until_its_entry_expires()
    {
        var table = Table(size: 100, seconds: 10);
        table.GetOrAddServerId("s1");
        var s2 = table.GetOrAddServerId("s2");

        table.Put(Key("192.0.2.1"), s2, Now);

        Assert.Equal(s2, table.Find(Key("192.0.2.1"), Now + 9_999, out _));
        Assert.Equal(-1, table.Find(Key("192.0.2.1"), Now + 10_000, out _));
        Assert.Equal(-1, table.Find(Key("192.0.2.2"), Now, out _));
        Assert.Equal(-1, table.Find(Key("::c000:201"), Now, out _));
    }

    [Fact]
    public void New_entry_is_replicated_once_and_a_refresh_only_after_an_eighth_of_the_entry_lifetime()
    {
        var table = Table(size: 100, seconds: 80);
        var s1 = table.GetOrAddServerId("s1");
        table.Put(Key("192.0.2.1"), s1, Now);
        Assert.Equal(new StickEntry("app", "192.0.2.1", "s1", Now), Assert.Single(TakeChanges(table, Now)));

        table.Find(Key("192.0.2.1"), Now + 9_999, out var isDue);
        Assert.False(isDue);
        table.Put(Key("192.0.2.1"), s1, Now + 9_999);
        Assert.Empty(TakeChanges(table, Now + 9_999));

        table.Find(Key("192.0.2.1"), Now + 10_000, out isDue);
        Assert.True(isDue);
        table.Put(Key("192.0.2.1"), s1, Now + 10_000);
        Assert.Equal(Now + 10_000, Assert.Single(TakeChanges(table, Now + 10_000)).UsedUnixMs);
        Assert.Single(All(table, Now + 10_000));
        Assert.Empty(All(table, Now + 90_000));
    }

    [Fact]
    public void Newer_remote_entry_wins_and_is_not_republished()
    {
        var table = Table();
        table.Put(Key("2001:db8::1"), table.GetOrAddServerId("s1"), Now);
        TakeChanges(table, Now);

        Assert.True(table.Merge(new StickEntry("app", "2001:db8::1", "s2", Now - 1), Now));
        Assert.Equal(table.GetOrAddServerId("s1"), table.Find(Key("2001:db8::1"), Now, out _));
        Assert.True(table.Merge(new StickEntry("app", "2001:db8::1", "s3", Now + 1), Now));

        Assert.Equal(table.GetOrAddServerId("s3"), table.Find(Key("2001:db8::1"), Now, out _));
        Assert.Empty(TakeChanges(table, Now));
    }

    [Fact]
    public void Local_update_supersedes_an_entry_from_a_peer_whose_clock_is_ahead()
    {
        var table = Table();
        table.Merge(new StickEntry("app", "192.0.2.1", "s1", Now + 60_000), Now);

        table.Put(Key("192.0.2.1"), table.GetOrAddServerId("s2"), Now);

        Assert.Equal(new StickEntry("app", "192.0.2.1", "s2", Now + 60_001), Assert.Single(TakeChanges(table, Now)));
    }

    [Theory]
    [InlineData(4_000_000)]
    [InlineData(long.MaxValue - Now)]
    public void Entry_from_a_peer_with_a_timestamp_far_in_the_future_still_expires(long ahead)
    {
        var table = Table(size: 100, seconds: 10);
        table.Merge(new StickEntry("app", "192.0.2.1", "s1", Now + ahead), Now);
        Assert.Equal(table.GetOrAddServerId("s1"), table.Find(Key("192.0.2.1"), Now, out _));
        Assert.Equal(-1, table.Find(Key("192.0.2.1"), Now + 20_000, out _));
        Assert.Equal(0, table.Count(Now + 20_000));
    }

    [Fact]
    public void Entries_still_expire_after_the_clock_is_set_back()
    {
        var table = Table(size: 1, seconds: 10);
        var s1 = table.GetOrAddServerId("s1");
        for (var i = 0; i < 100; i++)
            table.Put(Key($"192.0.2.{i}"), s1, Now + 3_600_000);

        table.Put(Key("192.0.2.1"), s1, Now);
        for (var i = 0; i < 100; i++)
            table.Put(Key($"198.51.100.{i}"), table.GetOrAddServerId("s2"), Now);

        Assert.All(All(table, Now), entry => Assert.Equal(Now, entry.UsedUnixMs));
        Assert.Equal(8, table.Count(Now));
        Assert.Equal(0, table.Count(Now + 10_000));
        Assert.True(table.Merge(new StickEntry("app", "192.0.2.1", "s3", Now + 1), Now + 1));
        Assert.Equal(table.GetOrAddServerId("s3"), table.Find(Key("192.0.2.1"), Now + 1, out _));
    }

    [Fact]
    public void Merge_is_order_independent_and_idempotent()
    {
        var random = new Random(7);
        for (var round = 0; round < 200; round++)
        {
            StickEntry[] entries = [.. Enumerable.Range(0, 60).Select(_ =>
                new StickEntry("app", $"10.0.0.{random.Next(12)}", $"s{random.Next(4)}", Now + random.Next(5)))];
            var first = Table(size: 1000);
            var second = Table(size: 1000);
            second.GetOrAddServerId("s3");

            foreach (var note in entries)
                first.Merge(note, Now);
            StickEntry[] shuffled = [.. entries, .. entries];
            random.Shuffle(shuffled);
            foreach (var note in shuffled)
                second.Merge(note, Now);

            Assert.Equal(All(first, Now).OrderBy(entry => entry.Key), All(second, Now).OrderBy(entry => entry.Key));
        }
    }

    [Fact]
    public void Full_table_evicts_least_recently_used_entries()
    {
        var table = Table(size: 64);
        var s1 = table.GetOrAddServerId("s1");
        for (var i = 0; i < 10_000; i++)
            table.Put(Key($"10.0.{i / 256}.{i % 256}"), s1, Now + i);
        table.Merge(new StickEntry("app", "10.9.9.9", "s1", Now + 1), Now);

        var left = All(table, Now + 10_000);

        Assert.InRange(left.Count, 64, 128);
        Assert.All(left, entry => Assert.InRange(entry.UsedUnixMs, Now + 9_000, Now + 10_000));
    }

    [Fact]
    public void Table_holds_nearly_its_configured_size()
    {
        var table = Table(size: 10_000);
        var s1 = table.GetOrAddServerId("s1");
        for (var i = 0; i < 10_000; i++)
            table.Put(Key($"10.0.{i / 256}.{i % 256}"), s1, Now + i);

        Assert.InRange(table.Count(Now + 10_000), 9_900, 10_000);
        Assert.Equal(table.Count(Now + 10_000), TakeChanges(table, Now + 10_000).Count);
    }

    [Fact]
    public void Paged_read_returns_every_entry_once()
    {
        var table = Table(size: 1000);
        var s1 = table.GetOrAddServerId("s1");
        for (var i = 0; i < 500; i++)
            table.Put(Key($"10.0.{i / 256}.{i % 256}"), s1, Now);

        var keys = new List<string>();
        for (var cursor = 0; cursor >= 0;)
        {
            var page = new List<StickEntry>();
            cursor = table.Read("app", cursor, 20, Now, page);
            Assert.InRange(page.Count, 1, 20);
            keys.AddRange(page.Select(entry => entry.Key));
        }

        Assert.Equal(All(table, Now).Count, keys.Distinct().Count());
        Assert.Equal(keys.Count, keys.Distinct().Count());
    }

    [Theory]
    [InlineData("J\u00f6rg", "J\u00f6rg")]
    [InlineData("12345678901234567890123456789012345", "12345678901234567890123456789012")]
    public void Key_is_truncated_to_the_key_length_of_the_table(string value, string key)
    {
        var table = new StickTable(new StickSettings(StickKey.Header, "X-User", 100, TimeSpan.FromHours(1)));
        table.Merge(new StickEntry("app", value, "s1", Now), Now);

        Assert.Equal(key, Assert.Single(All(table, Now)).Key);
    }

    [Theory]
    [InlineData(StickKey.Source, "10.0.0")]
    [InlineData(StickKey.Source, "")]
    [InlineData(StickKey.Cookie, "")]
    [InlineData(StickKey.Cookie, "a\0b")]
    [InlineData(StickKey.Cookie, "\u20ac")]
    public void Invalid_key_is_rejected(StickKey on, string key)
    {
        var table = new StickTable(new StickSettings(on, "ID", 100, TimeSpan.FromHours(1)));
        var isRead = table.Merge(new StickEntry("app", key, "s1", Now), Now);

        Assert.Equal(on == StickKey.Source && key == "10.0.0", isRead);
        Assert.Equal(isRead ? 1 : 0, All(table, Now).Count);
    }

    [Fact]
    public async Task Concurrent_writers_never_corrupt_entries()
    {
        var table = Table(size: 32);
        int[] numbers = [.. Enumerable.Range(0, 256).Select(i => table.GetOrAddServerId($"s{i}"))];
        Task[] writers = [.. Enumerable.Range(0, 3).Select(seed => DedicatedThread.Run(() =>
        {
            var random = new Random(seed);
            for (var i = 0; i < 200_000; i++)
            {
                var n = random.Next(256);
                var key = Key($"10.0.0.{n}");
                table.Put(key, numbers[n], Now + i);
                var found = table.Find(key, Now + i, out _);
                Assert.True(found < 0 || found == numbers[n], $"{n} was found at {found}");
            }

            return true;
        }))];

        await Task.WhenAll(writers);
    }

    [Fact]
    public void Lookups_and_updates_do_not_allocate()
    {
        var table = Table(size: 10_000);
        var s1 = table.GetOrAddServerId("s1");
        byte[][] keys = [.. Enumerable.Range(0, 1000).Select(i => Key($"10.0.{i / 256}.{i % 256}"))];
        foreach (var key in keys)
            table.Put(key, s1, Now);

        Allocations.AssertNone(() =>
        {
            foreach (var key in keys)
            {
                _ = table.Find(key, Now, out _);
                table.Put(key, s1, Now + 3_000_000);
            }
        });
    }

    private static StickTable Table(int size = 1000, int seconds = 3600) =>
        new(new StickSettings(StickKey.Source, "", size, TimeSpan.FromSeconds(seconds)));

    private static byte[] Key(string address)
    {
        var key = new byte[StickKeyCodec.AddressLength];
        StickKeyCodec.WriteAddress(IPAddress.Parse(address).GetAddressBytes(), key);
        return key;
    }

    private static List<StickEntry> TakeChanges(StickTable table, long now)
    {
        var into = new List<StickEntry>();
        table.TakeChanges("app", int.MaxValue, now, into);
        return into;
    }

    private static List<StickEntry> All(StickTable table, long now)
    {
        var into = new List<StickEntry>();
        Assert.Equal(-1, table.Read("app", 0, int.MaxValue, now, into));
        return into;
    }
}
