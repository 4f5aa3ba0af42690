using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Config.Values;

/// <summary>Arithmetic on IP networks.</summary>
internal static class Subnets
{
    /// <summary>Whether an address lies in the network of a prefix.</summary>
    public static bool Contains(IpPrefix network, IPAddress address) =>
        network.Address.AddressFamily == address.AddressFamily
        && NetworkBitsOf(network.Address, network.Length) == NetworkBitsOf(address, network.Length);

    /// <summary>
    /// True for an address that is reserved in its network. For IPv4 these are the first and last addresses, except in /31 and /32 (RFC
    /// 3021). For IPv6 it is the first address, which all routers share (RFC 4291 section 2.6.1), except in /127 and /128 (RFC 6164).
    /// </summary>
    public static bool IsNetworkOrBroadcast(IpPrefix prefix)
    {
        var size = BitLengthOf(prefix.Address);
        var host = ToUInt128(prefix.Address) & ~(UInt128.MaxValue << (size - prefix.Length));
        return prefix.Length < size - 1 && (host == 0 || (!IsV6(prefix.Address) && host == ~(UInt128.MaxValue << (size - prefix.Length))));
    }

    /// <summary>
    /// Whether a host can have the address. Excludes 0/8, 127/8, and 224/4 and above (RFC 6890). For IPv6, excludes ::, ::1, multicast and
    /// embedded IPv4 addresses (RFC 4291 sections 2.5 and 2.7).
    /// </summary>
    public static bool IsHostAddress(IPAddress address) => IsV6(address)
        ? !address.IsIPv6Multicast && ToUInt128(address) >> 32 != 0 && ToUInt128(address) >> 32 != 0xffff
        : address.GetAddressBytes()[0] is > 0 and < 224 and not 127;

    /// <summary>
    /// Whether the address can identify a node. A link-local address cannot, because it needs a zone, which differs between machines.
    /// </summary>
    public static bool IsNodeAddress(IPAddress address) => IsHostAddress(address) && !address.IsIPv6LinkLocal;

    /// <summary>True for /32, or /128 in IPv6.</summary>
    public static bool IsHostPrefix(IpPrefix prefix) => prefix.Length == BitLengthOf(prefix.Address);

    /// <summary>The address as a /32 or /128 prefix.</summary>
    public static IpPrefix ToHostPrefix(IPAddress address) => new(address, BitLengthOf(address));

    public static bool IsV6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>Formats networks for an error message about an address.</summary>
    public static string FormatList(IEnumerable<IpPrefix> networks, IPAddress address)
    {
        var text = string.Join(", ", networks);
        return text.Length > 0 ? text : IsV6(address) ? "no IPv6 address" : "no IPv4 address";
    }

    private static int BitLengthOf(IPAddress address) => IsV6(address) ? 128 : 32;

    private static UInt128 NetworkBitsOf(IPAddress address, int length) =>
        length == 0 ? 0 : ToUInt128(address) >> (BitLengthOf(address) - length);

    private static UInt128 ToUInt128(IPAddress address) => IsV6(address)
        ? BinaryPrimitives.ReadUInt128BigEndian(address.GetAddressBytes())
        : BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes());
}
