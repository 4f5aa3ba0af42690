using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>A client that connects and requests a page as fast as it can, up to a given rate.</summary>
internal sealed class FloodClient
{
    private const int Threads = 4;
    private const int MaxInFlight = 50;

    private static readonly byte[] Request = "GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8.ToArray();

    private readonly List<NamespaceThread> _threads = [];
    private readonly IPEndPoint _target;
    private readonly int _rate;
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly TimeSpan _maxDuration;
    private long _tried;
    private volatile bool _stop;

    private FloodClient(IPEndPoint target, int rate, TimeSpan maxDuration) => (_target, _rate, _maxDuration) = (target, rate, maxDuration);

    /// <param name="rate">The maximum connections per second.</param>
    /// <param name="maxDuration">The client stops automatically after this time.</param>
    public static FloodClient Start(string host, IPEndPoint target, int rate, TimeSpan maxDuration)
    {
        var client = new FloodClient(target, rate, maxDuration);
        for (var i = 0; i < Threads; i++)
            client._threads.Add(NamespaceThread.Start(host, client.Run));
        return client;
    }

    /// <returns>The connection attempts per second.</returns>
    public double Stop()
    {
        _stop = true;
        var seconds = Stopwatch.GetElapsedTime(_start).TotalSeconds;
        _threads.ForEach(thread => thread.Join());
        return Interlocked.Read(ref _tried) / seconds;
    }

    private void Run()
    {
        var open = new Queue<Socket>();
        while (!_stop && Stopwatch.GetElapsedTime(_start) is var elapsed && elapsed < _maxDuration)
        {
            if (Interlocked.Read(ref _tried) >= elapsed.TotalSeconds * _rate)
            {
                Thread.Sleep(1);
                continue;
            }

            Interlocked.Increment(ref _tried);
            // Close with RST, because sockets in TIME_WAIT would use up the client's ports.
            var socket = new Socket(_target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(true, 0) };
            // Do not wait for the connect to finish, because a rejected client may never get a reply.
            _ = socket.ConnectAsync(new SocketAsyncEventArgs { RemoteEndPoint = _target });
            open.Enqueue(socket);
            if (open.Count > MaxInFlight)
                SendRequestAndClose(open.Dequeue());
        }

        while (open.TryDequeue(out var socket))
            socket.Dispose();
    }

    private static void SendRequestAndClose(Socket socket)
    {
        using (socket)
        {
            try
            {
                if (socket.Connected)
                    socket.Send(Request);
            }
            catch (SocketException)
            {
                // The connection was rejected.
            }
        }
    }
}
