using System.Net;
using System.Net.Sockets;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Converts networks to regular expressions, to match addresses in headers.</summary>
internal static class AddressPattern
{
    private const string AnyOctet = "[0-9]{1,3}";

    /// <summary>Returns null if the text is not an address or network, or is an IPv6 network with more than one address.</summary>
    public static string? TryCreate(string text)
    {
        if (ImportNetworks.TryNormalize(text)?.Split('/') is not [var host, .. var length] || !IPAddress.TryParse(host, out var address))
            return null;
        if (address.AddressFamily != AddressFamily.InterNetwork)
            return length is [] or ["128"] ? System.Text.RegularExpressions.Regex.Escape(address.ToString()) : null;
        var bits = length is [var written] ? int.Parse(written) : 32;
        return string.Join(@"\.", address.GetAddressBytes().Select((octet, index) => BuildOctetRegex(octet, bits - (index * 8))));
    }

    /// <param name="bits">The number of prefix bits in this octet; 8 or more fixes the whole octet.</param>
    private static string BuildOctetRegex(byte octet, int bits) => bits >= 8 ? $"{octet}" : bits <= 0 ? AnyOctet
        : $"(?:{string.Join('|', Enumerable.Range(octet, 1 << (8 - bits)))})";
}
