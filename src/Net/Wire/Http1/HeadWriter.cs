using System.Buffers.Text;
using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>Writes a message head into a loop buffer. Data that does not fit is omitted and sets <see cref="Overflowed"/>.</summary>
internal ref struct HeadWriter(Span<byte> buffer)
{
    private readonly Span<byte> _buffer = buffer;

    public int Length { get; private set; }

    public bool Overflowed { get; private set; }

    public readonly ReadOnlySpan<byte> Written => _buffer[..Length];

    public void Add(scoped ReadOnlySpan<byte> text)
    {
        if (text.TryCopyTo(_buffer[Length..]))
            Length += text.Length;
        else
            Overflowed = true;
    }

    public void AddLatin1(scoped ReadOnlySpan<char> text)
    {
        if (Encoding.Latin1.TryGetBytes(text, _buffer[Length..], out var length))
            Length += length;
        else
            Overflowed = true;
    }

    public void Add(long number)
    {
        if (Utf8Formatter.TryFormat(number, _buffer[Length..], out var digits))
            Length += digits;
        else
            Overflowed = true;
    }

    public void Add(byte character)
    {
        if (Length < _buffer.Length)
            _buffer[Length++] = character;
        else
            Overflowed = true;
    }

    public void AddField(scoped ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value)
    {
        Add(name);
        Add(": "u8);
        Add(value);
        Add("\r\n"u8);
    }

    /// <summary>Returns the bytes written from an offset on, for modification in place.</summary>
    public readonly Span<byte> WrittenFrom(int start) => _buffer[start..Length];

    /// <summary>Keeps only a subrange of the bytes that were written from an offset on, and discards the rest of them.</summary>
    public void KeepRange(int start, int at, int count)
    {
        _buffer.Slice(start + at, count).CopyTo(_buffer[start..]);
        Length = start + count;
    }

    /// <summary>Inserts text before the bytes that were written from an offset on.</summary>
    public void Insert(int start, scoped ReadOnlySpan<byte> text)
    {
        var moved = WrittenFrom(start);
        Add(text);
        if (Overflowed)
            return;
        moved.CopyTo(_buffer[(start + text.Length)..]);
        text.CopyTo(_buffer[start..]);
    }

    /// <summary>Copies the field lines that are not dropped. Adjacent lines are copied together.</summary>
    public void AddFields(scoped ReadOnlySpan<byte> bytes, MessageHead head)
    {
        if (head.NeedsReformatting)
        {
            foreach (ref readonly var field in head.Fields)
            {
                if (!field.Dropped)
                    AddField(bytes.Slice(field.Start, field.NameLength), head.GetValue(bytes, field));
            }

            return;
        }

        var from = -1;
        var to = -1;
        foreach (ref readonly var field in head.Fields)
        {
            if (field.Dropped)
                continue;
            if (field.Start != to)
            {
                if (from >= 0)
                    Add(bytes[from..to]);
                from = field.Start;
            }

            to = field.End;
        }

        if (from >= 0)
            Add(bytes[from..to]);
    }
}
