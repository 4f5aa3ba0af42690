using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>
/// Requests a page every 5 ms on one long-lived TCP connection, with no timeout other than TCP's own. Reconnects, as often as necessary,
/// only if the connection is reset or closed.
/// </summary>
public sealed class StreamProbe
{
    private static readonly byte[] Request = "GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8.ToArray();
    private static readonly byte[] Head = "HTTP/1.1 200"u8.ToArray();
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    // The time between checks of the stop flag. Also the connect timeout.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly IPEndPoint _target;
    private readonly TimeSpan _lifetime;
    private readonly NamespaceThread _thread;
    private readonly byte[] _response = new byte[4096];
    private long _lastResponseAt = Stopwatch.GetTimestamp();
    private TimeSpan _longest;
    private bool _isOutageOngoing;
    private int _responses;
    private int _broken;
    private volatile bool _stop;

    private StreamProbe(string host, IPEndPoint target, TimeSpan lifetime)
    {
        _target = target;
        _lifetime = lifetime;
        _thread = NamespaceThread.Start(host, Run);
    }

    /// <param name="lifetime">The time after which the connection is closed and reopened; null for never.</param>
    public static StreamProbe Start(string host, string address, int port, TimeSpan? lifetime = null) =>
        new(host, new IPEndPoint(IPAddress.Parse(address), port), lifetime ?? TimeSpan.MaxValue);

    /// <summary>Signals the probe to stop, without waiting.</summary>
    public void RequestStop() => _stop = true;

    /// <summary>
    /// Returns the longest time between two responses on any connection. The lost count is the number of broken connections.
    /// </summary>
    public Gap Stop()
    {
        _stop = true;
        _thread.Join();
        return new Gap($"{_target.Address}", _responses, _broken, _longest) { IsOngoing = _isOutageOngoing };
    }

    private void Run()
    {
        Socket? socket = null;
        long opened = 0;
        while (!_stop)
        {
            try
            {
                if (socket is null)
                {
                    socket = Open();
                    opened = Stopwatch.GetTimestamp();
                }

                if (socket is not null && TryExchangeRequest(socket))
                {
                    RecordResponse();
                    if (Stopwatch.GetElapsedTime(opened) > _lifetime)
                    {
                        socket.Dispose();
                        socket = null;
                    }

                    Thread.Sleep(Pause);
                }
            }
            catch (SocketException)
            {
                // A failed connect does not count as a broken connection.
                _broken += socket is null ? 0 : 1;
                socket?.Dispose();
                socket = null;
                Thread.Sleep(Pause);    // avoids a busy loop when refused immediately
            }
        }

        socket?.Dispose();
        var open = Stopwatch.GetElapsedTime(_lastResponseAt);
        _isOutageOngoing = open > 4 * PollInterval;
        _longest = _isOutageOngoing && open > _longest ? open : _longest;
    }

    private void RecordResponse()
    {
        var now = Stopwatch.GetTimestamp();
        var gap = Stopwatch.GetElapsedTime(_lastResponseAt, now);
        _longest = gap > _longest && _responses > 0 ? gap : _longest;
        _lastResponseAt = now;
        _responses++;
    }

    private Socket? Open()
    {
        var socket = new Socket(_target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, Blocking = false };
        try
        {
            socket.Connect(_target);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            if (!socket.Poll(PollInterval, SelectMode.SelectWrite) || !socket.Connected)
            {
                socket.Dispose();
                return null;
            }
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }

        return socket;
    }

    /// <returns>True if the response arrived before the probe was stopped.</returns>
    private bool TryExchangeRequest(Socket socket)
    {
        socket.Send(Request);
        for (var length = 0; !_stop;)
        {
            if (!socket.Poll(PollInterval, SelectMode.SelectRead))
                continue;

            var read = socket.Receive(_response.AsSpan(length));
            length += read > 0 ? read : throw new SocketException((int)SocketError.ConnectionReset);
            if (length > Head.Length && _response.AsSpan(0, length).EndsWith(PageServer.ResponseSuffix))
                return _response.AsSpan().StartsWith(Head) ? true : throw new SocketException((int)SocketError.ConnectionReset);
        }

        return false;
    }
}
