using HaActors.Bench.Servers;

namespace HaActors.Bench.Figures;

/// <summary>The requests that fail while servers fail.</summary>
internal static class ServerFigures
{
    public static SectionResult Measure(string programs)
    {
        var contenders = FaultContender.ListAll(programs);
        var columns = Array.ConvertAll(contenders, ServerFaultBench.Measure);
        if (Array.FindIndex(columns, column => column[FaultScenario.None].Failed > 0) is >= 0 and var invalid)
            throw new BenchException($"{contenders[invalid].Name} failed requests without a fault, so its figures are not valid");
        var total = ServerFaultBench.RequestsPerFault * FaultScenario.All.Count(fault => fault.IsInSum);
        string[][] rows =
        [
            .. FaultScenario.All.Where(fault => fault.IsInSum).Select(FaultRow),
            Row($"**failed, of {total:N0}**", column => $"**{ServerFaultBench.SumFailed(column):N0}**"),
            .. FaultScenario.All.Where(fault => !fault.IsInSum).Select(FaultRow),
            Row("requests repeated on the busy servers", column => $"{column[FaultScenario.Busy].Repeated}"),
            Row($"sticky users moved from the busy servers, of {FaultSite.Users}", column => $"{column[FaultScenario.Busy].MovedUsers}"),
            Row("POSTs repeated, in all rows", column => $"{column.Values.Sum(result => result.RepeatedPosts)}"),
        ];
        var label = $"failed of {total:N0} requests while servers fail; peers tuned";
        return new SectionResult(
            Markdown.Table(["fault of the servers", .. contenders.Select(contender => contender.Name)], rows),
            [new(label, Failed(FaultContender.Ours), Failed(FaultContender.TunedHaproxy), Failed(FaultContender.TunedNginx))]);

        string[] Row(string name, Func<Dictionary<FaultScenario, FaultResult>, string> cell) => [name, .. columns.Select(cell)];

        string[] FaultRow(FaultScenario fault) => Row(fault.Name, column => $"{column[fault].Failed}/{column[fault].Slow}");

        string Failed(string name) => $"{ServerFaultBench.SumFailed(columns[Array.FindIndex(contenders, each => each.Name == name)]):N0}";
    }
}
