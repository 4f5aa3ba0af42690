using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;

namespace HaActors.Config.Sites;

/// <summary>
/// Warns of variables in the values of a site that are sent as plain text. Replacing them would change existing secrets. Any value may
/// be a secret, so a warning never quotes the text around a variable.
/// </summary>
internal static partial class LiteralVariables
{
    private const string NoEquivalent = "Write the value itself, or see docs/reference/rules.md#variables";

    // What a site sends to its servers without any key.
    private static readonly Dictionary<string, string> AutomaticHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Host"] = "%[host]",
        ["X-Forwarded-Host"] = "%[host]",
        ["X-Real-IP"] = "%[src]",
        ["X-Forwarded-For"] = "%[src]",
        ["X-Forwarded-Proto"] = ForeignVariable.Scheme,
    };

    /// <param name="root">The configuration with its sites as they were written.</param>
    public static IEnumerable<string> FindWarnings(ConfigObject root) =>
        ConfigSchema.Sites.FindEntries(root).Concat(ConfigSchema.Paths.FindEntries(root)).Prepend(["ha", "site-defaults"])
            .Select(path => root.Find(path)).OfType<ConfigObject>().SelectMany(Examine)
            .Concat(ConfigSchema.Backends.FindEntries(root).Prepend(["ha", "backend-defaults"])
                .SelectMany(path => ExamineProgram(root.Find([.. path, "fastcgi-env"]))))
            .OfType<string>().Distinct();

    /// <summary>Returns what to write instead of a redirect with variables, or null if it has none.</summary>
    public static string? ExplainRedirect(string url) => Explain(url, ForeignVariable.FindAll(url), AdviseRedirect);

    private static IEnumerable<string?> Examine(ConfigObject level)
    {
        foreach (var (name, value) in FieldsOf("request-headers"))
            yield return Warn(value, template => AdviseRequestHeader(name, template));
        foreach (var (name, value) in FieldsOf("headers"))
            yield return Warn(value, template => AdviseResponseHeader(name, template));
        foreach (var (_, value) in FieldsOf("php-env"))
            yield return Warn(value, _ => "Write the value itself, or remove it if it is a standard variable, which PHP gets anyway");
        foreach (var warning in ExamineProgram(level.Find("fastcgi-env")).Concat(ExamineProgram(level.Find(["backend", "fastcgi-env"]))))
            yield return warning;
        yield return Warn(level.Find("redirect"), AdviseRedirect);

        var status = (level.Find(["respond", "status"]) as ConfigScalar)?.Text ?? "200";
        var type = (level.Find(["respond", "type"]) as ConfigScalar)?.Text ?? "text/plain";
        yield return Warn(
            level.Find(["respond", "body"]) ?? level.Find("respond"),
            template => $"Instead, write rules = [\"return {status} {Quote(type)} lf-string {Quote(template)}\"]");

        var rules = SiteEntries.ItemsOf(level.Find("rules")).Concat(SiteEntries.ItemsOf(level.Find("response-rules")));
        foreach (var rule in rules.OfType<ConfigScalar>())
            yield return WarnOfRule(rule);

        IEnumerable<KeyValuePair<string, ConfigValue>> FieldsOf(string key) => (level.Find(key) as ConfigObject)?.Fields ?? [];
    }

    private static IEnumerable<string?> ExamineProgram(ConfigValue? variables) =>
        from variable in (variables as ConfigObject)?.Fields ?? []
        select Warn(variable.Value, _ => variable.Key == "REMOTE_USER"
            ? "Remove it, because every client now counts as logged in. The program gets REMOTE_USER from password-file"
            : "Write the value itself, or remove it if it is a standard variable, which the program gets anyway");

    private static string? Warn(ConfigValue? value, Func<string, string> advise) =>
        value is ConfigScalar { Text: var text } ? Locate(value, Explain(text, ForeignVariable.FindAll(text), advise)) : null;

    // A condition may well search requests for such text.
    private static string? WarnOfRule(ConfigScalar rule)
    {
        var action = ConditionStart().Split(rule.Text)[0];
        var variables = ForeignVariable.FindAll(action).FindAll(variable => !variable.IsOfRules);
        var templates = string.Join(", ", variables.Select(variable => variable.Template).Distinct());
        return Locate(rule, Explain(action, variables, _ => $"Rules have {templates}; see docs/reference/rules.md#variables"));
    }

    private static string? Locate(ConfigValue value, string? text) => text is null ? null : $"{value.Path}: {text} ({value.Source})";

    /// <param name="advise">Gets the text as a rule would have it.</param>
    private static string? Explain(string text, List<ForeignVariable> variables, Func<string, string> advise)
    {
        if (variables.Count == 0)
            return null;
        var names = variables.Select(variable => variable.Shown).Distinct().ToList();
        var fault = $"{string.Join(", ", names)} {(names.Count == 1 ? "is" : "are")} sent as text, not replaced";
        if (variables.Find(variable => variable.EnvironmentName is not null) is { } environment)
        {
            var example = Rewrite(text, [environment with { Template = $"\"{environment.Shown}\"" }]);
            return $"{fault}. Write an environment variable outside the quotes: {$"\"{example}\"".Replace("\"\"", "")}";
        }

        return $"{fault}. {(variables.Exists(each => each.Template.Length == 0) ? NoEquivalent : advise(Rewrite(text, variables)))}";
    }

    private static string Rewrite(string text, List<ForeignVariable> variables)
    {
        var result = new StringBuilder();
        var next = Index.Start;
        foreach (var variable in variables)
        {
            result.Append(Hide(text[next..variable.Range.Start])).Append(variable.Template);
            next = variable.Range.End;
        }

        return result.Append(Hide(text[next..])).ToString();

        static string Hide(string literal) => HarmlessText().IsMatch(literal) ? literal : "...";
    }

    private static string AdviseRequestHeader(string name, string template) => AutomaticHeaders.GetValueOrDefault(name) == template
        ? "Remove this header, because a site already sends it"
        : $"Instead, write rules = [\"set-header {name} {Quote(template)}\"]";

    private static string AdviseResponseHeader(string name, string template)
    {
        // A request rule cannot store these two.
        if (template.Contains("%[srv_name]", StringComparison.Ordinal) || template.Contains("%[auth_user]", StringComparison.Ordinal))
            return $"Instead, write response-rules = [\"set-header {name} {Quote(template)}\"]";
        // Response rules cannot read the request.
        var stored = $"txn.{string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant()}";
        return $"Instead, write rules = [\"set-var {stored} {Quote(template)}\"], "
            + $"response-rules = [\"set-header {name} %[var({stored})]\"]";
    }

    private static string AdviseRedirect(string template) => template is "...%[uri]" or "...%[path]"
        ? "Remove the variable, because a redirect already appends the path and query"
        : $"Instead, write rules = [\"redirect location {Quote(template)} code 308\"]";

    private static string Quote(string word) => word.Contains(' ') ? $"'{word}'" : word;

    [GeneratedRegex(@"^(https?://(www\.)?|Bearer |Basic |[ :/,;?]{0,3})\z")]
    private static partial Regex HarmlessText();

    [GeneratedRegex(@"\s(?:if|unless)\s")]
    private static partial Regex ConditionStart();
}
