using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>A small in-process HTTP server for the probes, listening on all addresses of a lab host.</summary>
public sealed class PageServer : IDisposable
{
    internal static ReadOnlySpan<byte> ResponseSuffix => "\r\n\r\nok\n"u8;

    private static readonly byte[] Response = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok\n"u8.ToArray();

    private readonly Socket _listener;

    private PageServer(Socket listener) => _listener = listener;

    public static PageServer Start(string host, int port)
    {
        Socket? listener = null;
        NamespaceThread.Start(host, () =>
        {
            listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Any, port));
            listener.Listen(512);
        }).Join();
        var server = new PageServer(listener!);
        _ = server.AcceptAsync();
        return server;
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptAsync().ConfigureAwait(false));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The server has been disposed.
        }
    }

    private static async Task ServeAsync(Socket client)
    {
        using (client)
        {
            client.NoDelay = true;
            var buffer = new byte[2048];
            var length = 0;
            try
            {
                int read;
                while ((read = await client.ReceiveAsync(buffer.AsMemory(length)).ConfigureAwait(false)) > 0)
                {
                    length += read;
                    if (!buffer.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
                        continue;

                    await client.SendAsync(Response).ConfigureAwait(false);
                    if (buffer.AsSpan(0, length).IndexOf("Connection: close"u8) >= 0)
                        return;

                    length = 0;
                }
            }
            catch (SocketException)
            {
                // The client is gone.
            }
        }
    }
}
