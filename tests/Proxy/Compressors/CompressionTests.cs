using System.Buffers;
using System.IO.Compression;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Compressors;

/// <summary>Tests response compression for clients that accept gzip, Brotli or Zstandard.</summary>
public sealed class CompressionTests
{
    private static readonly HttpSettings Both =
        new() { Compression = new CompressionSettings([ContentCoding.Brotli, ContentCoding.Gzip], ["text/"]) };

    private static readonly HttpSettings All =
        new() { Compression = Both.Compression with { Codings = [ContentCoding.Zstandard, .. Both.Compression.Codings] } };

    public static TheoryData<string, string> Codings => new()
    {
        { "gzip, deflate", "gzip" }, { "gzip, br", "br" }, { "gzip;q=1, br;q=0.5", "gzip" }, { "*", "br" }, { "zstd", "zstd" },
        { "gzip, zstd;q=0.5", "gzip" },
    };

    [Theory]
    [MemberData(nameof(Codings))]
    public async Task Response_uses_the_coding_that_the_client_prefers(string accepted, string coding)
    {
        // A body that arrives with its head, one that takes many reads, and one that does not compress.
        var random = new Random(7);
        foreach (var body in new[]
        {
            "short", new string('x', 200_000), string.Concat(Enumerable.Range(0, 60_000).Select(_ => (char)random.Next(' ', '~'))),
        })
        {
            using var plane = new HttpProxyFixture(All);
            var (client, server) = SendRequest(plane, accepted);
            var sent = DedicatedThread.Run(() =>
                server.TrySendBulk(
                    $"HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nETag: \"a\"\r\nContent-Length: {body.Length}\r\n\r\n{body}", 0));

            var response = client.ReceiveToEnd();

            Assert.True(await sent);
            var head = response[..response.IndexOf("\r\n\r\n", StringComparison.Ordinal)];
            Assert.Contains($"\r\nContent-Encoding: {coding}", head);
            Assert.Contains("\r\nETag: W/\"a\"", head);
            Assert.Contains("\r\nVary: Accept-Encoding", head);
            Assert.DoesNotContain("Content-Length", head);
            Assert.Equal(body, Decompress(Dechunk(response[(head.Length + 4)..]), coding));
        }
    }

    [Theory]
    [InlineData("text/html", "Content-Length: 4096", "zstd")]
    [InlineData("text/html", "Transfer-Encoding: chunked", "zstd")]
    [InlineData("text/html", "Content-Length: 4095", "gzip")]
    [InlineData("text/event-stream", "Transfer-Encoding: chunked", "gzip")]
    public void Browser_gets_Zstandard_unless_the_body_is_short_or_endless(string type, string framing, string coding)
    {
        using var plane = new HttpProxyFixture(All);
        var (client, server) = SendRequest(plane, "gzip, zstd");

        server.SendText($"HTTP/1.1 200 OK\r\nContent-Type: {type}\r\n{framing}\r\n\r\n2\r\nok\r\n");

        Assert.Contains($"Content-Encoding: {coding}\r\n", ReceiveHead(client));
    }

    [Fact]
    public void Response_gets_another_coding_until_an_aborted_one_frees_its_Zstandard_encoder()
    {
        const string Start = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n";
        using var plane = new HttpProxyFixture(All);
        var open = Enumerable.Range(0, 9).Select(_ => SendRequest(plane, "gzip, zstd")).ToList();
        var heads = open.ConvertAll(each =>
        {
            each.Server.SendText(Start);
            return ReceiveHead(each.Client);
        });
        Assert.Contains("Content-Encoding: zstd", heads[0]);
        Assert.Contains("Content-Encoding: gzip", heads[^1]);

        open[0].Server.Dispose();
        Poll.Until(() => plane.Plane.ListSessions(new SessionFilter(), 10).Count() == 8, "the first session has ended");
        var (client, server) = SendRequest(plane, "gzip, zstd");
        server.SendText($"{Start}0\r\n\r\n");

        Assert.Equal("ok", Decompress(Dechunk(client.ReceiveToEnd().Split("\r\n\r\n", 2)[1]), "zstd"));
    }

