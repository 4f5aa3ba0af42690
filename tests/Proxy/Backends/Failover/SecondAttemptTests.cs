using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

public sealed class SecondAttemptTests
{
    [Theory]
    [InlineData(502)]
    [InlineData(503)]
    [InlineData(ScriptedServer.Close)]
    public void Failed_get_is_served_by_another_server_and_logged(int status)
    {
        using var site = new FailoverSite();
        site.S1.Script = _ => status;

        Assert.Equal("200 s2", site.Fetch("GET /a"));
        Assert.EndsWith("s2 s1:errors", site.Proxy.NextLogLine());
        Assert.Equal((1, 1), (site.Counters.Saved, site.Counters.Redispatches));
    }

    [Theory]
    [InlineData("POST /a", 503, "503")]
    [InlineData("POST /a", ScriptedServer.Close, "502")]
    [InlineData("PUT /a", 502, "502")]
    [InlineData("DELETE /a", 503, "503")]
    [InlineData("GET /a", 500, "500")]
    [InlineData("GET /a", 504, "504")]
    [InlineData("GET /a", 404, "404")]
    public void Unsafe_methods_and_other_statuses_are_not_repeated(string request, int status, string expected)
    {
        using var site = new FailoverSite();
        site.S1.Script = _ => status;

        Assert.StartsWith(expected, site.Fetch(request));
        Assert.Equal(1, site.Count(request));
    }

