using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;

namespace HaActors.Config.Routing;

/// <summary>
/// Finds rules that are written but not in effect, because a later <c>rules</c> replaces an earlier list or the default list. Losing an
/// authentication rule is an error. Losing another rule is a warning, because the override may be intended.
/// </summary>
internal static partial class ReplacedRules
{
    /// <summary>
    /// Returns one warning for each <c>rules</c> assignment that loses rules because a later assignment of the same key replaces it.
    /// </summary>
    public static IEnumerable<string> FindWarnings(ConfigText text, ConfigObject root) =>
        from statement in text.Statements()
        where statement.Key.Path is ["ha", .., "rules" or "connection-rules" or "response-rules"]
        group statement by string.Join('.', statement.Key.Path) into assignments
        from earlier in assignments.SkipLast(1)
        let dropped =
            ParseRules(text.Text[earlier.Key.End..earlier.Key.ValueEnd], root).Except(TextsOf(FindByPath(root, earlier.Key.Path))).Count()
        where dropped > 0
        select $"{assignments.Key}: a later assignment drops {dropped} of the rules at {text.Lines[earlier.Line]}; "
            + "to keep them, append with +=";

    /// <summary>Returns one error for each block that loses an authentication rule.</summary>
    public static IEnumerable<ConfigError> FindErrors(ConfigText text, ConfigObject root)
    {
        if (!AuthKeywordPattern().IsMatch(text.Text))
            yield break;
        foreach (var (key, line) in text.Statements())
        {
            if (key.Path is not ["ha", .., "rules"])
                continue;
            var value = text.Text[key.End..key.ValueEnd];
            var written = ParseRules(value, root).Where(rule => AuthKeywordPattern().Match(rule.TrimStart()) is { Success: true, Index: 0 })
                .ToArray();
            foreach (var block in written.Length == 0 ? [] : AffectedBlocks(root, key.Path))
            {
                var rules = block.Find("rules");
                if (written.All(TextsOf(rules).Contains))
                    continue;
                yield return new ConfigError(
                    $"{block.Path}.rules",
                    null,
                    $"replaces the rules at {text.Lines[line]} and would drop their authentication rule; "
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
            ? FindByPath(root, ["ha", path[1].Replace("-defaults", "s")])
            : null;
        return ((entries as ConfigObject)?.Fields ?? []).Select(entry => entry.Value)
            .Where(entry => FindByPath(entry, ["rules"]) is not null)
            .Append(FindByPath(root, path[..^1]))
            .OfType<ConfigObject>();
    }

    /// <summary>Parses one assignment alone, with its substitutions replaced by their final values.</summary>
    private static IEnumerable<string> ParseRules(string value, ConfigObject root)
    {
        var resolved = SubstitutionPattern().Replace(value, match => !match.Groups["path"].Success ? match.Value
            : FindByPath(root, match.Groups["path"].Value.Split('.')) switch
            {
                ConfigScalar scalar => JsonValue.Create(scalar.Text).ToJsonString(),
                ConfigList list => $"[{string.Join(',', TextsOf(list).Select(text => JsonValue.Create(text).ToJsonString()))}]",
                _ => match.Value,
            });
        return TextsOf(ConfigTree.Parse(new ConfigText($"rules {resolved}", [""], []), [])?.Find("rules"));
    }

    private static ConfigValue? FindByPath(ConfigValue? start, IEnumerable<string> path) =>
        path.Aggregate(start, (value, name) => (value as ConfigObject)?.Find(name));

    private static IEnumerable<string> TextsOf(ConfigValue? value) => value switch
    {
        ConfigScalar scalar => [scalar.Text],
        ConfigList list => list.Items.SelectMany(TextsOf),
        _ => [],
    };

    [GeneratedRegex(@"(?:basic|forward)[-_]auth\b")]
    private static partial Regex AuthKeywordPattern();

    // Matches HOCON substitutions. Comments and quoted strings are matched too, but only so that their content is skipped.
    [GeneratedRegex(""""(?:#|//).*|"""(?s:.*?)"""|"(?:\\.|[^"\\])*"|\$\{\??(?<path>[^}]*)\}"""")]
    private static partial Regex SubstitutionPattern();
}
