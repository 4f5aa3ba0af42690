using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;

namespace HaActors.Net.Redundancy.Runtime.Links;

/// <summary>
/// Tests whether the node can reply to the clients of an IPv6 VIP. A VIP brings no route, and the kernel drops the node's own IPv6
/// addresses and routes when the interface is set down.
/// </summary>
internal static class V6Routes
{
    private const int SocketLevel = 1, BindToDevice = 25;       // SOL_SOCKET and SO_BINDTODEVICE, asm-generic/socket.h
    private const int AddressBits = 128;

    /// <summary>Sends nothing: connecting a UDP socket only looks up the route.</summary>
    /// <returns>False if the route exists or the test fails, for example for lack of descriptors.</returns>
    public static bool IsMissing(string interfaceName, IpPrefix subnet)
    {
        // The last address of the subnet, because the VIP itself has a local route.
        var target = subnet.Address.GetAddressBytes();
        for (var bit = subnet.Length; bit < AddressBits; bit++)
            target[bit / 8] |= (byte)(0x80 >> (bit % 8));
        try
        {
            using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp);
            socket.SetRawSocketOption(SocketLevel, BindToDevice, Encoding.UTF8.GetBytes(interfaceName));
            socket.Connect(new IPAddress(target), 9);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.NetworkUnreachable;
        }
    }
}
