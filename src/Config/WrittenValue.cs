using System.Collections.Immutable;
using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>One configured value, after includes, overrides and environment variable substitution.</summary>
/// <param name="Path">Path of the key. A list item's path ends with its index.</param>
/// <param name="Source">File and line.</param>
public sealed record WrittenValue(string Path, string Value, string Source)
{
    /// <summary>All values of a tree, in path order.</summary>
    internal static ImmutableArray<WrittenValue> FromTree(ConfigObject root) =>
        [.. Flatten(root).OrderBy(value => value.Path, StringComparer.Ordinal)];

    // Keeps empty blocks and lists as values, because they are significant: `check { }` turns on a backend's health check.
    private static IEnumerable<WrittenValue> Flatten(ConfigValue value) => value switch
    {
        ConfigObject { Fields.IsEmpty: false } block => block.Fields.SelectMany(field => Flatten(field.Value)),
        ConfigObject empty => [new WrittenValue(empty.Path, "{ }", empty.Source)],
        ConfigList { Items.IsEmpty: false } list => list.Items.SelectMany(Flatten),
        ConfigList empty => [new WrittenValue(empty.Path, "[ ]", empty.Source)],
        ConfigScalar scalar => [new WrittenValue(scalar.Path, scalar.Text, scalar.Source)],
        _ => throw new InvalidOperationException($"cannot format a value of type {value.GetType().Name}"),
    };
}
