using HaActors.Bench.Idle;

namespace HaActors.Bench.Figures;

/// <summary>The start and the idle cost of a pair.</summary>
internal static class IdleFigures
{
    private const string StartLabel = "start to the first request";

    public static SectionResult Measure(string programs)
    {
        using var nodes = new HaActorsSite("habenchidle", programs);
        using var peers = new HaproxySite("habenchpeer");
        var costs = IdleBench.Measure([nodes, peers]);
        var start = Cells(cost => Seconds(cost.StartSeconds));
        var cpu = Cells(cost => $"{cost.Idle.CoreShare:0.00%}");
        var memory = Cells(cost => $"{cost.Idle.Megabytes:0} MB");
        string[][] rows =
        [
            [StartLabel, .. start],
            [$"{StartLabel} at the VIP", .. Cells(cost => Seconds(cost.VipSeconds))],
            [$"{StartLabel} with 1,000 sites", .. Cells(cost => Seconds(cost.LargeStart.Seconds))],
            ["CPU time of that start", .. Cells(cost => Seconds(cost.LargeStart.CpuSeconds))],
            ["idle member: share of a core", .. cpu],
            ["idle member: own memory", .. memory],
            ["`haactors status`", .. Cells(cost => Seconds(cost.StatusSeconds))],
        ];
        return new SectionResult(
            Markdown.Table(["", "HaActors", "HAProxy with keepalived"], rows),
            [
                new(StartLabel, start[0], start[1]),
                new("an idle member of a pair", $"{cpu[0]} of a core, {memory[0]}", $"{cpu[1]}, {memory[1]}"),
            ]);

        string[] Cells(Converter<IdleCost, string> format) => Array.ConvertAll(costs, format);
    }

    private static string Seconds(double value) => double.IsNaN(value) ? "" : $"{value:0.00} s";
}
