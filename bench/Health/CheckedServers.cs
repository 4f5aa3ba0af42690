using System.Net;
using System.Net.Sockets;

namespace HaActors.Bench.Health;

/// <summary>
/// Simulates ten thousand servers with one listening socket. Each server has its own loopback address, and all use the same port. The
/// checks cannot be counted by accepting connections: a checker that withholds the final ACK resets the connection before it is
/// established.
/// </summary>
internal sealed class CheckedServers : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly int _count;
    private volatile bool _isDisposed;

    public CheckedServers(int count)
    {
        _count = count;
        _listener.Bind(new IPEndPoint(IPAddress.Any, 0));
        _listener.Listen(int.MaxValue);
        new Thread(Serve) { IsBackground = true }.Start();
    }

    /// <summary>The servers' endpoints. Addresses from 127.1.0.0 upwards need no setup.</summary>
    public IPEndPoint[] Endpoints =>
    [
        .. Enumerable.Range(0, _count)
            .Select(i => new IPEndPoint(new IPAddress([127, (byte)(1 + (i >> 16)), (byte)(i >> 8), (byte)i]), Port)),
    ];

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>Returns the index of an address in <see cref="Endpoints"/>.</summary>
    public static int IndexOf(ReadOnlySpan<byte> address) => ((address[1] - 1) << 16) | (address[2] << 8) | address[3];

    public void Dispose()
    {
        _isDisposed = true;
        _listener.Dispose();
    }

    private void Serve()
    {
        while (!_isDisposed)
        {
            try
            {
                using var client = _listener.Accept();
                client.LingerState = new LingerOption(enable: true, seconds: 0);
            }
            catch (SocketException)
            {
                // The listener was disposed, or the checker reset the connection before it was accepted.
            }
        }
    }
}
