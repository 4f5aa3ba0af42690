using System.Globalization;

namespace HaActors.Net.Link.Routing;

/// <summary>
/// Finds the numbers of routing tables as ip(8) does. A name keeps its number, so that an entry is removed from the table to which it was
/// added. Not thread-safe.
/// </summary>
public sealed class TableNames(params string[] folders)
{
    private readonly Dictionary<string, uint> _numbers = new() { ["default"] = 253, ["main"] = 254 };

    /// <summary>Since version 6.5, iproute2 has its own file below /usr.</summary>
    public static TableNames OfSystem() => new("/etc/iproute2", "/usr/share/iproute2", "/usr/lib/iproute2");

    public static string DescribeMissing(string table) => $"/etc/iproute2/rt_tables has no table {table}";

    /// <returns>Null for a number or a known name.</returns>
    public string? FindError(string table) => Find(table) is null ? DescribeMissing(table) : null;

    /// <returns>Null for an unknown name.</returns>
    public uint? Find(string table)
    {
        if (ToNumber(table) is { } given)
            return given;
        if (_numbers.TryGetValue(table, out var known))
            return known;
        foreach (var line in folders.SelectMany(ReadLines))
        {
            if (line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is [var first, var name, ..]
                && name == table && ToNumber(first) is { } number)
            {
                return _numbers[table] = number;
            }
        }

        return null;
    }

    private static uint? ToNumber(string word) => word is ['0', 'x', .. var hex]
        ? uint.TryParse(hex, NumberStyles.AllowHexSpecifier, null, out var number) ? number : null
        : uint.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out number) ? number : null;

    private static string[] ReadLines(string folder)
    {
        try
        {
            var parts = Path.Combine(folder, "rt_tables.d");
            var files = Directory.Exists(parts) ? Directory.GetFiles(parts, "*.conf") : [];
            return [.. files.Prepend(Path.Combine(folder, "rt_tables")).Where(File.Exists).SelectMany(File.ReadLines)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
