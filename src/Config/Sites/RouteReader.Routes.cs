using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

// Reads routes. Each becomes a backend that has the keys of its entry, but its own servers. Its condition becomes a use-route rule.
internal sealed partial class RouteReader
{
    /// <summary>The routes that the entry has or inherits. Only the levels with its target count.</summary>
    public List<WrittenRoute> Routes => field ??= Target == "to" && Role != PathRole.Route ? [.. ListRouteBlocks().Select(ToRoute)] : [];

    /// <summary>For <see cref="PathRole.Route"/>: its name and keys.</summary>
    private (string Name, ConfigObject Keys)? OwnRoute { get; init; }

    /// <summary>For <see cref="PathRole.Route"/>: the same route of the enclosing entry, or null.</summary>
    private RouteReader? OuterRoute { get; init; }

    /// <summary>The level that names the servers.</summary>
    private RouteReader ServerOwner => Role == PathRole.Route ? this : Owner;

    private bool FallsBack => OwnRoute is { Keys: var keys } && RouteKeys.FallsBack(keys, section.Reading);

    /// <summary>Returns the backends of the routes. Each precedes those that it inherits from.</summary>
    public static List<RouteReader> ListRouteBackends(List<RouteReader> entries) =>
    [
        .. entries.SelectMany(entry => entry.Routes).Select(route => route.Servers).Distinct()
            .OrderByDescending(servers => servers.Levels.Count()),
    ];

    private IEnumerable<(string Name, ConfigObject Keys)> ListRouteBlocks()
    {
        var all = Levels.Except(Owner.Levels.Skip(1)).Select(level => level.Block.Find("routes")).Reverse().Aggregate(Merge);
        var merged = section.DefaultsFor(new BlockBuilder(block).Set("routes", all ?? new BlockBuilder(block).Build()).Build());
        return merged.GetEntries(ConfigSchema.Routes).Where(entry => Names.IsEntryName(entry.Key))
            .Select(entry => (entry.Key, entry.Value));
    }

    private WrittenRoute ToRoute((string Name, ConfigObject Keys) route)
    {
        var outer = Owner == this ? null : parent!.Routes.Find(each => each.Name == route.Name)?.Servers;
        // Guards and rules come from the entry itself, so most paths need no backend of their own for a route.
        if (outer is not null && block.Find(["routes", route.Name]) is null && BackendKeys.Fields.All(key => key.Key == "routes"))
            return new WrittenRoute(route.Name, route.Keys, outer);
        var keys = RouteKeys.SelectForServers(route.Keys, TargetKey!, section.Reading);
        var servers = new RouteReader(host, new($"{path.Text}@{route.Name}"), keys, section.DefaultsFor(keys), cookies, this)
        {
            Role = PathRole.Route,
            OwnRoute = route,
            OuterRoute = outer,
        };
        return new WrittenRoute(route.Name, route.Keys, servers);
    }

    private IEnumerable<ConfigScalar> ListRouteRules() =>
        from route in Routes
        let condition = route.Keys.Find("if") as ConfigScalar
        where condition is { Text.Length: > 0 }
        select condition with { Text = $"use-route {route.Name} if {condition.Text}" };

    /// <summary>Returns the <c>backend</c> block. A route does not inherit the keys that name the servers of its entry.</summary>
    private ConfigObject? InheritBackend(Section defaults)
    {
        if (Role != PathRole.Route)
            return InheritBlock("backend", defaults);
        var inherited = parent!.InheritBlock("backend", defaults) ?? new BlockBuilder(block).Build();
        var portable = inherited with { Fields = inherited.Fields.RemoveAll(key => key.Key is "servers" or "discovery") };
        var fallback = new BlockBuilder(block).Set("may-be-empty", FallsBack ? Derive(block, "on") : null).Build();
        return Merge(Merge(portable, block.Find("backend")), fallback) as ConfigObject;
    }

    private bool ChangesPool() => OwnRoute is { Name: var name }
        ? EntryKeys.ChangesPool(parent!.Block) || (parent.Block.Find(["routes", name]) is ConfigObject own && EntryKeys.ChangesPool(own))
        : EntryKeys.ChangesPool(block);
}

/// <summary>An entry of <c>routes</c>.</summary>
/// <param name="Keys">Merged from all levels.</param>
/// <param name="Servers">Reads its backend.</param>
internal sealed record WrittenRoute(string Name, ConfigObject Keys, RouteReader Servers);
