using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Encodings.Web;
using HaActors.Net.Common;
using HaActors.Net.Native.Network;

namespace HaActors.Proxy.Log;

/// <summary>Writes a log line into a buffer of the log's thread. Output that does not fit is truncated.</summary>
internal ref struct LogLineWriter(Span<byte> buffer)
{
    // The bytes that are written unescaped. As in HAProxy, all other bytes are written as # and two hex digits (src/log.c, init_log), so
    // client data cannot break a line or a field.
    private static readonly SearchValues<byte> PlainInQuotes = PrintableExcept("\"#");
    private static readonly SearchValues<byte> PlainInBraces = PrintableExcept("\"#{|}");

    private readonly Span<byte> _buffer = buffer;
    private int _length;

    /// <summary>The flags of the variable that is being written.</summary>
    public LogFlags Flags { get; set; }

    /// <summary>The bytes that cannot end the field of the variable that is being written.</summary>
    public SearchValues<byte>? PlainInField { get; set; }

    public readonly ReadOnlySpan<byte> Written => _buffer[.._length];

    public void Add(scoped ReadOnlySpan<byte> bytes)
    {
        var count = Math.Min(bytes.Length, _buffer.Length - _length);
        bytes[..count].CopyTo(_buffer[_length..]);
        _length += count;
    }

    public void Truncate(int length) => _length = length;

    public void Add(RequestId id) => Add(id.Format(stackalloc byte[RequestId.Length]));

    public void Add(byte character)
    {
        if (_length < _buffer.Length)
            _buffer[_length++] = character;
    }

    public void Add(long number)
    {
        if (Utf8Formatter.TryFormat(number, _buffer[_length..], out var digits))
            _length += digits;
    }

    /// <summary>Writes a name from the configuration, which is always ASCII.</summary>
    public void Add(string name)
    {
        foreach (var character in name)
            Add((byte)character);
    }

    /// <summary>Writes a number, in hexadecimal if <see cref="LogFlags.Hex"/> is set.</summary>
    public void AddDecimalOrHex(long number)
    {
        var format = (Flags & LogFlags.Hex) != 0 ? new StandardFormat('X', 4) : default;
        if (Utf8Formatter.TryFormat(number, _buffer[_length..], out var digits, format))
            _length += digits;
    }

    /// <summary>Writes milliseconds as three digits.</summary>
    public void AddMilliseconds(int milliseconds)
    {
        if (Utf8Formatter.TryFormat(milliseconds, _buffer[_length..], out var digits, new StandardFormat('D', 3)))
            _length += digits;
    }

    /// <summary>Writes a name and its suffix.</summary>
    public void Add(string name, string suffix)
    {
        Add(name);
        Add(suffix);
    }

    public void AddAddress(in SocketName client)
    {
        if ((Flags & LogFlags.Hex) != 0)
        {
            foreach (var part in client.AddressBytes)
                AddHex(part);
            return;
        }

        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        Add(text[..AddressText.Write(client.AddressBytes, text)]);
    }

    /// <summary>Writes client data, escaped for use inside quotes.</summary>
    public void AddQuoted(scoped ReadOnlySpan<byte> text) => AddEscaped(text, PlainInQuotes, "#"u8);

    /// <summary>Writes client or server data, escaped for use inside braces.</summary>
    public void AddBraced(scoped ReadOnlySpan<byte> text) => AddEscaped(text, PlainInBraces, "#"u8);

    /// <summary>Writes client data that may contain the separators of the format.</summary>
    public void AddField(scoped ReadOnlySpan<byte> text) => AddEscaped(text, PlainInField ?? PlainInQuotes, "#"u8);

    /// <summary>Escapes any bytes for a JSON string. Invalid UTF-8 becomes U+FFFD, and text beyond the limit is dropped.</summary>
    public void AddJson(scoped ReadOnlySpan<byte> text, int maxLineLength)
    {
        // "Unsafe" refers to embedding in HTML. The default encoder would escape the & and + of every query.
        var free = _buffer[_length..Math.Clamp(maxLineLength, _length, _buffer.Length)];
        JavaScriptEncoder.UnsafeRelaxedJsonEscaping.EncodeUtf8(text, free, out _, out var written);
        _length += written;
    }

    /// <summary>Writes each byte that is not plain as the prefix and two hex digits.</summary>
    public void AddEscaped(scoped ReadOnlySpan<byte> text, SearchValues<byte> plain, scoped ReadOnlySpan<byte> prefix)
    {
        while (!text.IsEmpty)
        {
            var end = text.IndexOfAnyExcept(plain);
            AddPrintable(end < 0 ? text : text[..end]);
            if (end < 0)
                return;
            Add(prefix);
            AddHex(text[end]);
            text = text[(end + 1)..];
        }
    }

    private void AddPrintable(scoped ReadOnlySpan<byte> text)
    {
        var special = (Flags & LogFlags.Json) != 0 ? "\\"u8 : (Flags & LogFlags.Escape) != 0 ? "\\]"u8 : default;
        for (int at; (at = text.IndexOfAny(special)) >= 0; text = text[(at + 1)..])
        {
            Add(text[..at]);
            Add((byte)'\\');
            Add(text[at]);
        }

        Add(text);
    }

    private void AddHex(byte value)
    {
        Add(HexDigit(value >> 4));
        Add(HexDigit(value & 15));
    }

    private static byte HexDigit(int value) => (byte)"0123456789ABCDEF"[value];

    /// <summary>Returns a short text of a client as <see cref="AddQuoted"/> writes it.</summary>
    public static string Escape(ReadOnlySpan<byte> text)
    {
        var line = new LogLineWriter(stackalloc byte[3 * text.Length]);
        line.AddQuoted(text);
        return Encoding.ASCII.GetString(line.Written);
    }

    public static SearchValues<byte> PrintableExcept(string special) =>
        SearchValues.Create(
            [
                .. Enumerable.Range(' ', 127 - ' ')
                    .Where(character => !special.Contains((char)character))
                    .Select(character => (byte)character),
            ]);
}
