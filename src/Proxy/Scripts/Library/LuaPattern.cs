using System.Runtime.CompilerServices;
using HaActors.Net.Native.Lua;

namespace HaActors.Proxy.Scripts.Library;

/// <summary>Matches the patterns of Lua's manual, section 6.4.1. Unlike Lua's own matcher, it stops when the call's time is up.</summary>
internal ref struct LuaPattern(LuaState lua, ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern)
{
    public const int NoMatch = -1;

    /// <summary>The length of a capture that is still open, and of a position capture.</summary>
    public const int Unfinished = -1, Position = -2;

    // LUA_MAXCAPTURES and MAXCCALLS of Lua's string library.
    public const int MaxCaptures = 32;
    private const int MaxDepth = 200;

    private const int StepsPerCheck = 1000;

    private readonly ReadOnlySpan<byte> _pattern = pattern;
    private CaptureArray _captures;
    private int _depth;
    private int _steps;

    public ReadOnlySpan<byte> Text { get; } = text;

    public int CaptureCount { get; private set; }

    /// <summary>What is wrong with the pattern, or null. Empty if the time is up.</summary>
    public string? Error { get; set; }

    public readonly (int Start, int Length) GetCapture(int index) => _captures[index];

    /// <summary>Returns the end of the match that starts exactly here, or <see cref="NoMatch"/>.</summary>
    public int MatchAt(int start)
    {
        CaptureCount = 0;
        return Match(start, 0);
    }

    /// <summary>Counts work, and returns false if the search must end.</summary>
    public bool Spend(int steps)
    {
        _steps += steps;
        if (_steps >= StepsPerCheck)
        {
            _steps = 0;
            Error ??= lua.HasTime() ? null : "";
        }

        return Error is null;
    }

    private static bool IsInClass(byte value, byte name)
    {
        var character = (char)value;
        bool? isMember = (char)(name | 0x20) switch
        {
            'a' => char.IsAsciiLetter(character),
            'c' => value is < 0x20 or 0x7F,
            'd' => char.IsAsciiDigit(character),
            'g' => value is > 0x20 and < 0x7F,
            'l' => char.IsAsciiLetterLower(character),
            'p' => value is > 0x20 and < 0x7F && !char.IsAsciiLetterOrDigit(character),
            's' => character is ' ' or (>= '\t' and <= '\r'),
            'u' => char.IsAsciiLetterUpper(character),
            'w' => char.IsAsciiLetterOrDigit(character),
            'x' => char.IsAsciiHexDigit(character),
            'z' => value == 0,
            _ => null,
        };
        return isMember is { } known ? known == char.IsAsciiLetterLower((char)name) : value == name;
    }

    /// <param name="set">Without its brackets.</param>
    private static bool IsInSet(byte value, ReadOnlySpan<byte> set)
    {
        var isNegated = set[0] == '^';
        for (var i = isNegated ? 1 : 0; i < set.Length; i++)
        {
            bool matches;
            if (set[i] == '%')
            {
                // After a range that ends with a percent sign, the closing bracket can be the escaped character.
                matches = IsInClass(value, ++i < set.Length ? set[i] : (byte)']');
            }
            else if (i + 2 < set.Length && set[i + 1] == '-')
            {
                matches = value >= set[i] && value <= set[i + 2];
                i += 2;
            }
            else
            {
                matches = value == set[i];
            }

            if (matches)
                return !isNegated;
        }

        return isNegated;
    }

    private int Fail(string error)
    {
        Error ??= error;
        return NoMatch;
    }

    private int Match(int at, int item)
    {
        if (_depth == MaxDepth)
            return Fail("pattern too complex");
        _depth++;
        var end = MatchItems(at, item);
        _depth--;
        return end;
    }

    private int MatchItems(int at, int item)
    {
        while (at != NoMatch && Spend(1))
        {
            switch (_pattern[item..])
            {
                case []:
                    return at;
                case [(byte)'(', (byte)')', ..]:
                    return OpenCapture(at, item + 2, Position);
                case [(byte)'(', ..]:
                    return OpenCapture(at, item + 1, Unfinished);
                case [(byte)')', ..]:
                    return CloseCapture(at, item + 1);
                case [(byte)'$']:
                    return at == Text.Length ? at : NoMatch;
                case [(byte)'%', (byte)'b', var open, var close, ..]:
                    at = MatchBalanced(at, open, close);
                    item += 4;
                    continue;
                case [(byte)'%', (byte)'b', ..]:
                    return Fail("malformed pattern (missing arguments to '%b')");
                case [(byte)'%', (byte)'f', ..]:
                    at = MatchFrontier(at, ref item);
                    continue;
                case [(byte)'%', >= (byte)'0' and <= (byte)'9' and var digit, ..]:
                    at = MatchCapture(at, digit - '1');
                    item += 2;
                    continue;
            }

            var single = ReadClass(item);
            if (single.IsEmpty)
                return NoMatch;
            item += single.Length;
            var suffix = item < _pattern.Length ? (char)_pattern[item] : ' ';
            var matches = MatchesOne(at, single);
            if (suffix is '*' or '?' or '-' && !matches)
                item++;
            else if (!matches)
                return NoMatch;
            else if (suffix is '*' or '+')
                return MatchLongest(suffix == '+' ? at + 1 : at, single, item + 1);
            else if (suffix == '-')
                return MatchShortest(at, single, item + 1);
            else if (suffix != '?')
                at++;
            else if (Match(at + 1, ++item) is not NoMatch and var end)
                return end;
        }

        return NoMatch;
    }

    /// <summary>Returns the character, class or set at an offset of the pattern. Empty after an error.</summary>
    private ReadOnlySpan<byte> ReadClass(int item)
    {
        var rest = _pattern[item..];
        if (rest is [(byte)'%'])
            Fail("malformed pattern (ends with '%')");
        else if (rest[0] != '[')
            return rest[..(rest[0] == '%' ? 2 : 1)];

        // The first member of a set may be the closing bracket.
        var first = rest is [_, (byte)'^', ..] ? 2 : 1;
        for (var i = first; i < rest.Length; i += rest[i] == '%' ? 2 : 1)
        {
            if (rest[i] == ']' && i > first)
                return rest[..(i + 1)];
        }

        Fail("malformed pattern (missing ']')");
        return default;
    }

    private bool MatchesOne(int at, ReadOnlySpan<byte> single) => Spend(single.Length) && at < Text.Length && (char)single[0] switch
    {
        '.' => true,
        '%' => IsInClass(Text[at], single[1]),
        '[' => IsInSet(Text[at], single[1..^1]),
        _ => Text[at] == single[0],
    };

    private int MatchLongest(int at, ReadOnlySpan<byte> single, int next)
    {
        var last = single is [(byte)'.'] ? Text.Length : at;
        while (MatchesOne(last, single))
            last++;
        for (; last >= at && Error is null; last--)
        {
            if (Match(last, next) is not NoMatch and var end)
                return end;
        }

        return NoMatch;
    }

    private int MatchShortest(int at, ReadOnlySpan<byte> single, int next)
    {
        while (true)
        {
            var end = Match(at, next);
            if (end != NoMatch || !MatchesOne(at++, single))
                return end;
        }
    }

    private int MatchBalanced(int at, byte open, byte close)
    {
        if (at == Text.Length || Text[at] != open)
            return NoMatch;
        for (var depth = 1; ++at < Text.Length && Spend(1);)
        {
            if (Text[at] == close && --depth == 0)
                return at + 1;
            if (Text[at] == open && open != close)
                depth++;
        }

        return NoMatch;
    }

    private int MatchFrontier(int at, scoped ref int item)
    {
        item += 2;
        if (_pattern[item..] is not [(byte)'[', ..])
            return Fail("missing '[' after '%f' in pattern");
        if (ReadClass(item) is not [_, .. var set, _] || !Spend(set.Length))
            return NoMatch;
        item += set.Length + 2;
        var before = at == 0 ? (byte)0 : Text[at - 1];
        var after = at == Text.Length ? (byte)0 : Text[at];
        return !IsInSet(before, set) && IsInSet(after, set) ? at : NoMatch;
    }

    private int MatchCapture(int at, int index)
    {
        if (index < 0 || index >= CaptureCount || _captures[index].Length == Unfinished)
            return Fail($"invalid capture index %{index + 1}");
        var (start, length) = _captures[index];
        return length != Position && Spend(length / 16) && Text[at..].StartsWith(Text.Slice(start, length)) ? at + length : NoMatch;
    }

    private int OpenCapture(int at, int next, int length)
    {
        if (CaptureCount == MaxCaptures)
            return Fail("too many captures");
        _captures[CaptureCount++] = (at, length);
        var end = Match(at, next);
        if (end == NoMatch)
            CaptureCount--;
        return end;
    }

    private int CloseCapture(int at, int next)
    {
        var index = CaptureCount - 1;
        while (index >= 0 && _captures[index].Length != Unfinished)
            index--;
        if (index < 0)
            return Fail("invalid pattern capture");
        _captures[index].Length = at - _captures[index].Start;
        var end = Match(at, next);
        if (end == NoMatch)
            _captures[index].Length = Unfinished;
        return end;
    }

    [InlineArray(MaxCaptures)]
    private struct CaptureArray
    {
        private (int Start, int Length) _first;
    }
}
