using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Host.Config;

/// <summary>What differs between two configurations, by path.</summary>
/// <param name="Paths">Of values that were added, removed or changed, in order; items of a list count as the list.</param>
internal sealed record ConfigChanges(ImmutableArray<string> Paths)
{
    // What a running node is built upon: its identity, its cluster, its listeners for operators.
    private static readonly string[] FixedAtStart =
    [
        "ha.node.name", "ha.node.interface", "ha.node.address", "ha.node.bufsize", "ha.node.http2-memory-mb", "ha.cluster", "ha.admin", "ha.log",
        "ha.replication.max-events", "ha.replication.max-backlog-mb", "akka",
    ];

    private const string Backends = "ha.backends.";

    public bool None => Paths.IsEmpty;

    /// <summary>Those that only a restart can put in force.</summary>
    public IEnumerable<string> NeedRestart => Paths.Where(path => FixedAtStart.Any(start => IsAtOrBelow(path, start)));

    /// <summary>The backends that all changes are in; null: there are others.</summary>
    public ImmutableHashSet<string>? BackendsOnly =>
        Paths.All(path => path.StartsWith(Backends, StringComparison.Ordinal)) ? [.. Paths.Select(path => path[Backends.Length..].Split('.')[0])] : null;

    public static ConfigChanges Between(IEnumerable<WrittenValue> before, IEnumerable<WrittenValue> after)
    {
        var (old, fresh) = (Values(before), Values(after));
        return new ConfigChanges(
        [
            .. old.Keys.Union(fresh.Keys)
                .Where(path => old.GetValueOrDefault(path) != fresh.GetValueOrDefault(path))
                .Select(path => path.Split('[')[0])
                .Distinct()
                .Order(StringComparer.Ordinal),
        ]);
    }

    /// <summary>These, and the blocks whose entries stand in another order where that has a meaning.</summary>
    public ConfigChanges WithOrders(ServiceSettings before, ServiceSettings after)
    {
        var reordered = Orders(before).Join(Orders(after), old => old.Path, fresh => fresh.Path, (old, fresh) => (old.Path, Old: old.Names, Fresh: fresh.Names))
            .Where(block => !block.Old.SequenceEqual(block.Fresh) && !block.Old.Intersect(block.Fresh).SequenceEqual(block.Fresh.Intersect(block.Old)));
        return new ConfigChanges([.. Paths.Union(reordered.Select(block => block.Path)).Order(StringComparer.Ordinal)]);
    }

    /// <summary>The blocks in which the order of the entries has a meaning.</summary>
    public static IEnumerable<(string Path, IEnumerable<string> Names)> Orders(ServiceSettings settings) =>
        settings.Backends.Select(backend => ($"{Backends}{backend.Name}.servers", backend.Servers.Select(server => server.Name)))
            .Concat(settings.Frontends.Select(frontend => ($"ha.frontends.{frontend.Name}.limits", frontend.Limits.Select(limit => limit.Name))));

    private static Dictionary<string, string> Values(IEnumerable<WrittenValue> values) =>
        values.ToDictionary(value => value.Path, value => value.Value);

    private static bool IsAtOrBelow(string path, string start) =>
        path == start || path.StartsWith(start + ".", StringComparison.Ordinal);
}
