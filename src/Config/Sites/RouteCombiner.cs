using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>
/// Combines the entries without a target with the routes that they overlap but do not enclose. The proxy adds headers, rules and limits to
/// any request, so only the other keys, such as <c>cache</c>, need a backend for each combination.
/// </summary>
internal static class RouteCombiner
{
    private static readonly string[] KeysWithoutBackend = ["headers", "request-headers", "response-rules", "rate-limit", "rules", "deny"];

    /// <summary>Fills <see cref="RouteReader.Variants"/>, and returns the generated routes.</summary>
    /// <param name="prefixes">The longest comes first.</param>
    public static List<RouteReader> Combine(List<RouteReader> patterns, List<RouteReader> prefixes)
    {
        var combinations = new List<RouteReader>();
        var added = patterns.FindAll(pattern => pattern.Role == PathRole.Addition);
        foreach (var route in patterns.Except(added).Concat(prefixes))
        {
            var candidates = route.Path.Pattern is null ? added : added.Concat(prefixes.Where(prefix => prefix.Role == PathRole.Addition));
            var light = new List<PathVariant>();
            foreach (var addition in candidates.Except(route.Levels).Where(addition => MayOverlap(route, addition)))
            {
                var keys = SelectKeys(route, addition);
                if (addition.Parent == route)
                {
                    (NeedsBackend(route, keys) ? route.Variants : light).Add(new PathVariant(addition.Name, addition.Name));
                }
                else if (NeedsBackend(route, keys))
                {
                    combinations.Add(route.CombineWith(addition, InheritAcls(keys, addition.Levels.Skip(1).Except(route.Levels))));
                    route.Variants.Add(new PathVariant(addition.Name, combinations[^1].Name));
                }
            }

            route.Variants.AddRange(light);
        }

        return combinations;
    }

    private static bool MayOverlap(RouteReader route, RouteReader addition)
    {
        var start = addition.Path.LiteralStart;
        var own = route.Path.LiteralStart;
        if (own.StartsWith(start, StringComparison.Ordinal))
            return true;
        return route.Path.Pattern is null ? addition.Parent == route : start.StartsWith(own, StringComparison.Ordinal);
    }

    private static ConfigObject SelectKeys(RouteReader route, RouteReader addition)
    {
        var keys = addition.Block;
        // A plain path also brings what it inherits from other additions.
        var outer = addition.Path.Pattern is null ? addition.Levels.Skip(1).Except(route.Levels) : [];
        foreach (var level in outer.Where(level => level.Role == PathRole.Addition))
            keys = (ConfigObject)BlockBuilder.Merge(Without(level.Block, KeysWithoutBackend.Contains), keys)!;
        // The guards of a pattern with a target are never lifted. Those of the addition then run beside them.
        if (route.Path.Pattern is not null)
            keys = Without(keys, key => key == "deny" || RouteReader.AccessKeys.Contains(key));
        if (keys.Find("backend") is ConfigObject backend && !route.Accepts("cache"))
            keys = BlockBuilder.From(keys).Set("backend", Without(backend, key => key == "cache")).Build();
        return Without(keys, key => !route.Accepts(key));
    }

    // The rules of an addition may use the ACLs of the paths around it.
    private static ConfigObject InheritAcls(ConfigObject keys, IEnumerable<RouteReader> levels)
    {
        foreach (var acls in levels.Select(level => level.Block.Find(["backend", "acls"])).OfType<ConfigObject>())
        {
            var inherited = new BlockBuilder(keys).Set("backend", new BlockBuilder(keys).Set("acls", acls));
            keys = (ConfigObject)BlockBuilder.Merge(inherited.Build(), keys)!;
        }

        return keys;
    }

    // On their own, the rules of an addition precede the route's login, and bring the guards that the addition inherits.
    private static bool NeedsBackend(RouteReader route, ConfigObject keys) => keys.Fields.Any(field =>
        !KeysWithoutBackend.Contains(field.Key)
        || (field.Key is "rules" or "deny" && route.Levels.Any(level => level.SetsAccess)));

    private static ConfigObject Without(ConfigObject block, Func<string, bool> isRemoved) =>
        block with { Fields = block.Fields.RemoveAll(field => isRemoved(field.Key)) };
}
