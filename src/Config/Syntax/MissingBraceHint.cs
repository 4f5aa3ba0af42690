namespace HaActors.Config.Syntax;

/// <summary>
/// Guesses where a brace is missing. The parser fails only at the end of the file and reports the outermost brace. In an indented file, the
/// first pair of braces with different indentation is near the mistake.
/// </summary>
internal static class MissingBraceHint
{
    /// <summary>Returns a hint to append to the parser's message. Empty if the braces balance or the indentation gives no clue.</summary>
    public static string Find(ConfigText text)
    {
        var open = new Stack<int>();
        var guess = "";
        var braces = HoconTokenizer.Split(text.Text).Where(token => token.Kind is TokenKind.OpenBrace or TokenKind.CloseBrace);
        foreach (var brace in braces.Select(token => token.Start))
        {
            if (text.Text[brace] == '{')
                open.Push(brace);
            else if (!open.TryPop(out var start))
                return guess.Length > 0 ? guess : $"; the '}}' at {LineOf(text, brace)} has no matching '{{'";
            else if (guess.Length == 0 && IndentOf(text.Text, start) != IndentOf(text.Text, brace))
                guess = $"; the '}}' at {LineOf(text, brace)} closes the '{{' at {LineOf(text, start)}, which is indented differently";
        }

        return open.Count > 0 ? guess : "";
    }

    private static string LineOf(ConfigText text, int at) => text.Lines[text.Text.AsSpan(0, at).Count('\n')];

    /// <summary>The leading whitespace of the line.</summary>
    private static string IndentOf(string text, int at)
    {
        var start = text.LastIndexOf('\n', at) + 1;
        var end = start;
        while (text[end] is ' ' or '\t')
            end++;
        return text[start..end];
    }
}
