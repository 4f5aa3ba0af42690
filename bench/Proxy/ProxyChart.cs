namespace HaActors.Bench.Proxy;

/// <summary>
/// Draws the CPU times as an SVG bar chart. The bars of each scenario are relative to HAProxy or nginx, whichever uses less CPU.
/// </summary>
internal static class ProxyChart
{
    private const int Width = 760, Left = 210, Top = 76, BarHeight = 10, RowGap = 10, PixelsPerUnit = 200;

    // Bars for higher ratios are cut off at this length; their labels still show the real value.
    private const double MaxRatio = 2.4;

    private static readonly (string Contender, string Label, string Colour)[] Series =
    [
        (Contender.Ours, "HaActors", "#0072b2"), (Contender.HaProxyName, "HAProxy", "#e69f00"), (Contender.NginxName, "nginx", "#009e73"),
        (Contender.RelayName, "bare relay", "#999999"), (Contender.EarlierName, "earlier version", "#56b4e9"),
    ];

    public static string Draw(IReadOnlyList<Comparison> rows)
    {
        List<string> parts = [DrawText(10, 22, "CPU time per request in µs; bars are relative to the cheaper of HAProxy and nginx", 14)];
        foreach (var (i, series) in Series.Where(each => rows.Any(row => row.Runs.ContainsKey(each.Contender))).Index())
        {
            parts.AddRange(
                [DrawBar(Left + (i * 110), 36, BarHeight, series.Colour), DrawText(Left + (i * 110) + 15, 45, series.Label, 12)]);
        }
        var y = Top;
        foreach (var row in rows)
        {
            var unit = row.Mean(row.BestCompetitor(run => run.Cost), run => run.Cost)!.Value;
            parts.Add(DrawText(10, y + (row.Runs.Count * BarHeight / 2) + 4, row.Name, 12));
            foreach (var (contender, _, colour) in Series)
            {
                if (row.Mean(contender, run => run.Cost) is not { } cost)
                    continue;
                var length = (int)(Math.Min(cost / unit, MaxRatio) * PixelsPerUnit);
                parts.AddRange([DrawBar(Left, y, length, colour), DrawText(Left + length + 4, y + BarHeight - 2, $"{cost:0.0}", 9)]);
                y += BarHeight;
            }

            y += RowGap;
        }

        return $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{Width}" height="{y}" font-family="sans-serif">
            <rect width="100%" height="100%" fill="white"/>
            <path d="M{Left + PixelsPerUnit} {Top - 6}V{y}" stroke="#bbbbbb"/>
            {DrawText(Left + PixelsPerUnit - 8, Top - 10, "1.0", 11)}
            {string.Join('\n', parts)}
            </svg>

            """;
    }

    private static string DrawText(int x, int y, string text, int size) => $"""<text x="{x}" y="{y}" font-size="{size}">{text}</text>""";

    private static string DrawBar(int x, int y, int length, string colour) =>
        $"""<rect x="{x}" y="{y}" width="{length}" height="{BarHeight - 1}" fill="{colour}"/>""";
}
