namespace HaActors.Config.Syntax;

/// <summary>
/// Finds the lists that seem to extend their default, but replace it, because <see cref="InheritedLists"/> does not recognize their first
/// statement: <c>deny = ${?SELF} ${bots}</c>, and <c>deny = ${?NOT_SET}</c> before <c>+=</c>. Their meaning stays, because inheriting
/// would also widen <c>allow</c> lists.
/// </summary>
internal static class DroppedDefaults
{
    public static IEnumerable<string> FindWarnings(ConfigText text, ConfigObject root)
    {
        foreach (var same in text.Assignments.Where(each => each.Path[0] == "ha").GroupBy(each => each.DottedPath))
        {
            var first = same.First();
            if (!first.Statement.Copies || InheritedLists.IsExtendedList(first) || !same.Any(each => each.Extends)
                || !same.All(each => each.Extends || HasNoValue(each, text, root)))
            {
                continue;
            }

            // The deny lists of a site and its paths add up in any case.
            if (first.Path is ["ha", "sites", _, "paths", _, "deny"] || root.Find(first.Path) is not ConfigList list
                || ConfigDefaults.Find(root, [.. first.Path])?.Value is not { } inherited
                || !TextsOf(inherited).Except(TextsOf(list)).Any())
            {
                continue;
            }

            var self = first.Extends ? "" : $"${{?{string.Join('.', first.Path.Select(FormatKey))}}} ";
            yield return $"{same.Key}: replaces the list of {inherited.Path} instead of extending it. "
                + $"To keep that list, write {first.KeyText.Trim()} = {self}{first.BareValue} [] ({first.Source})";
        }
    }

    /// <summary>True if the value consists of substitutions that the configuration does not define. The environment has no lists.</summary>
    private static bool HasNoValue(Assignment assignment, ConfigText text, ConfigObject root) =>
        string.IsNullOrWhiteSpace(Substitutions.Replace(assignment.BareValue, (_, _) => ""))
        && !Substitutions.FindPaths(assignment.BareValue).Any(path => root.Find(path) is not null || text.Defines(path));

    private static IEnumerable<string> TextsOf(ConfigValue value) =>
        (value is ConfigList list ? list.Items : [value]).OfType<ConfigScalar>().Select(item => item.Text).Where(item => item.Length > 0);

    private static string FormatKey(string key) => key.All(each => char.IsAsciiLetter(each) || each == '-') ? key : HoconText.Quote(key);
}
