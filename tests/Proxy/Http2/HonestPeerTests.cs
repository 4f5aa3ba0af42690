using HaActors.Net.Model;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>Tests busy or quiet peers that must not trigger the flood limits and timeouts.</summary>
public sealed class HonestPeerTests
{
    // Twice the burst that a peer may send without other traffic.
    private const int Many = 2000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    [Fact]
    public void Ping_after_every_message_is_not_treated_as_a_flood()
    {
        using var call = new Http2Call();
        call.Respond();
        for (var i = 0; i < Many; i++)
        {
            call.Client.SendData(1, "a");
            call.Server.Expect("DATA 1 a");
            call.Server.Ping();
            call.Server.SendData(1, "b");
            call.Client.Expect("DATA 1 b");
            call.Client.Ping();
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Cancelling_all_responses_and_half_of_the_requests_is_not_treated_as_a_flood()
    {
        using var call = new Http2Call();
        for (var stream = 3; stream < 4 * Many; stream += 2)
        {
            call.Open(stream);
            if (stream % 4 == 3)
                call.Respond(stream);
            else
                call.Server.Ping();
            call.Client.Reset(stream, Http2Error.Cancel);
            call.Server.Expect($"RST_STREAM {stream} Cancel");
        }

        call.Respond();
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Server_may_reset_any_number_of_streams()
    {
        using var call = new Http2Call();
        for (var stream = 3; stream < 2 * Many; stream += 2)
        {
            call.Open(stream);
            call.Respond(stream);
            call.Server.Reset(stream, Http2Error.Internal);
            call.Client.Expect($"RST_STREAM {stream} Internal");
        }

        call.Respond();
    }

    [Fact]
    public void Frames_of_a_server_for_cancelled_streams_are_discarded()
    {
        using var call = new Http2Call();
        for (var stream = 3; stream < 400; stream += 2)
        {
            call.Open(stream);
            call.Server.Ping();
            call.Client.Reset(stream, Http2Error.Cancel);
            call.Server.Expect($"RST_STREAM {stream} Cancel");
        }

        for (var i = 0; i < Many; i++)
            call.Server.SendData(3 + (2 * (i % 100)), "late");
        call.Server.Ping();
        call.Respond();
    }

    [Fact]
    public void Streams_over_the_concurrency_limit_are_refused_without_closing_the_connection()
    {
        using var call = new Http2Call();
        for (var stream = 3; stream < 200; stream += 2)
            call.Open(stream);
        for (var stream = 201; stream < 2 * Many; stream += 2)
        {
            call.Client.SendRequest(stream, isEnd: false, Http2Call.Request);
            call.Client.SendData(stream, "body");
            call.Client.Expect($"RST_STREAM {stream} RefusedStream");
        }

        call.Respond();
    }

    [Fact]
    public void Request_after_the_final_goaway_is_refused_and_open_streams_continue()
    {
        using var call = new Http2Call();
        call.Plane.Plane.CloseFrontend("www");
        call.Client.Expect("GOAWAY None", "GOAWAY None");

        call.Client.SendRequest(3, isEnd: false, Http2Call.Request);
        call.Client.SendData(3, "body");

        call.Client.Expect("RST_STREAM 3 RefusedStream");
        call.Respond();
    }

    [Fact]
    public void Oversized_header_block_fails_only_its_own_stream()
    {
        var oversized = $"x={new string('~', 40_000)}";
        using var call = new Http2Call();
        call.Open(3);
        call.Server.SendHeaders(3, isEnd: true, ":status=200", oversized);
        Assert.StartsWith("HEADERS 3 :status=502", call.Client.Next());
        Assert.StartsWith("DATA 3 end", call.Client.Next());
        call.Client.Expect("RST_STREAM 3 None");

        call.Client.SendRequest(5, isEnd: true, oversized);
        Assert.StartsWith("HEADERS 5 :status=431", call.Client.Next());
        Assert.StartsWith("DATA 5 end", call.Client.Next());
        call.Respond();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Idle_grpc_call_is_not_closed_by_the_client_or_server_timeout(bool isRequestComplete, bool hasResponseBegun)
    {
        var timeouts = new TrafficTimeouts(ProxyFixture.TestTimeout, Limit, Limit) { Tunnel = TimeSpan.FromHours(1) };
        using var call = new Http2Call(isRequestComplete, timeouts);
        if (hasResponseBegun)
            call.Respond();
        new LoopClock(call.Plane.Plane).Advance(2 * Limit);
        if (!hasResponseBegun)
            call.Respond();
        call.Server.SendData(1, "event");
        call.Client.Expect("DATA 1 event");
    }

    [Theory]
    [InlineData("text/event-stream", true)]
    [InlineData("application/grpc-web+proto", true)]
    [InlineData("text/html", false)]
    public void Tunnel_timeout_applies_to_server_sent_events_and_the_server_timeout_to_other_responses(string type, bool isTunnel)
    {
        var (server, tunnel) = isTunnel ? (TimeSpan.FromHours(1), Limit) : (Limit, TimeSpan.FromHours(1));
        var timeouts = new TrafficTimeouts(ProxyFixture.TestTimeout, ProxyFixture.TestTimeout, server) { Tunnel = tunnel };
        using var plane = new HttpProxyFixture(timeouts: timeouts);
        var clock = new LoopClock(plane.Plane);
        plane.StartRequest().Server.SendText($"HTTP/1.1 200 OK\r\nContent-Type: {type}\r\nTransfer-Encoding: chunked\r\n\r\n");
        clock.Advance(2 * Limit);
        Assert.Contains(" sD-- ", plane.NextLogLine());
    }
}
