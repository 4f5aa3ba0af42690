using HaActors.Config.Values;

namespace HaActors.Import;

/// <summary>
/// Converts imported names to valid entry names. Dots and other invalid characters become dashes, and collisions get a numeric suffix.
/// </summary>
internal sealed class ImportNames
{
    private readonly Dictionary<string, string> _byOriginal = [];
    private readonly HashSet<string> _assigned = [];

    /// <summary>Returns a unique entry name, always the same for the same original.</summary>
    public string GetUniqueName(string original)
    {
        if (_byOriginal.TryGetValue(original, out var known))
            return known;
        var name = Sanitize(original);
        var free = name;
        for (var i = 2; !_assigned.Add(free); i++)
            free = $"{name}-{i}";
        return _byOriginal[original] = free;
    }

    /// <summary>Returns a valid entry name, which may not be unique.</summary>
    public static string Sanitize(string original)
    {
        var name = string.Concat(original.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' ? c : '-')).TrimStart('-', '_');
        name = name.Length > 60 ? name[..60] : name;
        return Names.IsEntryName(name) ? name : "unnamed";
    }
}