    [Theory]
    [InlineData(ContentCoding.Gzip)]
    [InlineData(ContentCoding.Zstandard)]
    public void Response_is_one_frame_that_is_readable_after_each_part_and_allocates_nothing(ContentCoding coding)
    {
        using var compressors = new SharedCompressors();
        using var pool = new ZstandardPool(memory: 0);
        var encoder = new BodyEncoder(compressors, pool, _ => { });
        var part = RandomNumberGenerator.GetBytes(70_000);
        var (output, lengths) = (new byte[300_000], new int[3]);
        Encode();

        var before = GC.GetAllocatedBytesForCurrentThread();
        Encode();

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        using var gzip = new GZipDecoder();
        using var zstandard = new ZstandardDecoder();
        var plain = new byte[2 * part.Length];
        for (var i = 0; i < lengths.Length; i++)
        {
            var input = output.AsSpan(i * 100_000, lengths[i]);
            var status = coding == ContentCoding.Gzip
                ? gzip.Decompress(input, plain, out _, out var length)
                : zstandard.Decompress(input, plain, out _, out length);
            Assert.Equal(i < 2 ? OperationStatus.NeedMoreData : OperationStatus.Done, status);
            Assert.Equal(i < 2 ? part : [], plain[..length]);
        }

        void Encode()
        {
            encoder.Begin(coding, coding == ContentCoding.Zstandard ? pool.TryRent() : null);
            for (var i = 0; i < lengths.Length; i++)
            {
                var encoded = encoder.Transform(i < 2 ? part : [], isEnd: i == 2);
                encoded.CopyTo(output.AsSpan(i * 100_000));
                lengths[i] = encoded.Length;
            }

            encoder.Release();
        }
    }

    [Fact]
    public void Streamed_response_is_flushed_after_each_chunk()
    {
        using var plane = new HttpProxyFixture(Both);
        var (client, server) = SendRequest(plane, "gzip");
        server.SendText("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n");
        var received = new StringBuilder();
        var bytes = new byte[4096];

        while (!TextOf(received.ToString()).StartsWith("first", StringComparison.Ordinal))
            received.Append(Encoding.Latin1.GetString(bytes, 0, client.Receive(bytes)));

        server.SendText("6\r\nsecond\r\n0\r\n\r\n");
        received.Append(client.ReceiveToEnd());
        Assert.Equal("firstsecond", TextOf(received.ToString()));
    }

