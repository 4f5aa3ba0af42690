using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Finds the keys of sites and services that admit more because a variable is empty or unset.</summary>
internal static class EmptySiteKeys
{
    /// <summary>Returns the item of a value that a variable has removed, or null if that does no harm.</summary>
    /// <param name="marked">The value, with a mark in place of each such variable.</param>
    /// <param name="real">The configuration as it was read.</param>
    public static ConfigScalar? FindLost(string[] path, ConfigValue marked, ConfigObject real, Predicate<string> isMark)
    {
        if (FindGuard(path) is not { } key)
            return null;
        var lost = SiteEntries.ItemsOf(marked).OfType<ConfigScalar>().FirstOrDefault(item => isMark(item.Text));
        if (marked is ConfigList && IsOpenedByLostItem(path))
            return lost;
        // An earlier value or an inherited guard takes the place of an optional variable, except where the levels add up.
        var inherits = key.Merge is KeyMerge.PerRequest or KeyMerge.PerTarget || path is not [_, _, _, "paths", ..];
        var used = inherits ? ConfigDefaults.FindEffective(real, path)?.Value : real.Find(path);
        return used is null || RouteReader.IsEmpty(used) ? lost : null;
    }

    /// <summary>True if a shorter list at this path admits more. One of <c>allow</c> or <c>php-scripts</c> admits fewer.</summary>
    public static bool IsOpenedByLostItem(string[] path) => FindGuard(path) is { Name: not ("allow" or "php-scripts") };

    /// <summary>True if the path has an empty list, and that lifts an inherited guard or stands for no restriction.</summary>
    public static bool IsOpenedByEmptyList(string[] path, ConfigObject real)
    {
        if (FindGuard(path) is null || real.Find(path) is not ConfigList { Items.IsEmpty: true })
            return false;
        return path is [_, _, _, "paths", ..] || !IsOpenedByLostItem(path)
            || (path[1] == "sites" && real.Find(["ha", "site-defaults", path[^1]]) is { } inherited && !RouteReader.IsEmpty(inherited));
    }

    private static SiteKey? FindGuard(string[] path) =>
        FindKey(path) is { } key && key.Has(KeyTraits.Access | KeyTraits.Restricts) && !ConfigSchema.IsRuleList(key.Name) ? key : null;

    private static SiteKey? FindKey(string[] path) => path switch
    {
        ["ha", "site-defaults" or "service-defaults", _] or ["ha", "sites" or "services", _, _] => SiteKeys.Find(path[^1]),
        ["ha", "sites", _, "paths", _, var key] => SiteKeys.Find(key),
        ["ha", "sites" or "site-defaults", .., "jwt", "scopes"] or ["ha", "sites" or "site-defaults", .., "jwt", "claims", _] =>
            SiteKeys.Find("jwt"),
        _ => null,
    };
}
