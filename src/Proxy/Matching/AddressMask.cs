using System.Globalization;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Common;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Matching;

/// <summary>Reduces addresses to their networks (HAProxy <c>ipmask</c>). Masking allocates nothing.</summary>
/// <param name="Length4">The prefix length for IPv4, 0-32.</param>
/// <param name="Length6">The prefix length for IPv6, 0-128. If null, an IPv6 address has no result, as in HAProxy.</param>
public sealed record AddressMask(int Length4, int? Length6)
{
    public AddressForm Form { get; init; }

    /// <summary>Parses one or two prefix lengths or netmasks. Returns null if they are invalid.</summary>
    public static AddressMask? TryParse(params string[] masks)
    {
        if (masks.Length is not (1 or 2) || ParseLength(masks[0], AddressFamily.InterNetwork, 32) is not { } length4)
            return null;
        var length6 = masks.Length == 2 ? ParseLength(masks[1], AddressFamily.InterNetworkV6, 128) : null;
        return masks.Length == 2 && length6 is null ? null : new AddressMask(length4, length6);
    }

    /// <summary>Keeps the port. An address of a family without a mask becomes all zeros.</summary>
    internal SocketName Apply(in SocketName name)
    {
        Span<byte> address = stackalloc byte[name.AddressBytes.Length];
        name.AddressBytes.CopyTo(address);
        var bits = address.Length == 4 ? Length4 : Length6 ?? 0;
        for (var i = 0; i < address.Length; i++)
            address[i] &= (byte)(0xff00 >> Math.Clamp(bits - (8 * i), 0, 8));
        return new SocketName(address, name.Port);
    }

    /// <summary>Replaces the text from an offset on by its masked form. Removes it and returns false if it is not an address.</summary>
    internal bool TryApply(scoped ref HeadWriter writer, int start)
    {
        Span<byte> address = stackalloc byte[16];
        var length = AddressReader.Read(writer.Written[start..], Form, address);
        writer.KeepRange(start, 0, 0);
        var name = new SocketName(address[..length], 0);
        if (length == 0 || (Length6 is null && name.AddressBytes.Length > 4))
            return false;
        var network = Apply(name);
        Span<byte> masked = stackalloc byte[AddressText.MaxLength];
        writer.Add(masked[..AddressText.Write(network.AddressBytes, masked)]);
        return true;
    }

    private static int? ParseLength(string text, AddressFamily family, int max)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var length))
            return length <= max ? length : null;
        if (!IPAddress.TryParse(text, out var mask) || mask.AddressFamily != family)
            return null;
        var ones = string.Concat(mask.GetAddressBytes().Select(part => $"{part:B8}")).TrimEnd('0');
        return ones.Contains('0') ? null : ones.Length;
    }
}
