using System.Collections.Immutable;
using System.Text;
using HaActors.Embedded.HoconText;

namespace HaActors.Config.Syntax;

/// <summary>
/// Splits a HOCON text where the parser does. All code that looks at the text itself uses these tokens, so it cannot disagree on where a
/// string or comment ends. Any text has tokens, without gaps; syntax errors are left to the parser.
/// </summary>
internal static class HoconTokenizer
{
    private const string TripleQuote = "\"\"\"";

    /// <param name="start">Must be the start of a token.</param>
    public static IEnumerable<HoconToken> Split(string text, int start = 0)
    {
        for (var token = Read(text, start); token.Kind != TokenKind.EndOfText; token = Read(text, token.End))
            yield return token;
    }

    public static HoconToken Read(string text, int start)
    {
        var kind = KindAt(text, start);
        var end = kind switch
        {
            TokenKind.EndOfText => start,
            TokenKind.Space or TokenKind.Unquoted => EndOfRun(text, start, kind),
            TokenKind.Comment => EndOfLine(text, start),
            TokenKind.Quoted when text.AsSpan(start).StartsWith(TripleQuote) => EndOfRawString(text, start),
            TokenKind.Quoted => EndOfString(text, start),
            TokenKind.Substitution => EndOfSubstitution(text, start),
            TokenKind.Append => start + 2,
            _ => start + 1,
        };
        return new HoconToken(kind, start, end);
    }

    /// <summary>Reads the elements of a key or of a substitution's path. Spaces count only within an element.</summary>
    /// <param name="end">The index of the first token that is not a part of the path.</param>
    public static ImmutableArray<string> ReadPath(string text, int start, out int end)
    {
        var path = ImmutableArray.CreateBuilder<string>();
        end = start;
        path.Add(ReadElement(text, ref end));
        while (KindAt(text, end) == TokenKind.Dot)
        {
            end++;
            path.Add(ReadElement(text, ref end));
        }

        return path.ToImmutable();
    }

    /// <summary>Returns the value of a quoted string. An invalid one only loses its quotes.</summary>
    public static string Unquote(string text, HoconToken token)
    {
        var quoted = text[token.Start..token.End];
        try
        {
            return QuotedText.Read(new TextCursor(quoted, source: null));
        }
        catch (HoconTextException)
        {
            return quoted.Trim('"');
        }
    }

    private static string ReadElement(string text, ref int position)
    {
        var element = new StringBuilder();
        var trimmedLength = 0;
        position = EndOfRun(text, position, TokenKind.Space);
        while (KindAt(text, position) is TokenKind.Quoted or TokenKind.Unquoted or TokenKind.Space)
        {
            var token = Read(text, position);
            element.Append(token.Kind == TokenKind.Quoted ? Unquote(text, token) : text[token.Start..token.End]);
            if (token.Kind != TokenKind.Space)
                trimmedLength = element.Length;
            position = token.End;
        }

        return element.ToString(0, trimmedLength);
    }

    private static TokenKind KindAt(string text, int position) => text.AsSpan(position) switch
    {
        [] => TokenKind.EndOfText,
        ['\n', ..] => TokenKind.NewLine,
        ['#', ..] or ['/', '/', ..] => TokenKind.Comment,
        ['"', ..] => TokenKind.Quoted,
        ['$', '{', ..] => TokenKind.Substitution,
        ['.', ..] => TokenKind.Dot,
        [',', ..] => TokenKind.Comma,
        ['=' or ':', ..] => TokenKind.Assign,
        ['+', '=', ..] => TokenKind.Append,
        ['{', ..] => TokenKind.OpenBrace,
        ['}', ..] => TokenKind.CloseBrace,
        ['[', ..] => TokenKind.OpenBracket,
        [']', ..] => TokenKind.CloseBracket,
        [var first, ..] when char.IsWhiteSpace(first) || first == '\uFEFF' => TokenKind.Space,
        _ => TokenKind.Unquoted,
    };

    private static int EndOfRun(string text, int position, TokenKind kind)
    {
        while (KindAt(text, position) == kind)
            position++;
        return position;
    }

    private static int EndOfLine(string text, int start) => text.IndexOf('\n', start) is >= 0 and var end ? end : text.Length;

    private static int EndOfString(string text, int start)
    {
        var position = start + 1;
        while (position < text.Length && text[position] != '\n')
        {
            if (text[position] == '"')
                return position + 1;
            position += text[position] == '\\' ? 2 : 1;
        }

        return Math.Min(position, text.Length);
    }

    // Quotes beyond the closing three belong to the string (HOCON.md, multi-line strings).
    private static int EndOfRawString(string text, int start)
    {
        var closing = text.IndexOf(TripleQuote, start + TripleQuote.Length, StringComparison.Ordinal);
        return closing < 0 ? text.Length : EndOfRun(text, closing, TokenKind.Quoted);
    }

    private static int EndOfSubstitution(string text, int start)
    {
        ReadPath(text, start + "${".Length, out var end);
        return KindAt(text, end) == TokenKind.CloseBrace ? end + 1 : end;
    }
}
