using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests;

/// <summary>A client connection that stays idle with an incomplete request, so the server keeps waiting.</summary>
internal sealed class LongConnection
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(60);

    private readonly Socket _socket;

    public LongConnection(string host, string address, int port)
    {
        Socket? socket = null;
        NamespaceThread.Start(host, () =>
        {
            socket = new Socket(IPAddress.Parse(address).AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            {
                ReceiveTimeout = (int)ReceiveTimeout.TotalMilliseconds,
            };
            socket.Connect(IPAddress.Parse(address), port);
            socket.Send("GET / HT"u8);
        }).Join();
        _socket = socket!;
        Client = _socket.LocalEndPoint!.ToString()!;
    }

    /// <summary>ADDRESS:PORT of the client's end.</summary>
    public string Client { get; }

    /// <summary>Neither closed nor reset.</summary>
    public bool IsAlive() => !_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead);

    /// <summary>Waits until the connection ends and returns true if it was reset.</summary>
    public bool WaitForReset()
    {
        try
        {
            _socket.Receive(new byte[1]);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.ConnectionReset;
        }
    }

    /// <summary>Completes the request and returns the name of the responding server, or null if none responded.</summary>
    public string? CompleteRequest()
    {
        using (_socket)
        {
            _socket.Send("TP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n"u8);
            var response = new StringBuilder();
            var bytes = new byte[1024];
            while (_socket.Receive(bytes) is var got and > 0)
                response.Append(Encoding.ASCII.GetString(bytes, 0, got));
            var text = response.ToString();
            return text.StartsWith("HTTP/1.1 200", StringComparison.Ordinal) ? text.Split("\r\n\r\n")[1].Split(':')[0] : null;
        }
    }
}
