using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Tests.Cache;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

public sealed class HeldRequestTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Request_waits_for_the_only_server_to_restart(bool isHttp)
    {
        using var site = new FailoverSite(1, isHttp: isHttp);
        site.S1.StopListening();
        var client = site.Send("POST /order");
        // More attempts than the default of retries allows.
        ProxyFixture.WaitUntil(() => site.Counters.ConnectErrors > 5, "several attempts");
        Assert.Equal(ServerFault.Unreachable, site.Counters.Suspicion);
        site.S1.Start();

        Assert.Equal("200 s1", FailoverSite.Read(client));
        Assert.Equal((1, null), (site.Counters.Saved, site.Counters.Suspicion));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Held_request_ends_when_its_client_closes(bool isBodySeparate)
    {
        using var site = new FailoverSite(1);
        site.S1.StopListening();
        var client = site.Send("POST /order", $"Content-Length: {(isBodySeparate ? 3 : 0)}\r\n");
        ProxyFixture.WaitUntil(() => site.Counters.ConnectErrors > 0, "an attempt");
        if (isBodySeparate)
            client.SendText("a=1");
        client.Shutdown(SocketShutdown.Send);
        site.S1.Start();

        Assert.StartsWith("503", FailoverSite.Read(client));
        Assert.Equal("200 s1", site.Fetch("GET /"));
        Assert.Equal(0, site.Count("POST /order"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Held_upload_that_hides_the_close_is_completed_only_if_its_client_stays(bool stays)
    {
        const int length = 300_000;
        using var site = new FailoverSite(1, pool => pool with { Servers = [], AwaitsRestart = true });
        var clock = new LoopClock(site.Proxy);
        var client = site.Send("POST /upload", $"Content-Length: {length}\r\n");
        client.SendText(new string('#', length));
        if (!stays)
            client.Dispose();
        clock.Advance(500);
        var listener = site.Proxy.Listen();
        site.Use(site.Pool with { Servers = ProxyFixture.Pool(0, listener).Servers });
        clock.Advance(500);

        using var server = ProxyFixture.Accept(listener);
        var buffer = new byte[length];
        var received = 0;
        while (received < length && server.Receive(buffer, SocketFlags.None, out _) is > 0 and var count)
            received += buffer.AsSpan(0, count).Count((byte)'#');
        Assert.Equal(stays, received == length);
    }

    [Fact]
    public void Queued_request_with_an_unread_body_ends_when_its_client_leaves()
    {
        using var site = new FailoverSite(1, pool => pool with
        {
            Servers = [pool.Servers[0] with { MaxConnections = 1 }],
            Http = new() { Route = new RouteSettings(RouteTarget.Servers) },
        });
        var clock = new LoopClock(site.Proxy);
        site.S1.Script = _ => site.S1.Hang();
        site.Send("GET /report");
        site.S1.Await("GET /report");
        var client = site.Send("POST /order", "Content-Length: 3\r\n");
        clock.Advance(2000);
        client.SendText("a=1");
        client.Dispose();

        ProxyFixture.WaitUntil(() => site.Proxy.OutcomeCount(SessionOutcome.ClientReset) == 1, "the end of the request");
    }

    [Fact]
    public void Requests_wait_for_a_server_that_accepts_and_closes()
    {
        using var site = new FailoverSite(1);
        var clock = new LoopClock(site.Proxy);
        site.S1.DropsConnections = true;
        var get = site.Send("GET /");
        ProxyFixture.WaitUntil(() => site.Counters.ConnectErrors > 0, "a close that counts as a refusal");
        clock.Advance(100);
        var post = site.Send("POST /order");
        ProxyFixture.WaitUntil(() => site.Counters.ConnectErrors > 1, "the attempt of the POST");
        site.S1.DropsConnections = false;
        clock.Advance(1000);

        Assert.Equal(("200 s1", "200 s1"), (FailoverSite.Read(get), FailoverSite.Read(post)));
    }

    [Fact]
    public void Server_that_is_still_down_by_its_check_is_tried()
    {
        using var site = new FailoverSite(configure: pool =>
            pool with { Servers = [pool.Servers[0]], Restarting = [pool.Servers[1]], AwaitsRestart = true });
        Assert.Equal("200 s1", site.Fetch("GET /", "Connection: close\r\n"));
        site.S1.Dispose();
        Assert.Equal("200 s2", site.Fetch("GET /"));
    }

    [Fact]
    public void Request_waits_for_the_next_pool_and_never_uses_a_draining_server()
    {
        using var site = new FailoverSite(configure: pool =>
            pool with { Servers = [], BoundOnly = [pool.Servers[1]], AwaitsRestart = true });
        var client = site.Send("GET /");
        Assert.False(client.Poll(TimeSpan.FromMilliseconds(600), SelectMode.SelectRead));
        site.Use(site.Pool with { Servers = [new PoolServer("s1", site.S1.Endpoint, 100)] });

        Assert.Equal("200 s1", FailoverSite.Read(client));
        Assert.Empty(site.S2.Received);
    }

    [Fact]
    public void Backend_in_maintenance_fails_without_holding()
    {
        using var site = new FailoverSite(1);
        site.Use(site.Pool with { Servers = [] });
        var client = site.Send("GET /");

        Assert.True(client.Poll(TimeSpan.FromSeconds(8), SelectMode.SelectRead), "the request was held");
        Assert.StartsWith("503", FailoverSite.Read(client));
    }

    [Fact]
    public void Requests_fail_once_the_outage_is_ten_seconds_old()
    {
        using var site = new FailoverSite(1);
        site.S1.StopListening();
        site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Backends.Get("app").FailoverPolicy!.Outage.Observe(loop.Now - 10_000));

        Assert.StartsWith("503", site.Fetch("GET /"));
        Assert.Equal(1, site.Counters.ConnectErrors);
    }

    [Fact]
    public void Requests_are_not_held_while_memory_is_short()
    {
        using var site = new FailoverSite(1);
        site.S1.StopListening();
        var bytes = site.Proxy.Plane.ReadResources().MemoryBudget / 5 * 4;
        site.Proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.Budget.AddMemory(bytes));

        Assert.StartsWith("503", site.Fetch("GET /"));
        Assert.Equal(1, site.Counters.ConnectErrors);
    }

    [Fact]
    public void Backup_comes_before_holding_but_gives_no_second_opinion()
    {
        using var site = new FailoverSite(configure: pool =>
            pool with { Servers = [pool.Servers[0]], BoundOnly = [pool.Servers[1] with { Backup = true, IsSpare = true }] });
        site.S1.Script = _ => 503;
        Assert.Equal("503 s1", site.Fetch("GET /"));

        site.S1.Dispose();
        Assert.Equal("200 s2", site.Fetch("POST /"));
    }

    [Theory]
    [InlineData(true, "200 s2")]
    [InlineData(false, "200 s3")]
    public void Tcp_session_waits_for_the_checks_before_it_uses_a_backup(bool isMail, string response)
    {
        using var site = new FailoverSite(servers: 3, isHttp: false);
        var servers = site.Pool.Servers;
        site.Use(site.Pool with
        {
            Servers = [servers[0]],
            BoundOnly = [servers[1] with { Backup = true, IsSpare = true }],
            HasIndependentSessions = isMail,
        });
        site.S1.Dispose();
        var client = site.Send("GET /");
        Poll.Until(() => site.Counters.Retries > 0 || client.Available > 0, TimeSpan.FromSeconds(30), "s1 has refused");

        site.Use(site.Pool with { Servers = [servers[2]] });

        Assert.Equal(response, FailoverSite.Read(client));
    }

    [Fact]
    public void Stale_page_comes_before_holding()
    {
        using var cache = new CacheFixture();
        cache.Use(cache.Pool with { Balancing = new() { Failover = new(RetriesConnections: true, RepeatsRequests: true) } });
        using var first = cache.Proxy.Connect();
        first.SendText("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = ProxyFixture.Accept(cache.Listener);
        Message.Read(server);
        server.SendText("HTTP/1.1 200 OK\r\nETag: \"1\"\r\nAge: 70\r\nCache-Control: max-age=60\r\nContent-Length: 3\r\n\r\nold");
        Message.Read(first);
        cache.Listener.Dispose();

        first.SendText("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.Equal("200 old", FailoverSite.Read(first));
        Assert.Equal(1, cache.Proxy.Server("s1").ConnectErrors);
    }

    [Fact]
    public void Maintenance_page_comes_before_holding()
    {
        var page = "HTTP/1.1 503 Soon\r\nContent-Length: 4\r\n\r\nsoon"u8.ToArray();
        using var site = new FailoverSite(1, pool => pool with
        {
            Servers = [],
            Restarting = pool.Servers,
            AwaitsRestart = true,
            Http = new() { ErrorFiles = ImmutableDictionary<int, ImmutableArray<byte>>.Empty.Add(503, [.. page]) },
        });

        Assert.Equal("503 soon", site.Fetch("GET /"));
        Assert.Empty(site.S1.Received);
    }

    [Fact]
    public void Explicit_retries_replace_holding()
    {
        using var site = new FailoverSite(1, pool =>
            pool with { Balancing = new() { Retries = 0, Failover = new(RetriesConnections: false, RepeatsRequests: false) } });
        site.S1.StopListening();

        Assert.StartsWith("503", site.Fetch("GET /"));
        Assert.Equal(1, site.Counters.ConnectErrors);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Connection_that_does_not_open_is_given_up_long_before_its_timeout(bool isHttp)
    {
        using var full = new FullServer();
        using var site = new FailoverSite(isHttp: isHttp, configure: pool => pool with
        {
            Servers = [new PoolServer("s1", full.Endpoint, 100), pool.Servers[1]],
            Timeouts = new(Connect: TimeSpan.FromHours(1), Server: default, Tunnel: default),
        });

        Assert.Equal("200 s2", site.Fetch("POST /"));
        Assert.Equal(ServerFault.Unreachable, site.Counters.Suspicion);
    }
}
