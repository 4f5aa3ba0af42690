using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Frontends;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

public sealed class DataPlaneTests
{
    [Fact]
    public void Connections_are_balanced_round_robin()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen(), plane.Listen()];
        plane.UseServers(listeners);

        var clients = Enumerable.Range(0, 9).Select(_ => plane.Connect()).ToList();
        WaitUntil(() => plane.Plane.ReadCounters().Servers.Sum(each => each.Total) == 9, "nine connected sessions");

        Assert.Equal([3, 3, 3], plane.Plane.ReadCounters().Servers.Select(each => each.Sessions));
        Assert.Equal([3, 3, 3], plane.Plane.ReadCounters().Servers.Select(each => each.Total));
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public void Server_stats_snapshot_is_cached_until_a_server_gets_traffic()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var unused = plane.Plane.ReadCounters().Backends.Single().Servers;
        Assert.True(unused == plane.Plane.ReadCounters().Backends.Single().Servers);

        using var client = plane.Connect();

        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Servers is [{ Total: 1 }], "the session");
    }

    [Fact]
    public void Every_event_loop_accepts_connections()
    {
        using var plane = new ProxyFixture(loops: 4);
        using var listener = plane.Listen();
        plane.UseServers(listener);

        var clients = Enumerable.Range(0, 200).Select(_ => plane.Connect()).ToList();
        WaitUntil(() => plane.Www.Sessions == 200, "200 sessions");
        var relays = new int[4];
        plane.Plane.RunOnEveryLoop((loop, i) => relays[i] = loop.Frontends.TcpSessions.All.Count);

        Assert.All(relays, count => Assert.InRange(count, 1, 199));
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public void New_connections_use_the_new_pool_while_open_connections_keep_their_server()
    {
        using var plane = new ProxyFixture();
        using var before = plane.Listen();
        using var after = plane.Listen();
        plane.UseServers(before);
        using var first = plane.Connect();
        using var firstServer = Accept(before);

        plane.UseServers(after);
        using var second = plane.Connect();
        using var secondServer = Accept(after);
        second.SendText("new");
        secondServer.Expect("new");
        first.SendText("old");
        firstServer.Expect("old");

        plane.UseServers(Array.Empty<Socket>());
        using var third = plane.Connect();
        third.ExpectReset();
        first.SendText("still");
        firstServer.Expect("still");
    }

    [Fact]
    public void Killing_the_sessions_of_one_server_leaves_the_others()
    {
        using var plane = new ProxyFixture(loops: 1);
        Socket[] listeners = [plane.Listen(), plane.Listen()];
        plane.UseServers(listeners);
        using var first = plane.Connect();
        using var firstServer = Accept(listeners[0]);
        using var second = plane.Connect();
        using var secondServer = Accept(listeners[1]);

        plane.Plane.KillSessions(new SessionFilter(Backend: "app", Server: "s1"));
        first.ExpectReset();
        firstServer.ExpectReset();
        second.SendText("alive");
        secondServer.Expect("alive");

        plane.Plane.KillSessions(new SessionFilter(Backend: "other"));
        second.SendText("alive");
        secondServer.Expect("alive");

        plane.Plane.KillSessions(new SessionFilter(Backend: "app"));
        second.ExpectReset();
        Assert.Equal(2, plane.OutcomeCount(SessionOutcome.Killed));
    }

    [Fact]
    public void Sessions_are_listed_and_killed_by_number()
    {
        using var plane = new ProxyFixture(loops: 3);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var clients = Enumerable.Range(0, 10).Select(_ => plane.Connect()).ToList();
        var servers = Enumerable.Range(0, 10).Select(_ => Accept(listener)).ToList();
        WaitUntil(() => plane.Server("s1") is { Sessions: 10, Total: 10 }, "ten sessions");

        var sessions = plane.Plane.ListSessions(new SessionFilter(Backend: "app", Server: "s1"), 100);
        Assert.Equal(10, sessions.DistinctBy(session => session.Id).Count());
        Assert.Equal(clients.Select(PortOf).Order(), sessions.Select(session => session.Client.Port).Order());
        Assert.All(
            sessions,
            session =>
                Assert.Equal(("www", "app", "s1", SessionPhase.Data), (session.Frontend, session.Backend, session.Server, session.Phase)));
        Assert.Equal(4, plane.Plane.ListSessions(new SessionFilter(), 4).Length);

        var one = sessions.Single(session => session.Client.Port == PortOf(clients[3]));
        Assert.Equal(1, plane.Plane.KillSessions(new SessionFilter(Id: one.Id)));
        clients[3].ExpectReset();
        Assert.Equal(9, plane.Plane.ListSessions(new SessionFilter(), 100).Length);
        clients.ForEach(client => client.Dispose());
        servers.ForEach(server => server.Dispose());
    }

    [Fact]
    public void Connections_over_maxconn_wait_until_another_connection_closes()
    {
        using var plane = new ProxyFixture(loops: 2, maxConnections: 3);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var clients = Enumerable.Range(0, 8).Select(_ => plane.Connect()).ToList();
        var servers = Enumerable.Range(0, 3).Select(_ => Accept(listener)).ToList();

        // Longer than any pause of a listener, so a limit that leaks would show.
        Assert.False(listener.Poll(TimeSpan.FromMilliseconds(100), SelectMode.SelectRead));
        Assert.Equal(3, plane.Www.Sessions);
        for (var i = 0; i < 5; i++)
        {
            servers[i].Abort();
            servers.Add(Accept(listener));
            Assert.InRange(plane.Www.Sessions, 1, 3);
        }

        Assert.Equal(8, plane.Www.Total);
        clients.ForEach(client => client.Dispose());
        servers.ForEach(server => server.Dispose());
    }

    [Fact]
    public void Closing_a_frontend_frees_its_port_and_keeps_existing_sessions_open()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        plane.Plane.CloseFrontend("www");

        Assert.Equal(SocketError.ConnectionRefused, Assert.Throws<SocketException>(plane.Connect).SocketErrorCode);
        client.SendText("still open");
        server.Expect("still open");
        plane.Plane.OpenFrontend(plane.Frontend);
        using var again = plane.Connect();
        using var againServer = Accept(listener);
        WaitUntil(() => plane.Www is { Total: 2, Sessions: 2 }, "counters that go on");
    }

    [Fact]
    public async Task Queued_connections_are_served_when_a_frontend_closes()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var busy = new ManualResetEventSlim();
        using var holding = new ManualResetEventSlim();
        var hold = DedicatedThread.Run(() => plane.Plane.RunOnEveryLoop((_, _) =>
        {
            holding.Set();
            busy.Wait(TestTimeout);
        }));
        Assert.True(holding.Wait(TestTimeout));
        var clients = Enumerable.Range(0, 20).Select(_ => plane.Connect()).ToList();
        var close = DedicatedThread.Run(() => plane.Plane.CloseFrontend("www"));
        busy.Set();
        await Task.WhenAll(hold, close);

        foreach (var client in clients)
        {
            using var server = Accept(listener);
            server.SendText("served");
        }

        clients.ForEach(client => client.Expect("served"));
        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public void Reopening_a_frontend_updates_binds_and_backend()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        var other = FreePort();
        plane.Plane.ReplacePool(new ServerPool(
            "other", BalanceAlgorithm.RoundRobin, [new PoolServer("x", (IPEndPoint)listener.LocalEndPoint!, 1)]));

        plane.Plane.OpenFrontend(plane.Frontend with { Binds = [other], Backend = "other" });

        Assert.Throws<SocketException>(plane.Connect);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(other);
        using var server = Accept(listener);
        server.SendText("moved");
        client.Expect("moved");
    }

    [Fact]
    public void Disposing_resets_sessions_and_closes_listeners()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        plane.Plane.Dispose();

        client.ExpectReset();
        server.ExpectReset();
        Assert.Throws<SocketException>(plane.Connect);
        Assert.Equal(0, plane.Www.Sessions);
        Assert.Throws<ObjectDisposedException>(() => plane.Plane.OpenFrontend(plane.Frontend));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(65)]
    public void Constructor_rejects_an_event_loop_count_that_is_out_of_range(int loops) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new DataPlane(loops));

    private static int PortOf(Socket client) => ((IPEndPoint)client.LocalEndPoint!).Port;
}
