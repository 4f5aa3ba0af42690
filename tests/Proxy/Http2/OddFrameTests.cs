using System.Globalization;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>
/// Tests invalid frames, by section of RFC 9113. A frame is written as "type flags stream payload", all hexadecimal except the type.
/// </summary>
public sealed class OddFrameTests
{
    private const string Get = "82868441 0161";     // GET http://a/
    private const string Open = "Headers 4 1 " + Get;
    private const string CompleteRequest = "Headers 5 1 " + Get;
    private const string Ping = "Ping 0 0 0102030405060708";
    private const string Pong = "Ping Ack 0 0102030405060708";

    [Theory]
    [InlineData("4.2", "Unknown 0 0 *16385", "FrameSize")]
    [InlineData("4.3", "Headers 5 1 FF", "Compression")]
    [InlineData("4.3", "Headers 5 1 BF", "Compression")]
    [InlineData("5.1", "Data 1 1 00", "Protocol")]
    [InlineData("5.1", "ResetStream 0 1 00000008", "Protocol")]
    [InlineData("5.1", "WindowUpdate 0 1 00000008", "Protocol")]
    [InlineData("5.1.1", "Headers 5 2 " + Get, "Protocol")]
    [InlineData("5.1.1", "Headers 5 5 " + Get + "|Headers 5 3 " + Get, "Protocol")]
    [InlineData("5.1", CompleteRequest + "|ResetStream 0 1 00000008|" + CompleteRequest, "StreamClosed")]
    [InlineData("RFC 7540, 5.3.1", "Priority 0 1 0000000110", "Protocol")]
    [InlineData("6.1", "Data 0 0 00", "Protocol")]
    [InlineData("6.1", Open + "|Data 8 1 05 01020304", "Protocol")]
    [InlineData("6.1", Open + "|Data 8 1 ", "Protocol")]
    [InlineData("6.2", "Headers 5 0 " + Get, "Protocol")]
    [InlineData("6.2", "Headers D 1 07 " + Get, "Protocol")]
    [InlineData("6.2", "Headers 25 1 00", "Protocol")]
    [InlineData("6.2", "Headers 1 1 " + Get + "|" + Ping, "Protocol")]
    [InlineData("6.3", "Priority 0 0 0000000010", "Protocol")]
    [InlineData("6.4", "ResetStream 0 0 00000008", "Protocol")]
    [InlineData("6.4", CompleteRequest + "|ResetStream 0 1 000008", "FrameSize")]
    [InlineData("6.5", "Settings 0 1 ", "Protocol")]
    [InlineData("6.5", "Settings 1 0 000300000064", "FrameSize")]
    [InlineData("6.5", "Settings 0 0 0003000000", "FrameSize")]
    [InlineData("6.5.2", "Settings 0 0 000200000002", "Protocol")]
    [InlineData("6.5.2", "Settings 0 0 000480000000", "FlowControl")]
    [InlineData("6.5.2", "Settings 0 0 000500003FFF", "Protocol")]
    [InlineData("6.5.2", "Settings 0 0 000501000000", "Protocol")]
    [InlineData("6.6", "PushPromise 4 1 00000002" + Get, "Protocol")]
    [InlineData("6.7", "Ping 0 1 0102030405060708", "Protocol")]
    [InlineData("6.7", "Ping 0 0 01020304050607", "FrameSize")]
    [InlineData("6.8", "GoAway 0 1 0000000000000000", "Protocol")]
    [InlineData("6.9", "WindowUpdate 0 0 000001", "FrameSize")]
    [InlineData("6.9", "WindowUpdate 0 0 00000000", "Protocol")]
    [InlineData("6.9.1", "WindowUpdate 0 0 7FFFFFFF", "FlowControl")]
    [InlineData("6.9.2", CompleteRequest + "|WindowUpdate 0 1 7FFF0000|Settings 0 0 000400010000", "FlowControl")]
    [InlineData("6.10", "Continuation 4 1 " + Get, "Protocol")]
    [InlineData("6.10", "Headers 1 1 " + Get + "|Continuation 4 3 ", "Protocol")]
    [InlineData("6.10", CompleteRequest + "|Continuation 4 1 " + Get, "Protocol")]
    public void Connection_error_sends_goaway_and_closes(string section, string frames, string error)
    {
        using var plane = new HttpProxyFixture();
        var client = new Http2TestPeer(plane.Connect());
        Send(client, frames);
        while (client.Next() is var next && next != $"GOAWAY {error}")
            Assert.StartsWith("RST_STREAM ", $"{next}, {section}");
        Assert.Equal("end", client.Next());
        ProxyFixture.WaitUntil(() => plane.Www.Offences[(int)Http2Abuse.Protocol] == 1, "the reason is counted");
    }

