using System.Buffers.Binary;
using System.Buffers.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Traffic;

/// <summary>The result of parsing the first bytes of a connection.</summary>
internal enum PrefaceState
{
    /// <summary>More bytes are needed.</summary>
    Incomplete,

    Complete,

    /// <summary>The bytes are malformed or exceed the size limit.</summary>
    Invalid,
}

/// <summary>
/// The PROXY protocol's header, versions 1 and 2 (haproxy.org/download/2.6/doc/proxy-protocol.txt). Reads and writes in place, without
/// allocation.
/// </summary>
internal static class ProxyProtocol
{
    /// <summary>The maximum length of a written header: a version 1 line (section 2.1).</summary>
    public const int MaxWrittenLength = 107;

    // Section 2.1 limits a version 1 line to 107 characters including CRLF, and the receiver may rely on that.
    private const int MaxV1Length = 107;

    // The maximum length of a version 2 header, including its TLVs. A longer header is treated as an attack.
    private const int MaxV2Length = 2048;

    private const int V2HeaderLength = 16;
    private const int IPv4Size = 4;
    private const int IPv6Size = 16;
    private const byte CommandLocal = 0x20;        // version 2, command LOCAL
    private const byte CommandProxy = 0x21;        // version 2, command PROXY
    private const byte OverTcp4 = 0x11;     // AF_INET, STREAM
    private const byte OverTcp6 = 0x21;     // AF_INET6, STREAM

    private static ReadOnlySpan<byte> Signature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Reads a header of either version.</summary>
    /// <param name="length">The header's length.</param>
    /// <param name="source">The client's address. Family 0 means that the socket's own addresses apply.</param>
    /// <param name="destination">The address that the client connected to.</param>
    public static PrefaceState Read(ReadOnlySpan<byte> bytes, out int length, out SocketName source, out SocketName destination)
    {
        (length, source, destination) = (0, default, default);
        var signed = Math.Min(bytes.Length, Signature.Length);
        if (bytes[..signed].SequenceEqual(Signature[..signed]))
            return bytes.Length < V2HeaderLength ? PrefaceState.Incomplete : ReadV2(bytes, out length, out source, out destination);
        var begin = "PROXY "u8;
        var common = Math.Min(bytes.Length, begin.Length);
        if (!bytes[..common].SequenceEqual(begin[..common]))
            return PrefaceState.Invalid;
        var end = bytes[..Math.Min(bytes.Length, MaxV1Length)].IndexOf("\r\n"u8);
        if (end < 0)
            return bytes.Length < MaxV1Length ? PrefaceState.Incomplete : PrefaceState.Invalid;
        length = end + 2;
        return TryReadV1(bytes[begin.Length..end], out source, out destination) ? PrefaceState.Complete : PrefaceState.Invalid;
    }

    /// <summary>
    /// Creates the header for a health check connection. Version 2 uses the LOCAL command (section 2.2). Version 1 lists the connection's
    /// own addresses, as HAProxy's checks do, because Postfix rejects UNKNOWN.
    /// </summary>
    public static byte[] CreateCheckHeader(ProxyHeader version, in SocketName source, in SocketName destination)
    {
        if (version == ProxyHeader.None)
            return [];
        if (version != ProxyHeader.Version1)
            return [.. Signature, CommandLocal, 0, 0, 0];
        var line = new byte[MaxWrittenLength];
        return line[..WriteV1(line, source, destination)];
    }

    /// <summary>Writes a version 1 line.</summary>
    /// <returns>Its length, at most <see cref="MaxWrittenLength"/>.</returns>
    public static int WriteV1(Span<byte> to, in SocketName source, in SocketName destination)
    {
        if (source.AddressBytes.Length != destination.AddressBytes.Length)
            return WriteBytes(to, 0, "PROXY UNKNOWN\r\n"u8);
        var at = WriteBytes(to, 0, source.AddressBytes.Length == IPv4Size ? "PROXY TCP4 "u8 : "PROXY TCP6 "u8);
        at += AddressText.Write(source.AddressBytes, to[at..]);
        at = WriteBytes(to, at, " "u8);
        at += AddressText.Write(destination.AddressBytes, to[at..]);
        at = WriteBytes(to, at, " "u8);
        at = WriteNumber(to, at, source.Port);
        at = WriteBytes(to, at, " "u8);
        at = WriteNumber(to, at, destination.Port);
        return WriteBytes(to, at, "\r\n"u8);
    }

