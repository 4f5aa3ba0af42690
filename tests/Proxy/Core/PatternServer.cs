using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Proxy.Tests.Core;

/// <summary>An HTTP/1 server for requests to /NUMBER. Both bodies follow from that number, so each byte can be checked.</summary>
internal sealed class PatternServer(Socket listener, int seed, bool aborts, ConcurrentQueue<string> errors)
{
    public static string RequestBody(int id) => id % 3 == 0 ? "" : CreateText(id / 2);

    public static string ResponseBody(int id) => CreateText(id);

    /// <summary>Serves until the listener is closed.</summary>
    public async Task RunAsync()
    {
        var random = new Random(seed);
        while (true)
            _ = ServeAsync(new ChoppyStream(await listener.AcceptAsync(), random.Next(), aborts));
    }

    private static string CreateText(int id)
    {
        var random = new Random(id);
        return random.GetHexString(ChoppyStream.NextSize(random, 19));
    }

    private async Task ServeAsync(Stream connection)
    {
        using var reader = new StreamReader(connection, Encoding.Latin1, false, 32 * 1024);
        while (await reader.ReadLineAsync() is { } line)
        {
            var isChunked = false;
            while ((await reader.ReadLineAsync() ?? throw new EndOfStreamException()) is { Length: > 0 } field)
                isChunked |= field.Equals("transfer-encoding: chunked", StringComparison.OrdinalIgnoreCase);
            if (line.Split(' ') is not ["GET" or "POST", ['/', .. var path], _] || !int.TryParse(path, out var id))
            {
                errors.Enqueue($"the server received the request line {line}");
                return;
            }

            var expected = RequestBody(id);
            if ((isChunked ? await ReadChunksAsync(reader) : await ReadAsync(reader, expected.Length)) != expected)
                errors.Enqueue($"request {id}: the server received a wrong body");
            await connection.WriteAsync(Encoding.Latin1.GetBytes(CreateResponse(id)));
        }
    }

    private static string CreateResponse(int id)
    {
        var body = ResponseBody(id);
        var head = $"HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nX-Id: {id}\r\n";
        if (id % 2 == 0)
            return $"{head}Content-Length: {body.Length}\r\n\r\n{body}";
        var chunks = body.Chunk(1 + (body.Length / 5)).Select(chunk => $"{chunk.Length:x}\r\n{new string(chunk)}\r\n");
        return $"{head}Transfer-Encoding: chunked\r\n\r\n{string.Concat(chunks)}0\r\n\r\n";
    }

    private static async Task<string> ReadChunksAsync(StreamReader reader)
    {
        var body = new StringBuilder();
        for (var length = -1; length != 0;)
        {
            length = Convert.ToInt32(await reader.ReadLineAsync(), 16);
            body.Append(await ReadAsync(reader, length + 2), 0, length);
        }

        return body.ToString();
    }

    private static async Task<string> ReadAsync(StreamReader reader, int length)
    {
        var text = new char[length];
        return length == 0 || await reader.ReadBlockAsync(text) == length ? new string(text) : throw new EndOfStreamException();
    }
}
