using System.Collections.Immutable;

namespace HaActors.Config.Syntax;

/// <summary>
/// Makes <c>+=</c> extend the default of a list. The parser knows nothing of defaults, so a list that is extended before it is assigned
/// starts with a placeholder item. After parsing, when the defaults are final, their items replace the placeholder.
/// </summary>
internal static class InheritedLists
{
    // A Unicode noncharacter, which no text contains. The name of the key follows it.
    private const string Placeholder = "\uFDD0";

    /// <summary>Returns the HOCON statements that assign the placeholders, by the statement that they must precede.</summary>
    public static ILookup<HoconStatement, string> CreatePlaceholders(ConfigText text)
    {
        var placeholders = new List<(HoconStatement Before, string Text)>();
        var assigned = new HashSet<string>();
        var copies = new Dictionary<string, Assignment>();
        foreach (var each in text.Assignments.Any(IsExtendedList) ? text.Assignments : [])
        {
            var path = each.DottedPath;
            if (each.ValueText.StartsWith("null", StringComparison.Ordinal))
                assigned.RemoveWhere(inner => inner.StartsWith($"{path}.", StringComparison.Ordinal));
            if (assigned.Add(path) && IsExtendedList(each))
            {
                // If an enclosing block is a copy of another block, a list in that copy must override the placeholder.
                var first = Enumerable.Range(1, each.Path.Length - 1)
                    .Select(length => copies.GetValueOrDefault(string.Join('.', each.Path[..length])))
                    .FirstOrDefault(copy => copy is not null) ?? each;
                var rest = string.Concat(each.Path.Skip(first.Path.Length).Select(key => $".{HoconText.Quote(key)}"));
                var item = HoconText.Quote(Placeholder + each.Path[^1]);
                placeholders.Add((first.Statement, $"{first.KeyText.TrimEnd()}{rest} = [{item}], "));
            }

            if (each.Statement.Copies)
                copies.TryAdd(path, each);
        }

        return placeholders.ToLookup(each => each.Before, each => each.Text);
    }

    /// <summary>Replaces the placeholders in a parsed configuration.</summary>
    public static ConfigObject Expand(ConfigObject root) => (ConfigObject)Expand(root, [], root);

    private static ConfigValue Expand(ConfigValue value, string[] path, ConfigObject root)
    {
        if (value is ConfigObject block)
        {
            var fields = block.Fields.Select(field => KeyValuePair.Create(field.Key, Expand(field.Value, [.. path, field.Key], root)));
            return block with { Fields = [.. fields] };
        }

        if (value is not ConfigList list || !list.Items.Any(IsPlaceholder))
            return value;

        var own = list.Items.FirstOrDefault(item => item is ConfigScalar scalar && scalar.Text == Placeholder + path[^1]);
        var inherited = ConfigDefaults.Find(root, path) is { } found ? ItemsOf(Expand(found.Value, found.Path, root)) : [];
        if (ConfigSchema.IsSet(path[^1]))
        {
            var written = list.Items.OfType<ConfigScalar>().Select(item => item.Text).ToHashSet();
            inherited = inherited.RemoveAll(item => item is ConfigScalar scalar && written.Contains(scalar.Text));
        }

        var items = list.Items.SelectMany(item => item == own ? inherited : [item]).Where(item => !IsPlaceholder(item));
        return list with { Items = [.. items.Select((item, i) => item with { Path = $"{list.Path}[{i}]" })] };
    }

    public static bool IsExtendedList(Assignment each) => each is { Path.Length: > 1, Extends: true }
        && (each.Statement.Appends || Substitutions.Replace(each.ValueText, (_, _) => "").TrimStart().StartsWith('['));

    public static bool IsPlaceholder(ConfigValue item) =>
        item is ConfigScalar scalar && scalar.Text.StartsWith(Placeholder, StringComparison.Ordinal);

    private static ImmutableArray<ConfigValue> ItemsOf(ConfigValue value) => value is ConfigList list ? list.Items : [value];
}
