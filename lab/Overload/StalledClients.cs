using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Lab.Overload;

public enum StallPoint
{
    Head,
    Upload,
    Download,
}

public enum ClientProtocol
{
    Plain,
    Tls,
    Http2,
}

/// <summary>Clients that each begin as much work as the protocol allows, and then neither send nor read.</summary>
internal sealed class StalledClients : IDisposable
{
    private const int Streams = 16;
    private const int TimeoutMilliseconds = 60_000;

    private readonly List<Stream> _clients = [];

    /// <summary>Connects the clients one by one, from the network namespace of the calling thread.</summary>
    public void Connect(IPEndPoint target, ClientProtocol protocol, StallPoint point, int count)
    {
        var bytes = protocol == ClientProtocol.Http2 ? CreateFrames(point) : Encoding.ASCII.GetBytes(CreateRequest(point));
        for (var i = 0; i < count; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, LingerState = new LingerOption(true, 0) };
            socket.ReceiveTimeout = socket.SendTimeout = TimeoutMilliseconds;
            socket.Connect(target);
            Stream client = new NetworkStream(socket, ownsSocket: true);
            if (protocol == ClientProtocol.Tls)
                client = StartTls(client);
            _clients.Add(client);
            // An HTTP/1 upload is larger than all buffers on its path, so its write ends only with the connection.
            var write = client.WriteAsync(bytes).AsTask().ContinueWith(task => task.Exception, TaskScheduler.Default);
            if (protocol == ClientProtocol.Http2)
                write.Wait(TimeoutMilliseconds);
        }
    }

    public static Stream StartTls(Stream connection)
    {
        var tls = new SslStream(connection, leaveInnerStreamOpen: false, (_, certificate, _, _) => certificate is not null);
        tls.AuthenticateAsClient("localhost");
        return tls;
    }

    public void Dispose() => _clients.ForEach(client => client.Dispose());

    private static string CreateRequest(StallPoint point) => point switch
    {
        StallPoint.Head => $"GET / HTTP/1.1\r\nHost: a\r\nCookie: {new string('c', 15_000)}",
        StallPoint.Upload => $"POST /upload HTTP/1.1\r\nHost: a\r\nContent-Length: 9999999\r\n\r\n{new string('u', 128 * 1024)}",
        _ => "GET /download HTTP/1.1\r\nHost: a\r\n\r\n",
    };

    private static byte[] CreateFrames(StallPoint point)
    {
        const byte Data = 0, Headers = 1, Settings = 4, Continuation = 9, EndStream = 1, EndHeaders = 4;
        List<byte> bytes = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];
        Add(Settings, 0, 0, []);
        if (point == StallPoint.Head)
        {
            Add(Headers, 0, 1, new byte[16_000]);
            Add(Continuation, 0, 1, new byte[16_000], times: 6);
            return [.. bytes];
        }

        for (byte stream = 1; stream < 2 * Streams; stream += 2)
        {
            // HPACK: the method and the scheme from the static table, then literal values for :authority and :path.
            if (point == StallPoint.Download)
            {
                Add(Headers, EndHeaders | EndStream, stream, [0x82, 0x86, 1, 1, (byte)'a', 4, 9, .. "/download"u8]);
                continue;
            }

            Add(Headers, EndHeaders, stream, [0x83, 0x86, 1, 1, (byte)'a', 4, 7, .. "/upload"u8]);
            Add(Data, 0, stream, new byte[16_000], times: 4);
        }

        return [.. bytes];

        void Add(byte type, byte flags, byte stream, byte[] payload, int times = 1)
        {
            for (var i = 0; i < times; i++)
                bytes.AddRange([0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload]);
        }
    }
}