    [Theory]
    [InlineData("POST /order")]
    [InlineData("PUT /order")]
    [InlineData("DELETE /order")]
    public void Write_that_is_lost_on_a_reused_connection_gets_502_and_runs_once(string request)
    {
        using var site = new FailoverSite();
        _ = new LoopClock(site.Proxy);
        site.S1.Script = received => received == request ? ScriptedServer.Close : 200;
        var client = site.Send("GET /");
        FailoverSite.Read(client);
        client.SendText($"{request} HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
        Assert.Equal((1, 1), (site.Count(request), site.S1.Connections));
    }

    [Theory]
    [InlineData("GET", 1)]
    [InlineData("POST", 2)]
    public void Write_avoids_a_connection_that_the_server_may_be_about_to_close(string method, int connections)
    {
        using var site = new FailoverSite();
        var clock = new LoopClock(site.Proxy);
        var client = site.Send("GET /");
        FailoverSite.Read(client);
        clock.Advance(1000);
        client.SendText($"{method} / HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.Equal(("200 s1", connections), (FailoverSite.Read(client), site.S1.Connections));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 3)]
    [InlineData(false, 3)]
    public void Request_that_crashes_its_server_reaches_at_most_two(bool usesFailover, int servers)
    {
        using var site = new FailoverSite(servers, pool => usesFailover ? pool : pool with { Balancing = new() });
        site.WarmUp();
        // Leaves an idle connection. The warm-up ends with a reload, which closes its own.
        site.Fetch("GET /");
        foreach (var server in site.Servers)
        {
            server.Script = _ =>
            {
                if (servers > 1)
                    server.StopListening();
                return ScriptedServer.Close;
            };
        }

        Assert.StartsWith("502", site.Fetch("GET /crash"));
        Assert.Equal(2, site.Count("GET /crash"));
    }

    [Theory]
    [InlineData(0, "200", 2)]
    [InlineData(300, "502", 1)]
    public void Get_is_sent_again_only_if_the_reused_connection_closes_immediately(int milliseconds, string status, int runs)
    {
        using var site = new FailoverSite(servers: 1);
        var clock = new LoopClock(site.Proxy);
        site.S1.Script = request => request == "GET /job" && site.S1.Count(request) == 1 ? Work() : 200;
        var client = site.Send("GET /");
        FailoverSite.Read(client);
        client.SendText("GET /job HTTP/1.1\r\nHost: a\r\n\r\n");
        site.S1.Await("GET /job");

        clock.Advance(milliseconds);
        site.S1.Release();
        // The new connection has to settle.
        ProxyFixture.WaitUntil(() => site.S1.Connections > 1 || client.Available > 0, "the reaction to the close");
        clock.Advance(400);

        Assert.StartsWith(status, FailoverSite.Read(client));
        Assert.Equal(runs, site.Count("GET /job"));

        int Work()
        {
            site.S1.Hang();
            return ScriptedServer.Close;
        }
    }

    [Fact]
    public void Suspect_gets_no_posts_on_any_loop_and_returns_through_trials()
    {
        using var site = new FailoverSite(loops: 4);
        site.WarmUp();
        site.S1.Script = _ => 503;
        for (var i = 0; i < 3; i++)
            Assert.Equal("200 s2", site.Fetch("GET /"));
        Assert.Equal(ServerFault.Errors, site.Counters.Suspicion);
        for (var i = 0; i < 10; i++)
            Assert.Equal(("200 s2", "200 s2"), (site.Fetch("GET /"), site.Fetch("POST /")));

        site.S1.Script = _ => 200;
        ProxyFixture.WaitUntil(
            () =>
            {
                Thread.Sleep(50);
                return site.Fetch("GET /") == "200 s1" && site.Counters.Suspicion is null;
            },
            "the return of s1");
        Assert.Equal("200 s1", site.Fetch("POST /"));
    }

    [Fact]
    public void Suspect_is_used_when_it_is_the_last_server()
    {
        using var site = new FailoverSite();
        site.WarmUp();
        site.S1.Script = request => request == "GET /" ? 503 : 200;
        for (var i = 0; i < 3; i++)
            site.Fetch("GET /");
        Assert.Equal(ServerFault.Errors, site.Counters.Suspicion);

        site.Use(site.Pool with { Servers = [site.Pool.Servers[0]], BoundOnly = [site.Pool.Servers[1]] });
        Assert.Equal("200 s1", site.Fetch("POST /order"));
        Assert.Equal("503 s1", site.Fetch("GET /"));
    }

    [Fact]
    public void Broken_url_gets_few_second_attempts_and_condemns_no_server()
    {
        using var site = new FailoverSite();
        site.WarmUp("GET /index.php?page=home");
        site.S1.Script = site.S2.Script = _ => 503;
        for (var i = 0; i < 60; i++)
            Assert.StartsWith("503", site.Fetch("GET /index.php?page=broken"));

        Assert.InRange(site.Count("GET /index.php?page=broken"), 61, 75);
        Assert.Equal(0, site.Counters.Suspicions);
    }

    [Fact]
    public void Sticky_client_gets_the_error_of_its_own_server()
    {
        using var site = new FailoverSite(configure: pool => pool with { Http = new() { Cookie = new CookieSettings("S") } });
        site.S1.Script = _ => 503;

        Assert.Equal("503 s1", site.Fetch("GET /", "Cookie: S=s1\r\n"));
        Assert.Empty(site.S2.Received);
    }

    [Fact]
    public void Retry_on_replaces_the_second_attempt()
    {
        using var site = new FailoverSite(3, pool => pool with
        {
            Balancing = new() { Failover = new(RetriesConnections: true, RepeatsRequests: false) },
            Http = new() { RetryStatuses = [404] },
        });
        site.S1.Script = site.S2.Script = request => request == "GET /missing" ? 404 : 503;

        Assert.Equal("503 s1", site.Fetch("GET /"));
        Assert.Equal("200 s3", site.Fetch("GET /missing"));
    }

    [Fact]
    public void Healthy_requests_allocate_nothing()
    {
        using var site = new FailoverSite(configure: pool => pool with { Balance = BalanceAlgorithm.RoundRobin });
        var client = site.Send("GET /");
        FailoverSite.Read(client);
        var totals = new List<long>();
        for (var round = 0; round < 8; round++)
        {
            for (var i = 0; i < 20; i++)
            {
                client.SendText($"GET /user/{i}?tab={round} HTTP/1.1\r\nHost: a\r\n\r\n");
                FailoverSite.Read(client);
            }

            site.Proxy.Plane.RunOnEveryLoop((_, _) => totals.Add(GC.GetAllocatedBytesForCurrentThread()));
        }

        // A garbage collection caused by another test counts as an allocation, so one clean round is enough.
        Assert.Contains(totals.Zip(totals.Skip(1)), pair => pair.First == pair.Second);
    }
}
