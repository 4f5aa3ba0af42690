using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Http;
using HaActors.Net.Wire.Http1;

namespace HaActors.Bench.Fuzz;

/// <summary>
/// Fuzz targets for the HTTP parsers of HaActors.Net: request and response heads, chunked bodies, and health check responses.
/// </summary>
internal sealed class HttpParsers
{
    private static readonly byte[][] Tokens =
    [
        .. new[]
        {
            "\r\n",
            "\r\n\r\n",
            "\n",
            ": ",
            " ",
            "\t",
            ",",
            ";",
            "Host: a",
            "Host: [::1]:80",
            "Content-Length: 5",
            "Content-Length: 18446744073709551616",
            "Transfer-Encoding: chunked",
            "Transfer-Encoding: gzip, chunked",
            "Connection: close, x",
            "Connection: upgrade",
            "Upgrade: websocket",
            "Expect: 100-continue",
            "HTTP/1.1",
            "HTTP/1.0",
            "HTTP/2.0",
            "GET ",
            "http://a/b?c", "CONNECT a:1", "*", "HTTP/1.1 100 Continue\r\n\r\n", "0\r\n\r\n", "ffffffffffffffff", "000000000000000001",
        }.Select(Encoding.Latin1.GetBytes),
    ];

    private readonly RequestHead _request = new();
    private readonly ResponseHead _response = new();
    private readonly TrailerFields _trailers = new();
    private readonly byte[] _whole = new byte[MaxLength + ChunkFilter.Headroom];
    private readonly byte[] _fragmented = new byte[MaxLength + ChunkFilter.Headroom];

    private const int MaxLength = 4096;

    public static IEnumerable<FuzzTarget> All
    {
        get
        {
            var parsers = new HttpParsers();
            return
            [
                CreateTarget(
                    "http-request",
                    parsers.FuzzRequest,
                    "GET /a/b?c=d HTTP/1.1\r\nHost: www.example:8080\r\nCookie: a=b; c=d\r\nAccept: */*\r\n\r\n",
                    "POST http://a/ HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nConnection: close\r\n\r\nabc",
                    "OPTIONS * HTTP/1.0\r\n\r\n"),
                CreateTarget(
                    "http-response",
                    parsers.FuzzResponse,
                    "HTTP/1.1 200 OK\r\nContent-Length: 3\r\nSet-Cookie: a=b\r\n\r\nabc",
                    "HTTP/1.1 304 Not\r\nX: a\r\n b\r\n\r\n",
                    "HTTP/1.0 101 \r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n"),
                CreateTarget(
                    "chunks",
                    parsers.FuzzChunkedBody,
                    "5\r\nhello\r\n0\r\n\r\n",
                    "01;a=b\r\nx\r\nA \r\n0123456789\r\n0\r\nX: y\r\nTrailer: z\r\n\r\n"),
                CreateTarget(
                    "http-check",
                    FuzzProbeResponse,
                    "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc",
                    "HTTP/1.1 100 C\r\n\r\nHTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n3\nabc\n0\n\n"),
            ];
        }
    }

    private static FuzzTarget CreateTarget(string name, FuzzTarget.Parser parse, params string[] samples) =>
        new(name, [.. samples.Select(Encoding.Latin1.GetBytes)], Tokens, parse) { MaxLength = MaxLength };

    private long FuzzRequest(Span<byte> bytes)
    {
        var error = _request.Parse(bytes);
        if (error != HeadError.None)
            return (int)error;
        // Read every parsed field. The read throws if a field's offsets lie outside the HTTP message head.
        _request.TryGetValue(bytes, "host"u8, out var host);
        var read = _request.RequestLine(bytes).Length + _request.Target(bytes).Length + _request.Authority(bytes).Length
            + _request.Path(bytes).Length
            + _request.Query(bytes).Length + host.Length + ReadAllFields(_request, bytes);
        return 1000 + ((int)_request.Method * 100_000) + ((int)_request.Body * 10_000) + (_request.KeepsAlive ? 5000 : 0)
            + (_request.RequestsUpgrade ? 2500 : 0) + Math.Min(read / 16, 999);
    }

    private long FuzzResponse(Span<byte> bytes)
    {
        var error = _response.Parse(bytes, isHeadResponse: false);
        return error != HeadError.None
            ? (int)error
            : 1000 + (_response.Status / 100 * 100_000L) + ((int)_response.Body * 10_000) + (_response.KeepsAlive ? 5000 : 0)
                + Math.Min((_response.StatusLine(bytes).Length + ReadAllFields(_response, bytes)) / 16, 999);
    }

    private static int ReadAllFields(MessageHead head, ReadOnlySpan<byte> bytes)
    {
        var read = 0;
        foreach (ref readonly var field in head.Fields)
            read += head.GetValue(bytes, field).Length + bytes[field.Start..field.End].Length;
        return bytes[..head.Length].Length + read;
    }

    /// <summary>The output must be the same however the body is fragmented.</summary>
    private long FuzzChunkedBody(Span<byte> bytes)
    {
        var whole = Run(bytes, _whole, bytes.Length);
        foreach (var size in new[] { 1, 7 })
        {
            if (Run(bytes, _fragmented, size) is var fragmented
                && (fragmented != whole || !_fragmented.AsSpan(0, fragmented.Length).SequenceEqual(_whole.AsSpan(0, whole.Length))))
            {
                throw new InvalidOperationException($"the output depends on fragmentation: {whole} for the whole body, "
                    + $"but fragments of {size} bytes give {fragmented}");
            }
        }

        return (whole.IsOver ? 100_000 : whole.IsBad ? 50_000 : 0) + whole.Length;
    }

    /// <summary>Filters a body in fragments of the given size and writes the output to the start of the given buffer.</summary>
    private (int Length, bool IsOver, bool IsBad) Run(ReadOnlySpan<byte> body, Span<byte> output, int size)
    {
        var filter = new ChunkFilter(decodes: false, _trailers);
        Span<byte> room = new byte[ChunkFilter.Headroom + body.Length];
        var length = 0;
        for (var at = 0; at < body.Length && !filter.IsComplete && !filter.IsMalformed; at += size)
        {
            var fragment = body.Slice(at, Math.Min(size, body.Length - at));
            fragment.CopyTo(room[ChunkFilter.Headroom..]);
            filter.Process(room, ChunkFilter.Headroom, fragment.Length, out var start, out var count);
            room.Slice(start, count).CopyTo(output[length..]);
            length += count;
        }

        // For a malformed body, ignore the output length: the data before the error may or may not have been forwarded.
        return (filter.IsMalformed ? 0 : length, filter.IsComplete, filter.IsMalformed);
    }

    private static long FuzzProbeResponse(Span<byte> bytes)
    {
        try
        {
            var head = HttpHead.Parse(bytes);
            if (head.State != HttpHeadState.Complete)
                return (int)head.State;
            var body = new HttpBody(bytes[head.Start..head.End], isEmpty: false);
            body.Add(bytes[head.End..]);
            return 100 + (head.Status * 10) + (body.IsComplete ? 1 : 0) + (body.EndsWithConnection ? 2 : 0);
        }
        catch (ProbeFailure)
        {
            return -1;
        }
    }
}
