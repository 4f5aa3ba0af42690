using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Names;

/// <summary>Chooses between the IPv4 and IPv6 addresses of a host by this machine's routes (RFC 6724 section 6, rule 1).</summary>
internal static class AddressFamilies
{
    private const int DiscardPort = 9;

    /// <summary>Drops the addresses of a family that this machine has no route for, unless that would leave none.</summary>
    public static IPAddress[] KeepReachable(IPAddress[] addresses, Func<IPAddress, bool> hasRoute)
    {
        var families = addresses.ToLookup(address => address.AddressFamily);
        return families.Count > 1 && families.Where(family => family.Any(hasRoute)).ToList() is [var only] ? [.. only] : addresses;
    }

    public static bool HasRoute(IPAddress address)
    {
        try
        {
            // Connecting a datagram socket looks up the route, and sends nothing.
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return true;
        }
        catch (SocketException error)
        {
            // A shortage says nothing about the route, and must not move servers to the other family.
            return error.SocketErrorCode is SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable;
        }
    }
}
