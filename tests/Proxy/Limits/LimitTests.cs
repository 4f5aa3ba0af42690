using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Limits;

/// <summary>Tests how clients that exceed a frontend's limits are handled.</summary>
public sealed class LimitTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly LimitKey Source = new(StickKey.Source);
    private static readonly LimitAction Reject = new LimitAction.Reject();
    private static readonly LimitAction Deny = new LimitAction.Deny(429);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Client_that_connects_too_often_is_reset(bool isHttp)
    {
        using var plane = With(isHttp, new LimitSettings("l", Source, LimitCount.Connections, 2, Hour, Reject));
        plane.UseServers(plane.Listen());
        for (var i = 0; i < 2; i++)
            plane.Connect().Dispose();
        WaitUntil(() => plane.Www.Total == 2, "two to have come");

        using var third = plane.Connect();

        third.ExpectReset();
        WaitUntil(() => plane.Www.Denied == 1, "the count");
        Assert.Equal(1, plane.Plane.Limits.ReadLimits().Single().Refused);
    }

    [Fact]
    public void Client_over_the_connection_limit_is_accepted_after_one_closes()
    {
        using var plane = With(false, new LimitSettings("l", Source, LimitCount.OpenConnections, 2, default, Reject));
        using var listener = plane.Listen();
        TwoConnectionLimit.AssertEnforced(plane, listener, "hello");
    }

    [Fact]
    public void Limits_of_a_removed_frontend_are_dropped()
    {
        using var plane = With(false, new LimitSettings("l", Source, LimitCount.OpenConnections, 2, default, Reject));
        plane.Plane.Limits.RetainFrontends([plane.Frontend.Name]);
        Assert.Single(plane.Plane.Limits.ReadLimits());

        plane.Plane.Limits.RetainFrontends([]);

        Assert.Empty(plane.Plane.Limits.ReadLimits());
    }

    [Fact]
    public void Request_above_the_limit_is_denied_with_Retry_After()
    {
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.Requests, 1, TimeSpan.FromSeconds(90), Deny));
        plane.CompleteRequest();
        using var client = plane.Connect();

        client.SendText(HttpProxyFixture.Get);

        var response = client.ReceiveToEnd();
        Assert.StartsWith("HTTP/1.1 429 Too Many Requests\r\nRetry-After: 90\r\nContent-Length: ", response);
        Assert.Contains(" 429 ", plane.AssertOutcome(SessionOutcome.BadRequest, "PR"));
    }

    [Fact]
    public void Request_on_a_connection_above_the_connection_limit_gets_429()
    {
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.OpenConnections, 1, default, Deny));
        (var first, var server) = plane.CompleteRequest();
        using var second = plane.Connect();

        second.SendText(HttpProxyFixture.Get);

        Assert.StartsWith("HTTP/1.1 429 ", second.ReceiveToEnd());
        first.SendText(HttpProxyFixture.Get);
        server.Expect(HttpProxyFixture.Get);
    }

    [Fact]
    public void Requests_are_counted_by_the_value_of_a_header()
    {
        using var plane = WithHttp(new LimitSettings("l", new LimitKey(StickKey.Header, "X-Key"), LimitCount.Requests, 1, Hour, Deny));
        string Get(string key) => $"GET / HTTP/1.1\r\nHost: a\r\nX-Key: {key}\r\n\r\n";
        foreach (var key in new[] { "ann-secret", "bob" })
            plane.StartRequest(Get(key));

        using var client = plane.Connect();
        client.SendText(Get("ann-secret"));

        Assert.StartsWith("HTTP/1.1 429 ", client.ReceiveToEnd());
        Assert.Equal("X-Key ann-secr…", Assert.Single(plane.Plane.Limits.TakeHits(10)).Source);
    }

    [Fact]
    public void Forged_X_Forwarded_For_prefix_does_not_bypass_a_limit()
    {
        using var plane =
            WithHttp(new LimitSettings("l", new LimitKey(StickKey.Header, "X-Forwarded-For"), LimitCount.Requests, 1, Hour, Deny));
        string Get(string forged) => $"GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: {forged}, 192.0.2.9\r\n\r\n";
        plane.StartRequest(Get("10.0.0.1"));

        using var client = plane.Connect();
        client.SendText(Get("10.0.0.2"));

        Assert.StartsWith("HTTP/1.1 429 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Error_rate_limit_counts_error_responses_but_not_its_own_429_responses()
    {
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.Errors, 0, Hour, Deny));
        (var client, var server) = plane.StartRequest();
        server.SendText("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
        client.Expect("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
        plane.NextLogLine();
        for (var i = 0; i < 3; i++)
        {
            using var again = plane.Connect();
            again.SendText(HttpProxyFixture.Get);
            Assert.StartsWith("HTTP/1.1 429 ", again.ReceiveToEnd());
        }

        // Only one error has been counted.
        plane.Plane.OpenFrontend(plane.Frontend with { Limits = [new LimitSettings("l", Source, LimitCount.Errors, 1, Hour, Deny)] });
        using var last = plane.Connect();
        last.SendText(HttpProxyFixture.Get);
        server.Expect(HttpProxyFixture.Get);
    }

    [Fact]
    public void Client_over_the_download_limit_is_rejected()
    {
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.BytesOut, 10, Hour, Reject));
        plane.CompleteRequest();

        using var client = plane.Connect();

        client.ExpectReset();
    }

    [Fact]
    public void Tarpitted_request_is_denied_after_the_delay_and_reaches_no_server()
    {
        using var plane =
            WithHttp(new LimitSettings("l", Source, LimitCount.Requests, 0, Hour, new LimitAction.Tarpit(TimeSpan.FromMilliseconds(300))));
        using var client = plane.Connect();
        var began = TimeProvider.System.GetTimestamp();

        client.SendText(HttpProxyFixture.Get);

        Assert.StartsWith("HTTP/1.1 429 ", client.ReceiveToEnd());
        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMilliseconds(250), "it did not wait");
        Assert.False(plane.Listeners[0].Poll(0, System.Net.Sockets.SelectMode.SelectRead));
    }

    [Fact]
    public void Tarpitted_client_that_disconnects_releases_its_slot()
    {
        using var plane =
            WithHttp(new LimitSettings("l", Source, LimitCount.Requests, 0, Hour, new LimitAction.Tarpit(TimeSpan.FromMinutes(1))));
        var client = plane.Connect();
        client.SendText(HttpProxyFixture.Get);
        WaitUntil(() => plane.Plane.Limits.ReadLimits().Single().Refused == 1, "the refusal");

        client.Dispose();

        WaitUntil(() => plane.Www.Sessions == 0, "the end");
    }

    [Fact]
    public void Tarpitted_connection_is_reset_after_the_delay()
    {
        using var plane = With(
            false, new LimitSettings("l", Source, LimitCount.Connections, 0, Hour, new LimitAction.Tarpit(TimeSpan.FromMilliseconds(300))));
        plane.UseServers(plane.Listen());
        var began = TimeProvider.System.GetTimestamp();
        using var client = plane.Connect();

        client.ExpectReset();

        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMilliseconds(250), "it did not wait");
    }

    [Fact]
    public void Tarpit_is_skipped_once_half_of_the_slots_are_in_use()
    {
        using var plane = new ProxyFixture(loops: 1, maxConnections: 2);
        plane.Plane.OpenFrontend(plane.Frontend with
        {
            Limits = [new LimitSettings("l", Source, LimitCount.Connections, 0, Hour, new LimitAction.Tarpit(TimeSpan.FromMinutes(1)))],
        });
        using var held = plane.Connect();
        WaitUntil(() => plane.Www.Sessions == 1, "the first to be held");

        using var next = plane.Connect();

        next.ExpectReset();
        WaitUntil(() => plane.Www.Sessions == 1, "the other to be gone");
    }

    [Fact]
    public void Limit_with_action_log_allows_all_requests_and_reports_the_client_once()
    {
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.Requests, 0, Hour, new LimitAction.Log()));
        (var client, var server) = plane.CompleteRequest();
        for (var i = 0; i < 3; i++)
        {
            client.SendText(HttpProxyFixture.Get);
            server.Expect(HttpProxyFixture.Get);
            server.SendText(HttpProxyFixture.Ok);
            client.Expect(HttpProxyFixture.Ok);
        }

        var hit = Assert.Single(plane.Plane.Limits.TakeHits(10));
        Assert.Equal(
            ("www", "l", IPNetwork.Parse("127.0.0.1/32"), "127.0.0.1"), (hit.Frontend, hit.Limit.Name, hit.Network!.Value, hit.Source));
        Assert.Equal(4, plane.Plane.Limits.ReadLimits().Single().Refused);
    }

    [Fact]
    public void Conditional_limit_applies_only_to_matching_requests()
    {
        var login = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Exact, ["/login"], false);
        using var plane = WithHttp(new LimitSettings("l", Source, LimitCount.Requests, 0, Hour, Deny) { When = login });
        plane.CompleteRequest();
        using var client = plane.Connect();

        client.SendText("GET /login HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 429 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Reload_keeps_the_counts()
    {
        var limit = new LimitSettings("l", Source, LimitCount.Connections, 2, Hour, Reject);
        using var plane = With(false, limit);
        plane.UseServers(plane.Listen());
        plane.Connect().Dispose();
        WaitUntil(() => plane.Www.Total == 1, "the first");

        plane.Plane.OpenFrontend(plane.Frontend with { Limits = [limit with { Max = 1 }] });

        using var second = plane.Connect();
        second.ExpectReset();
    }

    [Fact]
    public void Banned_client_is_reset_on_every_frontend_until_the_ban_ends()
    {
        using var plane = With(false);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.Guard.Bans.Set(new(IPNetwork.Parse("127.0.0.0/24"), long.MaxValue));
        using (var banned = plane.Connect())
            banned.ExpectReset();

        plane.Plane.Guard.Bans.Set(new(IPNetwork.Parse("127.0.0.0/24"), 0));

        using var client = plane.Connect();
        client.SendText("hello");
        Accept(listener).Expect("hello");
    }

    [Theory]
    [InlineData("127.0.0.0/24", null, true)]
    [InlineData("127.0.0.0/24", "www", true)]
    [InlineData("127.0.0.0/24", "other", false)]
    [InlineData("127.0.1.0/24", null, false)]
    public void Ban_resets_an_open_connection_unless_it_is_for_another_client_or_frontend(string network, string? limitOn, bool resets)
    {
        using var plane = With(false);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);
        var ban = new NetworkBan(IPNetwork.Parse(network), long.MaxValue);

        plane.Plane.SetBans(limitOn is null ? ban : ban with { ClosesAllUntil = 0, Frontends = [limitOn] });

        Assert.Equal(resets, plane.Plane.ListSessions(new SessionFilter(), 1).IsEmpty);
        if (resets)
            client.ExpectReset();
    }

    [Fact]
    public void Allow_listed_client_is_neither_banned_nor_rate_limited()
    {
        using var plane = With(false, new LimitSettings("l", Source, LimitCount.Connections, 0, Hour, Reject));
        using var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.Guard.Bans.Set(new(IPNetwork.Parse("127.0.0.1/32"), long.MaxValue));
        plane.Plane.Guard.ApplyLists(new ClientLists([IPNetwork.Parse("127.0.0.0/8")], [IPNetwork.Parse("127.0.0.1/32")]));
        using (var client = plane.Connect())
        {
            client.SendText("hello");
            Accept(listener).Expect("hello");
        }

        plane.Plane.Guard.ApplyLists(new ClientLists([], [IPNetwork.Parse("127.0.0.1/32")]));
        plane.Plane.Guard.Bans.Set(new(IPNetwork.Parse("127.0.0.1/32"), 0));

        using var banned = plane.Connect();
        banned.ExpectReset();
    }

    [Fact]
    public void Greeting_delay_resets_clients_that_send_too_early_and_serves_clients_that_wait()
    {
        using var plane = With(false);
        var clock = new LoopClock(plane);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        plane.Plane.OpenFrontend(plane.Frontend with { GreetingDelay = TimeSpan.FromMilliseconds(500) });
        using var waiting = plane.Connect();
        using var early = plane.Connect();
        early.SendText("EHLO junk");

        early.ExpectReset();
        clock.Advance(600);
        Accept(listener).SendText("220 ready");

        waiting.Expect("220 ready");
        Assert.Equal(1, plane.Www.Denied);
    }

    private static ProxyFixture With(bool isHttp, params LimitSettings[] limits)
    {
        var plane = new ProxyFixture(loops: 1, http: isHttp ? new HttpSettings() : null);
        plane.Plane.OpenFrontend(plane.Frontend with { Limits = [.. limits] });
        return plane;
    }

    private static HttpProxyFixture WithHttp(params LimitSettings[] limits)
    {
        var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with { Limits = [.. limits] });
        return plane;
    }
}
