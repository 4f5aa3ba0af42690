using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Sites;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Validation;

/// <summary>
/// Finds the rules that could admit more clients because a variable is empty or unset. It reads the text again with a mark in place of
/// each such variable, and checks what the marks stand for.
/// </summary>
internal sealed partial class EmptyRules(ConfigObject real, ConfigObject marked)
{
    private readonly Dictionary<string, HttpCondition> _acls = [];

    /// <summary>How the loss of a value changes what a test matches.</summary>
    [Flags]
    private enum Loss
    {
        None = 0,
        Narrows = 1,
        Widens = 2,
    }

    public static List<ConfigError> Find(ConfigText text)
    {
        var variables = text.Files.SelectMany(file => Substitutions.FindPaths(file.Text)).Where(path => path is [not ("ha" or "akka"), ..])
            .DistinctBy(NameOf).ToList();
        if (variables.Count == 0 || ConfigTree.ParseWithVariables(text, []) is not { } real)
            return [];
        var names = variables.Where(IsEmpty).Select(NameOf).ToList();
        var errors = names.Count == 0 ? [] : Find(text, real, names);
        return [.. errors.Concat(FindEmptyLists(text, real)).DistinctBy(error => error.Path)];

        bool IsEmpty(string[] path) => real.Find(path) is { } own
            ? own is ConfigScalar { Text: "" }
            : path is [var name]
                && string.IsNullOrWhiteSpace(text.Variables.GetValueOrDefault(name, Environment.GetEnvironmentVariable(name)));
    }

    private static string NameOf(string[] variable) => string.Join('.', variable);

    /// <summary>A variable may hold an empty list, as of banned networks, unless that lifts a guard.</summary>
    private static IEnumerable<ConfigError> FindEmptyLists(ConfigText text, ConfigObject real) =>
        from assignment in text.Assignments.Reverse().DistinctBy(each => each.DottedPath)
        where !assignment.Extends && EmptySiteKeys.IsOpenedByEmptyList([.. assignment.Path], real)
        from variable in Substitutions.FindPaths(assignment.ValueText)
        where real.Find(variable) is ConfigList
        select CreateError(real.Find([.. assignment.Path])!.Path, NameOf(variable), "its values", assignment.Source);

    private static IEnumerable<ConfigError> Find(ConfigText text, ConfigObject real, List<string> names)
    {
        var marks = names.Select(name => KeyValuePair.Create(name, (string?)$"\uE000{name}\uE001"));
        var withMarks = text.WithVariables(marks.UnionBy(text.Variables, each => each.Key).ToDictionary());
        if (ConfigTree.ParseWithVariables(withMarks, []) is { } marked)
            return new EmptyRules(real, marked).Find();
        if (names is not [var single])
            return names.SelectMany(name => Find(text, real, [name]));
        // A mark is a text, so it cannot stand for a list that is joined to another.
        return from assignment in text.Assignments
               let isRules = assignment.Path is ["ha", .., "rules" or "connection-rules"]
               where isRules || EmptySiteKeys.IsOpenedByLostItem([.. assignment.Path])
               where Substitutions.FindPaths(assignment.ValueText).Any(path => NameOf(path) == single)
               select CreateError(assignment.DottedPath, single, isRules ? "rules" : "values", assignment.Source);
    }

    private static ConfigError CreateError(string path, string variable, string lost, string source) => new(
        path,
        null,
        $"loses {lost} because the variable {variable} is empty or not set, which could admit more clients. "
        + $"Give it a value, or delete ${{{variable}}}",
        source);

    private static IEnumerable<(string[] Path, ConfigValue Value)> ListKeys(ConfigValue value, string[] path) =>
        value is ConfigObject block ? block.Fields.SelectMany(field => ListKeys(field.Value, [.. path, field.Key])) : [(path, value)];

    private static IEnumerable<ConfigScalar> ItemsOf(ConfigValue? value) =>
        (value is ConfigList list ? list.Items.AsEnumerable() : [value!]).OfType<ConfigScalar>();

