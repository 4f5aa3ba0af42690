namespace HaActors.Net.Native.Quic;

/// <summary>
/// Finds the PRIORITY_UPDATE frames (RFC 9218 section 7.2) in a unidirectional stream of a client. nghttp3 does not report them, and
/// ignores them once the server has set a priority. The library still gets them for validation, but only whole, because version 1.8
/// asserts that the input does not end after such a frame's stream ID.
/// </summary>
internal sealed class ControlStreamReader
{
    private const long ControlStream = 0, PriorityUpdate = 0xF0700;

    // A longer update is discarded. Those of browsers have about 10 bytes.
    private const int MaxUpdateLength = 112;
    private const int MaxHeaderLength = 16;

    private readonly byte[] _held = new byte[MaxHeaderLength + MaxUpdateLength];
    private int _heldLength;
    private bool _hasStreamType;
    private long _opaque;       // the following bytes that need no parsing
    private bool _discards;

    /// <summary>Consumes the start of the input, which must not be empty. The result is valid until the next call.</summary>
    public ControlPart Read(scoped ref ReadOnlySpan<byte> input)
    {
        var taken = input[..(int)Math.Clamp(_opaque, 1, input.Length)];
        input = input[taken.Length..];
        if (_opaque > 0)
        {
            _opaque -= taken.Length;
            return _discards ? default : new ControlPart { Bytes = taken };
        }

        _held[_heldLength++] = taken[0];
        ReadOnlySpan<byte> rest = _held.AsSpan(0, _heldLength);
        if (!TryReadNumber(ref rest, out var type))
            return default;
        if (!_hasStreamType)
        {
            _hasStreamType = true;
            return Release(opaque: type == ControlStream ? 0 : long.MaxValue);
        }

        if (!TryReadNumber(ref rest, out var length))
            return default;
        _discards = type == PriorityUpdate && length > MaxUpdateLength;
        if (type != PriorityUpdate || _discards)
            return Release(opaque: length);
        if (rest.Length < length)
            return default;
        var frame = Release(opaque: 0);
        return TryReadNumber(ref rest, out var stream) ? frame with { UpdatedStream = stream, Priority = rest } : frame;
    }

    // RFC 9000 section 16.
    private static bool TryReadNumber(ref ReadOnlySpan<byte> bytes, out long number)
    {
        number = 0;
        var length = bytes.IsEmpty ? 1 : 1 << (bytes[0] >> 6);
        if (bytes.Length < length)
            return false;
        number = bytes[0] & 0x3F;
        foreach (var next in bytes[1..length])
            number = (number << 8) | next;
        bytes = bytes[length..];
        return true;
    }

    private ControlPart Release(long opaque)
    {
        var part = new ControlPart { Bytes = _held.AsSpan(0, _discards ? 0 : _heldLength) };
        _heldLength = 0;
        _opaque = opaque;
        return part;
    }
}

/// <summary>A result of <see cref="ControlStreamReader"/>.</summary>
internal readonly ref struct ControlPart
{
    /// <summary>The bytes for nghttp3. May be empty.</summary>
    public ReadOnlySpan<byte> Bytes { get; init; }

    /// <summary>Set if the bytes are a PRIORITY_UPDATE frame.</summary>
    public long? UpdatedStream { get; init; }

    public ReadOnlySpan<byte> Priority { get; init; }
}
