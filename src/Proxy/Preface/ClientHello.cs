using System.Buffers.Binary;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Preface;

/// <summary>
/// Finds the server name in a TLS ClientHello (RFC 8446 section 4.1.2, RFC 6066 section 3) without taking part in the handshake. Parses in
/// place without allocation and never reads beyond the input.
/// </summary>
internal static class ClientHello
{
    /// <summary>The maximum length of a DNS name (RFC 1035 section 2.3.4).</summary>
    public const int MaxNameLength = 255;

    /// <summary>The size of the buffer for <see cref="JoinRecords"/>.</summary>
    public const int MaxJoinedLength = RecordHeaderLength + MaxRecordLength;

    private const int RecordHeaderLength = 5;
    private const int MessageHeaderLength = 4;
    private const byte Handshake = 22;
    private const byte ClientHelloType = 1;
    private const ushort ServerNameExtension = 0;
    private const ushort AlpnExtension = 16;

    // RFC 8446 section 5.1: a record has at most 2^14 bytes. Anything longer is not TLS.
    private const int MaxRecordLength = 1 << 14;

    /// <summary>True if the first record is too short for the ClientHello that it begins (RFC 8446 section 5.1).</summary>
    public static bool SpansRecords(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Handshake, 3, _, _, _, ClientHelloType, ..])
            return false;
        int record = BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]);
        var message = bytes[RecordHeaderLength..];
        return record is > 0 and < MessageHeaderLength || (message.Length >= MessageHeaderLength && LengthOf(message) > record);
    }

    /// <summary>Rewrites a ClientHello that <see cref="SpansRecords"/> as one record, as far as it has arrived.</summary>
    /// <param name="buffer">At least <see cref="MaxJoinedLength"/> bytes.</param>
    /// <returns>The input for <c>Read</c>. A malformed or oversized message gives an invalid record.</returns>
    public static ReadOnlySpan<byte> JoinRecords(ReadOnlySpan<byte> bytes, Span<byte> buffer)
    {
        bytes[..RecordHeaderLength].CopyTo(buffer);
        var message = buffer[RecordHeaderLength..MaxJoinedLength];
        var joined = 0;
        var length = MaxRecordLength;
        while (joined < length && bytes.Length >= RecordHeaderLength)
        {
            int record = BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]);
            if (bytes[0] != Handshake || record == 0)
            {
                length = 0;
                break;
            }

            var taken = Math.Min(Math.Min(record, bytes.Length - RecordHeaderLength), message.Length - joined);
            bytes.Slice(RecordHeaderLength, taken).CopyTo(message[joined..]);
            bytes = bytes[(RecordHeaderLength + taken)..];
            joined += taken;
            if (joined >= MessageHeaderLength)
                length = LengthOf(message) <= MaxRecordLength ? LengthOf(message) : 0;
        }

        BinaryPrimitives.WriteUInt16BigEndian(buffer[3..], (ushort)length);
        return buffer[..(RecordHeaderLength + joined)];
    }

    /// <summary>Reads the server name and the offered protocols (RFC 7301 section 3.1).</summary>
    /// <param name="name">Empty if the client sends none.</param>
    /// <param name="protocols">The input for <see cref="TryReadProtocol"/>; empty if the client offers none.</param>
    /// <returns><see cref="PrefaceState.Invalid"/> if the input is not a ClientHello in a single record.</returns>
    public static PrefaceState Read(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> protocols)
    {
        name = protocols = default;
        if (bytes.Length > 0 && bytes[0] != Handshake)
            return PrefaceState.Invalid;
        if (bytes.Length > 1 && bytes[1] != 3)
            return PrefaceState.Invalid;
        if (bytes.Length < RecordHeaderLength)
            return PrefaceState.Incomplete;
        int record = BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]);
        if (record is 0 or > MaxRecordLength)
            return PrefaceState.Invalid;
        if (bytes.Length > RecordHeaderLength && bytes[RecordHeaderLength] != ClientHelloType)
            return PrefaceState.Invalid;
        if (bytes.Length < RecordHeaderLength + record)
            return PrefaceState.Incomplete;

        var hello = new Cursor(bytes.Slice(RecordHeaderLength, record));
        // Skip the message type and length, the version and the random value. Then skip the session ID, cipher suites and compression
        // methods, each of which has a length prefix.
        if (!hello.TrySkip(4) || !hello.TrySkip(2 + 32))
            return PrefaceState.Invalid;
        if (!hello.TryReadVector(1, out _) || !hello.TryReadVector(2, out _) || !hello.TryReadVector(1, out _))
            return PrefaceState.Invalid;
        if (hello.IsEmpty)
            return PrefaceState.Complete;
        if (!hello.TryReadVector(2, out var extensions))
            return PrefaceState.Invalid;
        protocols = FindProtocols(extensions);
        return FindServerName(extensions, out name);
    }

    /// <summary>Removes the first name from a list of protocols. Returns false at the end of the list or at a truncated name.</summary>
    public static bool TryReadProtocol(scoped ref ReadOnlySpan<byte> protocols, out ReadOnlySpan<byte> protocol)
    {
        if (!new Cursor(protocols).TryReadVector(1, out protocol))
            return false;
        protocols = protocols[(1 + protocol.Length)..];
        return true;
    }

    /// <summary>The length of a handshake message with its header.</summary>
    private static int LengthOf(ReadOnlySpan<byte> message) =>
        MessageHeaderLength + (BinaryPrimitives.ReadInt32BigEndian(message) & 0xff_ffff);

    private static ReadOnlySpan<byte> FindProtocols(ReadOnlySpan<byte> extensions)
    {
        var list = new Cursor(extensions);
        while (list.TryReadUInt16(out var type) && list.TryReadVector(2, out var body))
        {
            if (type == AlpnExtension)
                return new Cursor(body).TryReadVector(2, out var protocols) ? protocols : default;
        }

        return default;
    }

    private static PrefaceState FindServerName(ReadOnlySpan<byte> extensions, out ReadOnlySpan<byte> name)
    {
        name = default;
        var list = new Cursor(extensions);
        while (!list.IsEmpty)
        {
            if (!list.TryReadUInt16(out var type) || !list.TryReadVector(2, out var body))
                return PrefaceState.Invalid;
            if (type != ServerNameExtension)
                continue;
            var names = new Cursor(body);
            if (!names.TryReadVector(2, out var entries))
                return PrefaceState.Invalid;
            var entry = new Cursor(entries);
            // The only defined name type is host_name (0).
            if (!entry.TrySkip(1) || !entry.TryReadVector(2, out name) || entries[0] != 0 || name.Length is 0 or > MaxNameLength)
                return PrefaceState.Invalid;
            return PrefaceState.Complete;
        }

        return PrefaceState.Complete;
    }

    private ref struct Cursor(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public readonly bool IsEmpty => _rest.IsEmpty;

        public bool TrySkip(int count)
        {
            if (_rest.Length < count)
                return false;
            _rest = _rest[count..];
            return true;
        }

        public bool TryReadUInt16(out ushort value)
        {
            value = 0;
            if (_rest.Length < 2)
                return false;
            value = BinaryPrimitives.ReadUInt16BigEndian(_rest);
            _rest = _rest[2..];
            return true;
        }

        /// <summary>Reads a field with a length prefix of one or two bytes.</summary>
        public bool TryReadVector(int lengthBytes, out ReadOnlySpan<byte> taken)
        {
            taken = default;
            if (_rest.Length < lengthBytes)
                return false;
            int length = lengthBytes == 1 ? _rest[0] : BinaryPrimitives.ReadUInt16BigEndian(_rest);
            if (_rest.Length < lengthBytes + length)
                return false;
            taken = _rest.Slice(lengthBytes, length);
            _rest = _rest[(lengthBytes + length)..];
            return true;
        }
    }
}
