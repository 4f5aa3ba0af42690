namespace HaActors.Actors.Common;

/// <summary>Formats a list of names for a message of bounded length.</summary>
public static class NameList
{
    /// <summary>For example "v1, v2, v3 and 40 more".</summary>
    public static string Format(IEnumerable<string> names, int max = 6)
    {
        var all = names.Distinct().ToList();
        return all.Count <= max ? string.Join(", ", all) : $"{string.Join(", ", all.Take(max))} and {all.Count - max} more";
    }
}
