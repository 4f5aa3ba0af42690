using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>
/// A MySQL session of the user app, which has no password. Like an entry of a connection pool, it survives failed statements, and
/// connects again only after it has been closed.
/// </summary>
internal sealed class MysqlSession(string host, string address) : IDisposable
{
    private const byte Ok = 0, Query = 3, EndOfSection = 0xfe, Error = 0xff;

    private NetworkStream? _stream;

    /// <summary>How often the session has logged in.</summary>
    public int Logins { get; private set; }

    /// <summary>Returns the first column of the first row, an empty text if there is no result, or a text that begins with ERROR.</summary>
    public string Run(string sql)
    {
        try
        {
            if (_stream is null)
                LogIn();
            Send(0, [Query, .. Encoding.ASCII.GetBytes(sql)]);
            var first = Receive();
            if (first[0] is Ok or Error)
                return first[0] == Ok ? "" : $"ERROR {Encoding.ASCII.GetString(first.AsSpan(3))}";
            ReadSection();
            return ReadSection() is [var row, ..] ? Encoding.ASCII.GetString(row, 1, row[0]) : "";
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            Dispose();
            return $"ERROR {error.Message}";
        }
    }

    /// <summary>Updates a row, and returns the name of the server that has stored it, or the error.</summary>
    public string Write() =>
        Run("UPDATE shop.stock SET amount = amount + 1") is { Length: > 0 } error ? error : Run("SELECT @@wsrep_node_name");

    public void Dispose()
    {
        _stream?.Dispose();
        _stream = null;
    }

    private void LogIn()
    {
        Socket? socket = null;
        NamespaceThread.Start(host, () => socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).Join();
        socket!.ReceiveTimeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds;
        try
        {
            socket.Connect(IPAddress.Parse(address), 3306);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }

        _stream = new NetworkStream(socket, ownsSocket: true);
        var method = Receive().AsSpan().IndexOf("MariaDB"u8) >= 0 ? "mysql_native_password\0"u8 : "caching_sha2_password\0"u8;
        // CLIENT_LONG_PASSWORD, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION and CLIENT_PLUGIN_AUTH; the packet limit; latin1.
        Send(1, [0x01, 0x82, 8, 0, 0, 0, 0, 1, 8, .. new byte[23], .. "app\0\0"u8, .. method]);
        if (Receive()[0] != Ok)
            throw new IOException("the login was refused");
        Logins++;
    }

    private List<byte[]> ReadSection()
    {
        var packets = new List<byte[]>();
        while (Receive() is [not EndOfSection, ..] packet)
            packets.Add(packet[0] == Error ? throw new IOException("the result was interrupted") : packet);
        return packets;
    }

    private void Send(byte number, byte[] body) => _stream!.Write([(byte)body.Length, (byte)(body.Length >> 8), 0, number, .. body]);

    private byte[] Receive()
    {
        var head = new byte[4];
        _stream!.ReadExactly(head);
        var body = new byte[head[0] | (head[1] << 8) | (head[2] << 16)];
        _stream.ReadExactly(body);
        return body;
    }
}
