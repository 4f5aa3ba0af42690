using System.Buffers;
using System.Buffers.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Scheduling;

/// <summary>
/// Reads the lines of a Priority header, which form a dictionary (RFC 8941 section 4.2.2). Unknown keys, and values of the wrong type or
/// range, are ignored (RFC 9218 section 4). Allocates nothing.
/// </summary>
internal struct PriorityField
{
    private static readonly SearchValues<byte> KeyCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789_-.*"u8);
    private static readonly SearchValues<byte> ItemEnds = SearchValues.Create(",; \t)"u8);

    private Priority? _value;
    private bool _isMalformed;

    /// <summary>Null if there was no line, or a malformed one.</summary>
    public readonly Priority? Value => _isMalformed ? null : _value;

    /// <summary>Returns null if the text is malformed.</summary>
    public static Priority? Parse(ReadOnlySpan<byte> text)
    {
        var field = default(PriorityField);
        field.AddLine(text);
        return field.Value;
    }

    public void AddLine(ReadOnlySpan<byte> text)
    {
        var priority = _value ?? Priority.Default;
        text = HeadSyntax.Trim(text);
        while (!text.IsEmpty && !_isMalformed)
            _isMalformed = !TryReadMember(ref text, ref priority) || !TrySkipComma(ref text);
        _value = priority;
    }

    private static bool TryReadMember(ref ReadOnlySpan<byte> text, ref Priority priority)
    {
        var key = TakeKey(ref text);
        var value = "?1"u8;
        if (TrySkip(ref text, '='))
        {
            value = text;
            var isValid = TrySkip(ref text, '(') ? TrySkipList(ref text) : TrySkipItem(ref text);
            if (!isValid)
                return false;
            value = value[..^text.Length];
        }

        if (key.SequenceEqual("u"u8))
            priority = priority with { Urgency = ReadUrgency(value) };
        else if (key.SequenceEqual("i"u8))
            priority = priority with { IsIncremental = value.SequenceEqual("?1"u8) };
        return !key.IsEmpty && TrySkipParameters(ref text);
    }

    private static byte ReadUrgency(ReadOnlySpan<byte> value) =>
        HeadSyntax.TryParseDigits(value, out var urgency) && urgency <= Priority.MaxUrgency ? (byte)urgency : Priority.Default.Urgency;

    private static ReadOnlySpan<byte> TakeKey(scoped ref ReadOnlySpan<byte> text) =>
        text is [(>= (byte)'a' and <= (byte)'z') or (byte)'*', ..] ? Take(ref text, text.IndexOfAnyExcept(KeyCharacters)) : default;

    private static bool TrySkipComma(ref ReadOnlySpan<byte> text)
    {
        text = HeadSyntax.Trim(text);
        if (!TrySkip(ref text, ','))
            return text.IsEmpty;
        text = HeadSyntax.Trim(text);
        return !text.IsEmpty;
    }

    private static bool TrySkipParameters(ref ReadOnlySpan<byte> text)
    {
        while (TrySkip(ref text, ';'))
        {
            text = text.TrimStart((byte)' ');
            if (TakeKey(ref text).IsEmpty || (TrySkip(ref text, '=') && !TrySkipItem(ref text)))
                return false;
        }

        return true;
    }

    private static bool TrySkipList(ref ReadOnlySpan<byte> text)
    {
        while (true)
        {
            text = text.TrimStart((byte)' ');
            if (TrySkip(ref text, ')'))
                return true;
            if (!TrySkipItem(ref text) || !TrySkipParameters(ref text))
                return false;
        }
    }

    // The characters inside tokens, strings and byte sequences are not checked, because no such value is used.
    private static bool TrySkipItem(ref ReadOnlySpan<byte> text)
    {
        if (TrySkip(ref text, '"'))
            return TrySkipString(ref text);
        var item = Take(ref text, text.IndexOfAny(ItemEnds));
        return item switch
        {
            [(byte)'?', (byte)'0' or (byte)'1'] or [(byte)':', .., (byte)':'] => true,
            [var first, ..] when char.IsAsciiLetter((char)first) || first == '*' => true,
            _ => Utf8Parser.TryParse(item, out double _, out var length, 'F') && length == item.Length,
        };
    }

    private static bool TrySkipString(ref ReadOnlySpan<byte> text)
    {
        while (!TrySkip(ref text, '"'))
        {
            TrySkip(ref text, '\\');
            if (text.IsEmpty)
                return false;
            text = text[1..];
        }

        return true;
    }

    private static bool TrySkip(ref ReadOnlySpan<byte> text, char expected)
    {
        if (text.IsEmpty || text[0] != expected)
            return false;
        text = text[1..];
        return true;
    }

    /// <param name="length">Negative for the whole text.</param>
    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> text, int length)
    {
        var taken = length < 0 ? text : text[..length];
        text = text[taken.Length..];
        return taken;
    }
}
