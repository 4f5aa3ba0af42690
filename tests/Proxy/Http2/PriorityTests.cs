using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Scheduling;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

public sealed class PriorityTests
{
    private static readonly string Turn = new('x', SendQueue.TurnSize);

    [Theory]
    [InlineData("u=5", "u=3", "u=1", "ccbbaa")]
    [InlineData("u=2", "u=2", "u=2", "aabbcc")]
    [InlineData("u=2, i", "u=2, i", "u=2, i", "abcabc")]
    [InlineData("i", "i", "u=3", "ccabab")]
    [InlineData("u=1", "u=1, i", "u=1", "aabbcc")]
    [InlineData("u=4", null, "i", "bcbcaa")]
    [InlineData(null, null, null, "abcabc")]
    [InlineData("i", "u=0,,", "u=7 !", "abcabc")]
    public void Responses_follow_their_priority_headers(string? a, string? b, string? c, string expected)
    {
        using var link = new NarrowLink();
        link.Get(a);
        link.Get(b);
        link.Get(c);

        Assert.Equal(expected, link.TakeTurns(6));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Responses_take_turns_with_the_key_off_or_for_a_trusted_proxy(bool followsPriorities, bool isTrusted)
    {
        using var link = new NarrowLink(followsPriorities: followsPriorities, isTrusted: isTrusted);
        link.Get("u=5");
        link.Get("u=1");
        link.Update('b', "u=0");

        Assert.Equal("abab", link.TakeTurns(4));
    }

    [Fact]
    public void First_photo_precedes_a_deferred_script_and_then_the_other_photos_follow_in_order()
    {
        using var link = new NarrowLink();
        for (var i = 0; i < 3; i++)
            link.GetAs("image/jpeg", "priority=u=2, i");
        link.GetAs("text/javascript");

        Assert.Equal("aaadddbbbccc", link.TakeTurns(12));
    }

    [Theory]
    [InlineData("application/json", "priority=i")]
    [InlineData("application/json", "accept=*/*")]
    [InlineData("image/jpeg", "sec-fetch-dest=empty")]
    public void Call_keeps_its_turns_beside_photos(string type, string field)
    {
        using var link = new NarrowLink();
        link.GetAs("image/jpeg", "priority=i");
        link.GetAs("image/jpeg", "priority=i");
        link.GetAs(type, field);

        Assert.Equal("aaca", link.TakeTurns(4));
    }

    [Fact]
    public void Server_of_an_overtaken_response_is_read_as_if_the_response_had_its_turns()
    {
        using var link = new NarrowLink();
        link.Get("u=1", 20 * SendQueue.TurnSize);
        var server = link.Open($"200 OK\r\nConnection: close\r\nContent-Length: {8 * SendQueue.TurnSize}", "priority=u=5");
        server.SendText(new string('x', 8 * SendQueue.TurnSize));
        link.Clock.Advance(FairShare.BriefWaitMilliseconds);

        Assert.Equal(new string('a', 15), link.TakeTurns(15));

        // The proxy closes the connection once it has the whole response.
        server.Receive(new byte[1024]);
        server.ExpectReset();
        Assert.Equal(8, link.TakeTurns(13).Count('b'));
    }

    [Fact]
    public void Update_overrides_the_header_before_or_after_its_request_unless_it_is_malformed()
    {
        using var link = new NarrowLink(isLocal: true);
        link.Update('b', "u=1");
        link.Get("u=2");
        link.Get("u=7");
        Assert.Equal("bb", link.TakeTurns(2));

        link.Update('a', "u=0");
        link.Update('a', "u=7,");
        Assert.Equal("aa", link.TakeTurns(2));
    }

    [Theory]
    [InlineData("u=1")]
    [InlineData("u=5, i")]
    public void Download_takes_turns_after_its_first_megabyte(string other)
    {
        using var link = new NarrowLink(isLocal: true);
        link.Get("u=1");
        link.Get(other);

        Assert.Equal(new string('a', 64) + "bababa", link.TakeTurns(70));
    }

    [Fact]
    public void Waiting_stream_counts_as_stalled_only_when_the_client_stops_reading()
    {
        using var link = new NarrowLink(isLocal: true);
        link.Get("u=1");
        link.Get("u=5");
        for (var i = 0; i < 3; i++)
        {
            link.Clock.Advance(link.Plane.Frontend.Timeouts.Client * 0.6);
            Assert.Equal("a", link.TakeTurns(1));
        }

        // The load shedder evicts by this time.
        long[] stalls = [];
        link.Plane.Plane.RunOnEveryLoop((loop, _) => stalls =
        [
            .. from session in loop.Frontends.StreamSessions.All
               where session.Wait == SessionWait.Transfer
               select loop.Now - session.Client.GetLastProgress(),
        ]);
        Assert.Equal([0L, 0L], stalls);
        Assert.Contains("b", link.TakeTurns(SendQueue.TurnsPerOverdueTurn));

        link.Clock.Exceed(link.Plane.Frontend.Timeouts.Client);
        Assert.All([link.Client.Next(), link.Client.Next()], frame => Assert.StartsWith("RST_STREAM ", frame));
    }

    [Fact]
    public void Others_use_the_link_while_the_server_of_an_urgent_response_is_slow()
    {
        using var link = new NarrowLink();
        var slow = link.Open("200 OK\r\nContent-Length: 100000", "priority=u=0");
        link.Get("u=5");
        Assert.Equal("b", link.TakeTurns(1));

        slow.SendText(Turn);
        Assert.Equal("ab", link.TakeTurns(2));
    }

    [Theory]
    [InlineData("200 OK\r\nContent-Type: text/event-stream", "priority=u=7")]
    [InlineData(
        "101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket",
        ":method=CONNECT :protocol=websocket :scheme=http :authority=a :path=/")]
    public void Messages_keep_their_turns_beside_an_urgent_response(string head, string request)
    {
        using var link = new NarrowLink();
        link.Get("u=0");
        link.Open(head, request.Split(' ')).SendText(Turn + Turn);

        Assert.Equal("abab", link.TakeTurns(4));
    }

    [Fact]
    public void Flood_of_updates_ends_the_connection()
    {
        using var link = new NarrowLink();
        for (var i = 0; i < 900; i++)
            link.Update('a', "u=1");
        link.Client.Ping();

        for (var i = 0; i < 200; i++)
            link.Update('a', "u=1");
        link.Client.Expect("GOAWAY EnhanceYourCalm");
    }

    [Theory]
    [InlineData(1, "00000001", "Protocol")]
    [InlineData(0, "00000000", "Protocol")]
    [InlineData(0, "00000002", "Protocol")]
    [InlineData(0, "000001", "FrameSize")]
    public void Invalid_update_frame_ends_the_connection(int stream, string payload, string error)
    {
        using var link = new NarrowLink();
        link.Client.Send(FrameType.PriorityUpdate, 0, stream, Convert.FromHexString(payload));
        link.Client.Expect($"GOAWAY {error}");
    }
}
