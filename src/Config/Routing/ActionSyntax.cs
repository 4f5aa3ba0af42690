using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Net.Syntax;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>The words of a rule's action, with the validation that several actions share.</summary>
/// <param name="Reading">Records the files that the action reads. Null if it reads none.</param>
/// <param name="Path">The key that has the action.</param>
internal sealed partial record ActionSyntax(string[] Words, RuleKind Kind, ConfigReadContext? Reading = null, string Path = "")
    : IActionSyntax
{
    /// <summary>Validates a template outside a rule as if a backend's rule had it.</summary>
    public static ActionSyntax ForBackend { get; } = new([], RuleKind.BackendRequest);

    public string[] Arguments => Words[1..];

    /// <exception cref="FormatException">The action is invalid.</exception>
    public RuleAction Parse()
    {
        if (Words is not [var word, ..])
            throw new FormatException("the rule has no action");
        if (word is "http-request" or "http-response" or "tcp-request")
            throw new FormatException($"{word}: omit this word; a rule starts with its action");
        var entry = RuleAction.Keywords.FirstOrDefault(each => each.Name == word.Replace('_', '-'))
            ?? throw new KeywordException(word, "action", RuleAction.Keywords.Where(each => each.Stages.Contains(Kind)));
        if (!entry.Stages.Contains(Kind))
            throw new FormatException($"{word}: available only in {string.Join(" and ", entry.Stages.Select(NameOf))}");
        // Catch a misspelled "if" or "unless". Otherwise the condition after it could be accepted as more arguments of the action.
        if (Array.IndexOf(Words, "{") is > 0 and var brace && Words[^1] == "}")
            throw new FormatException($"{Words[brace - 1]} {{: expected if or unless before the condition");
        return entry.Parse(this) ?? throw new FormatException(RuleErrors.FormatUsage(word, entry));
    }

    public string ValidateTemplate(string text, bool hasGroups = false)
    {
        ValidatePrintable(MapPath().Replace(text, ""));
        return ValidateVariables(text, hasGroups);
    }

    public string ValidateVariables(string text, bool hasGroups = false)
    {
        RuleReader.ValidateScope(TextFormat.Parse(text, hasGroups), Kind);
        return text;
    }

    public ScriptSettings FindScript(string name) => Reading!.Scripts.GetValueOrDefault(name)?.Script
        ?? throw new FormatException($"{name}: must be a name in ha.scripts{RuleErrors.SuggestKeyword(name, Reading.Scripts.Keys)}");

    public string ValidateQuery(string text)
    {
        var literal = TextFormat.Parse(ValidateTemplate(text)).Literal;
        if (ForeignCapture().Match(literal) is { Success: true } capture)
        {
            throw new FormatException($"{capture.Value}: is not replaced here. Use a variable such as %[path], or a rule such as "
                + "replace-path ^/a/(.*) /a.php?id=\\1");
        }

        return TextFormat.IsUrlText(literal) && !text.StartsWith('?')
            ? text
            : throw new FormatException("a query must be ASCII without spaces, # or a leading ?; write an escape as in %%20");
    }

    /// <summary>Validates the name of a header that a rule may change.</summary>
    public static string ValidateHeader(string name, bool allowsHost = true) =>
        !HttpNames.IsToken(name) ? throw new FormatException($"{name}: must be the name of a header")
        : HttpNames.IsFramingHeader(name) ? throw new FormatException($"{name}: the proxy manages this header, so it cannot be changed")
        : !allowsHost && name.Equals("Host", StringComparison.OrdinalIgnoreCase)
            ? throw new FormatException($"{name}: a request must have exactly one Host header; change it with set-header")
        : name;

    public static string ValidatePrintable(string text) =>
        text.Any(c => c is < ' ' or '\x7f' or > '\xff') ? throw new FormatException("a header may contain only printable Latin-1") : text;

    public UserList ReadUsers(string name)
    {
        if (!PasswordHash.IsAvailable)
            throw new FormatException("basic-auth: libcrypt.so.1 is not installed");
        var lists = Reading!.UserLists;
        if (name.Contains('/') && Reading.TrySkip(name))
            return new UserList(new Dictionary<string, string>());
        var users = name.StartsWith('/')
            ? UserListReader.ReadFile(name, file => Reading.RecordList(Path, file))
            : lists.GetValueOrDefault(name) ?? throw new FormatException(
                $"{name}: must be a name in ha.userlists or the absolute path of a file{RuleErrors.SuggestKeyword(name, lists.Keys)}");
        UserListReader.AdviseOnHashes(Reading, name, users);
        return users;
    }

    public ImmutableArray<byte> ReadFile(string file, int maxMegabytes)
    {
        if (Reading!.TrySkip(file))
            return [];
        try
        {
            ImmutableArray<byte> content = [.. InputFile.ReadBytes(file, maxMegabytes << 20)];
            Reading.RecordFile(Path, file);
            return content;
        }
        catch (InputFileException error)
        {
            throw new FormatException($"{file}: must be a readable file: {error.Reason}", error);
        }
    }

    public bool SkipsFile(string file) => Reading!.TrySkip(file);

    string IActionSyntax.ValidateHeader(string name, bool allowsHost) => ValidateHeader(name, allowsHost);

    string IActionSyntax.ValidatePrintable(string text) => ValidatePrintable(text);

    public bool IsToken(string name) => HttpNames.IsToken(name);

    public int ParseNumber(string text, int min, int max) => RuleTokenizer.ParseNumber(text, min, max);

    public TimeSpan ParsePeriod(string text) => RuleTokenizer.ParsePeriod(text);

    public string? ParseKey(string[] words) => KeySyntax.Parse(words, Kind);

    public FormatException UnexpectedWord(string word, params string[] choices) => RuleErrors.UnexpectedWord(word, choices);

    private static string NameOf(RuleKind stage) => stage switch
    {
        RuleKind.Request => "a frontend's rules",
        RuleKind.BackendRequest => "a backend's rules",
        RuleKind.Response => "response-rules",
        RuleKind.Connection => "connection-rules of mode tcp",
        _ => "connection-rules of mode http",
    };

    // A group, or one of nginx's variables. Other words with a dollar sign are common in queries, such as OData's $top.
    [GeneratedRegex(@"[\\$][0-9]|\$(?:uri|request_uri|args|query_string)\b")]
    private static partial Regex ForeignCapture();

    // The path of a map within a placeholder. It is never sent.
    [GeneratedRegex(@"(?<=(?<![%\\])%\[[^\]]*,map([_-](str|beg|end|ip|reg))?\()[^,)\]\p{Cc}]+")]
    private static partial Regex MapPath();
}
