using System.Buffers;

namespace HaActors.Net.Wire.Hpack;

/// <summary>Reads the integers and string literals of a header block (RFC 7541 section 5).</summary>
/// <param name="maxNameLength">The maximum length in bytes of a name passed to <see cref="CopyName"/>.</param>
internal ref struct BlockReader(ReadOnlySpan<byte> block, int maxNameLength)
{
    /// <summary>
    /// The limit on the bytes of an integer after its first byte. Four bytes hold 28 bits, more than any value in a header block needs.
    /// </summary>
    private const int MaxContinuationBytes = 4;

    private readonly int _bufferSize = HuffmanCode.MaxDecodedLength(block.Length) + maxNameLength;
    private ReadOnlySpan<byte> _rest = block;
    private byte[]? _text;
    private int _textEnd;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public readonly byte Next => _rest[0];

    /// <summary>Discards the strings of the previous field.</summary>
    public void ResetBuffer() => _textEnd = 0;

    /// <param name="bits">The prefix length in bits.</param>
    public bool TryReadInteger(int bits, out int number)
    {
        number = 0;
        if (_rest.IsEmpty)
            return false;
        var max = (1 << bits) - 1;
        number = _rest[0] & max;
        _rest = _rest[1..];
        if (number < max)
            return true;
        for (var i = 0; i < MaxContinuationBytes && i < _rest.Length; i++)
        {
            number += (_rest[i] & 0x7f) << (7 * i);
            if (_rest[i] >= 0x80)
                continue;
            _rest = _rest[(i + 1)..];
            return true;
        }

        return false;
    }

    /// <param name="text">Valid until <see cref="ResetBuffer"/>.</param>
    public bool TryReadString(out ReadOnlySpan<byte> text)
    {
        text = default;
        var isHuffman = !_rest.IsEmpty && _rest[0] >= 0x80;
        if (!TryReadInteger(7, out var length) || length > _rest.Length)
            return false;
        text = _rest[..length];
        _rest = _rest[length..];
        if (!isHuffman)
            return true;
        var free = FreeSpace();
        length = HuffmanCode.Decode(text, free);
        if (length < 0)
            return false;
        text = free[..length];
        _textEnd += length;
        return true;
    }

    /// <summary>Copies a name that the next table update could invalidate.</summary>
    public ReadOnlySpan<byte> CopyName(ReadOnlySpan<byte> name)
    {
        var free = FreeSpace();
        name.CopyTo(free);
        _textEnd += name.Length;
        return free[..name.Length];
    }

    public readonly void Dispose()
    {
        if (_text is not null)
            ArrayPool<byte>.Shared.Return(_text);
    }

    private Span<byte> FreeSpace() => (_text ??= ArrayPool<byte>.Shared.Rent(_bufferSize)).AsSpan(_textEnd);
}
