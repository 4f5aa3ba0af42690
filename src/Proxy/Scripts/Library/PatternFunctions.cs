using System.Buffers;
using System.Text;
using HaActors.Net.Native.Lua;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Scripts.Library;

/// <summary>
/// The host's part of <c>string.find</c>, <c>match</c>, <c>gmatch</c> and <c>gsub</c>. For an error, each returns false and the message,
/// which library.lua raises.
/// </summary>
internal static class PatternFunctions
{
    // A plain search may compare this many bytes between two checks of the time.
    private const int BytesPerWindow = 256 * 1024;

    private static readonly SearchValues<byte> Special = SearchValues.Create("^$*+?.([%-"u8);

    /// <summary>Takes the text, the pattern, the start, and for <c>find</c> whether the pattern is plain.</summary>
    public static int Find(LuaState lua, bool returnsOffsets)
    {
        if (ReadArguments(lua, out var text, out var pattern, optionalInteger: 3) is { } wrong)
            return Fail(lua, wrong);
        var start = ToOffset(lua.IsMissing(3) ? 1 : lua.GetInteger(3), text.Length);
        if (start > text.Length)
            return lua.PushNil();
        if (returnsOffsets && (lua.IsTrue(4) || !pattern.ContainsAny(Special)))
            return FindPlain(lua, text, pattern, start);
        var isAnchored = pattern is [(byte)'^', ..];
        var matcher = new LuaPattern(lua, text, isAnchored ? pattern[1..] : pattern);
        var end = Search(ref matcher, ref start, pattern, isAnchored, previousEnd: LuaPattern.NoMatch);
        return PushMatch(lua, ref matcher, start, end, returnsOffsets, needsWhole: !returnsOffsets);
    }

    /// <summary>
    /// Takes the text, the pattern, the start, the last position of the previous match or -1, whether a caret is an anchor, and whether
    /// only the first capture is needed. Returns the first and last position, and the captures or the whole match.
    /// </summary>
    public static int FindNext(LuaState lua)
    {
        if (ReadArguments(lua, out var text, out var pattern, optionalInteger: 3) is { } wrong)
            return Fail(lua, wrong);
        var start = ToOffset(lua.GetInteger(3), text.Length);
        var isAnchored = lua.IsTrue(5) && pattern is [(byte)'^', ..];
        var matcher = new LuaPattern(lua, text, isAnchored ? pattern[1..] : pattern);
        var end = Search(ref matcher, ref start, pattern, isAnchored, (int)lua.GetInteger(4));
        return PushMatch(lua, ref matcher, start, end, returnsOffsets: true, needsWhole: true, lua.IsTrue(6) ? 1 : LuaPattern.MaxCaptures);
    }

    /// <summary>Takes the text, the pattern, a replacement that is a string, and the maximum number of matches.</summary>
    public static int Replace(LuaState lua, Span<byte> buffer)
    {
        if (ReadArguments(lua, out var text, out var pattern, optionalInteger: 4) is { } wrong)
            return Fail(lua, wrong);
        if (!lua.TryGetString(3, out var replacement))
            return Fail(lua, lua.DescribeArgument(3, "string, function or table"));
        var max = lua.IsMissing(4) ? long.MaxValue : lua.GetInteger(4);
        var isAnchored = pattern is [(byte)'^', ..];
        var matcher = new LuaPattern(lua, text, isAnchored ? pattern[1..] : pattern);
        var output = new HeadWriter(buffer);
        var count = 0;
        var copied = 0;
        for (; count < (isAnchored ? Math.Min(max, 1) : max) && !output.Overflowed; count++)
        {
            var start = copied;
            var end = Search(ref matcher, ref start, pattern, isAnchored, count == 0 ? LuaPattern.NoMatch : copied);
            if (end == LuaPattern.NoMatch)
                break;
            output.Add(text[copied..start]);
            Expand(ref output, ref matcher, replacement, start, end);
            copied = end;
        }

        if (matcher.Error is { } error)
            return Fail(lua, error);
        output.Add(text[copied..]);
        return output.Overflowed ? throw new LuaException(LuaState.TooLarge) : lua.Push(output.Written) + lua.Push(count);
    }

    private static string? ReadArguments(LuaState lua, out ReadOnlySpan<byte> text, out ReadOnlySpan<byte> pattern, int optionalInteger)
    {
        pattern = default;
        if (!lua.TryGetString(1, out text))
            return lua.DescribeArgument(1, "string");
        if (!lua.TryGetString(2, out pattern))
            return lua.DescribeArgument(2, "string");
        var isValid = lua.IsMissing(optionalInteger) || lua.TryGetInteger(optionalInteger, out _);
        return isValid ? null : lua.DescribeArgument(optionalInteger, "integer");
    }

