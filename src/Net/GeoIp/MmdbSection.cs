namespace HaActors.Net.GeoIp;

/// <summary>The types of MaxMind DB File Format 2.0 that need their own handling.</summary>
internal enum MmdbType
{
    Missing = 0,
    Pointer = 1,
    Text = 2,
    UInt16 = 5,
    UInt32 = 6,
    Map = 7,
    Int32 = 8,
    UInt64 = 9,
    Array = 11,
    Boolean = 14,
    Float = 15,
}

/// <summary>A field of an <see cref="MmdbSection"/>.</summary>
/// <param name="Size">Its bytes, pairs or items. For a pointer, the offset of the target.</param>
/// <param name="Start">The offset after its header.</param>
internal readonly record struct MmdbField(MmdbType Type, long Size, int Start);

/// <summary>Reads the data or the metadata of an MMDB file. Throws <see cref="InvalidDataException"/> for anything malformed.</summary>
internal readonly ref struct MmdbSection(ReadOnlySpan<byte> bytes)
{
    private const int MaxDepth = 32;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>Reads a field, and follows it if it is a pointer.</summary>
    public MmdbField Read(long offset)
    {
        var field = ReadHeader(offset);
        return field.Type == MmdbType.Pointer ? ReadHeader(field.Size) : field;
    }

    /// <summary>Returns a value of a map. It is missing if the field is not a map, or lacks the key.</summary>
    public MmdbField Find(MmdbField map, ReadOnlySpan<byte> key)
    {
        long offset = map.Start;
        for (var i = 0; map.Type == MmdbType.Map && i < map.Size; i++)
        {
            var name = Read(offset);
            if (name.Type != MmdbType.Text)
                throw new InvalidDataException("the key of a record is not a text");
            offset = Skip(offset, depth: 0);
            if (GetText(name).SequenceEqual(key))
                return Read(offset);
            offset = Skip(offset, depth: 0);
        }

        return default;
    }

    /// <summary>Empty for a field of another type.</summary>
    public ReadOnlySpan<byte> GetText(MmdbField field) => field.Type == MmdbType.Text ? Slice(field.Start, field.Size) : default;

    /// <summary>0 for a field of another type.</summary>
    public long GetNumber(MmdbField field) =>
        field.Type is MmdbType.UInt16 or MmdbType.UInt32 or MmdbType.Int32 or MmdbType.UInt64 ? ReadNumber(field.Start, field.Size) : 0;

    private MmdbField ReadHeader(long offset)
    {
        var control = Slice(offset++, 1)[0];
        var type = (MmdbType)(control >> 5);
        if (type == MmdbType.Pointer)
            return ReadPointer(control, offset);
        if (type == MmdbType.Missing)
        {
            type = MmdbType.Map + Slice(offset++, 1)[0];
            if (type is MmdbType.Map or > MmdbType.Float)
                throw new InvalidDataException("a field has an unknown type");
        }

        var size = control & 31;
        if (size < 29)
            return new(type, size, (int)offset);
        var length = size - 28;
        ReadOnlySpan<int> firstSizes = [29, 285, 65821];
        return new(type, firstSizes[length - 1] + ReadNumber(offset, length), (int)offset + length);
    }

    private MmdbField ReadPointer(byte control, long offset)
    {
        var length = ((control >> 3) & 3) + 1;
        var high = length == 4 ? 0 : (long)(control & 7) << (8 * length);
        ReadOnlySpan<int> firstOffsets = [0, 2048, 526336, 0];
        return new(MmdbType.Pointer, firstOffsets[length - 1] + high + ReadNumber(offset, length), (int)offset + length);
    }

    /// <summary>Returns the offset after a field.</summary>
    private long Skip(long offset, int depth)
    {
        if (depth > MaxDepth)
            throw new InvalidDataException("a record is nested too deeply");
        var field = ReadHeader(offset);
        if (field.Type is MmdbType.Pointer or MmdbType.Boolean)
            return field.Start;
        if (field.Type is not (MmdbType.Map or MmdbType.Array))
            return field.Start + field.Size;
        offset = field.Start;
        for (var count = field.Type == MmdbType.Map ? 2 * field.Size : field.Size; count > 0; count--)
            offset = Skip(offset, depth + 1);
        return offset;
    }

    private long ReadNumber(long offset, long length)
    {
        var number = 0L;
        foreach (var digit in Slice(offset, length))
            number = (number << 8) | digit;
        return number;
    }

    private ReadOnlySpan<byte> Slice(long offset, long length) => offset >= 0 && offset + length <= _bytes.Length
        ? _bytes.Slice((int)offset, (int)length)
        : throw new InvalidDataException("a field lies outside its section");
}
