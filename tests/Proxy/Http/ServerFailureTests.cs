using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Backends;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests failing servers: response, log line and counters (docs/operations/troubleshooting.md, "Termination codes").</summary>
public sealed class ServerFailureTests
{
    private const string Half = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf";

    private const string HalfInChunks = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n";

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    private static readonly TrafficTimeouts QuickConnect = new(Short, TestTimeout, TestTimeout);

    private static readonly TrafficTimeouts QuickServer = new(TestTimeout, TestTimeout, Short);

    [Fact]
    public void Without_a_server_the_client_gets_503()
    {
        using var plane = new HttpProxyFixture(servers: 0);
        var client = plane.Connect();
        client.SendText(Get);

        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Matches(
            @" www app/<NOSRV> \d+/-1/-1/-1/\d+ 503 \d+ - - SC-- 1/1/0/0/0 0/0 ""GET / HTTP/1\.1""$",
            plane.AssertOutcome(SessionOutcome.NoServer, "SC"));
        Assert.Equal((1, 1), (plane.Plane.ReadCounters().Backends[0].Exchanges.NoServer, plane.Www.Answers[4]));
    }

    [Fact]
    public void Refused_connection_is_retried_then_gives_503()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickConnect);
        plane.Listeners[0].Dispose();
        var client = plane.Connect();
        client.SendText(Get);

        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Matches(
            @" app/s1 \d+/\d+/-1/-1/\d+ 503 \d+ - - SC-- 1/1/\d/\d/3 0/0 ", plane.AssertOutcome(SessionOutcome.ConnectFailed, "SC"));
    }

    [Fact]
    public void Connect_timeout_gives_503()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickConnect);
        using var full = new FullServer();
        plane.Plane.ReplacePool(Pool(0, full.Listener) with { Balancing = new() { Retries = 0 } });
        var client = plane.Connect();
        client.SendText(Get);

        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Matches(@" app/s1 \d+/\d+/-1/-1/\d+ 503 ", plane.AssertOutcome(SessionOutcome.ConnectTimeout, "sC"));
    }

    // The second case is how a killed server appears to connections in progress.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Failed_connect_is_redispatched_to_another_server(bool refuses)
    {
        using var plane = new HttpProxyFixture(timeouts: QuickConnect);
        using var full = new FullServer();
        if (refuses)
            full.Listener.Dispose();
        plane.Plane.ReplacePool(Pool(0) with { Servers = [new PoolServer("gone", full.Endpoint, 100), plane.Pool.Servers[0]] });

        string[] lines = [.. Enumerable.Range(0, 2).Select(_ =>
        {
            (var client, var server) = plane.StartRequest(Post);
            server.SendText(Ok);
            client.Expect(Ok);
            return plane.NextLogLine();
        })];
        Assert.Single(lines, line => line.Contains("/+1 0/0 "));
        Assert.All(lines, line => Assert.Matches(" app/s1 .* 200 40 - - ---- ", line));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Le", false)]
    public void Server_close_before_the_response_gives_502(string begin, bool abort)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(begin);
        End(server, abort);

        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Matches(@" app/s1 \d+/0/\d+/-1/\d+ 502 ", plane.AssertOutcome(SessionOutcome.ServerReset, "SH"));
        Assert.Equal((1, 1, 0), (plane.S1.Exchanges.ServerAborts, plane.S1.Exchanges.BadAnswers, plane.S1.Exchanges.ClientAborts));
    }

    // A killed server process closes its connections normally. Only the length shows that the response is incomplete.
    [Theory]
    [InlineData(Half, false)]
    [InlineData(Half, true)]
    [InlineData(HalfInChunks, false)]
    [InlineData(HalfInChunks, true)]
    public void Truncated_response_resets_the_client(string half, bool abort)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(half);
        client.Expect(half);
        End(server, abort);

        client.ExpectReset();
        Assert.Matches(@" app/s1 \d+/0/\d+/\d+/\d+ 200 ", plane.AssertOutcome(SessionOutcome.ServerReset, "SD"));
        Assert.Equal((1, 1, 0), (plane.S1.Exchanges.ServerAborts, plane.S1.Exchanges.BadAnswers, plane.S1.Exchanges.ClientAborts));
    }

    [Fact]
    public void Malformed_chunk_aborts_the_response()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(HalfInChunks);
        client.Expect(HalfInChunks);
        server.SendText("4;\n0\r\nx");

        client.ExpectReset();
        plane.AssertOutcome(SessionOutcome.BadResponse, "PD");
    }

    [Fact]
    public void Silent_server_gives_504()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickServer);
        (var client, var server) = plane.StartRequest();

        Assert.StartsWith("HTTP/1.1 504 ", client.ReceiveToEnd());
        server.ExpectReset();
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.ServerTimeout, "sH");
    }

    [Fact]
    public void Server_timeout_in_the_body_aborts_the_response()
    {
        using var plane = new HttpProxyFixture(timeouts: QuickServer);
        (var client, var server) = plane.StartRequest();
        server.SendText(Half);
        client.Expect(Half);

        client.ExpectReset();
        server.ExpectReset();
        plane.AssertOutcome(SessionOutcome.ServerTimeout, "sD");
    }

    [Fact]
    public void Queue_timeout_gives_503()
    {
        using var plane = new HttpProxyFixture(maxConnections: 1);
        plane.Plane.ReplacePool(plane.Pool with { Balancing = new() { QueueTimeout = Short } });
        plane.StartRequest();
        var second = plane.Connect();
        second.SendText(Get);

        Assert.StartsWith("HTTP/1.1 503 ", second.ReceiveToEnd());
        second.Dispose();
        Assert.Matches(
            @" app/<NOSRV> \d+/\d+/-1/-1/\d+ 503 \d+ - - sQ-- 2/2/\d/\d/0 0/1 ", plane.AssertOutcome(SessionOutcome.QueueTimeout, "sQ"));
    }

    [Fact]
    public void Request_queued_for_a_dead_server_goes_to_another()
    {
        using var plane = new HttpProxyFixture(servers: 2, balance: BalanceAlgorithm.Source, maxConnections: 1);
        var first = plane.Connect();
        first.SendText(Get);
        WaitUntil(() => plane.Plane.ReadCounters().Servers.Any(each => each.Sessions == 1), "a session");
        var hashed = plane.S1.Sessions == 1 ? 0 : 1;
        var second = plane.Connect();
        second.SendText(Get);
        WaitUntil(() => plane.Waiting == 1, "the second to wait for its own server");

        plane.Plane.ReplacePool(plane.Pool with { Servers = plane.Pool.Servers.RemoveAt(hashed) });

        var server = plane.Accept(1 - hashed);
        server.Expect(Get);
        server.SendText(Ok);
        second.Expect(Ok);
        Assert.Matches($@" app/s{2 - hashed} \d+/\d+/\d+/\d+/\d+ 200 40 - - ---- ", plane.NextLogLine());
    }

    [Theory]
    [InlineData(SessionOutcome.Killed, "", "KH")]
    [InlineData(SessionOutcome.Killed, Half, "KD")]
    [InlineData(SessionOutcome.ServerDown, "", "DH")]
    [InlineData(SessionOutcome.ServerDown, Half, "DD")]
    public void Log_line_of_a_killed_session_shows_the_termination_cause_and_session_phase(SessionOutcome outcome, string half, string code)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(half);
        client.Expect(half);
        plane.Plane.KillSessions(new SessionFilter(Backend: "app", Server: "s1"), outcome);

        client.ExpectReset();
        server.ExpectReset();
        plane.AssertOutcome(outcome, code);
    }

    // A rule chooses the backend, so a filter on the frontend's default backend does not match these sessions.
    [Fact]
    public void Killing_a_queued_session_logs_KQ()
    {
        using var plane =
            new HttpProxyFixture(new HttpSettings { Rules = [new HttpRule(null, new UseBackendAction("other"))] }, maxConnections: 1);
        plane.Plane.ReplacePool(plane.Pool with { Name = "other" });
        (var first, var server) = plane.StartRequest();
        var second = plane.Connect();
        second.SendText(Get);
        WaitUntil(() => plane.Waiting == 1, "the second to wait");

        Assert.Equal(0, plane.Plane.KillSessions(new SessionFilter(Backend: "app")));
        Assert.Equal(2, plane.Plane.KillSessions(new SessionFilter(Backend: "other")));

        first.ExpectReset();
        second.ExpectReset();
        server.ExpectReset();
        string[] lines = [plane.NextLogLine(), plane.NextLogLine()];
        Assert.Single(lines, line => line.Contains(" other/s1 ") && line.Contains(" KH-- "));
        Assert.Single(lines, line => line.Contains(" other/<NOSRV> ") && line.Contains(" KQ-- "));
        WaitUntil(() => plane is { Waiting: 0, Www.Sessions: 0 }, "the end of both");
    }

    private static void End(Socket server, bool abort)
    {
        if (abort)
            server.Abort();
        else
            server.Dispose();
    }
}
