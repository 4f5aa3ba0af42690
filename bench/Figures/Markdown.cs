namespace HaActors.Bench.Figures;

/// <summary>Formats tables and their numbers.</summary>
internal static class Markdown
{
    public static string Table(string[] header, IEnumerable<string[]> rows) =>
        string.Join('\n', [Row(header), $"|{string.Concat(header.Select(_ => "---|"))}", .. rows.Select(Row)]);

    /// <summary>Keeps one decimal below 100. Returns an empty cell for null.</summary>
    public static string Number(double? value, string unit = "") => value switch
    {
        null => "",
        < 100 => $"{value:0.0} {unit}".TrimEnd(),
        _ => $"{value:N0} {unit}".TrimEnd(),
    };

    private static string Row(string[] cells) => $"|{string.Concat(cells.Select(cell => cell == "" ? " |" : $" {cell} |"))}";
}
