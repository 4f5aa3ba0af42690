using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>
/// Repeatedly connects to one address, requests a page and disconnects. An accepted connection shows that the address is served; a response
/// shows that a backend server works.
/// </summary>
public sealed class ConnectProbe
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan DefaultPause = TimeSpan.FromMilliseconds(5);
    private static readonly byte[] Request = "GET / HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n"u8.ToArray();

    private readonly IPEndPoint _target;
    private readonly int _localPort;
    private readonly TimeSpan _timeout;
    private readonly TimeSpan _pause;
    private readonly NamespaceThread _thread;
    private readonly GapCounter _connects;
    private readonly GapCounter _requests;
    private volatile bool _stop;

    private ConnectProbe(string host, string address, int port, TimeSpan timeout, TimeSpan pause, int localPort)
    {
        (_timeout, _pause, _localPort) = (timeout, pause, localPort);
        _target = new IPEndPoint(IPAddress.Parse(address), port);
        _connects = new GapCounter(address);
        _requests = new GapCounter(address);
        _thread = NamespaceThread.Start(host, Run);
    }

    /// <param name="timeout">The timeout of each step, after which the attempt counts as lost. Null means 200 ms.</param>
    /// <param name="pause">The pause between connections. Null means 5 ms.</param>
    /// <param name="localPort">The source port of every connection; 0 for any.</param>
    public static ConnectProbe Start(
        string host, string address, int port, TimeSpan? timeout = null, TimeSpan? pause = null, int localPort = 0) =>
        new(host, address, port, timeout ?? DefaultTimeout, pause ?? DefaultPause, localPort);

    /// <summary>Signals the probe to stop, without waiting.</summary>
    public void RequestStop() => _stop = true;

    /// <summary>Stops the probe and returns the results for connections and for requests.</summary>
    public (Gap Connects, Gap Requests) Stop()
    {
        _stop = true;
        _thread.Join();
        return (_connects.GetResult(), _requests.GetResult());
    }

    /// <summary>Sends one request from inside a namespace. Returns the response body, or null.</summary>
    /// <param name="timeout">The timeout of each step. Null means 2 s, which suits callers that retry until they get a response.</param>
    public static string? Fetch(string host, string address, int port, TimeSpan? timeout = null)
    {
        string? body = null;
        NamespaceThread.Start(host, () =>
            TryFetch(new IPEndPoint(IPAddress.Parse(address), port), timeout ?? TimeSpan.FromSeconds(2), 0, out body)).Join();
        return body;
    }

    private void Run()
    {
        while (!_stop)
        {
            var start = Stopwatch.GetTimestamp();
            var connected = TryFetch(_target, _timeout, _localPort, out var body);
            _connects.Record(start, connected);
            _requests.Record(start, body is not null);
            // After a connect timeout, skip the pause, because the timeout has already taken at least as long as the pause would.
            if (connected || Stopwatch.GetElapsedTime(start) < _timeout)
                Thread.Sleep(_pause);
        }
    }

    private static bool TryFetch(IPEndPoint target, TimeSpan timeout, int localPort, out string? body)
    {
        body = null;
        var connected = false;
        using var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            Blocking = false,
            LingerState = new LingerOption(true, 0),    // avoids TIME_WAIT, which would use up the local ports
        };
        try
        {
            if (localPort > 0)
            {
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
                socket.Bind(new IPEndPoint(IPAddress.Any, localPort));
            }

            connected = Connect(socket, target, timeout);
            body = connected ? RequestPage(socket, timeout) : null;
        }
        catch (SocketException)
        {
            // Ignore the error: refusals, resets and timeouts are expected, and the probe counts them as lost attempts.
        }

        return connected;
    }

    private static bool Connect(Socket socket, IPEndPoint target, TimeSpan timeout)
    {
        try
        {
            socket.Connect(target);
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            return socket.Poll(timeout, SelectMode.SelectWrite) && socket.Connected;
        }
    }

    private static string? RequestPage(Socket socket, TimeSpan timeout)
    {
        socket.Blocking = true;
        socket.ReceiveTimeout = socket.SendTimeout = (int)timeout.TotalMilliseconds;
        socket.Send(Request);
        var buffer = new byte[2048];
        var length = 0;
        int read;
        while (length < buffer.Length && (read = socket.Receive(buffer.AsSpan(length))) > 0)
            length += read;

        var text = Encoding.ASCII.GetString(buffer, 0, length);
        var end = text.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        return text.StartsWith("HTTP/1.1 200", StringComparison.Ordinal) && end > 0 ? text[(end + 4)..].Trim() : null;
    }
}
