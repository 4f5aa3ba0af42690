using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Host.Http;

/// <summary>
/// The port of the status pages, open before their web server runs: loading that takes a twentieth of a node's start, and addresses come first.
/// A visitor waits in the kernel's queue meanwhile.
/// </summary>
internal sealed class PagePort : IDisposable
{
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(50);

    /// <exception cref="SocketException">The endpoint cannot be had.</exception>
    public PagePort(IPEndPoint endpoint)
    {
        Socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // As Kestrel would.
            if (endpoint.Address.Equals(IPAddress.IPv6Any))
                Socket.DualMode = true;
            Socket.Bind(endpoint);
            Socket.Listen();
        }
        catch (SocketException)
        {
            Socket.Dispose();
            throw;
        }

        Endpoint = (IPEndPoint)Socket.LocalEndPoint!;
    }

    public Socket Socket { get; }

    /// <summary>With the port that the kernel has chosen, if it was left to it.</summary>
    public IPEndPoint Endpoint { get; }

    /// <summary>Ends when somebody waits at the port, or the time is over.</summary>
    public async Task AwaitVisitorAsync(TimeSpan limit, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        while (!Socket.Poll(0, SelectMode.SelectRead) && Stopwatch.GetElapsedTime(start) < limit)
            await Task.Delay(BetweenLooks, stop);
    }

    public void Dispose() => Socket.Dispose();
}
