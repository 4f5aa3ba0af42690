using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>
/// Splits a line into words as HAProxy's parse_line does (HAProxy manual, sections 2.2 "Quoting and escaping" and 2.3 "Environment
/// variables"). Variables are expanded within double quotes and in addresses.
/// </summary>
internal sealed partial class HaproxyTokenizer
{
    private const string VariablePattern =
        @"\$(?:(?<name>\.?[A-Za-z_]\w*)|\{(?<name>\.?[A-Za-z_]\w*)(?<list>\[\*\])?(?:-(?<default>[^}]*))?\})";

    /// <summary>HAProxy expands variables in addresses regardless of quoting (str2sa_range).</summary>
    private static readonly Dictionary<string, int> AddressIndexByKeyword = new()
    {
        ["bind"] = 1,
        ["log"] = 1,
        ["frontend"] = 2,
        ["listen"] = 2,
        ["peer"] = 2,
        ["nameserver"] = 2,
        ["server"] = 2,
        ["server-template"] = 3,
    };

    private readonly ImmutableArray<string>.Builder _words = ImmutableArray.CreateBuilder<string>();
    private readonly StringBuilder _word = new();
    private readonly Func<string, string?> _variable;
    private bool _inWord;

    private HaproxyTokenizer(Func<string, string?> variable) => _variable = variable;

    /// <summary>The reason why the line is unusable; null if it is valid.</summary>
    public string? Error { get; private set; }

    public string? Comment { get; private set; }

    public bool HasNoBreakSpace { get; private set; }

    /// <summary>The variables that have no value. HAProxy expands them to nothing.</summary>
    public List<string> UnsetVariables { get; } = [];

    public ImmutableArray<string> Words => _words.ToImmutable();

    /// <param name="variable">Returns the value of an environment variable, or null if it is not set.</param>
    public static HaproxyTokenizer Split(string line, Func<string, string?> variable)
    {
        var words = new HaproxyTokenizer(variable);
        words.Read(line);
        if (words._words.Count > 0 && AddressIndexByKeyword.TryGetValue(words._words[0], out var at) && at < words._words.Count)
            words._words[at] = AnyVariableRegex().Replace(words._words[at], words.ResolveVariable);
        return words;
    }

    private void Read(string line)
    {
        var quote = '\0';
        for (var i = 0; i < line.Length; i++)
        {
            var c = line[i];
            if (c == '\\' && quote != '\'' && i + 1 < line.Length)
            {
                i = AppendEscape(line, i, quote == '"');
            }
            else if (quote != '\0' ? c == quote : c is '"' or '\'')
            {
                quote = quote == '\0' ? c : '\0';
                _inWord = true;
            }
            else if (quote == '"' && VariableRegex().Match(line, i) is { Success: true } variable)
            {
                ExpandVariable(variable);
                i += variable.Length - 1;
            }
            else if (quote == '\0' && c == '#')
            {
                Comment = line[(i + 1)..];
                break;
            }
            else if (quote == '\0' && char.IsWhiteSpace(c))
            {
                HasNoBreakSpace |= Typography.IsNoBreakSpace(c);
                EndWord();
            }
            else
            {
                AppendChar(c);
            }
        }

        EndWord();
        if (quote != '\0')
            Error ??= "a quote is not closed.";
        else if (_words.Any(Typography.HasCurlyQuotes))
            Error ??= Typography.QuoteProblem;
    }

    private void AppendChar(char c)
    {
        _word.Append(c);
        _inWord = true;
    }

    private void EndWord()
    {
        if (_inWord)
            _words.Add(_word.ToString());
        _word.Clear();
        _inWord = false;
    }

    /// <summary>
    /// Appends the character for an escape sequence. In an unknown sequence, as in a regular expression, the backslash is kept.
    /// </summary>
    /// <returns>The index of the last character of the sequence.</returns>
    private int AppendEscape(string line, int at, bool isQuoted)
    {
        var next = line[at + 1];
        if (next == 'x' && at + 3 < line.Length && char.IsAsciiHexDigit(line[at + 2]) && char.IsAsciiHexDigit(line[at + 3]))
        {
            AppendChar((char)Convert.ToByte(line.Substring(at + 2, 2), 16));
            return at + 3;
        }

        var (character, isUsed) = next switch
        {
            'r' => ('\r', true),
            'n' => ('\n', true),
            't' => ('\t', true),
            ' ' or '\\' or '#' or '"' or '\'' => (next, true),
            '$' when isQuoted => (next, true),
            _ => ('\\', false),
        };
        AppendChar(character);
        return isUsed ? at + 1 : at;
    }

    private string ResolveVariable(Match variable)
    {
        var name = variable.Groups["name"].Value;
        var value = _variable(name) ?? (variable.Groups["default"] is { Success: true } defaultValue ? defaultValue.Value : null);
        if (value is null)
            UnsetVariables.Add(name);
        return value ?? "";
    }

    private void ExpandVariable(Match variable)
    {
        _inWord = true;
        foreach (var c in ResolveVariable(variable))
        {
            // ${NAME[*]} expands to one word for each word of its value.
            if (variable.Groups["list"].Success && char.IsWhiteSpace(c))
                EndWord();
            else
                AppendChar(c);
        }
    }

    [GeneratedRegex($@"\G{VariablePattern}")]
    private static partial Regex VariableRegex();

    [GeneratedRegex(VariablePattern)]
    private static partial Regex AnyVariableRegex();
}
