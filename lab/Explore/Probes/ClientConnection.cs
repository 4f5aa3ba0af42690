using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Lab.Explore.Probes;

/// <summary>
/// A non-blocking connection to the <see cref="BackendServer"/> through a virtual address. Its first request is sent as soon as it
/// connects.
/// </summary>
internal sealed class ClientConnection : IDisposable
{
    private readonly Socket _socket =
        new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { Blocking = false, NoDelay = true };
    private bool _isSent;

    public ClientConnection(string address, DateTime now)
    {
        (Address, Opened, LastRequest) = (address, now, now);
        try
        {
            _socket.Connect(IPAddress.Parse(address), SiteLayout.ServicePort);
        }
        catch (SocketException e)
        {
            Error = e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress ? null : e.SocketErrorCode.ToString();
        }
    }

    public string Address { get; }

    public DateTime Opened { get; }

    public DateTime LastRequest { get; private set; }

    /// <summary>True until the response to the last request has arrived.</summary>
    public bool IsWaiting { get; private set; } = true;

    /// <summary>The node that proxies the connection; null before the first response.</summary>
    public string? Node { get; private set; }

    /// <summary>Null while the connection works.</summary>
    public string? Error { get; private set; }

    /// <summary>True if <see cref="Error"/> is a timeout, so the connection has not worked since <see cref="LastRequest"/>.</summary>
    public bool HasTimedOut { get; private set; }

    public void BeginRequest(DateTime now) => (LastRequest, IsWaiting, _isSent) = (now, true, false);

    /// <summary>Sends the pending request or receives its response, as far as that is possible without waiting.</summary>
    public void Advance(DateTime now, TimeSpan timeout)
    {
        if (Error is not null || !IsWaiting)
            return;
        var error = _isSent ? Receive() : Send();
        if (error is not (SocketError.Success or SocketError.WouldBlock))
            Error = error == SocketError.Shutdown ? "closed by the node" : error.ToString();
        else if (error == SocketError.WouldBlock && now - LastRequest > timeout)
            (Error, HasTimedOut) = ($"no response within {timeout.TotalSeconds} s", true);
    }

    public void Dispose() => _socket.Dispose();

    private SocketError Send()
    {
        _socket.Send("GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8, SocketFlags.None, out var error);
        _isSent = error == SocketError.Success;
        return error;
    }

    private SocketError Receive()
    {
        Span<byte> buffer = stackalloc byte[256];
        var length = _socket.Receive(buffer, SocketFlags.None, out var error);
        if (error != SocketError.Success)
            return error;
        if (length == 0)
            return SocketError.Shutdown;
        (Node, IsWaiting) = (Encoding.ASCII.GetString(buffer[..length]).TrimEnd().Split('\n')[^1], false);
        return SocketError.Success;
    }
}
