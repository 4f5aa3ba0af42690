using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Config;

/// <summary>The differences between two configurations.</summary>
/// <param name="Paths">
/// Sorted paths of added, removed or changed values. For a changed list item, the path of the whole list is reported.
/// </param>
internal sealed record ConfigChanges(ImmutableArray<string> Paths)
{
    private const string Backends = "ha.backends.";

    public bool IsEmpty => Paths.IsEmpty;

    /// <summary>The changed paths that require a restart.</summary>
    public IEnumerable<string> NeedRestart => Paths.Where(path => ConfigSchema.NeedsRestart(path.Split('.')));

    /// <summary>True if a rule, login, limit or list of clients has changed.</summary>
    public bool ChangesAccess => Paths.Any(path => ConfigSchema.ControlsAccess(path.Split('.')));

    /// <summary>The changed backends, or null if anything outside the backends changed.</summary>
    public ImmutableHashSet<string>? BackendsOnly =>
        Paths.All(path => path.StartsWith(Backends, StringComparison.Ordinal))
            ? [.. Paths.Select(path => path[Backends.Length..].Split('.')[0])]
            : null;

    public static ConfigChanges Between(IEnumerable<WrittenValue> before, IEnumerable<WrittenValue> after)
    {
        var (old, updated) = (IndexByPath(before), IndexByPath(after));
        return new ConfigChanges(
        [
            .. old.Keys.Union(updated.Keys)
                .Where(path => old.GetValueOrDefault(path) != updated.GetValueOrDefault(path))
                .Select(path => path.Split('[')[0])
                .Distinct()
                .Order(StringComparer.Ordinal),
        ]);
    }

    /// <summary>Returns these changes plus the paths of the blocks in which entry order matters and has changed.</summary>
    public ConfigChanges WithReorderedBlocks(NodeConfiguration before, NodeConfiguration after)
    {
        var reordered = OrderedBlocks(before)
            .Join(
                OrderedBlocks(after),
                old => old.Path,
                updated => updated.Path,
                (old, updated) => (old.Path, Old: old.Names, Fresh: updated.Names))
            .Where(block =>
                !block.Old.SequenceEqual(block.Fresh) && !block.Old.Intersect(block.Fresh).SequenceEqual(block.Fresh.Intersect(block.Old)));
        return new ConfigChanges([.. Paths.Union(reordered.Select(block => block.Path)).Order(StringComparer.Ordinal)]);
    }

    /// <summary>The blocks in which the order of entries matters.</summary>
    public static IEnumerable<(string Path, IEnumerable<string> Names)> OrderedBlocks(NodeConfiguration settings) =>
        settings.Backends.Select(backend => ($"{Backends}{backend.Name}.servers", backend.Servers.Select(server => server.Name)))
            .Concat(
                settings.Frontends.Select(frontend =>
                    ($"ha.frontends.{frontend.Name}.limits", frontend.Limits.Select(limit => limit.Name))))
            .Concat(
                from backend in settings.Backends
                where backend.Http.Route is { RouteRuleCount: > 1 }
                select ($"{Backends}{backend.Name}.routes", backend.Http.Route!.Routes.Select(route => route.Name)));

    private static Dictionary<string, string> IndexByPath(IEnumerable<WrittenValue> values) =>
        values.ToDictionary(value => value.Path, value => value.Value);
}
