using System.Reflection;
using System.Text.Json;
using HaActors.Net.Model;

namespace HaActors.Config.Tests.Defaults;

/// <summary>
/// Lists the defaults that the reader applies in code, such as the balancing of a site. They are named after their properties, so a
/// renamed property must be renamed in the records too.
/// </summary>
internal static class ResolvedSettings
{
    private const int MaxDepth = 3;

    /// <summary>Returns the switches, numbers and durations in which each entry differs from the one named plain.</summary>
    public static IEnumerable<string> ListDifferences<T>(string block, Dictionary<string, T> entries) =>
        from entry in entries
        from line in List(entry.Value, MaxDepth).Except(List(entries["plain"], MaxDepth))
        select $"resolved {block}.{entry.Key}{line}";

    private static IEnumerable<string> List(object? value, int depth)
    {
        if (value is bool or int or long or Enum or TimeSpan)
            return [$" = {value}"];
        if (depth == 0 || value?.GetType() is not { } type || type.Assembly != typeof(BackendSettings).Assembly)
            return [];
        return
            from property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
            where property.CanWrite
            from line in List(property.GetValue(value), depth - 1)
            select $".{JsonNamingPolicy.KebabCaseLower.ConvertName(property.Name)}{line}";
    }
}
