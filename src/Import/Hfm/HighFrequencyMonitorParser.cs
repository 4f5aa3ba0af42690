using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Import.Hfm;

/// <summary>A key in an hfm file.</summary>
/// <param name="Values">One value for a string, the items for a list, empty for a block.</param>
/// <param name="Inner">Null if the field is not a block.</param>
internal sealed record ConfigField(Statement At, string Key, ImmutableArray<string> Values, ImmutableArray<ConfigField>? Inner);

/// <summary>
/// Parses an hfm file, which uses libucl's nginx-like syntax: <c>key = value</c>, <c>key { … }</c>, lists in brackets, multi-line strings
/// between &lt;&lt;END and END, and # and C-style comments. Typographic quotes and dashes introduced by an editor are read as plain ones.
/// </summary>
internal sealed partial class HighFrequencyMonitorParser
{
    private readonly List<(int Line, string Text, bool IsMark)> _tokens = [];
    private readonly string _file;
    private readonly ImportWarnings _warnings;
    private int _position;
    private int _depth;

    private HighFrequencyMonitorParser(string file, ImportWarnings warnings)
    {
        _file = file;
        _warnings = warnings;
    }

    public static ImmutableArray<ConfigField> Read(string file, string text, ImportWarnings warnings)
    {
        var reader = new HighFrequencyMonitorParser(file, warnings);
        reader.Tokenize(text.ReplaceLineEndings("\n"));
        reader._tokens.ForEach(token => ImportFile.CheckEncoding(file, token.Line, [token.Text]));
        var fields = ImmutableArray.CreateBuilder<ConfigField>();
        while (reader._position < reader._tokens.Count)
        {
            fields.AddRange(reader.ParseFields());
            if (reader._position < reader._tokens.Count)
                warnings.AddNeedsAction(reader.CurrentStatement(), "this brace closes no block.");
            reader._position++;
        }

        return fields.ToImmutable();
    }

    private Statement CurrentStatement() =>
        new(_file, _tokens[Math.Min(_position, _tokens.Count - 1)].Line, [_tokens[Math.Min(_position, _tokens.Count - 1)].Text]);

    private bool IsAtSymbol(string symbol) => _position < _tokens.Count && _tokens[_position].IsMark && _tokens[_position].Text == symbol;

    private ImmutableArray<ConfigField> ParseFields()
    {
        var fields = ImmutableArray.CreateBuilder<ConfigField>();
        while (_position < _tokens.Count && !IsAtSymbol("}"))
        {
            var at = CurrentStatement();
            if (_tokens[_position++].IsMark)
            {
                if (at.Keyword is not ("," or ";"))
                    _warnings.AddChanged(at, at.Keyword, "not imported: expected a key.");
                continue;
            }

            if (ParseField(at) is { } field)
                fields.Add(field);
            else
                _warnings.AddChanged(at, at.Keyword, "not imported: the key has no value.");
        }

        return fields.ToImmutable();
    }

    /// <summary>Parses the value after a key; null if there is none.</summary>
    private ConfigField? ParseField(Statement at)
    {
        if (IsAtSymbol("=") || IsAtSymbol(":"))
            _position++;
        if (IsAtSymbol("{"))
        {
            _position++;
            ImportFile.CheckDepth(++_depth, at);
            var inner = ParseFields();
            _depth--;
            _position++;
            return new ConfigField(at, at.Keyword, [], inner);
        }

        if (IsAtSymbol("["))
            return new ConfigField(at, at.Keyword, ParseList(), null);
        if (_position >= _tokens.Count || _tokens[_position].IsMark)
            return null;
        var value = CurrentStatement();
        _position++;
        // In libucl, "a b { … }" is shorthand for "a { b { … } }".
        return IsAtSymbol("{") && ParseField(value) is { } named
            ? new ConfigField(at, at.Keyword, [], [named])
            : new ConfigField(at, at.Keyword, [value.Keyword], null);
    }

    private ImmutableArray<string> ParseList()
    {
        var items = ImmutableArray.CreateBuilder<string>();
        for (_position++; _position < _tokens.Count && !IsAtSymbol("]"); _position++)
        {
            if (!_tokens[_position].IsMark)
                items.Add(_tokens[_position].Text);
        }

        _position++;
        return items.ToImmutable();
    }

    private void Tokenize(string text)
    {
        var line = 1;
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c == '\n')
            {
                line++;
            }
            else if (c == '#')
            {
                var start = i + 1;
                while (i + 1 < text.Length && text[i + 1] != '\n')
                    i++;
                _warnings.Comments.Add(_file, line, text[start..(i + 1)]);
            }
            else if (BlockCommentPattern().Match(text, i) is { Success: true } comment)
            {
                line += comment.Value.Count(each => each == '\n');
                i += comment.Length - 1;
            }
            else if (HeredocPattern().Match(text, i) is { Success: true } lines)
            {
                _tokens.Add((line, lines.Groups["text"].Value, false));
                line += lines.Value.Count(each => each == '\n');
                i += lines.Length - 1;
            }
            else if (c is '{' or '}' or '[' or ']' or '=' or ':' or ',' or ';')
            {
                _tokens.Add((line, c.ToString(), true));
            }
            else if (IsQuote(c))
            {
                var start = i + 1;
                for (i = start; i < text.Length && !IsQuote(text[i]); i++)
                    line += text[i] == '\n' ? 1 : 0;
                _tokens.Add((line, NormalizeDash(text[start..Math.Min(i, text.Length)], line), false));
                if (c != '"')
                    _warnings.AddNeedsAction(new Statement(_file, line, [c.ToString()]), "typographic quotes", "read as straight quotes.");
            }
            else if (!char.IsWhiteSpace(c))
            {
                var word = new StringBuilder();
                for (;
                    i < text.Length && !char.IsWhiteSpace(text[i]) && text[i] is not ('{' or '}' or '[' or ']' or '=' or ',' or ';');
                    i++)
                {
                    word.Append(text[i]);
                }

                i--;
                if (_tokens.Count == 0 || _tokens[^1].Line < line)
                    _warnings.Comments.AddStatement(new Statement(_file, line, [word.ToString()]), startsSection: false);
                _tokens.Add((line, word.ToString(), false));
            }
        }
    }

    private static bool IsQuote(char c) => c is '"' or '\u201c' or '\u201d';

    /// <summary>Restores the two dashes of a command-line option, which some editors turn into one long dash.</summary>
    private string NormalizeDash(string text, int line)
    {
        if (text is not ['\u2013' or '\u2014', ..])
            return text;
        _warnings.AddNeedsAction(new Statement(_file, line, [text]), "a typographic dash was read as two hyphens (--).");
        return "--" + text[1..];
    }

    [GeneratedRegex(@"\G/\*.*?\*/", RegexOptions.Singleline)]
    private static partial Regex BlockCommentPattern();

    [GeneratedRegex(@"\G<<(?<end>[A-Z]+)\n(?<text>.*?)\n\k<end>(?=\n|\z)", RegexOptions.Singleline)]
    private static partial Regex HeredocPattern();
}
