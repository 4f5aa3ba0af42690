using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Lab.Measure;

/// <summary>One connection of a <see cref="ConnectionLoad"/>.</summary>
internal sealed class LoadConnection : IDisposable
{
    private static readonly byte[] Request = "GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8.ToArray();
    private static readonly TimeSpan IoTimeout = TimeSpan.FromSeconds(10);

    private readonly Stream _stream;

    /// <param name="tls">True to use TLS, without verifying the certificate.</param>
    public LoadConnection(IPEndPoint target, bool tls)
    {
        var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            SendTimeout = (int)IoTimeout.TotalMilliseconds,
            ReceiveTimeout = (int)IoTimeout.TotalMilliseconds,
        };
        try
        {
            socket.Connect(target);
            _stream = new NetworkStream(socket, ownsSocket: true);
            if (!tls)
                return;
            var secure = new SslStream(_stream, leaveInnerStreamOpen: false, (_, _, _, _) => true);
            _stream = secure;
            secure.AuthenticateAsClient("lab");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="IOException">There was no response, or it was not the page.</exception>
    public void RequestPage()
    {
        _stream.Write(Request);
        Span<byte> buffer = stackalloc byte[2048];
        var length = 0;
        while (!IsComplete(buffer[..length]))
        {
            var read = _stream.Read(buffer[length..]);
            length += read > 0 ? read : throw new IOException("closed without an answer");
        }
    }

    public void Dispose() => _stream.Dispose();

    /// <summary>True if the whole response has arrived. The body of each test page is a single line.</summary>
    private static bool IsComplete(ReadOnlySpan<byte> response)
    {
        var head = response.IndexOf("\r\n\r\n"u8);
        return head > 0 && response[(head + 4)..].IndexOf((byte)'\n') >= 0
            ? response.StartsWith("HTTP/1.1 200"u8) ? true : throw new IOException(Encoding.ASCII.GetString(response[..12]))
            : false;
    }
}