    private static int ToOffset(long position, int length) =>
        (int)(position < 0 ? Math.Max(0, length + position) : Math.Clamp(position - 1, 0, length + 1));

    private static int Fail(LuaState lua, string error) => lua.Push(false) + lua.Push(Encoding.UTF8.GetBytes(error));

    private static int FindPlain(LuaState lua, ReadOnlySpan<byte> text, ReadOnlySpan<byte> part, int start)
    {
        var window = 1 + (BytesPerWindow / (part.Length + 1));
        for (var at = start; at + part.Length <= text.Length && (at == start || lua.HasTime()); at += window)
        {
            if (text[at..Math.Min(text.Length, at + window + part.Length)].IndexOf(part) is >= 0 and var found)
                return lua.Push(at + found + 1) + lua.Push(at + found + part.Length);
        }

        return lua.PushNil();
    }

    /// <summary>Returns the end of the first match that does not end where the previous one did, and moves the start to it.</summary>
    private static int Search(
        scoped ref LuaPattern matcher, scoped ref int start, scoped ReadOnlySpan<byte> pattern, bool isAnchored, int previousEnd)
    {
        var beginsWithLiteral = pattern is [not (byte)')', not ((byte)'*' or (byte)'?' or (byte)'-'), ..] && !Special.Contains(pattern[0]);
        for (; start <= matcher.Text.Length && matcher.Error is null; start++)
        {
            if (beginsWithLiteral)
            {
                if (matcher.Text[start..].IndexOf(pattern[0]) is not (>= 0 and var skipped) || !matcher.Spend(skipped / 16))
                    break;
                start += skipped;
            }

            if (matcher.MatchAt(start) is not LuaPattern.NoMatch and var end && end != previousEnd)
                return end;
            if (isAnchored)
                break;
        }

        return LuaPattern.NoMatch;
    }

    private static int PushMatch(
        LuaState lua, scoped ref LuaPattern matcher, int start, int end, bool returnsOffsets, bool needsWhole,
        int maxCaptures = LuaPattern.MaxCaptures)
    {
        if (matcher.Error is { } error)
            return Fail(lua, error);
        if (end == LuaPattern.NoMatch)
            return lua.PushNil();
        if (matcher.CaptureCount > 8)
            lua.Reserve(LuaPattern.MaxCaptures + 4);
        var count = returnsOffsets ? lua.Push(start + 1) + lua.Push(end) : 0;
        if (matcher.CaptureCount == 0 && needsWhole)
            return count + lua.Push(matcher.Text[start..end]);
        for (var i = 0; i < Math.Min(matcher.CaptureCount, maxCaptures); i++)
        {
            var (first, length) = matcher.GetCapture(i);
            if (length == LuaPattern.Unfinished)
                return Fail(lua, "unfinished capture");
            count += length == LuaPattern.Position ? lua.Push(first + 1) : lua.Push(matcher.Text.Slice(first, length));
        }

        return count;
    }

    private static void Expand(
        scoped ref HeadWriter output, scoped ref LuaPattern matcher, scoped ReadOnlySpan<byte> replacement, int start, int end)
    {
        while (matcher.Spend(1 + (replacement.Length / 64)) && replacement.IndexOf((byte)'%') is >= 0 and var escape)
        {
            output.Add(replacement[..escape]);
            var code = escape + 1 < replacement.Length ? (char)replacement[escape + 1] : ' ';
            if (code == '%')
                output.Add((byte)'%');
            else if (code == '0' || (code == '1' && matcher.CaptureCount == 0))
                output.Add(matcher.Text[start..end]);
            else if (char.IsAsciiDigit(code))
                AddCapture(ref output, ref matcher, code - '1');
            else
                matcher.Error = "invalid use of '%' in replacement string";
            replacement = replacement[Math.Min(escape + 2, replacement.Length)..];
        }

        output.Add(replacement);
    }

    private static void AddCapture(scoped ref HeadWriter output, scoped ref LuaPattern matcher, int index)
    {
        var (first, length) = matcher.GetCapture(index);
        if (index >= matcher.CaptureCount)
            matcher.Error = $"invalid capture index %{index + 1} in replacement string";
        else if (length == LuaPattern.Unfinished)
            matcher.Error = "unfinished capture";
        else if (length == LuaPattern.Position)
            output.Add(first + 1);
        else
            output.Add(matcher.Text.Slice(first, length));
    }
}
