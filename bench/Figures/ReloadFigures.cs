using HaActors.Bench.Proxy;

namespace HaActors.Bench.Figures;

/// <summary>The longest wait of a client around reloads.</summary>
internal static class ReloadFigures
{
    public static SectionResult Measure(string programs)
    {
        ReloadWaits[] columns = [];
        Workspace.Run(programs, workspace => columns = new LongestWait(workspace).Measure());
        string[][] rows =
        [
            ["in the median second", .. Cells(waits => waits.MedianMilliseconds)],
            ["in the 20 s before the first reload", .. Cells(waits => waits.Steady.Milliseconds)],
            ["in the first 5 s of either reload", .. Cells(waits => waits.During.Max(peak => peak.Milliseconds))],
            ["in the following 25 s", .. Cells(waits => waits.After.Max(peak => peak.Milliseconds))],
        ];
        return new SectionResult(Markdown.Table(["longest wait", "HaActors", "HAProxy"], rows), []);

        string[] Cells(Func<ReloadWaits, double> value) => Array.ConvertAll(columns, waits => Markdown.Number(value(waits), "ms"));
    }
}
