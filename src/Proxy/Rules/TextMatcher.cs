using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Compares a text with the values of a condition, without allocation. Used by one loop.</summary>
internal sealed class TextMatcher
{
    // Each loop has its own host index, so a longer list stays out of it.
    private const int MaxIndexedHosts = 512;

    private readonly HttpMatch _match;
    private readonly TextValues _values;
    private readonly bool _ignoreCase;
    private readonly TextConverter[] _converters;
    private readonly byte[] _buffer;

    /// <param name="buffer">Receives converted text, and is as long as the longest text.</param>
    public TextMatcher(HttpCondition.Text test, TextValues values, byte[] buffer)
    {
        (_match, _ignoreCase) = (test.Match, test.IgnoreCase);
        _values = values;
        _converters = test.Converters.Length == 0 ? [] : TextConverter.ParseAll(TextFormat.SplitAtCommas(test.Converters));
        _buffer = buffer;
    }

    /// <summary>
    /// The values, if a short list has only exact names or only domain suffixes (starting with a dot), and no converter; otherwise null.
    /// </summary>
    public IEnumerable<byte[]>? NamesOrDomains =>
        _converters.Length == 0 && _values.Literals is { Length: <= MaxIndexedHosts } names
        && (_match == HttpMatch.Exact || (_match == HttpMatch.End && Array.TrueForAll(names, name => name is [(byte)'.', ..])))
            ? names
            : null;

    /// <summary>Set if these networks replace the values.</summary>
    public NetworkSet? Networks { private get; init; }

    public bool ComparesNumbers => _values.Numbers is not null;

    public bool Matches(ReadOnlySpan<byte> text)
    {
        if (_converters.Length > 0)
        {
            var converted = new HeadWriter(_buffer);
            converted.Add(text);
            var needsValue = false;
            foreach (var converter in _converters)
            {
                needsValue |= converter.NeedsValue;
                if (needsValue && converter.LacksField(converted.Written))
                    return false;
                // As in HAProxy, the condition does not match if a map has neither an entry for the text nor a default value.
                if (!converter.Apply(ref converted, 0, isOnlyCompared: true) && converted.Length == 0)
                    return false;
            }

            text = _buffer.AsSpan(0, converted.Length);
        }

        if (_match == HttpMatch.Present)
            return true;
        if (_values.Networks is { } networks)
            return MatchesAddress(text.Trim(" \t"u8), networks);
        if (_values.Numbers is { } numbers)
            return numbers.Matches(text);
        if (_values.Expressions is { } expressions)
            return expressions.Matches(text);
        if (_values.Affixes is { } affixes)
            return affixes.FindLongest(text) != AffixTable.None;
        if (_values.Substrings is { } substrings)
            return substrings.OccursIn(text);
        if (_values.Words is { } words)
            return ContainsWord(text, words, TextValues.DelimitersOf(_match));
        var candidates = _values.Literals;
        if (_values.ByHash is { } byHash && !byHash.TryGetValue(CaselessHash.Compute(text), out candidates))
            return false;
        foreach (var value in candidates)
        {
            if (Compare(text, value))
                return true;
        }

        return false;
    }

    // As in HAProxy, an IPv4 address may have a port.
    private bool MatchesAddress(ReadOnlySpan<byte> text, AddressRanges networks)
    {
        var colons = text.Count((byte)':');
        Span<byte> address = stackalloc byte[colons > 1 ? 16 : 4];
        return AddressText.TryRead(colons == 1 ? text[..text.IndexOf((byte)':')] : text, address)
            && (Networks?.Contains(address) ?? networks.Contains(address));
    }

    private bool Compare(ReadOnlySpan<byte> text, ReadOnlySpan<byte> value)
    {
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

    private static bool ContainsWord(ReadOnlySpan<byte> text, AffixTable words, ReadOnlySpan<byte> delimiters)
    {
        while (!text.IsEmpty)
        {
            for (var word = words.FindLongest(text); word != AffixTable.None; word = words.FindShorter(word))
            {
                if (words.LengthOf(word) == text.Length || delimiters.Contains(text[words.LengthOf(word)]))
                    return true;
            }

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
            if (AffixTable.ToLowerAscii(text[i]) != AffixTable.ToLowerAscii(value[i]))
                return false;
        }

        return true;
    }
}
