using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>A peer that never stops sending must share its event loop fairly with other sessions.</summary>
[Trait("Tier", "Full")]
public sealed class FloodTests
{
    private const string Refusal = "HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

    private const string ForwardedRefusal = "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

    private const string OkAndClose = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";

    private const string Upload = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000000000\r\n\r\n";

    // Interim responses are not forwarded to an HTTP/1.0 client, so only fair scheduling limits them.
    [Fact]
    public async Task Session_with_endless_1xx_responses_blocks_no_other_session_and_can_be_killed()
    {
        using var plane = new HttpProxyFixture();
        var client = plane.Connect();
        client.SendText("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        var endless = plane.Accept();
        endless.Expect("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
        var flood = DedicatedThread.Run(() =>
            endless.TrySendBulk("", long.MaxValue, string.Concat(Enumerable.Repeat("HTTP/1.1 103 Early\r\n\r\n", 1000))));

        AssertOthersAreServed(plane);
        Assert.False(flood.IsCompleted);
        Assert.Equal(
            1,
            plane.Plane.KillSessions(
                new SessionFilter(
                    Id: plane.Plane.ListSessions(new SessionFilter(), 10).Single(each => each.Phase == SessionPhase.Response).Id)));
        Assert.False(await flood);
        client.ExpectReset();
        Assert.Contains(" KH-- ", plane.NextLogLine());
    }

    [Fact]
    public async Task Early_response_reaches_a_client_that_is_still_sending()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(Upload);
        var sending = DedicatedThread.Run(() => client.TrySendBulk("", long.MaxValue));
        server.SendText(Refusal);
        server.Shutdown(SocketShutdown.Send);

        client.Expect(ForwardedRefusal);
        client.ExpectEof();
        client.Dispose();
        Assert.False(await sending);
        Assert.Matches(@" 413 \d+ - - ---- ", plane.NextLogLine());
    }

    // RFC 9112 section 9.6: the proxy keeps reading after the response so that no RST overtakes it. It does so for a limited time and
    // yields to other sessions.
    [Fact]
    public async Task Client_that_keeps_sending_after_the_response_is_disconnected_and_does_not_block_other_clients()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(Upload);
        server.SendText(Refusal);
        server.Shutdown(SocketShutdown.Send);
        client.Expect(ForwardedRefusal);
        var flood = DedicatedThread.Run(() => client.TrySendBulk("", long.MaxValue));
        WaitUntil(
            () => plane.Plane.ListSessions(new SessionFilter(), 10).Any(each => each.Phase == SessionPhase.Last), "the client to linger");

        AssertOthersAreServed(plane);
        Assert.False(await flood);
        WaitUntil(() => plane.Www.Sessions == 0, "the end of all");
    }

    [Fact]
    public void Server_that_responds_early_still_gets_the_whole_request()
    {
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(head);
        server.SendText("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nha");
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 4\r\nConnection: close\r\n\r\nha");
        string body = new('x', 100_000);
        client.SendText(body);
        server.Expect(body);
        server.SendText("lf");

        Assert.Equal("lf", client.ReceiveToEnd());
        Assert.Matches(" app/s1 .* 200 .* ---- ", plane.NextLogLine());
    }

    [Fact]
    public void Upload_continues_after_a_complete_response()
    {
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\nx";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(head);
        server.SendText(Ok);
        client.Expect(OkAndClose);
        string rest = new('x', 99_999);
        client.SendText(rest);

        server.Expect(rest);
        client.ExpectEof();
        Assert.Matches(" app/s1 .* 200 .* ---- ", plane.NextLogLine());
    }

    // The client asked whether the server wants the body, and the server declined (RFC 9110 section 10.1.1).
    [Fact]
    public void Proxy_does_not_wait_for_the_body_when_Expect_100_continue_gets_a_final_response()
    {
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 100000\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(head);
        server.SendText(Ok);

        Assert.Equal(OkAndClose, client.ReceiveToEnd());
        Assert.Matches(" app/s1 .* 200 .* ---- ", plane.NextLogLine());
    }

    [Theory]
    [InlineData(true, SessionOutcome.ClientTimeout, "cD")]
    [InlineData(false, SessionOutcome.ServerTimeout, "sD")]
    public async Task Upload_that_stalls_after_the_response_hits_the_client_or_server_timeout_depending_on_which_side_stalled(
        bool client, SessionOutcome outcome, string code)
    {
        var limit = TimeSpan.FromSeconds(1);
        using var plane =
            new HttpProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, client ? limit : TestTimeout, client ? TestTimeout : limit));
        (var uploading, var server) = plane.StartRequest(Upload + "x");
        server.SendText(Ok);
        uploading.Expect(OkAndClose);
        var sending = client ? Task.FromResult(false) : DedicatedThread.Run(() => uploading.TrySendBulk("", long.MaxValue));

        Assert.Contains($" - - {code}-- ", plane.NextLogLine());
        uploading.ExpectEof();
        uploading.Dispose();
        Assert.False(await sending);
        plane.AssertOutcome(outcome);
    }

    [Fact]
    public async Task Tunnel_to_a_half_closed_server_that_stops_reading_times_out()
    {
        const string accepted = "HTTP/1.1 101 Switching\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n";
        using var plane = new HttpProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, TestTimeout, TimeSpan.FromSeconds(1)));
        (var client, var server) = plane.StartRequest("GET / HTTP/1.1\r\nHost: a\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n");
        server.SendText(accepted);
        client.Expect(accepted);
        server.Shutdown(SocketShutdown.Send);
        client.ExpectEof();

        var sending = DedicatedThread.Run(() => client.TrySendBulk("", long.MaxValue));
        plane.AssertOutcome(SessionOutcome.ServerTimeout, "sD");
        Assert.False(await sending);
    }

    private static void AssertOthersAreServed(HttpProxyFixture plane)
    {
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        for (var i = 0; i < 20; i++)
        {
            if (i > 0)
                client.SendText(Get);
            server.Expect(Get);
            server.SendText(Ok);
            client.Expect(Ok);
            while (!plane.NextLogLine().EndsWith("\"GET / HTTP/1.1\"", StringComparison.Ordinal))
            {
            }
        }
    }
}
