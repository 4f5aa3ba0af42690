using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Stick;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Stick;

/// <summary>Sessions of mode tcp with a stick table.</summary>
public sealed class StickTests
{
    private static readonly StickSettings Hour = new(StickKey.Source, "", 1000, TimeSpan.FromHours(1));

    [Fact]
    public void Client_sticks_to_its_server_and_is_reassigned_when_the_server_is_removed()
    {
        using var plane = new ProxyFixture(loops: 2);
        Socket[] listeners = [plane.Listen(), plane.Listen(), plane.Listen()];
        var pool = Pool(0, listeners) with { Balancing = new() { Stick = Hour } };
        plane.Plane.ReplacePool(pool);

        ConnectInTurn(plane, 6);
        var first = Assert.Single(plane.Plane.ReadCounters().Servers, server => server.Total > 0);
        Assert.Equal(6, first.Total);

        plane.Plane.ReplacePool(pool with { Servers = [.. pool.Servers.Where(server => server.Name != first.Server)] });
        ConnectInTurn(plane, 3);
        Assert.Equal([0, 3, 6], plane.Plane.ReadCounters().Servers.Select(server => server.Total).Order());

        plane.Plane.ReplacePool(pool);
        ConnectInTurn(plane, 3);
        Assert.Equal([0, 6, 6], plane.Plane.ReadCounters().Servers.Select(server => server.Total).Order());
    }

    [Fact]
    public void Draining_server_keeps_its_clients()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        var pool = Pool(0, listeners) with { Balancing = new() { Stick = Hour } };
        plane.Plane.ReplacePool(pool);
        using var client = plane.Connect();
        using var server = Accept(listeners[0]);

        plane.Plane.ReplacePool(pool with { Servers = [pool.Servers[1]], BoundOnly = [pool.Servers[0]] });

        using var again = plane.Connect();
        using var serverAgain = Accept(listeners[0]);
    }

    [Fact]
    public void Sticky_client_is_reassigned_when_its_server_refuses_the_connection()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        var pool = Pool(0, listeners) with { Balancing = new() { Stick = Hour } };
        plane.Plane.ReplacePool(pool);
        plane.Plane.MergeStickEntries([new StickEntry("app", "127.0.0.1", "s1", StickTable.UnixNow)]);
        listeners[0].Dispose();

        using var client = plane.Connect();
        using var server = Accept(listeners[1]);

        WaitUntil(() => plane.Plane.ReadStickEntries("app", StickCursor.Start, 100).Entries.Single().Server == "s2", "the entry");
        Assert.Equal("s2", Assert.Single(plane.Plane.TakeStickChanges(100)).Server);
    }

    [Fact]
    public void Entry_from_a_peer_is_merged_and_used_only_once_its_stick_table_exists()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        var entry = new StickEntry("app", "127.0.0.1", "s2", StickTable.UnixNow);
        Assert.Equal(entry, Assert.Single(plane.Plane.MergeStickEntries([entry])));

        plane.Plane.ReplacePool(Pool(0, listeners) with { Balancing = new() { Stick = Hour } });
        Assert.Empty(plane.Plane.MergeStickEntries([entry]));

        for (var i = 0; i < 3; i++)
        {
            using var client = plane.Connect();
            using var server = Accept(listeners[1]);
        }

        Assert.Empty(plane.Plane.TakeStickChanges(100));
        Assert.Equal([entry], plane.Plane.ReadStickEntries(null, StickCursor.Start, 100).Entries);
    }

    [Fact]
    public void Resizing_a_stick_table_keeps_its_entries_but_changing_its_key_clears_them()
    {
        using var plane = new ProxyFixture(loops: 1);
        var pool = Pool(0, plane.Listen()) with { Balancing = new() { Stick = Hour } };
        plane.Plane.ReplacePool(pool);
        plane.Plane.MergeStickEntries([new StickEntry("app", "192.0.2.1", "s1", StickTable.UnixNow)]);

        plane.Plane.ReplacePool(pool with { Balancing = new() { Stick = Hour with { Size = 5000 } } });
        Assert.Equal((5000, 1), (plane.Plane.ListStickTables().Single().Settings.Size, plane.Plane.ListStickTables().Single().Used));
        plane.Plane.ReplacePool(pool with { Balancing = new() { Stick = Hour with { On = StickKey.Cookie, Name = "ID" } } });
        Assert.Equal(0, Assert.Single(plane.Plane.ListStickTables()).Used);
        plane.Plane.ReplacePool(pool with { Balancing = new() { Stick = null } });
        Assert.Empty(plane.Plane.ListStickTables());
    }

    [Fact]
    public void Paged_read_spans_several_tables()
    {
        using var plane = new ProxyFixture(loops: 1);
        var listener = plane.Listen();
        foreach (var backend in new[] { "app", "mail", "shop" })
            plane.Plane.ReplacePool(Pool(0, listener) with { Name = backend, Balancing = new() { Stick = Hour } });
        StickEntry[] entries =
        [
            .. Enumerable.Range(0, 300)
                .Select(i => new StickEntry(new[] { "app", "mail", "shop" }[i % 3], $"10.0.{i / 100}.{i % 100}", "s1", StickTable.UnixNow)),
        ];
        plane.Plane.MergeStickEntries(entries);

        var read = new List<StickEntry>();
        for (var cursor = StickCursor.Start; cursor is not null;)
        {
            var page = plane.Plane.ReadStickEntries(null, cursor, 20);
            Assert.InRange(page.Entries.Count, 0, 20);
            read.AddRange(page.Entries);
            cursor = page.Next;
        }

        Assert.Equal(entries.Length, read.Count);
        Assert.Equal(entries.ToHashSet(), [.. read]);
        Assert.Equal(100, plane.Plane.ReadStickEntries("mail", StickCursor.Start, 1000).Entries.Count);
    }

    private static void ConnectInTurn(ProxyFixture plane, int sessions)
    {
        var before = plane.Plane.ReadCounters().Servers.Sum(server => server.Total);
        for (var i = 1; i <= sessions; i++)
        {
            using var client = plane.Connect();
            WaitUntil(() => plane.Plane.ReadCounters().Servers.Sum(server => server.Total) == before + i, "the session");
        }
    }
}
