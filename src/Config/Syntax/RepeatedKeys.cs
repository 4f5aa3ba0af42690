namespace HaActors.Config.Syntax;

/// <summary>
/// Finds keys to which one file gives two values in blocks of the same entry, such as a VIP or a site. HOCON merges blocks with the same
/// name and keeps the last value, so of two VIPs both named web by copy and paste, the first would silently vanish. A dotted path such as
/// <c>ha.vips.web.id = 52</c>, or a value in another file, counts as an intentional override.
/// </summary>
internal static class RepeatedKeys
{
    public static IEnumerable<ConfigError> FindErrors(ConfigText text) => Find(text, isAllowed: false);

    public static IEnumerable<string> FindWarnings(ConfigText text) => Find(text, isAllowed: true).Select(repeated => $"{repeated}");

    private static IEnumerable<ConfigError> Find(ConfigText text, bool isAllowed) =>
        from assignment in text.Assignments
        where assignment.Statement.IsPlain
        group assignment by (assignment.Origin, assignment.DottedPath) into same
        from repeated in same.Skip(1)
        where ConfigSchema.KindAround([.. repeated.Path])?.AllowsDuplicates == isAllowed
        where repeated.BareValue != same.First().BareValue
        select new ConfigError(
            repeated.DottedPath,
            null,
            $"is given twice, first at {same.First().Source}; blocks with the same name are merged, "
                + "so keep one value, or append to a list with +=",
            repeated.Source);
}
