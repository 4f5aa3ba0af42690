namespace HaActors.Net.Wire.Hpack;

/// <summary>Decodes the header blocks of one direction of an HTTP/2 connection (RFC 7541). Allocates only while its table grows.</summary>
/// <param name="tableSize">
/// The advertised SETTINGS_HEADER_TABLE_SIZE in bytes, up to 65535. The peer may use 4096 until it receives a lower value.
/// </param>
public sealed class HpackDecoder(int tableSize)
{
    /// <summary>Size of the table before any setting, bytes (RFC 9113 section 6.5.2).</summary>
    internal const int DefaultSize = 4096;

    private readonly int _maxTableSize = tableSize is >= 0 and <= ushort.MaxValue
        ? Math.Max(tableSize, DefaultSize)
        : throw new ArgumentOutOfRangeException(nameof(tableSize), tableSize, "must be 0-65535");

    private HpackDynamicTable _dynamicTable = new();

    /// <summary>Prepares the decoder for another connection and releases the table's memory.</summary>
    public void Reset() => _dynamicTable = new HpackDynamicTable();

    /// <summary>Reads a whole header block: the fragments of HEADERS and all its CONTINUATIONs.</summary>
    public HpackResult Decode(ReadOnlySpan<byte> block, IFieldSink sink)
    {
        using var reader = new BlockReader(block, _maxTableSize);
        while (!reader.IsAtEnd && (reader.Next & 0xe0) == 0x20)
        {
            // Only the beginning of a block may resize the table (section 4.2).
            if (!reader.TryReadInteger(5, out var size) || size > _maxTableSize)
                return HpackResult.Malformed;
            _dynamicTable.Resize(size);
        }

        var result = HpackResult.Done;
        while (!reader.IsAtEnd)
        {
            reader.ResetBuffer();
            var first = reader.Next;
            var isIndexed = first >= 0x80;
            var addToTable = !isIndexed && first >= 0x40;
            if (!addToTable && !isIndexed && first >= 0x20)
                return HpackResult.Malformed;
            if (!reader.TryReadInteger(isIndexed ? 7 : addToTable ? 6 : 4, out var index))
                return HpackResult.Malformed;
            if (!TryFind(index, out var name, out var value) && (isIndexed || index != 0 || !reader.TryReadString(out name)))
                return HpackResult.Malformed;

            // Adding the new field may evict the entry that supplies its name (section 4.4).
            if (addToTable && index > HpackStaticTable.Count)
                name = reader.CopyName(name);
            if (!isIndexed && !reader.TryReadString(out value))
                return HpackResult.Malformed;
            if (result == HpackResult.Done && !sink.TryAddField(name, value))
                result = HpackResult.Stopped;
            if (addToTable)
                _dynamicTable.Add(name, value);
        }

        return result;
    }

    private bool TryFind(int index, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = value = default;
        if (index == 0 || index > HpackStaticTable.Count + _dynamicTable.Count)
            return false;
        if (index > HpackStaticTable.Count)
        {
            _dynamicTable.Read(index - HpackStaticTable.Count - 1, out name, out value);
            return true;
        }

        name = HpackStaticTable.GetName(index);
        value = HpackStaticTable.GetValue(index);
        return true;
    }
}
