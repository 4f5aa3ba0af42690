using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Routing;

/// <summary>Warns of valid rules that do less than they seem to.</summary>
internal static partial class RuleNotes
{
    /// <summary>nginx and Caddy write a group as $1.</summary>
    public static IEnumerable<string> FindWarnings(NodeConfiguration services)
    {
        foreach (var (rule, owner) in WrittenRules.List(services))
        {
            var (pattern, replacement) = rule.Action switch
            {
                ReplacePathAction path => (path.Regex, path.With),
                ReplaceHeaderAction header => (header.Regex, header.With),
                _ => ("", ""),
            };
            var groups = DollarGroup().Matches(replacement)
                .Where(match => match.Groups["n"].Value[0] - '0' < new Regex(pattern).GetGroupNumbers().Length)
                .DistinctBy(match => match.Value).ToList();
            if (groups.Count == 0)
                continue;
            var written = string.Join(", ", groups.Select(match => match.Value));
            var meant = string.Join(", ", groups.Select(match => $@"\{match.Groups["n"].Value}"));
            yield return $"{owner}: the rule \"{rule.Description}\" sends {written} as text. For the group, write {meant}, "
                + $"which is {meant.Replace(@"\", @"\\")} between double quotes";
        }
    }

    [GeneratedRegex(@"(?<!\\)\$((?<n>[1-9])|\{(?<n>[1-9])\})")]
    private static partial Regex DollarGroup();
}