    [Theory]
    [InlineData("5.1", CompleteRequest + "|Data 1 1 00", "StreamClosed")]
    [InlineData("5.1", CompleteRequest + "|Headers 5 1 " + Get, "StreamClosed")]
    [InlineData("RFC 7540, 5.3.1", "Headers 25 1 0000000110" + Get, "Protocol")]
    [InlineData("6.3", CompleteRequest + "|Priority 0 1 00000000", "FrameSize")]
    [InlineData("6.9", CompleteRequest + "|WindowUpdate 0 1 00000000", "Protocol")]
    [InlineData("6.9.1", CompleteRequest + "|WindowUpdate 0 1 7FFFFFFF", "FlowControl")]
    [InlineData("8.1", Open + "|Headers 4 1 0001780131", "Protocol")]
    [InlineData("8.1.1", "Headers 4 1 " + Get + "0F0D0132|Data 1 1 00", "Protocol")]
    [InlineData("8.1.1", "Headers 4 1 " + Get + "0F0D0132|Data 0 1 000000", "Protocol")]
    public void Stream_error_resets_only_the_stream(string section, string frames, string error)
    {
        using var plane = new HttpProxyFixture();
        var client = new Http2TestPeer(plane.Connect());
        Send(client, frames + "|" + Ping);
        Assert.Equal($"RST_STREAM 1 {error}, {section}", $"{client.Next()}, {section}");
        client.Expect(Pong);
    }

    [Theory]
    [InlineData("4.1", "Unknown FF 7 010203")]
    [InlineData("5.3.2", "Priority 0 9 0000000010")]
    [InlineData("6.5.2", "Settings 0 0 00FF00000001")]
    [InlineData("6.7", "Ping 1 0 0102030405060708")]
    [InlineData("6.8", "GoAway 0 0 0000000000000000 7878")]
    public void Harmless_frame_is_ignored(string section, string frame)
    {
        using var plane = new HttpProxyFixture();
        var client = new Http2TestPeer(plane.Connect());
        Send(client, frame + "|" + Ping);
        Assert.Equal((section, Pong), (section, client.Next()));
    }

    [Theory]
    [InlineData("PRI * HTTP/2.0\r\n\r\nXX\r\n\r\n")]
    [InlineData("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\x08\x06\0\0\0\0\0AAAAAAAA")]
    public void Invalid_preface_is_rejected(string beginning)
    {
        using var plane = new HttpProxyFixture();
        var client = plane.Connect();
        client.SendText(beginning);
        Assert.Contains("\x07\0\0\0\0\0\0\0\0\0\0\0\0\x01", client.ReceiveToEnd());
    }

    [Theory]
    [InlineData("Headers 5 N " + Get + "|ResetStream 0 N 00000008", Http2Abuse.Resets)]
    [InlineData("Headers 5 N " + Get + "|WindowUpdate 0 N 00000000", Http2Abuse.Resets)]
    [InlineData("Headers 5 N ", Http2Abuse.Resets)]
    [InlineData("Settings 0 0 ", Http2Abuse.ControlFrames)]
    [InlineData(Ping, Http2Abuse.ControlFrames)]
    [InlineData("Data 0 1 ", Http2Abuse.EmptyFrames)]
    [InlineData("Continuation 0 3 ", Http2Abuse.HeaderFlood)]
    [Trait("Tier", "Full")]
    public async Task Frame_flood_closes_the_connection_and_is_counted(string frames, Http2Abuse abuse)
    {
        using var plane = new HttpProxyFixture();
        var client = new Http2TestPeer(plane.Connect());
        Send(client, abuse == Http2Abuse.HeaderFlood ? "Headers 1 3 " + Get : Open);
        var flood = DedicatedThread.Run(() =>
        {
            try
            {
                for (var i = 0; i < 100_000; i++)
                    Send(client, frames.Replace("N", $"{(2 * i) + 3:X}", StringComparison.Ordinal));
            }
            catch (System.Net.Sockets.SocketException)
            {
                // The proxy closed the connection.
            }
        });

        while (client.Next() is var next && next != "GOAWAY EnhanceYourCalm")
            Assert.NotEqual("end", next);
        ProxyFixture.WaitUntil(() => plane.Www.Offences[(int)abuse] == 1, "the reason is counted");
        ProxyFixture.WaitUntil(
            () => plane.Plane.ReadCounters().Http2Violations is [{ IsServer: false, Name: "www" }], "the violation is reported");
        ProxyFixture.WaitUntil(() => plane.Www.Sessions == 0, "the connection ends");
        await flood.WaitAsync(ProxyFixture.TestTimeout);
    }

    private static void Send(Http2TestPeer client, string frames)
    {
        foreach (var frame in frames.Split('|'))
        {
            var words = frame.Split(' ', 4);
            var type = words[0] == "Unknown" ? (FrameType)99 : Enum.Parse<FrameType>(words[0]);
            var payload = words[3].StartsWith('*')
                ? new byte[int.Parse(words[3][1..], CultureInfo.InvariantCulture)]
                : Convert.FromHexString(words[3].Replace(" ", "", StringComparison.Ordinal));
            client.Send(
                type,
                (FrameFlags)byte.Parse(words[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture),
                int.Parse(words[2], NumberStyles.HexNumber, CultureInfo.InvariantCulture),
                payload);
        }
    }
}
