namespace HaActors.Net.Wire.Hpack;

/// <summary>
/// The HPACK dynamic table (RFC 7541 section 2.3.2): a FIFO of the fields that the peer has added. Their text is in one buffer, which is
/// compacted when its end is reached. The buffer grows on demand up to the table size; most connections need a few hundred bytes.
/// </summary>
internal sealed class HpackDynamicTable
{
    /// <summary>
    /// The per-entry overhead in bytes (section 4.1). Because this overhead counts towards the table size, the text always fits in a buffer
    /// of the table's size.
    /// </summary>
    private const int Overhead = 32;

    private const int InitialBufferSize = 64;
    private const int InitialCapacity = 4;

    private byte[] _text = [];
    private int _textEnd;

    /// <summary>A ring; its length is a power of two.</summary>
    private Field[] _fields = [];
    private int _added;
    private int _used;

    public int Count { get; private set; }

    /// <summary>The maximum total size of the entries, in bytes.</summary>
    public int Size { get; private set; } = HpackDecoder.DefaultSize;

    public void Resize(int size)
    {
        Size = size;
        EvictTo(size);
    }

    /// <param name="age">0: the newest one.</param>
    public void Read(int age, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        ref readonly var field = ref FieldAt(age);
        name = _text.AsSpan(field.Start, field.Name);
        value = _text.AsSpan(field.Start + field.Name, field.Value);
    }

    /// <summary>Adds a field, evicting the oldest entries as needed. A field larger than the table empties it (section 4.4).</summary>
    /// <param name="name">Must not point into this table, because its text may move.</param>
    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        var length = name.Length + value.Length;
        EvictTo(Size - Overhead - length);
        if (length + Overhead > Size)
            return;
        if (_textEnd + length > _text.Length)
            Compact(length);
        if (Count == _fields.Length)
            GrowFields();
        name.CopyTo(_text.AsSpan(_textEnd));
        value.CopyTo(_text.AsSpan(_textEnd + name.Length));
        _fields[_added++ & (_fields.Length - 1)] = new Field((ushort)_textEnd, (ushort)name.Length, (ushort)value.Length);
        _textEnd += length;
        _used += length + Overhead;
        Count++;
    }

    private ref Field FieldAt(int age) => ref _fields[(_added - 1 - age) & (_fields.Length - 1)];

    private void EvictTo(int maxSize)
    {
        for (; Count > 0 && _used > maxSize; Count--)
            _used -= FieldAt(Count - 1).Length + Overhead;
    }

    /// <summary>Moves the text to the start of the buffer, and grows the buffer if necessary.</summary>
    private void Compact(int more)
    {
        var start = Count == 0 ? _textEnd : FieldAt(Count - 1).Start;
        var text = _text.AsSpan(start, _textEnd - start);
        var length = Math.Max(_text.Length, InitialBufferSize);
        while (length < text.Length + more)
            length *= 2;
        if (length > _text.Length)
            _text = new byte[length];
        text.CopyTo(_text);
        _textEnd = text.Length;
        for (var age = 0; age < Count; age++)
            FieldAt(age).Start -= (ushort)start;
    }

    private void GrowFields()
    {
        var fields = new Field[Math.Max(InitialCapacity, _fields.Length * 2)];
        for (var age = 0; age < Count; age++)
            fields[Count - 1 - age] = FieldAt(age);
        (_fields, _added) = (fields, Count);
    }

    private struct Field(ushort start, ushort name, ushort value)
    {
        public ushort Start = start;
        public readonly ushort Name = name;
        public readonly ushort Value = value;

        public readonly int Length => Name + Value;
    }
}