    [Theory]
    [InlineData("identity", "200 OK", "Content-Type: text/plain")]
    [InlineData("gzip;q=0, br;q=0", "200 OK", "Content-Type: text/plain")]
    [InlineData("gzip", "200 OK", "Content-Type: image/png")]
    [InlineData("gzip", "200 OK", "X: no type")]
    [InlineData("gzip", "404 No", "Content-Type: text/plain")]
    [InlineData("gzip", "200 OK", "Content-Type: text/plain\r\nContent-Encoding: zstd")]
    [InlineData("gzip", "200 OK", "Content-Type: text/plain\r\nCache-Control: public, no-transform")]
    [InlineData("gzip", "200 OK", "Content-Type: text/plain\r\nETag: odd")]
    public void Response_that_must_not_be_compressed_is_unchanged(string accepted, string status, string fields)
    {
        using var plane = new HttpProxyFixture(Both);
        var (client, server) = SendRequest(plane, accepted);

        server.SendText($"HTTP/1.1 {status}\r\n{fields}\r\nContent-Length: 2\r\n\r\nok");

        Assert.Equal($"HTTP/1.1 {status}\r\n{fields}\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public void Interleaved_responses_share_a_compressor_but_not_their_content(string coding)
    {
        using var compressors = new SharedCompressors();
        var random = new Random(3);
        var responses = Enumerable.Range(0, 4).Select(_ => (Text: new StringBuilder(), Output: new MemoryStream())).ToArray();
        var output = new byte[20_000];
        for (var turn = 0; turn < 400 + responses.Length; turn++)
        {
            var (text, compressed) = responses[turn < 400 ? random.Next(responses.Length) : turn - 400];
            // All responses repeat the same words, so a reference into another one's history would be tempting.
            var part = string.Concat(Enumerable.Range(0, random.Next(1, 600)).Select(_ => $"the quick fox {random.Next(9)} "));
            compressed.Write(output, 0, Compress(compressors, coding, text, part, output, isLast: turn >= 400));
        }

        foreach (var (text, compressed) in responses)
        {
            Assert.Equal(text.ToString(), Decompress(compressed.ToArray(), coding == "gzip" ? "deflate" : coding));
            Assert.InRange(compressed.Length, 1, text.Length / 4);
        }
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    [InlineData("zstd")]
    public void Trailers_follow_a_compressed_body(string coding)
    {
        using var plane = new HttpProxyFixture(All);
        var (client, server) = SendRequest(plane, coding);

        server.SendText(
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nServer-Timing: db\r\n\r\n");

        var response = client.ReceiveToEnd();
        Assert.EndsWith("\r\n0\r\nServer-Timing: db\r\n\r\n", response);
        Assert.Equal("ok", Decompress(Dechunk(response.Split("\r\n\r\n", 2)[1]), coding));
    }

    [Theory]
    [InlineData("Cache-Control", "no-transform", false)]
    [InlineData("Content-Encoding", "zstd", false)]
    [InlineData("Content-Type", "image/png", false)]
    [InlineData("Content-Type", "text/html", true)]
    [InlineData("ETag", "\"b\"", false)]
    [InlineData("ETag", "W/\"b\"", true)]
    [InlineData("ETag", null, true)]
    public void Compression_follows_the_response_rules(string header, string? value, bool isCompressed)
    {
        HttpAction action = value is null ? new DeleteHeaderAction(header) : new SetHeaderAction(header, value);
        using var plane = new HttpProxyFixture(Both with { ResponseRules = [new HttpRule(null, action)] });
        var (client, server) = SendRequest(plane, "gzip");

        server.SendText("HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nETag: \"a\"\r\nContent-Length: 2\r\n\r\nok");

        var head = client.ReceiveToEnd().Split("\r\n\r\n")[0].Split("\r\n");
        Assert.Equal(isCompressed, head.Contains("Content-Encoding: gzip"));
        Assert.Equal(value is null ? [] : [$"{header}: {value}"], head.Where(line => line.StartsWith(header, StringComparison.Ordinal)));
    }

    private static int Compress(
        SharedCompressors compressors, string coding, StringBuilder text, string part, byte[] into, bool isLast)
    {
        var (bytes, isFirst) = (Encoding.ASCII.GetBytes(part), text.Length == 0);
        text.Append(part);
        if (coding == "br")
            return compressors.CompressBrotli(bytes, into, isFirst, isLast);
        return compressors.Deflate(text, bytes, into, isFirst, isLast);
    }

    private static (Socket Client, Socket Server) SendRequest(HttpProxyFixture plane, string accepted)
    {
        var client = plane.Connect();
        client.SendText($"GET / HTTP/1.1\r\nHost: a\r\nAccept-Encoding: {accepted}\r\nConnection: close\r\n\r\n");
        var server = plane.Accept();
        server.Expect($"GET / HTTP/1.1\r\nHost: a\r\nAccept-Encoding: {accepted}\r\n\r\n");
        return (client, server);
    }

    private static string ReceiveHead(Socket client)
    {
        var (head, next) = ("", new byte[1]);
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal) && client.Receive(next) == 1)
            head += (char)next[0];
        return head;
    }

    private static string TextOf(string response) =>
        response.IndexOf("\r\n\r\n", StringComparison.Ordinal) is >= 0 and var end
            ? Decompress(Dechunk(response[(end + 4)..]), "gzip")
            : "";

    private static byte[] Dechunk(string body)
    {
        var content = new StringBuilder();
        while (body.IndexOf("\r\n", StringComparison.Ordinal) is > 0 and var end
            && Convert.ToInt32(body[..end], 16) is > 0 and var length
            && body.Length >= end + length + 4)
        {
            content.Append(body, end + 2, length);
            body = body[(end + length + 4)..];
        }

        return Encoding.Latin1.GetBytes(content.ToString());
    }

    private static string Decompress(byte[] content, string coding)
    {
        using Stream stream = coding switch
        {
            "br" => new BrotliStream(new MemoryStream(content), CompressionMode.Decompress),
            "zstd" => new ZstandardStream(new MemoryStream(content), CompressionMode.Decompress),
            "deflate" => new DeflateStream(new MemoryStream(content), CompressionMode.Decompress),
            _ => new GZipStream(new MemoryStream(content), CompressionMode.Decompress),
        };
        var text = new MemoryStream();
        // A truncated stream yields what has arrived; a wrong checksum throws.
        stream.CopyTo(text);
        return Encoding.Latin1.GetString(text.ToArray());
    }
}
