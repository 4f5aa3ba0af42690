namespace HaActors.Config.Values;

/// <summary>Parses and formats sizes in bytes, with the units of the HOCON specification.</summary>
internal static class Sizes
{
    private static readonly Dictionary<string, long> Units = new(StringComparer.OrdinalIgnoreCase)
    {
        [""] = 1,
        ["B"] = 1,
        ["K"] = 1 << 10,
        ["KiB"] = 1 << 10,
        ["kB"] = 1000,
        ["M"] = 1 << 20,
        ["MiB"] = 1 << 20,
        ["MB"] = 1_000_000,
        ["G"] = 1 << 30,
        ["GiB"] = 1 << 30,
        ["GB"] = 1_000_000_000,
    };

    public static bool TryParse(string text, out long size)
    {
        var digits = text.TakeWhile(char.IsAsciiDigit).Count();
        size = 0;
        if (!long.TryParse(text[..digits], out var number) || !Units.TryGetValue(text[digits..].Trim(), out var unit)
            || number > long.MaxValue / unit)
        {
            return false;
        }

        size = number * unit;
        return true;
    }

    /// <summary>Formats a whole number of KiB or GiB.</summary>
    public static string Format(long size) => size >= 1 << 30 ? $"{size >> 30}GiB" : $"{size >> 10}KiB";
}
