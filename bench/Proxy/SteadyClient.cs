using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace HaActors.Bench.Proxy;

/// <summary>Sends one request at a time, every few milliseconds, and keeps the longest wait of each second.</summary>
internal sealed class SteadyClient(IPEndPoint endpoint, string host) : IDisposable
{
    private const int PauseMilliseconds = 2, BodyLength = 100;

    private readonly byte[] _request = Encoding.ASCII.GetBytes($"GET /{BodyLength} HTTP/1.1\r\nHost: {host}\r\n\r\n");
    private readonly byte[] _response = new byte[4096];
    private Socket? _socket;
    private int _length;

    public string LastResponse => Encoding.ASCII.GetString(_response, 0, _length);

    /// <summary>Returns the longest wait of each second, in milliseconds.</summary>
    /// <param name="start">A timestamp of <see cref="Stopwatch"/>.</param>
    public double[] Run(long start, int seconds)
    {
        var longest = new double[seconds];
        while ((int)Stopwatch.GetElapsedTime(start).TotalSeconds is var second && second < seconds)
        {
            var sent = Stopwatch.GetTimestamp();
            // A reload may close the connection. Like a browser, the client then tries a new one.
            if (!TryRequest() && !TryRequest())
                throw new BenchException($"{endpoint} failed a request in second {second}: {LastResponse}");
            longest[second] = Math.Max(longest[second], Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
            Thread.Sleep(PauseMilliseconds);
        }

        return longest;
    }

    public bool TryRequest()
    {
        try
        {
            if (_socket is null)
            {
                _socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 10_000 };
                _socket.Connect(endpoint);
            }

            _socket.Send(_request);
            if (TryReceive(_socket) && _response.AsSpan().StartsWith("HTTP/1.1 200"u8))
                return true;
        }
        catch (SocketException)
        {
            _length = 0;
        }

        Dispose();
        return false;
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    private bool TryReceive(Socket socket)
    {
        _length = 0;
        while (socket.Receive(_response.AsSpan(_length)) is > 0 and var count)
        {
            _length += count;
            if (_response.AsSpan(0, _length).IndexOf("\r\n\r\n"u8) is >= 0 and var end && _length >= end + 4 + BodyLength)
                return true;
        }

        return false;
    }
}