    /// <summary>Writes a version 2 header without TLVs.</summary>
    /// <returns>Its length, at most <see cref="MaxWrittenLength"/>.</returns>
    public static int WriteV2(Span<byte> to, in SocketName source, in SocketName destination)
    {
        var from = source.AddressBytes;
        var target = destination.AddressBytes;
        var known = from.Length == target.Length;
        var size = known ? (2 * from.Length) + 4 : 0;
        var at = WriteBytes(to, 0, Signature);
        to[at++] = known ? CommandProxy : CommandLocal;
        to[at++] = !known ? (byte)0 : from.Length == IPv4Size ? OverTcp4 : OverTcp6;
        BinaryPrimitives.WriteUInt16BigEndian(to[at..], (ushort)size);
        at += 2;
        if (!known)
            return at;
        at = WriteBytes(to, at, from);
        at = WriteBytes(to, at, target);
        BinaryPrimitives.WriteUInt16BigEndian(to[at..], (ushort)source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(to[(at + 2)..], (ushort)destination.Port);
        return at + 4;
    }

    private static PrefaceState ReadV2(ReadOnlySpan<byte> bytes, out int length, out SocketName source, out SocketName destination)
    {
        (source, destination) = (default, default);
        length = V2HeaderLength + BinaryPrimitives.ReadUInt16BigEndian(bytes[14..]);
        var command = bytes[12];
        if (length > MaxV2Length || command is not (CommandLocal or CommandProxy))
            return PrefaceState.Invalid;
        if (bytes.Length < length)
            return PrefaceState.Incomplete;
        var size = bytes[13] switch
        {
            OverTcp4 => IPv4Size,
            OverTcp6 => IPv6Size,
            _ => 0,
        };
        // Section 2.2: for LOCAL and unsupported families, the socket's own addresses apply.
        if (command == CommandLocal || size == 0)
            return PrefaceState.Complete;
        var addresses = bytes[V2HeaderLength..length];
        if (addresses.Length < (2 * size) + 4)
            return PrefaceState.Invalid;
        source = new SocketName(addresses[..size], BinaryPrimitives.ReadUInt16BigEndian(addresses[(2 * size)..]));
        destination = new SocketName(addresses.Slice(size, size), BinaryPrimitives.ReadUInt16BigEndian(addresses[((2 * size) + 2)..]));
        return PrefaceState.Complete;
    }

    private static bool TryReadV1(ReadOnlySpan<byte> line, out SocketName source, out SocketName destination)
    {
        (source, destination) = (default, default);
        if (line.StartsWith("UNKNOWN"u8))
            return line.Length == 7 || line[7] == ' ';
        var isIPv4 = line.StartsWith("TCP4 "u8);
        if (!isIPv4 && !line.StartsWith("TCP6 "u8))
            return false;
        line = line[5..];
        Span<byte> from = stackalloc byte[isIPv4 ? IPv4Size : IPv6Size];
        Span<byte> target = stackalloc byte[isIPv4 ? IPv4Size : IPv6Size];
        if (!AddressText.TryRead(NextToken(ref line), from) || !AddressText.TryRead(NextToken(ref line), target))
            return false;
        if (!TryParsePort(NextToken(ref line), out var fromPort) || !TryParsePort(line, out var targetPort))
            return false;
        (source, destination) = (new SocketName(from, fromPort), new SocketName(target, targetPort));
        return true;
    }

    private static ReadOnlySpan<byte> NextToken(ref ReadOnlySpan<byte> line)
    {
        var end = line.IndexOf((byte)' ');
        var word = end < 0 ? line : line[..end];
        line = end < 0 ? default : line[(end + 1)..];
        return word;
    }

    private static bool TryParsePort(ReadOnlySpan<byte> word, out int port) =>
        Utf8Parser.TryParse(word, out port, out var used)
        && used == word.Length
        && port is >= 0 and <= 65535
        && word[0] is not ((byte)'+' or (byte)'-');

    private static int WriteBytes(Span<byte> to, int at, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(to[at..]);
        return at + bytes.Length;
    }

    private static int WriteNumber(Span<byte> to, int at, int number)
    {
        Utf8Formatter.TryFormat(number, to[at..], out var written);
        return at + written;
    }
}
