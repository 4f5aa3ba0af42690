using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Bench.Mail;

/// <summary>An IMAP server behind a PROXY header of either version that accepts every command.</summary>
internal sealed class ImapStandIn : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    public ImapStandIn(int port)
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        _listener.Listen(1024);
        _ = AcceptAsync();
    }

    public void Dispose() => _listener.Dispose();

    private static async Task ServeAsync(Socket client)
    {
        await using var stream = new NetworkStream(client, ownsSocket: true);
        // A proxy sends the header in one segment, and nothing else before the greeting.
        await stream.ReadAtLeastAsync(new byte[1024], 1);
        await stream.WriteAsync("* OK ready\r\n"u8.ToArray());
        using var reader = new StreamReader(stream, Encoding.ASCII);
        string? tag = null;
        while (await reader.ReadLineAsync() is { } line)
        {
            tag ??= line.Split(' ')[0];
            var hasLiteral = line.EndsWith('}');
            await stream.WriteAsync(Encoding.ASCII.GetBytes(hasLiteral ? "+ OK\r\n" : $"{tag} OK done\r\n"));
            if (line.EndsWith(" LOGOUT", StringComparison.Ordinal))
                return;
            tag = hasLiteral ? tag : null;
        }
    }

    // Disposing the listener ends this task with an exception, as a reset ends that of a client.
    private async Task AcceptAsync()
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptAsync());
    }
}
