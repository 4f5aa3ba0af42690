using HaActors.Config;
using HaActors.Net.Common;

namespace HaActors.Host.Revisions;

/// <summary>Describes the differences between two valid configurations, with secrets hidden.</summary>
internal static class ConfigDiff
{
    /// <summary>One line per value: <c>+</c> added, <c>-</c> removed, <c>~</c> changed.</summary>
    public static IEnumerable<string> Between(ConfigResult before, ConfigResult after)
    {
        var (old, next) = (ValuesOf(before), ValuesOf(after));
        var values = from path in old.Keys.Union(next.Keys).Order(StringComparer.Ordinal)
                     let was = old.GetValueOrDefault(path)
                     let now = next.GetValueOrDefault(path)
                     where was.Value != now.Value
                     select was.Value is null ? $"+ {path} = {now.Shown}"
                         : now.Value is null ? $"- {path} = {was.Shown}"
                         : $"~ {path} = {was.Shown} -> {now.Shown}";
        var reordered = new ConfigChanges([]).WithReorderedBlocks(before.Settings!.Services, after.Settings!.Services).Paths;
        return values.Concat(reordered.Select(path => $"~ {path}: new order")).Select(PrintableText.From);
    }

    private static Dictionary<string, (string? Value, string Shown)> ValuesOf(ConfigResult config) =>
        config.Written.Zip(Secrets.Hide(config.Written))
            .ToDictionary(pair => pair.First.Path, pair => ((string?)pair.First.Value, pair.Second.Value));
}