    private static bool IsMark(string word) => Mark().Match(word) is { Success: true } mark && mark.Length == word.Length;

    /// <summary>Returns a stand-in for a test, with the variable and the <see cref="Loss"/>.</summary>
    private static HttpCondition.Number Inspect(Match[] test)
    {
        var values = test.Skip(1).Where((word, before) => !word.Value.StartsWith('-') && test[before].Value != "-m").ToList();
        // In quotes, the rest of the value still matches, such as '' or 'Bearer '.
        var quoted = values.Find(word => !IsMark(word.Value) && IsMark(RuleTokenizer.TextOf(word).Split(' ')[^1]));
        var lost = quoted ?? test.FirstOrDefault(word => IsMark(word.Value));
        var loss = lost switch
        {
            null => Loss.None,
            _ when quoted is not null => Loss.Narrows | Loss.Widens,
            // Without values, a test asks only whether its subject exists.
            _ when lost != test[0] && values.TrueForAll(word => IsMark(word.Value)) => Loss.Widens,
            _ => Loss.Narrows,
        };
        return new(Mark().Match(lost?.Value ?? "").Groups[1].Value, (long)loss, 0);
    }

    /// <summary>Returns the variable that changes a condition in one of the given ways, or null.</summary>
    private static string? FindVariable(HttpCondition condition, Loss harmful) => condition switch
    {
        HttpCondition.Number test => ((Loss)test.First & harmful) != 0 ? test.Value : null,
        HttpCondition.Not not => FindVariable(not.Part, harmful is Loss.Narrows ? Loss.Widens : Loss.Narrows),
        HttpCondition.All all => all.Parts.Select(part => FindVariable(part, harmful)).FirstOrDefault(name => name is not null),
        HttpCondition.Any any => any.Parts.Select(part => FindVariable(part, harmful)).FirstOrDefault(name => name is not null),
        _ => null,
    };

    private IEnumerable<ConfigError> Find()
    {
        var keys = ListKeys(marked, []).Where(key => key.Path is ["ha", _, ..]).ToList();
        // Blocks inherit acls, so those of one name count as one.
        foreach (var named in keys.Where(key => key.Path is [.., "acls", _]).GroupBy(key => key.Path[^1]))
        {
            var tests = named.SelectMany(key => ListLines(key.Path, key.Value)).Select(line => Inspect(RuleTokenizer.Scan(line.Text)));
            _acls[named.Key] = new HttpCondition.Any([.. tests]);
        }

        foreach (var (path, value) in keys)
        {
            if (EmptySiteKeys.FindLost(path, value, real, IsMark) is { } lost)
                yield return CreateError(value.Path, Mark().Match(lost.Text).Groups[1].Value, "a value", lost.Source);
        }

        foreach (var (path, value) in keys.Where(key => ConfigSchema.IsRuleList(key.Path[^1])))
        {
            foreach (var line in ListLines(path, value))
            {
                if (IsMark(line.Text.Trim()) && path[^1] != "response-rules")
                    yield return CreateError(value.Path, Mark().Match(line.Text).Groups[1].Value, "a rule", line.Source);
                else if (InspectRule(line.Text, path[^1]) is { } variable)
                    yield return CreateError(value.Path, variable, "a value of a condition", line.Source);
            }
        }

        foreach (var (path, value) in keys.Where(key => key.Path is [.., "rate-limit" or "waiting-room-admit"] or [.., "limits", _, "if"]))
        {
            foreach (var line in ListLines(path, value))
            {
                if (InspectCondition(RuleTokenizer.Scan(line.Text), path) is { } variable)
                    yield return CreateError(value.Path, variable, "a value of a condition", line.Source);
            }
        }
    }

