using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Host.Admin.Web;

/// <summary>
/// The listening socket of the status pages. It is opened early and the web server is started later, because loading the web server takes
/// 5% of a node's startup time and bringing up the VIPs is more urgent. Until then, clients wait in the listen backlog.
/// </summary>
internal sealed class PageListener : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <exception cref="SocketException">The endpoint cannot be bound.</exception>
    public PageListener(IPEndPoint endpoint)
    {
        Socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // Accepts IPv4 clients on the IPv6 wildcard address too, as Kestrel does.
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

    /// <summary>The bound endpoint, including a port that the kernel assigned.</summary>
    public IPEndPoint Endpoint { get; }

    /// <summary>Completes when a connection is pending or the timeout elapses.</summary>
    public async Task WaitForClientAsync(TimeSpan timeout, CancellationToken stop)
    {
        var start = Stopwatch.GetTimestamp();
        while (!Socket.Poll(0, SelectMode.SelectRead) && Stopwatch.GetElapsedTime(start) < timeout)
            await Task.Delay(PollInterval, stop);
    }

    public void Dispose() => Socket.Dispose();
}
