using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>Parses the expressions of If, Require expr and RewriteCond expr. Only tests of the path or address are known.</summary>
internal sealed partial class ApacheExpression
{
    // Bounds the recursion.
    private const int MaxTokens = 400;

    private readonly List<string> _tokens;
    private int _at;

    private ApacheExpression(string text) => _tokens = [.. Token().Matches(text).Take(MaxTokens + 1).Select(token => token.Value)];

    private string Next => _at < _tokens.Count ? _tokens[_at] : "";

    public static Condition Parse(string text)
    {
        var parser = new ApacheExpression(text);
        var condition = parser.ParseAlternatives();
        return parser._at == parser._tokens.Count && parser._at <= MaxTokens ? condition : Condition.Unknown;
    }

    private static Condition Compare(string[] tokens) => tokens switch
    {
        ["true"] => Condition.Always,
        ["false"] => Condition.Never,
        ["-R", var network] when TextOf(network) is { } text => NetworkList.ToCondition([text]),
        ["-f" or "-d", var name] when TextOf(name) is "%{REQUEST_FILENAME}" or "%{SCRIPT_FILENAME}" =>
            new Condition(target => Truth.Of(target.Kind == (tokens[0] == "-f" ? TargetKind.File : TargetKind.Folder))),
        [var left, "!=", var right] => !Compare([left, "==", right]),
        [var left, "!~", var right] => !Compare([left, "=~", right]),
        [var left, "in" or "-in", "{", .. var items, "}"] =>
            items.Where(item => item != ",").Aggregate(Condition.Never, (any, item) => any | Compare([left, "==", item])),
        [var left, "=~", var right] when TextOf(left) is { } text => Condition.Matching(ParsePattern(right), text),
        [var left, var operation, var right] when (TextOf(left), TextOf(right)) is ({ } text, { } value) && !value.Contains("%{") =>
            CompareText(text, operation, value),
        _ => Condition.Unknown,
    };

    private static Condition CompareText(string template, string operation, string value) => operation switch
    {
        "==" or "=" => Condition.Matching(ApacheSyntax.CompileLiteral(value), template),
        "-strmatch" or "-strcmatch" => Condition.Matching(ApacheSyntax.CompileWildcards(value, operation == "-strcmatch"), template),
        "-ipmatch" when template == ServerVariables.Address => NetworkList.ToCondition([value]),
        _ => Condition.Unknown,
    };

    private static string? TextOf(string token) => token switch
    {
        ['\'' or '"', .. var text, _] => text,
        ['%', '{', ..] => token,
        _ => null,
    };

    private static Regex? ParsePattern(string token)
    {
        var text = token.StartsWith('m') ? token[1..] : token;
        var end = text.Length > 1 && !char.IsAsciiLetterOrDigit(text[0]) ? text.LastIndexOf(text[0]) : 0;
        return end > 0 ? ApacheSyntax.Compile(text[1..end], ignoresCase: text.EndsWith('i')) : null;
    }

    private Condition ParseAlternatives()
    {
        var condition = ParseConjunction();
        while (TrySkip("||") || TrySkip("or"))
            condition |= ParseConjunction();
        return condition;
    }

    private Condition ParseConjunction()
    {
        var condition = ParseTerm();
        while (TrySkip("&&") || TrySkip("and"))
            condition &= ParseTerm();
        return condition;
    }

    private Condition ParseTerm()
    {
        if (TrySkip("!") || TrySkip("not"))
            return !ParseTerm();
        if (TrySkip("("))
        {
            var inner = ParseAlternatives();
            return TrySkip(")") ? inner : Condition.Unknown;
        }

        // The parentheses within a comparison are those of functions.
        var start = _at;
        for (var depth = 0; Next != "" && (depth > 0 || Next is not (")" or "&&" or "||" or "and" or "or")); _at++)
            depth += Convert.ToInt32(Next == "(") - Convert.ToInt32(Next == ")");
        return Compare([.. _tokens[start.._at]]);
    }

    private bool TrySkip(string token)
    {
        var isNext = Next == token;
        _at += isNext ? 1 : 0;
        return isNext;
    }

    [GeneratedRegex("""
        '[^']*'|"[^"]*"|%\{[^{}]*\}|/(?>\\.|[^/])*/i?|m(?<end>[^\w\s])(?>(?!\k<end>).)*\k<end>i?|&&|\|\||[=!][=~]|-?\w+|\S
        """)]
    private static partial Regex Token();
}
