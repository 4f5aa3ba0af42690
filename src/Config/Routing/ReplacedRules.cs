using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Routing;

/// <summary>
/// Finds rules that are written but not in effect, because a later <c>rules</c> replaces an earlier list or the default list. Losing an
/// authentication rule is an error. Losing another rule is a warning, because the override may be intended. So is losing items of any
/// other list to a second file.
/// </summary>
internal static class ReplacedRules
{
    private const int MaxShownItems = 10;

    private static readonly Regex AuthKeyword =
        new($@"(?:{string.Join('|', RuleAction.Keywords.Where(each => each.IsLogin).Select(each => each.Name.Replace("-", "[-_]")))})\b");

    public static IEnumerable<string> FindWarnings(ConfigText text, ConfigObject root) =>
        FindReassignments(text, root).Concat(DroppedDefaults.FindWarnings(text, root));

    /// <summary>Returns one warning for each assignment that loses list items to a later assignment of the same key.</summary>
    private static IEnumerable<string> FindReassignments(ConfigText text, ConfigObject root)
    {
        var variables = ParseVariables(text);
        foreach (var same in text.Assignments.Where(each => each.Path[0] == "ha").GroupBy(each => each.DottedPath))
        {
            if (same.Skip(1).LastOrDefault(each => !each.Extends) is not { } last || last.ValueText.EndsWith('{'))
                continue;
            var final = root.Find(last.Path);
            string[] path = [.. last.Path];
            var isRules = ConfigSchema.IsRuleList(path[^1]);
            // A single value counts as a list of one.
            var isList = final is ConfigList || ConfigSchema.IsListWithoutDefault(path)
                || ConfigDefaults.Find(root, path)?.Value is ConfigList || same.Any(each => each.ValueText.StartsWith('['));
            var kept = TextsOf(final).ToHashSet();
            foreach (var earlier in same.TakeWhile(each => each != last).Where(each => isRules || (isList && each.Origin != last.Origin)))
            {
                var dropped = ParseItems(earlier, variables).Where(item => !kept.Contains(item)).ToArray();
                if (dropped.Length == 0)
                    continue;
                var items = isRules ? $"{dropped.Length} of the rules" : $"{Describe(same.Key, dropped)} from the list";
                yield return $"{same.Key}: a later assignment drops {items} at {earlier.Source}; "
                    + $"to keep them, append with += at {last.Source}";
            }
        }
    }

    /// <summary>Returns one error for each block that loses an authentication rule.</summary>
    public static IEnumerable<ConfigError> FindErrors(ConfigText text, ConfigObject root)
    {
        if (!text.Files.Any(file => AuthKeyword.IsMatch(file.Text)))
            yield break;

        var variables = ParseVariables(text);
        foreach (var key in text.Assignments.Where(each => each.Path is ["ha", .., "rules"]))
        {
            if (root.Find(key.Path[..^1]) is ConfigObject block && Lacks(block, ParseItems(key, variables).Where(IsAuthRule)))
                yield return CreateError(block, key.Source);
        }

        foreach (var (path, block) in FindBlocksWithRules(root, []))
        {
            var inherited = ConfigDefaults.Find(root, [.. path, "rules"])?.Value;
            if (Lacks(block, TextsOf(inherited).Where(IsAuthRule)) && !IsOptOut(path, block))
                yield return CreateError(block, inherited!.Source);
        }
    }

    private static bool IsAuthRule(string rule) => AuthKeyword.Match(rule.TrimStart()) is { Success: true, Index: 0 };

    private static bool Lacks(ConfigObject block, IEnumerable<string> rules) => rules.Except(TextsOf(block.Find("rules"))).Any();

    /// <summary>Like <c>password-file</c>, the <c>backend.rules</c> of a site may turn the login off or name another one.</summary>
    private static bool IsOptOut(string[] path, ConfigObject block) =>
        ConfigSchema.Sites.DepthIn(path) > 0 && TextsOf(block.Find("rules")).ToList() is var rules
            && (rules.Count == 0 || rules.Exists(IsAuthRule));

    private static ConfigError CreateError(ConfigObject block, string replacedAt) => new(
        $"{block.Path}.rules",
        null,
        $"replaces the rules at {replacedAt} and would drop their authentication rule; "
        + "append with +=, repeat that rule here, or remove it there",
        (block.Find("rules") ?? block).Source);

    private static IEnumerable<(string[] Path, ConfigObject Block)> FindBlocksWithRules(ConfigObject block, string[] path)
    {
        var inner = block.Fields
            .SelectMany(field => field.Value is ConfigObject child ? FindBlocksWithRules(child, [.. path, field.Key]) : []);
        return block.Find("rules") is null ? inner : inner.Prepend((path, block));
    }

    // Only names and addresses are shown. Other lists, such as the arguments of a program, may contain secrets.
    private static string Describe(string path, string[] items) =>
        items.Length <= MaxShownItems && path.Split('.')[^1] is "names" or "bind" or "addresses" or "seeds" or "certificates" or "banned"
            ? string.Join(", ", items)
            : $"{items.Length} of the items";

    private static Lazy<ConfigObject?> ParseVariables(ConfigText text) => new(() => ConfigTree.ParseWithVariables(text, []));

    /// <summary>Parses one assignment alone, with its substitutions replaced by their final values.</summary>
    private static IEnumerable<string> ParseItems(Assignment assignment, Lazy<ConfigObject?> variables)
    {
        var resolved = Substitutions.Replace(assignment.ValueText, (path, _) =>
            (variables.Value?.Find(assignment.Prefix.Concat(path)) ?? variables.Value?.Find(path)) switch
            {
                ConfigScalar scalar => HoconText.Quote(scalar.Text),
                ConfigList list => $"[{string.Join(',', TextsOf(list).Select(HoconText.Quote))}]",
                _ => null,
            });
        return TextsOf(ConfigTree.ParseWithVariables(new ConfigText($"items = {resolved}", [""], []), [])?.Find("items"));
    }

    private static IEnumerable<string> TextsOf(ConfigValue? value) => value switch
    {
        ConfigScalar scalar => [scalar.Text],
        ConfigList list => list.Items.SelectMany(TextsOf),
        _ => [],
    };
}
