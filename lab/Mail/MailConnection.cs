using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Lab.Mail;

/// <summary>A client's connection for SMTP, IMAP or POP3, in the network namespace of the thread that creates it.</summary>
internal sealed class MailConnection : IDisposable
{
    // Longer than the 6 s for which postscreen delays a new client.
    private const int TimeoutMilliseconds = 20_000;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
    {
        ReceiveTimeout = TimeoutMilliseconds,
        SendTimeout = TimeoutMilliseconds,
    };

    private StreamReader? _reader;

    public void Connect(string address, int port)
    {
        _socket.Connect(IPAddress.Parse(address), port);
        _reader = new StreamReader(new NetworkStream(_socket));
    }

    public void RemoveTimeout() => _socket.ReceiveTimeout = 0;

    /// <summary>Sends a command and reads up to the expected line.</summary>
    public string Send(string command, string expected)
    {
        _socket.Send(Encoding.ASCII.GetBytes($"{command}\r\n"));
        return Expect(expected);
    }

    /// <summary>Returns the next line with this prefix. Skips only continued and untagged lines.</summary>
    /// <exception cref="IOException">Another line arrived, or the connection ended.</exception>
    public string Expect(string prefix)
    {
        while (true)
        {
            var line = _reader!.ReadLine() ?? throw new IOException("closed");
            if (line.StartsWith(prefix, StringComparison.Ordinal))
                return line;
            if (line is not (['*', ..] or [_, _, _, '-', ..]))
                throw new IOException(line);
        }
    }

    public void Dispose() => _socket.Dispose();
}
