using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy;

/// <summary>Networks as numbers in which IPv4 addresses stand in IPv6 ones (RFC 4291 section 2.5.5.2), and as text. Pure.</summary>
public static class Networks
{
    private const int Bits4 = 32;
    private const int Bits6 = 128;

    /// <summary>How many of the 128 bits count.</summary>
    public static int LengthOf(IPNetwork network) =>
        network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? network.PrefixLength + Bits6 - Bits4 : network.PrefixLength;

    public static UInt128 NumberOf(IPNetwork network) => AddressRanges.Number(network.BaseAddress.GetAddressBytes());

    /// <summary>An address alone, a network with its length.</summary>
    public static string TextOf(IPNetwork network) =>
        network.PrefixLength == (network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? Bits4 : Bits6) ? $"{network.BaseAddress}" : $"{network}";

    /// <summary>Reads an address or a network; null: it is none, or has bits behind its prefix.</summary>
    public static IPNetwork? Parse(string text) =>
        IPNetwork.TryParse(text, out var network) && network.BaseAddress.Equals(IPAddress.Parse(text.Split('/')[0])) ? network
        : IPAddress.TryParse(text, out var address) && (address.AddressFamily == AddressFamily.InterNetworkV6 || text.Count(letter => letter == '.') == 3)
            ? new IPNetwork(address, address.GetAddressBytes().Length * 8)
            : null;

    /// <param name="length4">Of the network if it is one of IPv4.</param>
    internal static IPNetwork Of(UInt128 number, int length4, int length6)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, number);
        return number >> Bits4 == 0xFFFF
            ? new IPNetwork(new IPAddress(bytes[12..]), length4)
            : new IPNetwork(new IPAddress(bytes), PrefixLength(number, length4, length6));
    }

    /// <summary>
    /// The number of leading bits, out of 128, that identify a client. No subscriber has a prefix in ::/8. That range holds IPv4 clients,
    /// mapped or translated by NAT64 (64:ff9b::/96 and 64:ff9b:1::/48), so one /64 of it would be the whole IPv4 Internet.
    /// </summary>
    internal static int PrefixLength(UInt128 number, int length4, int length6) =>
        number >> (Bits6 - 8) == 0 ? length4 + Bits6 - Bits4 : length6;
}
