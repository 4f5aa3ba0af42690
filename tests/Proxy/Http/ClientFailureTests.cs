using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests failing clients: response, log line and counters (docs/operations/troubleshooting.md, "Termination codes").</summary>
public sealed class ClientFailureTests
{
    private const string HalfAnUpload = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf";

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    private static readonly TrafficTimeouts QuickClient = new(TestTimeout, Short, TestTimeout);

    [Fact]
    public void Request_header_that_is_incomplete_at_the_request_timeout_gets_408()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { RequestTimeout = Short });
        var clock = new LoopClock(plane.Plane);
        var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHos");
        clock.Advance(2 * Short);

        Assert.StartsWith("HTTP/1.1 408 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Matches(
            @" www www/<NOSRV> -1/-1/-1/-1/\d+ 408 \d+ - - cR-- 1/1/0/0/0 0/0 ""<BADREQ>""$",
            plane.AssertOutcome(SessionOutcome.RequestTimeout, "cR"));
    }

    [Fact]
    public void Silent_client_is_closed_without_a_response()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { RequestTimeout = Short });
        var clock = new LoopClock(plane.Plane);
        var client = plane.Connect();
        clock.Advance(2 * Short);

        Assert.Equal("", client.ReceiveToEnd());
        plane.AssertOutcome(SessionOutcome.RequestTimeout);
        // It is not logged either: the next line belongs to the next client (HAProxy: option dontlognull).
        plane.CompleteRequest();
    }

    [Fact]
    public void Idle_client_is_closed_after_the_keep_alive_timeout()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { KeepAliveTimeout = Short });
        var clock = new LoopClock(plane.Plane);
        (var client, var server) = plane.StartRequest();
        server.SendText(Ok);
        clock.Advance(2 * Short);

        Assert.Equal(Ok, client.ReceiveToEnd());
        plane.AssertOutcome(SessionOutcome.ClientClosed, "--");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Client_abort_in_the_request_head_logs_CR(bool abort)
    {
        using var plane = new HttpProxyFixture();
        var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHos");
        WaitUntil(() => plane.Plane.ListSessions(new SessionFilter(), 1).Length == 1, "the session");
        End(client, abort);

        Assert.Matches(
            @" www www/<NOSRV> -1/-1/-1/-1/\d+ 400 0 - - CR-- 1/1/0/0/0 0/0 ""<BADREQ>""$",
            plane.AssertOutcome(SessionOutcome.ClientReset, "CR"));
    }

    [Fact]
    public void Client_abort_in_the_queue_logs_CQ()
    {
        using var plane = new HttpProxyFixture(maxConnections: 1);
        plane.StartRequest();
        var second = plane.Connect();
        second.SendText(Get);
        WaitUntil(() => plane.Waiting == 1, "the second to wait");
        second.Abort();

        Assert.Matches(
            @" app/<NOSRV> \d+/\d+/-1/-1/\d+ -1 0 - - CQ-- 2/2/\d/\d/0 0/1 ", plane.AssertOutcome(SessionOutcome.ClientReset, "CQ"));
        Assert.Equal(0, plane.Waiting);
    }

    [Fact]
    public void Client_abort_before_the_response_logs_CH()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        client.Abort();

        server.ExpectReset();
        Assert.Matches(@" www app/s1 \d+/0/\d+/-1/\d+ -1 0 - - CH-- ", plane.AssertOutcome(SessionOutcome.ClientReset, "CH"));
        Assert.Equal((1, 0), (plane.S1.Exchanges.ClientAborts, plane.S1.Exchanges.ServerAborts));
        Assert.Equal(1, plane.Www.Answers[5]);
    }

    [Fact]
    public void Client_abort_during_the_response_logs_CD()
    {
        const string half = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(half);
        client.Expect(half);
        client.Abort();

        server.ExpectReset();
        Assert.Matches(@" www app/s1 \d+/0/\d+/\d+/\d+ 200 42 - - CD-- ", plane.AssertOutcome(SessionOutcome.ClientReset, "CD"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Incomplete_upload_resets_the_server_connection(bool abort)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(HalfAnUpload);
        End(client, abort);

        server.ExpectReset();
        plane.AssertOutcome(SessionOutcome.ClientReset, "CD");
    }

    [Fact]
    public void Upload_that_stalls_gives_408()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickClient);
        (var client, var server) = plane.StartRequest(HalfAnUpload);

        Assert.StartsWith("HTTP/1.1 408 ", client.ReceiveToEnd());
        server.ExpectReset();
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.ClientTimeout, "cH");
        Assert.Equal(1, plane.Www.HalfBodies);
    }

    [Fact]
    public async Task Client_that_stops_reading_times_out_with_code_cD()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickClient);
        (var client, var server) = plane.StartRequest();
        var sending = DedicatedThread.Run(() => server.TrySendBulk("HTTP/1.1 200 OK\r\nContent-Length: 100000000\r\n\r\n", 100_000_000));

        Assert.Matches(" app/s1 .* 200 ", plane.AssertOutcome(SessionOutcome.ClientTimeout, "cD"));
        Assert.False(await sending);
        Assert.Throws<SocketException>(() => client.ReceiveToEnd());
        Assert.Equal(0, plane.Www.HalfBodies);
    }

    [Fact]
    public void Clients_of_a_closed_frontend_are_disconnected_between_requests()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { KeepAliveTimeout = TestTimeout });
        var idle = plane.Connect();
        (var busy, var server) = plane.StartRequest();
        plane.Plane.CloseFrontend("www");
        server.SendText(Ok);

        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", busy.ReceiveToEnd());
        Assert.Equal("", idle.ReceiveToEnd());
        WaitUntil(() => plane.Www.Sessions == 0, "the end of both");
    }

    // HAProxy also counts from the accept (timeout http-request), so a client that is silent at first has less time for its head.
    [Fact]
    public void Timeout_for_the_first_request_starts_when_the_connection_is_accepted()
    {
        var limit = TimeSpan.FromSeconds(4);
        using var plane = new HttpProxyFixture(new HttpSettings { RequestTimeout = limit });
        var clock = new LoopClock(plane.Plane);
        var client = plane.Connect();
        WaitUntil(() => plane.Www.Sessions == 1, "the accept");
        clock.Advance(limit / 2);
        client.SendText("GET / HTTP/1.1\r\nHos");
        clock.Exceed(limit / 2);

        Assert.StartsWith("HTTP/1.1 408 ", client.ReceiveToEnd());
        var sinceItsFirstByte = int.Parse(plane.NextLogLine().Split(" -1/-1/-1/-1/")[1].Split(' ')[0]);
        Assert.InRange(sinceItsFirstByte, 0, (int)limit.TotalMilliseconds - 1);
    }

    // The proxy reads the rest of the request. Otherwise the kernel would send RST after the response, and the RST can overtake it.
    [Fact]
    public void Client_that_half_closes_after_an_upload_still_receives_the_503_for_a_queue_timeout()
    {
        using var plane = new HttpProxyFixture(maxConnections: 1);
        plane.Plane.ReplacePool(plane.Pool with { Balancing = new() { QueueTimeout = Short } });
        plane.StartRequest();
        var second = plane.Connect();
        second.SendText($"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 50000\r\n\r\n{new string('x', 50_000)}");
        second.Shutdown(SocketShutdown.Send);

        Assert.StartsWith("HTTP/1.1 503 ", second.ReceiveToEnd());
    }

    // Browsers and devices do this (RFC 9112 section 2.2). On a closed socket it causes an RST, which discards data that the client has not
    // received yet.
    [Fact]
    public void Late_CRLF_after_a_POST_does_not_truncate_the_response()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Post.Replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n"));
        using var server = plane.Accept();
        server.Expect(Post);
        var body = new string('x', 300_000);
        server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}");
        plane.NextLogLine();

        client.SendText("\r\n");

        Assert.EndsWith(body, client.ReceiveToEnd());
    }

    [Fact]
    public void Plaintext_on_a_TLS_port_logs_PR_and_counts_no_request()
    {
        using var authority = new TestCa();
        using var plane = new ProxyFixture(
            loops: 1,
            http: new HttpSettings(),
            tls: new TlsBindSettings([authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false),
            logSampling: 1);
        using (plane.Connect())
        {
        }

        using (var watcher = plane.Connect())
            watcher.Abort();
        using var client = plane.Connect();
        client.SendText(Get);

        // The first two clients sent nothing, so they are not logged (HAProxy: option dontlognull).
        Assert.Matches(@" www~ www/<NOSRV> -1/-1/-1/-1/\d+ -1 0 - - PR-- \d/\d/0/0/0 0/0 ""<BADREQ>""$", plane.NextLogLine());
        WaitUntil(() => plane.OutcomeCount(SessionOutcome.HandshakeFailed) == 1, "the outcome");
        Assert.Equal(0, plane.Www.Requests);
    }

    private static void End(Socket client, bool abort)
    {
        if (abort)
            client.Abort();
        else
            client.Dispose();
    }
}
