using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>Splits Apache's configuration syntax into lines and words, and compiles its patterns.</summary>
internal static partial class ApacheSyntax
{
    private const int MaxPatternLength = 8192;      // MAX_STRING_LEN of httpd.h, the limit of a line in .htaccess

    // Applications use lookaround, so the engine must backtrack. Only disk threads run it.
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the lines that are no comments, with their continuations. Accepts UTF-16, which Windows editors write.</summary>
    public static IEnumerable<(int Number, string Text)> ReadLines(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        var text = new StringBuilder();
        var number = 0;
        foreach (var part in $"{reader.ReadToEnd().Replace("\0", "").ReplaceLineEndings("\n")}\n".Split('\n'))
        {
            number++;
            text.Append(part.AsSpan().TrimEnd('\\'));
            if (part.EndsWith('\\'))
                continue;
            if (text.ToString().Trim() is [not '#', ..] line)
                yield return (number, line);
            text.Clear();
        }
    }

    /// <summary>Removes the quotes, and a trailing comment.</summary>
    public static string[] SplitWords(string line)
    {
        // mod_rewrite has its own parser, which keeps backslashes.
        var isRewrite = line.StartsWith("rewrite", StringComparison.OrdinalIgnoreCase);
        List<string> words = [];
        foreach (var word in (isRewrite ? RewriteWord() : Word()).Matches(line).TakeWhile(word => word.ValueSpan[0] != '#'))
        {
            var text = word.Groups["text"].Value;
            words.Add(isRewrite ? text : Escape().Replace(text, "$1"));
        }

        return [.. words];
    }

    /// <summary>Compiles an expression of PCRE. Returns null if .NET does not accept it.</summary>
    public static Regex? Compile(string pattern, bool ignoresCase = false)
    {
        const RegexOptions options = RegexOptions.Singleline | RegexOptions.CultureInvariant;
        if (pattern.Length > MaxPatternLength)
            return null;
        try
        {
            var translated = PcreSyntax().Replace(pattern, Translate);
            return new Regex(translated, ignoresCase ? options | RegexOptions.IgnoreCase : options, MatchTimeout);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Compiles a name with the wildcards of a shell.</summary>
    public static Regex? CompileWildcards(string name, bool ignoresCase = false) =>
        Compile($@"^{Wildcard().Replace(name, TranslateWildcard)}\z", ignoresCase);

    public static Regex? CompileLiteral(string text, bool ignoresCase = false) => Compile($"^{Regex.Escape(text)}$", ignoresCase);

    private static string TranslateWildcard(Match token) => token.Value switch
    {
        "*" => ".*",
        "?" => ".",
        ['[', '!', .. var rest] => $"[^{rest}",
        ['[', _, ..] => token.Value,
        _ => Regex.Escape(token.Value[^1..]),
    };

    private static string Translate(Match token) => token.Value switch
    {
        @"\_" => "_",
        @"\h" => @"\s",
        ['\\', 'Q', ..] => Regex.Escape(token.Groups["literal"].Value),
        "(?P<" => "(?<",
        "[:alnum:]" => "A-Za-z0-9",
        "[:alpha:]" => "A-Za-z",
        "[:digit:]" => "0-9",
        "[:xdigit:]" => "0-9A-Fa-f",
        "[:lower:]" => "a-z",
        "[:upper:]" => "A-Z",
        "[:space:]" or "[:blank:]" => @"\s",
        "[:word:]" => @"\w",
        ['[', ':', ..] => throw new ArgumentException("the class is not supported"),
        [var quantifier and not '\\', '+'] => quantifier.ToString(),
        _ => token.Value,
    };

    [GeneratedRegex("""(?<quote>["'])(?<text>(?>\\.|(?!\k<quote>).)*)\k<quote>?|(?<text>\S+)""")]
    private static partial Regex Word();

    [GeneratedRegex("""(?<quote>["'])(?<text>(?>(?!\k<quote>).)*)\k<quote>?|(?<text>(?>\\\s|\S)+)""")]
    private static partial Regex RewriteWord();

    [GeneratedRegex("""\\([\\"'])""")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\[[^\]]{1,256}\]|\\.|.")]
    private static partial Regex Wildcard();

    // The last alternative is a possessive quantifier outside a class.
    [GeneratedRegex(@"\\Q(?<literal>.*?)(\\E|\z)|\\.|\(\?P<|\[:[a-z]+:\]|[*+?]\+(?![^\[]*\])")]
    private static partial Regex PcreSyntax();
}
