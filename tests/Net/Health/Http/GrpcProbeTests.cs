using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.Hpack;
using HaActors.Net.Wire.Http2;
using static HaActors.Net.Wire.Http2.FrameFlags;
using static HaActors.Net.Wire.Http2.FrameType;

namespace HaActors.Net.Tests.Health.Http;

public sealed class GrpcProbeTests
{
    private static readonly byte[] Hello = Frame(Settings, None, 0);
    private static readonly byte[] Ok = Frame(Headers, EndHeaders, 1, Fields(":status: 200", "content-type: application/grpc"));
    private static readonly byte[] End = Frame(Headers, EndHeaders | EndStream, 1, Fields("grpc-status: 0"));
    private static readonly byte[] Serving = Frame(Data, None, 1, 0, 0, 0, 0, 2, 8, 1);

    /// <summary>The frames that the server sends after its SETTINGS frame.</summary>
    private static readonly Dictionary<string, (byte[] Frames, ProbeCode Code, string Detail)> Responses = new()
    {
        ["serving"] = ([.. Ok, .. Serving, .. End], ProbeCode.L7OK, "SERVING"),
        ["not serving"] = ([.. Ok, .. Frame(Data, None, 1, 0, 0, 0, 0, 2, 8, 2), .. End], ProbeCode.L7STS, "NOT_SERVING"),
        ["unknown"] = ([.. Ok, .. Frame(Data, None, 1, 0, 0, 0, 0, 0), .. End], ProbeCode.L7STS, "UNKNOWN"),
        ["a later health"] = ([.. Ok, .. Frame(Data, None, 1, 0, 0, 0, 0, 2, 8, 9), .. End], ProbeCode.L7STS, "health 9"),
        ["no such service"] = (HeadersOnly(":status: 200", "grpc-status: 5", "grpc-message: no%20a"), ProbeCode.L7STS, "NOT_FOUND: no a"),
        ["no health service"] = (HeadersOnly(":status: 200", "grpc-status: 12"), ProbeCode.L7STS, "UNIMPLEMENTED"),
        ["a later code"] = (HeadersOnly(":status: 200", "grpc-status: 17"), ProbeCode.L7STS, "grpc-status 17"),
        ["web server"] = (HeadersOnly(":status: 404"), ProbeCode.L7STS, "HTTP/2 status 404"),
        ["web server that answers all"] = (HeadersOnly(":status: 200"), ProbeCode.L7RSP, "not a gRPC response: it has no grpc-status"),
        ["no message"] = ([.. Ok, .. End], ProbeCode.L7RSP, "not a grpc.health.v1.Health response"),
        ["refused stream"] = (Frame(ResetStream, None, 1, 0, 0, 0, 7), ProbeCode.L7RSP, "the stream was reset: RefusedStream"),
        ["end before the answer"] =
            (Frame(GoAway, None, 0, 0, 0, 0, 0, 0, 0, 0, 11), ProbeCode.L7RSP, "the connection was closed: EnhanceYourCalm"),
        ["end after the answer"] =
            ([.. Frame(GoAway, None, 0, 0, 0, 0, 1, 0, 0, 0, 0), .. Ok, .. Serving, .. End], ProbeCode.L7OK, "SERVING"),
        ["padding, priority and pieces"] =
        (
            [
                .. Frame(Headers, Padded | FrameFlags.Priority, 1, [2, 0, 0, 0, 0, 0, .. Fields(":status: 200")[..1], 0, 0]),
                .. Frame(Continuation, EndHeaders, 1, Fields("a: b")),
                .. Frame(Data, Padded, 1, 1, 0, 0, 0, 0, 9),
                .. Frame(WindowUpdate, None, 0, 0, 0, 0, 1),
                .. Frame(Data, Padded, 1, 3, 2, 8, 1, 0, 0, 0),
                .. Frame(Headers, EndStream, 1), .. Frame(Continuation, EndHeaders, 1, Fields("grpc-status: 0")),
            ],
            ProbeCode.L7OK, "SERVING"
        ),
        ["too much padding"] = (Frame(Data, Padded, 1, 2, 0), ProbeCode.L7RSP, "invalid padding in an HTTP/2 frame"),
        ["broken fields"] = (Frame(Headers, EndHeaders, 1, 0x80), ProbeCode.L7RSP, "invalid HTTP/2 headers"),
        ["broken frame"] = (Frame(Ping, None, 0, 1), ProbeCode.L7RSP, "not HTTP/2: ?????????"),
    };

    public static TheoryData<string> Kinds => [.. Responses.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Grpc_health_response_determines_the_check_result(string kind)
    {
        var (frames, code, detail) = Responses[kind];
        using var server = ScriptedServer.Replying([.. Hello, .. frames]);

        var result = await server.ProbeAsync(new GrpcProbeSettings("", null));

        Assert.Equal((code, detail), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Non_HTTP2_reply_is_quoted_in_the_result()
    {
        using var server = ScriptedServer.Sending("HTTP/1.1 400 Bad Request\r\n\r\n");

        var result = await server.ProbeAsync(new GrpcProbeSettings("", null));

        Assert.Equal((ProbeCode.L7RSP, "not HTTP/2: HTTP/1.1 "), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Settings_and_pings_are_acknowledged()
    {
        byte[] expected = [.. Frame(Settings, Ack, 0), .. Frame(Ping, Ack, 0, 1, 2, 3, 4, 5, 6, 7, 8)];
        using var server = new ScriptedServer(async stream =>
        {
            await stream.WriteAsync((byte[])[.. Hello, .. Frame(Settings, Ack, 0), .. Frame(Ping, None, 0, 1, 2, 3, 4, 5, 6, 7, 8)]);
            var (heard, bytes) = (new List<byte>(), new byte[1000]);
            while (heard.Count < expected.Length || !heard[^expected.Length..].SequenceEqual(expected))
                heard.AddRange(bytes[..await stream.ReadAtLeastAsync(bytes, 1)]);
            await stream.WriteAsync((byte[])[.. Ok, .. Serving, .. End]);
            await ScriptedServer.UntilClosedAsync(stream);
        });

        Assert.Equal(ProbeCode.L7OK, (await server.ProbeAsync(new GrpcProbeSettings("", null))).Code);
    }

    internal static byte[] Frame(FrameType type, FrameFlags flags, int stream, params byte[] payload)
    {
        var frame = new byte[FrameHeader.Size + payload.Length];
        new FrameHeader(payload.Length, type, flags, stream).Write(frame);
        payload.CopyTo(frame, FrameHeader.Size);
        return frame;
    }

    /// <summary>Builds a response that consists only of header fields.</summary>
    private static byte[] HeadersOnly(params string[] fields) => Frame(Headers, EndHeaders | EndStream, 1, Fields(fields));

    private static byte[] Fields(params string[] fields)
    {
        var (block, length) = (new byte[1000], 0);
        foreach (var field in fields.Select(field => field.Split(": ")))
        {
            Assert.True(
                HpackEncoder.TryWrite(
                    Encoding.ASCII.GetBytes(field[0]), Encoding.ASCII.GetBytes(field[1]), block.AsSpan(length), out var written));
            length += written;
        }

        return block[..length];
    }
}
