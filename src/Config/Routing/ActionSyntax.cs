using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>The words of a rule's action, with the validation that several actions share.</summary>
/// <param name="OnFile">Must be called with each file that the action reads.</param>
internal sealed partial record ActionSyntax(
    string[] Words, RuleKind Kind, IReadOnlyDictionary<string, UserList> UserLists, Action<string> OnFile)
{
    /// <summary>Validates a template outside a rule as if a backend's rule had it.</summary>
    public static ActionSyntax ForBackend { get; } = new([], RuleKind.BackendRequest, new Dictionary<string, UserList>(), _ => { });

    public string[] Arguments => Words[1..];

    /// <summary>Validates a text with variables.</summary>
    public string ValidateTemplate(string text, bool hasGroups = false)
    {
        ValidatePrintable(MapPath().Replace(text, ""));
        return ValidateVariables(text, hasGroups);
    }

    /// <summary>Like <see cref="ValidateTemplate"/>, for a body, which may contain any character.</summary>
    public string ValidateVariables(string text, bool hasGroups = false)
    {
        var format = TextFormat.Parse(text, hasGroups);
        if (format.NeedsRequest && Kind == RuleKind.Response)
            throw new FormatException("response-rules cannot read the request; use set-var in rules and then %[var(NAME)]");
        if (format.NeedsResponse && Kind != RuleKind.Response)
            throw new FormatException("srv_name: available only in response-rules, because the server is selected after the rules");
        if (format.NeedsBackend && Kind == RuleKind.Request)
            throw new FormatException("be_name: available only in a backend's rules and in response-rules; move the rule to the backend");
        return text;
    }

    /// <summary>Validates the template of a query that has no regular expression.</summary>
    public string ValidateQuery(string text)
    {
        var literal = TextFormat.Parse(ValidateTemplate(text)).Literal;
        if (ForeignCapture().Match(literal) is { Success: true } capture)
        {
            throw new FormatException($"{capture.Value}: is not replaced here. Use a variable such as %[path], or a rule such as "
                + "replace-path ^/a/(.*) /a.php?id=\\1");
        }

        return IsUrlText(literal) && !text.StartsWith('?')
            ? text
            : throw new FormatException("a query must be ASCII without spaces, # or a leading ?; write an escape as in %%20");
    }

    public static bool IsUrlText(string text) => !text.Any(c => c is ' ' or '#' or > '~');

    /// <summary>Validates the name of a header that a rule may change.</summary>
    public static string ValidateHeader(string name, bool allowsHost = true) =>
        !HttpNames.IsToken(name) ? throw new FormatException($"{name}: must be the name of a header")
        : HttpNames.IsFramingHeader(name) ? throw new FormatException($"{name}: the proxy manages this header, so it cannot be changed")
        : !allowsHost && name.Equals("Host", StringComparison.OrdinalIgnoreCase)
            ? throw new FormatException($"{name}: a request must have exactly one Host header; change it with set-header")
        : name;

    public static string ValidatePrintable(string text) =>
        text.Any(c => c is < ' ' or '\x7f' or > '\xff') ? throw new FormatException("a header may contain only printable Latin-1") : text;

    /// <exception cref="FormatException">The file is unreadable or too large.</exception>
    public static ImmutableArray<byte> ReadFile(string file, int maxMegabytes)
    {
        try
        {
            return [.. InputFile.ReadBytes(file, maxMegabytes << 20)];
        }
        catch (InputFileException error)
        {
            throw new FormatException($"{file}: must be a readable file: {error.Reason}", error);
        }
    }

    // A group, or one of nginx's variables. Other words with a dollar sign are common in queries, such as OData's $top.
    [GeneratedRegex(@"[\\$][0-9]|\$(?:uri|request_uri|args|query_string)\b")]
    private static partial Regex ForeignCapture();

    // The path of a map within a placeholder. It is never sent.
    [GeneratedRegex(@"(?<=(?<![%\\])%\[[^\]]*,map([_-](str|beg))?\()[^,)\]\p{Cc}]+")]
    private static partial Regex MapPath();
}
