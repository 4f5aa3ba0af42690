using System.Globalization;
using HaActors.Net.Common;

namespace HaActors.Proxy.Matching;

/// <summary>The texts that count as an address. Each form is one of HAProxy's conversions.</summary>
public enum AddressForm
{
    /// <summary><see cref="IPv4"/> or <see cref="IPv6"/>.</summary>
    Any,

    /// <summary>A text that starts with an IPv4 address, such as a list or an address with a port (<c>buf2ip</c>).</summary>
    IPv4,

    /// <summary>An IPv6 address, and nothing else (<c>buf2ip6</c>).</summary>
    IPv6,

    /// <summary>One address. IPv4 may have a port, and IPv6 brackets (<c>hdr_ip</c>).</summary>
    Single,
}

/// <summary>Reads an address from a client's text, without allocation.</summary>
internal static class AddressReader
{
    /// <param name="address">Has 16 bytes.</param>
    /// <returns>The length of the address, 4 or 16; 0 if the text has none.</returns>
    public static int Read(ReadOnlySpan<byte> text, AddressForm form, Span<byte> address)
    {
        if (form == AddressForm.Single)
            text = text.Trim(" \t"u8);
        if (form != AddressForm.IPv6 && TryReadIPv4(text, address, out var rest))
            return form != AddressForm.Single || rest.IsEmpty || IsPort(rest) ? 4 : 0;
        if (form == AddressForm.Single && text is [(byte)'[', .. var inner, (byte)']'])
            text = inner;
        return form != AddressForm.IPv4 && AddressText.TryRead(text, address) ? 16 : 0;
    }

    private static bool IsPort(ReadOnlySpan<byte> text) =>
        text[0] == ':' && ushort.TryParse(text[1..], NumberStyles.None, CultureInfo.InvariantCulture, out _);

    // A number with leading zeros is decimal.
    private static bool TryReadIPv4(ReadOnlySpan<byte> text, Span<byte> address, out ReadOnlySpan<byte> rest)
    {
        rest = text;
        for (var i = 0; i < 4; i++)
        {
            var end = rest.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
            var digits = end < 0 ? rest : rest[..end];
            rest = rest[digits.Length..];
            var hasDot = rest.StartsWith((byte)'.');
            if (hasDot == (i == 3) || !byte.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out address[i]))
                return false;
            rest = hasDot ? rest[1..] : rest;
        }

        return true;
    }
}
