namespace HaActors.Config.Syntax;

/// <summary>
/// Finds keys that one file sets twice in blocks of the same VIP, frontend, backend or track. HOCON merges blocks with the same name and
/// keeps the last value, so of two VIPs both named web by copy and paste, the first would silently vanish. A dotted path such as
/// <c>ha.vips.web.id = 52</c>, or a value in another file, counts as an intentional override.
/// </summary>
internal static class RepeatedKeys
{
    public static IEnumerable<ConfigError> Find(ConfigText text) =>
        from assignment in text.Assignments
        where assignment is { Statement.IsPlain: true, Path: ["ha", "vips" or "frontends" or "backends" or "track", _, ..] }
        group assignment by (assignment.File, assignment.DottedPath) into same
        from repeated in same.Skip(1)
        select new ConfigError(
            repeated.DottedPath,
            null,
            $"is given twice, first at {same.First().Source}; blocks with the same name are merged, "
                + "so keep one value, or append to a list with +=",
            repeated.Source);
}
