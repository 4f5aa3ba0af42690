using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Wire.Http2;

namespace HaActors.Bench.Proxy;

/// <summary>Measures the memory of a proxy with many connections that have had one response and are then idle.</summary>
internal static class IdleConnections
{
    /// <summary>The design target for one connection.</summary>
    public const int TargetBytes = 2048;

    /// <summary>The design target for one HTTP/2 connection.</summary>
    public const int Http2TargetBytes = 4096;

    private const int Wanted = 10_000;
    private const int Batch = 50;
    private const int ClientTimeoutMilliseconds = 10_000;

    private static readonly byte[] Request = Encoding.ASCII.GetBytes("GET /100 HTTP/1.1\r\nHost: bench.test\r\n\r\n");

    /// <summary>
    /// The HTTP/2 form of the test request: the preface, SETTINGS, and HEADERS with indexed fields, :path and :authority.
    /// </summary>
    private static readonly byte[] Http2Request =
    [
        .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 20, 1, 5, 0, 0, 0, 1, 0x82, 0x86, 0x04, 4, .. "/100"u8,
        0x41, 10, .. "bench.test"u8,
    ];

    // Reserved for connections of other scenarios that may still be closing.
    private const int Spare = 200;

    /// <summary>
    /// The number of idle connections to open, which the descriptor limit may reduce. In mode tcp each connection uses two of the proxy's
    /// sockets, and the proxies also budget two per connection in mode http. HaActors reserves some further descriptors.
    /// </summary>
    public static int Count => Math.Min(Wanted, (Tools.MaxConnections() / 3) - Spare);

    /// <summary>Returns the resident bytes per connection. The proxy must not have served any connections before.</summary>
    public static double Measure(Contender proxy, IPEndPoint target, int count, bool isHttp2)
    {
        var request = isHttp2 ? Http2Request : Request;
        var clients = new List<Socket>(count);
        try
        {
            // Open some connections before measuring, so that the proxy's one-time allocations are not counted.
            Open(clients, target, count / 20, request);
            var before = proxy.Processes.ReadResidentBytes();
            Open(clients, target, count, request);
            return (double)(proxy.Processes.ReadResidentBytes() - before) / (count - (count / 20));
        }
        catch (SocketException e)
        {
            throw new BenchException($"{proxy.Name} at {target}, with {clients.Count} of {count} connections open: {e.Message}");
        }
        finally
        {
            foreach (var client in clients)
                client.Dispose();
        }
    }

    private static void Open(List<Socket> clients, IPEndPoint target, int count, byte[] request)
    {
        var response = new byte[4096];
        while (clients.Count < count)
        {
            var first = clients.Count;
            for (var i = first; i < Math.Min(first + Batch, count); i++)
            {
                var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = ClientTimeoutMilliseconds };
                clients.Add(client);
                client.Connect(target);
                client.Send(request);
            }

            for (var i = first; i < clients.Count; i++)
            {
                if (!TryReceiveResponse(clients[i], response, isHttp2: request == Http2Request))
                    throw new BenchException($"{target} closed connection {i + 1} of {count}");
            }
        }
    }

    /// <summary>
    /// Waits for a response and returns false if the connection closes first. In HTTP/2 the proxy sends control frames before the response,
    /// so only END_STREAM shows that the response has arrived.
    /// </summary>
    private static bool TryReceiveResponse(Socket client, byte[] buffer, bool isHttp2)
    {
        for (var have = 0; client.Receive(buffer, have, buffer.Length - have, SocketFlags.None) is > 0 and var got;)
        {
            have += got;
            if (!isHttp2 || HasEndOfStream(buffer.AsSpan(0, have)))
                return true;
        }

        return false;
    }

    private static bool HasEndOfStream(ReadOnlySpan<byte> frames)
    {
        while (frames.Length >= FrameHeader.Size)
        {
            var header = FrameHeader.Read(frames);
            if (frames.Length < FrameHeader.Size + header.Length)
                return false;
            if (header.Type is FrameType.Data or FrameType.Headers && header.Has(FrameFlags.EndStream))
                return true;
            frames = frames[(FrameHeader.Size + header.Length)..];
        }

        return false;
    }
}
