using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace HaActors.Net.Health;

/// <summary>Finds out whether a server is silent because of this node's own link. Thread-safe.</summary>
internal sealed class OwnLinks(TimeProvider time)
{
    // Thousands of checks may fail together, and share one listing of the interfaces.
    private static readonly TimeSpan ListLifetime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private HashSet<IPAddress> _withoutLink = [];
    private long? _listedAt;

    public bool IsDownTowards(IPAddress server)
    {
        try
        {
            // Connecting a UDP socket sends nothing. It selects the route, and with it a local address.
            using var socket = new Socket(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(server, 1);
            return socket.LocalEndPoint is IPEndPoint own && ListAddressesWithoutLink().Contains(own.Address);
        }
        catch (Exception error) when (error is SocketException or NetworkInformationException or IOException)
        {
            return error is SocketException { SocketErrorCode: SocketError.NetworkUnreachable };
        }
    }

    private HashSet<IPAddress> ListAddressesWithoutLink()
    {
        lock (_lock)
        {
            if (_listedAt is { } listedAt && time.GetElapsedTime(listedAt) < ListLifetime)
                return _withoutLink;
            _listedAt = time.GetTimestamp();
            return _withoutLink =
            [
                .. NetworkInterface.GetAllNetworkInterfaces()
                    .Where(each => each.OperationalStatus is not (OperationalStatus.Up or OperationalStatus.Unknown))
                    .SelectMany(each => each.GetIPProperties().UnicastAddresses, (_, unicast) => unicast.Address),
            ];
        }
    }
}
