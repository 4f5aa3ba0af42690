using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Log;

/// <summary>Tests the access log line and the counters of each request.</summary>
public sealed class HttpLogTests
{
    [Fact]
    public void Successful_request_is_logged_with_HAProxy_fields()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        for (var i = 0; i < 2; i++)
        {
            if (i > 0)
                client.SendText("HEAD /x?y HTTP/1.1\r\nHost: a\r\n\r\n");
            server.ReceiveExactly(i == 0 ? Get.Length : 31);
            server.SendText(i == 0 ? Ok : "HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\n");
            client.ReceiveExactly(i == 0 ? Ok.Length : 45);
        }

        Assert.Matches(
            @"^127\.0\.0\.1:\d+ \[\d\d/\w{3}/\d{4}:\d\d:\d\d:\d\d\.\d{3}\] www app/s1 \d+/0/\d+/\d+/\d+ 200 40 - - ---- 1/1/0/0/0 0/0 "
            + @"""GET / HTTP/1\.1""$",
            plane.NextLogLine());
        Assert.Matches(@" www app/s1 \d+/0/0/\d+/\d+ 404 45 - - ---- 1/1/0/0/0 0/0 ""HEAD /x\?y HTTP/1\.1""$", plane.NextLogLine());
        Assert.Equal((2, 1, 1), (plane.Www.Requests, plane.Www.Answers[1], plane.Www.Answers[3]));
        var s1 = plane.Plane.ReadCounters().Servers[0];
        Assert.Equal(
            (2, 1, 1, 1, 1),
            (s1.Exchanges.Requests, s1.Exchanges.Answers[1], s1.Exchanges.Answers[3], s1.Exchanges.Connects, s1.Exchanges.Reuses));
        Assert.Equal<long>([0, 1, 0, 1, 0, 0], plane.Plane.ReadCounters().Backends[0].Exchanges.Answers);
    }

    [Fact]
    public void Captured_headers_are_in_braces_and_escaped()
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings
            {
                RequestCaptures = [new("Host", 8), new("X-None", 8), new("User-Agent", 4)],
                ResponseCaptures = [new("Server", 20)],
            });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a.test\r\nUser-Agent: 12{456\r\n\r\n");
        using var server = plane.Accept();
        server.SendText("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nServer: nginx \"1\"\r\n\r\n");

        Assert.EndsWith(" 1/1/0/0/0 0/0 {a.test||12#7B4} {nginx #221#22} \"GET / HTTP/1.1\"", plane.NextLogLine());
    }

    [Fact]
    public void Malformed_request_logs_BADREQ_and_PR()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("nonsense\r\n\r\n");

        Assert.Matches(@" www www/<NOSRV> -1/-1/-1/-1/\d+ 400 \d+ - - PR-- 1/1/0/0/0 0/0 ""<BADREQ>""$", plane.NextLogLine());
        Assert.Equal((1, 0), (plane.Www.BadRequests, plane.Www.Denied));
    }

    [Theory]
    [InlineData(false, 403, "PR--")]
    [InlineData(true, 200, "LR--")]
    public void Deny_rule_logs_termination_code_PR_and_return_rule_logs_LR(bool returns, int status, string code)
    {
        HttpAction action = returns ? new ReturnAction(200, "text/plain", "hi") : new DenyAction(403);
        using var plane = new HttpProxyFixture(new HttpSettings { Rules = [new HttpRule(null, action)] });
        using var client = plane.Connect();
        client.SendText(Get);

        Assert.Matches(
            $@" www www/<NOSRV> \d+/-1/-1/-1/\d+ {status} \d+ - - {code} 1/1/0/0/0 0/0 ""GET / HTTP/1\.1""$", plane.NextLogLine());
        Assert.Equal(returns ? (0, 1) : (1, 0), (plane.Www.Denied, plane.Www.Intercepted));
    }

    [Theory]
    [InlineData("", "--NI")]
    [InlineData("Cookie: SRV=s1\r\n", "--VN")]
    [InlineData("Cookie: SRV=gone\r\n", "--II")]
    public void Persistence_cookie_state_is_logged(string cookie, string code)
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { Cookie = new CookieSettings("SRV") });
        using var client = plane.Connect();
        client.SendText($"GET / HTTP/1.1\r\nHost: a\r\n{cookie}\r\n");
        using var server = plane.Accept();
        server.SendText(Ok);

        Assert.Contains($" - - {code} ", plane.NextLogLine());
    }

    [Theory]
    [InlineData(true, "--VR")]
    [InlineData(false, "--IP")]
    public void Prefixed_or_preserved_cookie_is_logged(bool isPrefix, string code)
    {
        var cookie = new CookieSettings("SRV") { Prefix = isPrefix, Preserve = !isPrefix };
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { Cookie = cookie });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nCookie: SRV=s1~7\r\n\r\n");
        using var server = plane.Accept();
        server.SendText("HTTP/1.1 204 No Content\r\nSet-Cookie: SRV=8\r\n\r\n");

        Assert.Contains($" - - {code} ", plane.NextLogLine());
    }

    [Fact]
    public void Monitor_uri_requests_are_neither_logged_nor_counted()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { MonitorUri = "/alive" });
        using var client = plane.Connect();
        client.SendText("GET /alive HTTP/1.1\r\nHost: a\r\n\r\n" + Get);
        using var server = plane.Accept();
        server.SendText(Ok);

        Assert.EndsWith("\"GET / HTTP/1.1\"", plane.NextLogLine());
        Assert.Equal(1, plane.Www.Requests);
    }

    [Fact]
    public void Request_and_response_bytes_are_counted_for_frontend_and_server()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Post);
        server.Expect(Post);
        server.SendText(Ok);
        client.Expect(Ok);
        plane.NextLogLine();

        (long, long) moved = (Get.Length + Post.Length, 2 * Ok.Length);
        Assert.Equal(moved, (plane.Www.BytesIn, plane.Www.BytesOut));
        Assert.Equal(moved, (plane.S1.BytesIn, plane.S1.BytesOut));
    }

    [Fact]
    public void Timing_statistics_report_the_average_and_the_maximum()
    {
        var cell = new CounterCell(ExchangeCounter.Count);
        for (var i = 1; i <= 4; i++)
            ExchangeCounter.AddTimes(cell, 0, -1, 0, i, 10 * i);

        var read = ExchangeCounters.FromCells([cell], 0);
        Assert.Equal<(long, long)>([(0, 0), (0, 0), (3, 4), (25, 40)], read.Times);
        for (var i = 0; i < 5000; i++)
            ExchangeCounter.AddTimes(cell, 0, 0, 0, 0, 7);
        Assert.Equal(7, ExchangeCounters.FromCells([cell], 0).Times[3].Average);
    }

    [Fact]
    public void Latency_histogram_uses_power_of_two_buckets()
    {
        var cell = new CounterCell(ExchangeCounter.Count);
        foreach (var responseTime in new[] { 0, 1, 2, 3, 4, 16383, 16384, 1_000_000 })
            ExchangeCounter.AddTimes(cell, 0, -1, 0, responseTime, responseTime);
        ExchangeCounter.AddTimes(cell, 0, 1, 1, 1, 100);
        ExchangeCounter.AddTimes(cell, 0, 1, 1, -1, 100);       // no response

        var read = ExchangeCounters.FromCells([cell], 0);
        Assert.Equal<long>([1, 1, 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2], read.Latencies);
        Assert.Equal(1_032_780, read.LatencyTotal);
    }

    [Fact]
    public void Resetting_peaks_keeps_the_totals()
    {
        using var plane = new HttpProxyFixture();
        using (var client = plane.Connect())
        {
            client.SendText(Get);
            using var server = plane.Accept();
            server.ReceiveExactly(Get.Length);
            Thread.Sleep(5);
            server.SendText(Ok);
            client.ReceiveExactly(Ok.Length);
            _ = plane.NextLogLine();
        }

        ProxyFixture.WaitUntil(() => plane.Www.Sessions == 0, "the client has gone");
        Assert.NotEqual((0, 0, 0), (plane.Www.PeakSessions, plane.S1.PeakSessions, plane.S1.Exchanges.Times[3].Longest));

        plane.Plane.ResetPeaks();

        Assert.Equal((0, 0, 0), (plane.Www.PeakSessions, plane.S1.PeakSessions, plane.S1.Exchanges.Times[3].Longest));
        Assert.Equal((1, 1, 1), (plane.Www.Total, plane.S1.Total, plane.S1.Exchanges.Requests));
    }
}
