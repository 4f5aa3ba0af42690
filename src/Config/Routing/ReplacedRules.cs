using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;

namespace HaActors.Config.Routing;

/// <summary>
/// Finds rules that are written but not in effect, because a later <c>rules</c> replaces an earlier list or the default list. Losing an
/// authentication rule is an error. Losing another rule is a warning, because the override may be intended. So is losing items of any
/// other list to a second file.
/// </summary>
internal static partial class ReplacedRules
{
    private const int MaxShownItems = 10;

    /// <summary>Returns one warning for each assignment that loses list items to a later assignment of the same key.</summary>
    public static IEnumerable<string> FindWarnings(ConfigText text, ConfigObject root)
    {
        var variables = ParseVariables(text);
        foreach (var same in text.Assignments.Where(each => each.Path[0] == "ha").GroupBy(each => each.DottedPath))
        {
            if (same.Skip(1).LastOrDefault(each => !each.Extends) is not { } last || last.ValueText.EndsWith('{'))
                continue;
            var final = root.Find(last.Path);
            var isRules = last.Path[^1] is "rules" or "connection-rules" or "response-rules";
            // A single value counts as a list of one.
            var isList = final is ConfigList || last.Path is [.., "bind" or "addresses"] and not [_, "admin", ..] or [.., "acls", _]
                || InheritedLists.FindDefault(root, [.. last.Path]) is ConfigList || same.Any(each => each.ValueText.StartsWith('['));
            var kept = TextsOf(final).ToHashSet();
            foreach (var earlier in same.TakeWhile(each => each != last).Where(each => isRules || (isList && each.File != last.File)))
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
        if (!text.Files.Any(file => AuthKeywordPattern().IsMatch(file.Text)))
            yield break;

        var variables = ParseVariables(text);
        foreach (var key in text.Assignments.Where(each => each.Path is ["ha", .., "rules"]))
        {
            var written = ParseItems(key, variables)
                .Where(rule => AuthKeywordPattern().Match(rule.TrimStart()) is { Success: true, Index: 0 })
                .ToArray();
            foreach (var block in written.Length == 0 ? [] : AffectedBlocks(root, key.Path))
            {
                var rules = block.Find("rules");
                if (written.All(TextsOf(rules).Contains))
                    continue;
                yield return new ConfigError(
                    $"{block.Path}.rules",
                    null,
                    $"replaces the rules at {key.Source} and would drop their authentication rule; "
                    + "append with +=, repeat that rule here, or remove it there",
                    (rules ?? block).Source);
            }
        }
    }

    /// <summary>
    /// Returns the block that contains the key. If that is a block of defaults, also returns the frontends or backends that override the
    /// default rules.
    /// </summary>
    private static IEnumerable<ConfigObject> AffectedBlocks(ConfigObject root, ImmutableArray<string> path)
    {
        var entries = path[1] is "frontend-defaults" or "backend-defaults"
            ? root.Find(["ha", path[1].Replace("-defaults", "s")])
            : null;
        return ((entries as ConfigObject)?.Fields ?? []).Select(entry => entry.Value)
            .Where(entry => (entry as ConfigObject)?.Find("rules") is not null)
            .Append(root.Find(path[..^1]))
            .OfType<ConfigObject>();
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
        var resolved = Substitutions.Replace(assignment.ValueText, path =>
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

    [GeneratedRegex(@"(?:basic|forward)[-_]auth\b")]
    private static partial Regex AuthKeywordPattern();
}
