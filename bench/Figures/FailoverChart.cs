using HaActors.Bench.Failover;

namespace HaActors.Bench.Figures;

/// <summary>Draws the answered and lost pings of trials as an SVG timeline. Its own background makes it readable on any page.</summary>
internal static class FailoverChart
{
    private const int Width = 860, Left = 264, PlotWidth = 490, Top = 56, LaneHeight = 36, BarHeight = 22;
    private const double LeadMilliseconds = 150, TrailMilliseconds = 300, TickMilliseconds = 500;

    // Blue and orange remain distinct for readers with colour blindness.
    private const string Answered = "#8ec1ee", Lost = "#c9400a", Grid = "#d1d9e0";

    public static string Draw((string Label, Trial Trial)[] lanes)
    {
        var end = lanes.Max(lane => lane.Trial.Ping.Longest.TotalMilliseconds) + TrailMilliseconds;
        var bottom = Top + (lanes.Length * LaneHeight);
        var height = bottom + 54;
        var ticks = Enumerable.Range(0, (int)(end / TickMilliseconds) + 1).Select(tick => DrawTick(tick * TickMilliseconds, end, bottom));
        var bars = lanes.Select((lane, index) => DrawLane(lane.Label, lane.Trial, end, Top + (index * LaneHeight)));
        return $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{Width}" height="{height}" viewBox="0 0 {Width} {height}"
                 font-family="Helvetica, Arial, sans-serif" font-size="14" fill="#1f2328">
            <title>Answered and lost pings around the loss of a host</title>
            <rect x="0.5" y="0.5" width="{Width - 1}" height="{height - 1}" rx="6" fill="#fff" stroke="{Grid}"/>
            <text x="20" y="34" font-weight="bold">Pings to the VIP</text>
            <text x="{ToX(0, end) - 7:0.0}" y="34">▼ the owner's cable is cut</text>
            <rect x="600" y="23" width="12" height="12" fill="{Answered}"/><text x="618" y="34">answered</text>
            <rect x="700" y="23" width="12" height="12" fill="{Lost}"/><text x="718" y="34">lost</text>
            <text x="{Width - 20}" y="34" text-anchor="end" font-weight="bold">outage</text>
            {string.Join('\n', ticks.Concat(bars))}
            <text x="{Left + (PlotWidth / 2)}" y="{bottom + 38}" text-anchor="middle">seconds since the owner's last reply</text>
            </svg>

            """;
    }

    private static string DrawTick(double time, double end, int bottom) => $"""
        <path d="M{ToX(time, end):0.0} {Top - 14}V{bottom - 4}" stroke="{Grid}"/>
        <text x="{ToX(time, end):0.0}" y="{bottom + 14}" text-anchor="middle">{time / 1000:0.#}</text>
        """;

    private static string DrawLane(string label, Trial trial, double end, int y)
    {
        var bars = from period in ListPeriods(trial)
                   let x = ToX(period.From, end)
                   let width = ToX(period.To, end) - x
                   let colour = period.IsAnswered ? Answered : Lost
                   select $"""<rect x="{x:0.0}" y="{y}" width="{width:0.0}" height="{BarHeight}" fill="{colour}"/>""";
        return $"""
            <text x="20" y="{y + 16}">{label}</text>
            {string.Join('\n', bars)}
            <text x="{Width - 20}" y="{y + 16}" text-anchor="end" font-weight="bold">{trial.Ping.Longest.TotalMilliseconds:N0} ms</text>
            """;
    }

    /// <summary>Merges consecutive pings with the same outcome. The times are milliseconds since the longest outage began.</summary>
    private static IEnumerable<(double From, double To, bool IsAnswered)> ListPeriods(Trial trial)
    {
        List<(double From, double To, bool IsAnswered)> periods = [];
        foreach (var (previous, echo) in trial.Echoes.Zip(trial.Echoes.Skip(1)))
        {
            if (periods is [.., var last] && last.IsAnswered == echo.IsAnswered)
                periods[^1] = last with { To = echo.SentAt.TotalMilliseconds };
            else
                periods.Add((previous.SentAt.TotalMilliseconds, echo.SentAt.TotalMilliseconds, echo.IsAnswered));
        }

        var origin = periods.MaxBy(period => period.IsAnswered ? 0 : period.To - period.From).From;
        return periods.Select(period => (period.From - origin, period.To - origin, period.IsAnswered));
    }

    private static double ToX(double time, double end) =>
        Left + (PlotWidth * Math.Clamp((time + LeadMilliseconds) / (end + LeadMilliseconds), 0, 1));
}
