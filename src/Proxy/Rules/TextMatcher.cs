using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Compares a text with the values of a condition, without allocation. Used by one loop.</summary>
internal sealed class TextMatcher
{
    private readonly HttpMatch _match;
    private readonly byte[][] _values;
    private readonly Dictionary<ulong, byte[][]>? _valuesByHash;    // set for a long list of exact values
    private readonly Regex[] _regexes;
    private readonly AddressRanges? _networks;
    private readonly bool _ignoreCase;
    private readonly bool _hasNonAsciiRegex;
    private readonly char[] _text;
    private readonly TextConverter[] _converters;
    private readonly byte[] _buffer;

    /// <param name="buffer">Receives converted text, and is as long as the longest text.</param>
    public TextMatcher(HttpCondition.Text test, TextValues values, byte[] buffer)
    {
        (_match, _ignoreCase) = (test.Match, test.IgnoreCase);
        var isRegex = test.Match == HttpMatch.Regex;
        _networks = values.Networks;
        _values = values.Literals;
        _valuesByHash = values.ByHash;
        _regexes = isRegex ? [.. test.Values.Select(value => Patterns.Compile(value, test.IgnoreCase))] : [];
        _hasNonAsciiRegex = isRegex && !test.Values.All(value => Ascii.IsValid(value));
        _text = isRegex ? new char[buffer.Length] : [];
        _converters = test.Converters.Length == 0 ? [] : [.. TextFormat.SplitAtCommas(test.Converters).Select(TextConverter.Parse)];
        _buffer = buffer;
    }

    /// <summary>
    /// The values, if they are all exact names or all domain suffixes (starting with a dot) and no converter applies; otherwise null.
    /// </summary>
    public IEnumerable<byte[]>? NamesOrDomains =>
        _converters.Length == 0
        && (_match == HttpMatch.Exact || (_match == HttpMatch.End && Array.TrueForAll(_values, value => value is [(byte)'.', ..])))
            ? _values
            : null;

    public bool Matches(ReadOnlySpan<byte> text)
    {
        if (_converters.Length > 0)
        {
            var converted = new HeadWriter(_buffer);
            converted.Add(text);
            foreach (var converter in _converters)
            {
                // As in HAProxy, the condition does not match if a map has neither an entry for the text nor a default value.
                if (!converter.Apply(ref converted, 0, isOnlyCompared: true) && converted.Length == 0)
                    return false;
            }

            text = _buffer.AsSpan(0, converted.Length);
        }

        if (_match == HttpMatch.Present)
            return true;
        if (_networks is not null)
            return MatchesAddress(text.Trim(" \t"u8), _networks);
        if (_match == HttpMatch.Regex)
            return MatchesRegex(text, Encoding.Latin1) || (_hasNonAsciiRegex && Utf8.IsValid(text) && MatchesRegex(text, Encoding.UTF8));
        var candidates = _valuesByHash is null
            ? _values
            : _valuesByHash.TryGetValue(CaselessHash.Compute(text), out var found) ? found : [];
        foreach (var value in candidates)
        {
            if (Compare(text, value))
                return true;
        }

        return false;
    }

    // As in HAProxy, an IPv4 address may have a port.
    private static bool MatchesAddress(ReadOnlySpan<byte> text, AddressRanges networks)
    {
        var colons = text.Count((byte)':');
        Span<byte> address = stackalloc byte[colons > 1 ? 16 : 4];
        return AddressText.TryRead(colons == 1 ? text[..text.IndexOf((byte)':')] : text, address) && networks.Contains(address);
    }

    private bool Compare(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value)
    {
        if (_match is HttpMatch.Directory or HttpMatch.Domain)
            return ContainsWord(text, value, _match == HttpMatch.Domain ? "/?.:"u8 : "/?"u8);
        if (value.Length > text.Length)
            return false;
        switch (_match)
        {
            case HttpMatch.Exact:
                return value.Length == text.Length && AreEqual(text, value);
            case HttpMatch.Begin:
                return AreEqual(text[..value.Length], value);
            case HttpMatch.End:
                return AreEqual(text[^value.Length..], value);
            default:
                return _ignoreCase ? ContainsIgnoreAsciiCase(text, value) : text.IndexOf(value) >= 0;
        }
    }

    // As in HAProxy, delimiters at the ends of the value are ignored, and a value that has nothing else never matches.
    private bool ContainsWord(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value, ReadOnlySpan<byte> delimiters)
    {
        value = value.Trim(delimiters);
        while (!value.IsEmpty && value.Length <= text.Length)
        {
            if (AreEqual(text[..value.Length], value) && (text.Length == value.Length || delimiters.Contains(text[value.Length])))
                return true;
            text = text.IndexOfAny(delimiters) is >= 0 and var at ? text[(at + 1)..] : default;
        }

        return false;
    }

    // Compares only where a vectorized search finds the value's first character.
    private static bool ContainsIgnoreAsciiCase(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
            return true;
        var first = value[0];
        var otherCase = char.IsAsciiLetter((char)first) ? (byte)(first ^ 0x20) : first;
        while (text.IndexOfAny(first, otherCase) is >= 0 and var at && at + value.Length <= text.Length)
        {
            if (EqualsIgnoreAsciiCase(text.Slice(at, value.Length), value))
                return true;
            text = text[(at + 1)..];
        }

        return false;
    }

    private bool AreEqual(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value) =>
        _ignoreCase ? EqualsIgnoreAsciiCase(text, value) : text.SequenceEqual(value);

    // Folds ASCII letters only. Ascii.EqualsIgnoreCase cannot be used, because it returns false for any non-ASCII input.
    private static bool EqualsIgnoreAsciiCase(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (ToLowerAscii(text[i]) != ToLowerAscii(value[i]))
                return false;
        }

        return true;
    }

    private static int ToLowerAscii(byte character) => character is >= (byte)'A' and <= (byte)'Z' ? character | 0x20 : character;

    private bool MatchesRegex(ReadOnlySpan<byte> text, Encoding encoding)
    {
        var length = encoding.GetChars(text, _text);
        foreach (var regex in _regexes)
        {
            if (regex.IsMatch(_text.AsSpan(0, length)))
                return true;
        }

        return false;
    }
}
