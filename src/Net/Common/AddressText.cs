using System.Buffers.Binary;
using System.Buffers.Text;

namespace HaActors.Net.Common;

/// <summary>Formats and parses IP addresses as ASCII bytes, without allocation.</summary>
internal static class AddressText
{
    private const int IPv4Size = 4;
    private const int Groups = 8;

    /// <summary>The maximum text length, reached by an IPv6 address.</summary>
    public const int MaxLength = 39;

    /// <summary>Writes an address of 4 or 16 bytes, IPv6 in the form of RFC 5952.</summary>
    /// <returns>Length of the text.</returns>
    public static int Write(ReadOnlySpan<byte> address, Span<byte> text) =>
        address.Length == 4 ? WriteIPv4(address, text) : WriteIPv6(address, text);

    /// <summary>Parses an address. The length of the destination, 4 or 16 bytes, selects the address family.</summary>
    public static bool TryRead(ReadOnlySpan<byte> text, Span<byte> address) =>
        address.Length == IPv4Size ? TryReadIPv4(text, address) : TryReadIPv6(text, address);

    private static bool TryReadIPv4(ReadOnlySpan<byte> text, Span<byte> address)
    {
        for (var i = 0; i < IPv4Size; i++)
        {
            var end = text.IndexOf((byte)'.');
            if (end < 0 != (i == IPv4Size - 1))
                return false;
            var part = end < 0 ? text : text[..end];
            // Reject a leading zero, because other parsers would read the number as octal.
            if (part.Length is 0 or > 3 || (part.Length > 1 && part[0] == '0'))
                return false;
            var value = 0;
            foreach (var digit in part)
            {
                if (digit is < (byte)'0' or > (byte)'9')
                    return false;
                value = (value * 10) + digit - '0';
            }

            if (value > byte.MaxValue)
                return false;
            address[i] = (byte)value;
            text = end < 0 ? default : text[(end + 1)..];
        }

        return true;
    }

    // Accepts the text forms of RFC 4291 section 2.2, including a dotted IPv4 suffix. inet_ntop(3), and therefore HAProxy, writes
    // IPv4-mapped addresses that way.
    private static bool TryReadIPv6(ReadOnlySpan<byte> text, Span<byte> address)
    {
        var gap = text.IndexOf("::"u8);
        if (gap < 0)
            return TryReadGroups(text, address, out var all) && all == Groups;
        Span<byte> tail = stackalloc byte[2 * Groups];
        address.Clear();
        if (!TryReadGroups(text[..gap], address, out var before) || !TryReadGroups(text[(gap + 2)..], tail, out var after))
            return false;
        if (before + after >= Groups)
            return false;
        tail[..(2 * after)].CopyTo(address[(2 * (Groups - after))..]);
        return true;
    }

    private static bool TryReadGroups(ReadOnlySpan<byte> text, Span<byte> groups, out int count)
    {
        count = 0;
        while (text.Length > 0)
        {
            var end = text.IndexOf((byte)':');
            var group = end < 0 ? text : text[..end];
            if (end < 0 && count <= Groups - 2 && group.Contains((byte)'.'))
            {
                if (!TryReadIPv4(group, groups.Slice(2 * count, IPv4Size)))
                    return false;
                count += 2;
                return true;
            }

            if (count == Groups || group.Length is 0 or > 4)
                return false;
            if (!Utf8Parser.TryParse(group, out ushort value, out var used, 'x') || used != group.Length)
                return false;
            groups[2 * count] = (byte)(value >> 8);
            groups[(2 * count) + 1] = (byte)value;
            count++;
            if (end == text.Length - 1)
                return false;
            text = end < 0 ? default : text[(end + 1)..];
        }

        return true;
    }

    private static int WriteIPv4(ReadOnlySpan<byte> address, Span<byte> text)
    {
        var at = 0;
        foreach (var part in address)
        {
            if (at > 0)
                text[at++] = (byte)'.';
            Utf8Formatter.TryFormat(part, text[at..], out var digits);
            at += digits;
        }

        return at;
    }

    private static int WriteIPv6(ReadOnlySpan<byte> address, Span<byte> text)
    {
        (var zeros, var zerosEnd) = FindLongestZeroRun(address);
        var at = 0;
        for (var group = 0; group < 8; group++)
        {
            if (group == zeros)
            {
                text[at++] = (byte)':';
                if (group == 0)
                    text[at++] = (byte)':';
                group = zerosEnd - 1;
                continue;
            }

            Utf8Formatter.TryFormat(ReadGroup(address, group), text[at..], out var digits, new System.Buffers.StandardFormat('x'));
            at += digits;
            if (group < 7)
                text[at++] = (byte)':';
        }

        return at;
    }

    private static (int Start, int End) FindLongestZeroRun(ReadOnlySpan<byte> address)
    {
        (var start, var end) = (-1, 0);
        for (var group = 0; group < 8; group++)
        {
            var after = group;
            while (after < 8 && ReadGroup(address, after) == 0)
                after++;
            // A single zero group is not shortened to "::" (RFC 5952 section 4.2.2).
            if (after - group > Math.Max(end - start, 1) || (start < 0 && after - group > 1))
                (start, end) = (group, after);
            group = Math.Max(group, after - 1);
        }

        return (start, end);
    }

    private static ushort ReadGroup(ReadOnlySpan<byte> address, int index) => BinaryPrimitives.ReadUInt16BigEndian(address[(2 * index)..]);
}
