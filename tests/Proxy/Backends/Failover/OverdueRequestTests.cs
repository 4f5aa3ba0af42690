using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Backends.Failover;

public sealed class OverdueRequestTests
{
    private const string Probe = "HEAD /";

    // Longer than a probe and its control take.
    private static readonly TimeSpan AfterProbe = TimeSpan.FromSeconds(1);

    [Fact]
    public void Gets_leave_a_frozen_server_and_a_sent_post_stays()
    {
        using var site = new FailoverSite();
        site.WarmUp("GET /?n=0");
        site.S1.Script = _ => site.S1.Hang();
        var post = site.Send("POST /order");
        site.S1.Await("POST /order");
        Thread.Sleep(20);

        Assert.Equal("200 s2", site.Fetch("GET /?n=1"));
        Assert.EndsWith("s2 s1:unresponsive", site.Proxy.NextLogLine());
        Assert.Equal(ServerFault.Unresponsive, site.Counters.Suspicion);
        Assert.Equal("200 s2", site.Fetch("POST /next"));
        Assert.Equal("shop.test", site.S1.Received.First(each => each.Head.StartsWith(Probe, StringComparison.Ordinal))["Host"]);

        site.S1.Release();
        Assert.Equal("200 s1", FailoverSite.Read(post));
        Assert.Equal(1, site.Count("POST /order"));
        Assert.Equal(ServerFault.Slow, site.Counters.Suspicion);
    }

    [Theory]
    [InlineData("GET /", "GET /oauth/callback?code=1")]
    [InlineData("GET /index.php?r=home", "GET /index.php?r=callback")]
    public void Slow_requests_on_a_quiet_healthy_server_run_once(string page, string callback)
    {
        using var site = new FailoverSite();
        site.WarmUp(page);
        site.S1.Script = request => request == Probe ? 200 : site.S1.Hang();
        var first = site.Send(callback);
        site.S1.Await(Probe);
        Thread.Sleep(AfterProbe);
        site.S1.Release();

        Assert.Equal("200 s1", FailoverSite.Read(first));
        Assert.Equal(1, site.Count(callback));
    }

    [Fact]
    public void Slow_request_that_occupies_the_only_worker_runs_once()
    {
        using var site = new FailoverSite();
        site.WarmUp("GET /index.php?r=home");
        site.S1.Script = _ => site.S1.Hang();
        var client = site.Send("GET /index.php?r=callback");
        ProxyFixture.WaitUntil(() => site.Counters.Suspicion == ServerFault.Unresponsive, "a failed probe");
        Thread.Sleep(300);
        site.S1.Release();

        Assert.Equal("200 s1", FailoverSite.Read(client));
        Assert.Equal(1, site.Count("GET /index.php?r=callback"));
    }

    [Fact]
    public void Probe_that_is_slow_on_every_server_is_no_evidence()
    {
        using var site = new FailoverSite();
        site.WarmUp();
        site.S1.Script = _ => site.S1.Hang();
        site.S2.Script = _ => site.S2.Hang();
        var client = site.Send("GET /");
        site.S2.Await(Probe);
        Thread.Sleep(AfterProbe);

        Assert.Equal(0, site.Counters.Suspicions);
        site.S1.Release();
        Assert.Equal("200 s1", FailoverSite.Read(client));
    }

    [Fact]
    public void Server_that_stops_gracefully_finishes_its_slow_request()
    {
        using var site = new FailoverSite();
        site.S1.Script = _ => site.S1.Hang();
        var client = site.Send("GET /report");
        site.S1.Await("GET /report");
        site.S1.StopListening();
        Thread.Sleep(2 * AfterProbe);
        site.S1.Release();

        Assert.Equal("200 s1", FailoverSite.Read(client));
        Assert.Equal(1, site.Count("GET /report"));
    }

    [Fact]
    public void Sticky_clients_in_the_queue_of_a_frozen_server_take_its_slot_in_turn()
    {
        const string cookie = "Cookie: S=s1\r\n";
        using var site = new FailoverSite(configure: pool => pool with
        {
            Servers = [pool.Servers[0] with { MaxConnections = 1 }, pool.Servers[1]],
            Balancing = new() { Failover = new(RetriesConnections: false, RepeatsRequests: true), QueueTimeout = ProxyFixture.TestTimeout },
            Http = new() { Cookie = new CookieSettings("S") },
        });
        site.S1.Script = _ => site.S1.Hang();
        var first = site.Send("POST /first", cookie);
        site.S1.Await("POST /first");
        var second = site.Send("POST /next", cookie);
        var third = site.Send("POST /next", cookie);
        ProxyFixture.WaitUntil(() => site.Counters is { Suspicion: ServerFault.Unresponsive, Waiting: 2 }, "a failed probe");

        first.Abort();
        site.S1.Await("POST /next");
        site.S1.Release();
        Assert.Equal(("200 s1", "200 s1"), (FailoverSite.Read(second), FailoverSite.Read(third)));
    }

    [Theory]
    [InlineData(true, "200 s1")]
    [InlineData(false, "200 s2")]
    public void Sticky_client_outlasts_a_pause_and_leaves_a_frozen_server(bool resumes, string expected)
    {
        const string cookie = "Cookie: S=s1\r\n";
        using var site = new FailoverSite(configure: pool => pool with { Http = new() { Cookie = new CookieSettings("S") } });
        site.WarmUp();
        site.S1.Script = _ => site.S1.Hang();
        var sent = site.Send("GET /", cookie);
        ProxyFixture.WaitUntil(() => site.Counters.Suspicion == ServerFault.Unresponsive, "a failed probe");
        var unsent = site.Send("POST /order", cookie);
        if (resumes)
            site.S1.Release();

        Assert.Equal((expected, expected), (FailoverSite.Read(sent), FailoverSite.Read(unsent)));
        Assert.Equal(1, site.Count("POST /order"));
    }
}