    /// <summary>Leaves out the lines in which an earlier value has taken the place of an optional variable.</summary>
    private IEnumerable<ConfigScalar> ListLines(string[] path, ConfigValue value)
    {
        var texts = ItemsOf(real.Find(path)).Select(line => line.Text.Trim()).ToList();
        var isListLost = value is ConfigList || texts.TrueForAll(text => text.Length == 0);
        return ItemsOf(value).Where(line => Mark().Replace(line.Text, "").Trim() is [_, ..] rest ? texts.Contains(rest) : isListLost);
    }

    private string? InspectRule(string rule, string key)
    {
        var words = RuleTokenizer.Scan(rule);
        var at = RuleTokenizer.FindCondition(words);
        string[] action = [.. words[..at].Where(word => !IsMark(word.Value)).Select(RuleTokenizer.TextOf)];
        if (RuleAction.Keywords.FirstOrDefault(each => each.Name == action.FirstOrDefault()?.Replace('_', '-')) is not { } keyword)
            return null;
        try
        {
            var traits = keyword.IsLogin
                ? ActionTraits.LogsIn
                : keyword.Parse(new ActionSyntax(action, keyword.Stages[^1], new ConfigReadContext { IsOffline = true }, key))?.Traits ?? 0;
            var refuses = (traits & (ActionTraits.Blocks | ActionTraits.LogsIn)) != 0;
            if (!refuses && (traits & (ActionTraits.Exempts | ActionTraits.SelectsBackend | ActionTraits.SetsVariable)) == 0)
                return null;
            // The variable may have held the whole condition.
            if (at == words.Length)
                return traits == ActionTraits.Exempts && Mark().Match(rule) is { Success: true } mark ? mark.Groups[1].Value : null;
            var condition = ParseCondition(words[(at + 1)..]);
            return FindVariable(condition, refuses == (words[at].Value == "if") ? Loss.Narrows : Loss.Widens);
        }
        catch (Exception error) when (error is FormatException or ArgumentException or NotSupportedException)
        {
            // The reader of the rule reports it.
            return null;
        }
    }

    /// <summary>Returns the variable that makes a limit count fewer requests, or a waiting room admit more.</summary>
    private string? InspectCondition(Match[] words, string[] path)
    {
        var at = RuleTokenizer.FindCondition(words);
        try
        {
            return path[^1] switch
            {
                "waiting-room-admit" => FindVariable(Inspect(words), Loss.Widens),
                // Without its condition, a limit counts everything.
                "if" when real.Find(path) is null || real.Find([.. path[..^1], "then"]) is ConfigScalar { Text: "log" } => null,
                "if" => FindVariable(ParseCondition(words), Loss.Narrows),
                _ when at == words.Length => null,
                _ => FindVariable(ParseCondition(words[(at + 1)..]), words[at].Value == "if" ? Loss.Narrows : Loss.Widens),
            };
        }
        catch (FormatException)
        {
            // The reader of the key reports it.
            return null;
        }
    }

    /// <summary>Gives each inline test and each lost operand a name, and parses the rest.</summary>
    private HttpCondition ParseCondition(Match[] words)
    {
        List<string> expression = [];
        for (var i = 0; i < words.Length; i++)
        {
            var name = $"{{{i}}}";
            if (RuleTokenizer.OpensBrace(words[i]) && Array.FindIndex(words, i, RuleTokenizer.ClosesBrace) is > 0 and var close)
            {
                _acls[name] = Inspect(words[(i + 1)..close]);
                expression.Add(words[i].Value[..^1] + name + words[close].Value[1..]);
                i = close;
            }
            else
            {
                _acls[name] = Inspect([words[i]]) with { First = (long)(Loss.Narrows | Loss.Widens) };
                expression.Add(IsMark(words[i].Value) ? name : words[i].Value);
            }
        }

        return ConditionExpression.Parse(string.Join(' ', expression), _acls, _ => { });
    }

    [GeneratedRegex(@"\uE000([^\uE001]*)\uE001")]
    private static partial Regex Mark();
}
