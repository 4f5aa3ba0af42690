using System.Buffers.Binary;

namespace HaActors.Proxy.Http2.Translation;

/// <summary>
/// Caches the HPACK encoding of HTTP/1 header lines, because most response headers repeat. A line evicts an earlier one with the same hash.
/// Used only on the loop's thread.
/// </summary>
internal sealed class EncodedFieldCache
{
    private const int Slots = 128;

    // The maximum length of a cached line and of its encoding. A cache slot stores each of the two with a one-byte length prefix.
    private const int MaxLength = 127;
    private const int SlotSize = 2 * (MaxLength + 1);

    private readonly byte[] _slots = new byte[Slots * SlotSize];

    /// <summary>Writes the cached encoding of a line.</summary>
    /// <returns>Its length, or 0 if the line is not cached or does not fit.</returns>
    public int Write(ReadOnlySpan<byte> line, Span<byte> destination)
    {
        if (line.Length is < sizeof(ulong) or > MaxLength)
            return 0;
        ReadOnlySpan<byte> slot = SlotOf(line);
        if (slot[0] != line.Length || !slot.Slice(1, line.Length).SequenceEqual(line))
            return 0;
        var field = slot.Slice(MaxLength + 2, slot[MaxLength + 1]);
        return field.TryCopyTo(destination) ? field.Length : 0;
    }

    /// <param name="field">An encoding of the line that does not depend on context.</param>
    public void Store(ReadOnlySpan<byte> line, ReadOnlySpan<byte> field)
    {
        if (line.Length is < sizeof(ulong) or > MaxLength || field.Length is 0 or > MaxLength)
            return;
        var slot = SlotOf(line);
        (slot[0], slot[MaxLength + 1]) = ((byte)line.Length, (byte)field.Length);
        line.CopyTo(slot[1..]);
        field.CopyTo(slot[(MaxLength + 2)..]);
    }

    // Hashes the first and the last eight bytes, because lines with the same header name differ at their end.
    private Span<byte> SlotOf(ReadOnlySpan<byte> line)
    {
        var hash = (BinaryPrimitives.ReadUInt64LittleEndian(line) ^ BinaryPrimitives.ReadUInt64LittleEndian(line[^sizeof(ulong)..]))
            * 0x9E3779B97F4A7C15;
        return _slots.AsSpan((int)(hash >> 57) * SlotSize, SlotSize);
    }
}
