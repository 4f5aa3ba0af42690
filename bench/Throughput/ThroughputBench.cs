using HaActors.Bench.Crowds;

namespace HaActors.Bench.Throughput;

/// <summary>The medians of one workload with one number of clients.</summary>
/// <param name="Peer">The faster of HAProxy and nginx.</param>
internal sealed record ThroughputCell(Workload Row, int Clients, ThroughputRun Ours, ThroughputRun Peer, string PeerName)
{
    public double Share => Ours.Rate / Peer.Rate;

    public bool MeetsTarget => Share >= Row.GetTarget(Clients);
}

/// <summary>
/// <c>./ha bench throughput</c>: the requests a second and the 99th percentile of clients that wait for each reply, as connection pools do.
/// </summary>
internal static class ThroughputBench
{
    private const int WarmUpPasses = 3, WarmUpClients = 16;

    /// <returns>0 if the targets are met.</returns>
    public static int Run(string programs, ThroughputOptions options)
    {
        var cells = Measure(programs, options);
        if (options.Rate > 0)
            return 0;
        var worst = cells.MinBy(cell => cell.Share)!;
        var missed = cells.Count(cell => !cell.MeetsTarget);
        Console.WriteLine($"worst: {worst.Row.Name} with {worst.Clients} clients, {worst.Share:0.00}");
        Console.WriteLine($"below the target: {missed} of {cells.Count}");
        return missed == 0 ? 0 : 1;
    }

    /// <summary>Prints each cell as soon as it is measured.</summary>
    public static List<ThroughputCell> Measure(string programs, ThroughputOptions options)
    {
        using var site = new ThroughputSite(programs, options.Rows);
        var warmUps = Enumerable.Repeat(options.Rows, WarmUpPasses).SelectMany(rows => rows).ToList();
        foreach (var row in warmUps)
            site.Run(site.Node, row, WarmUpClients, Math.Max(0.1, options.WarmUp / warmUps.Count));

        Console.WriteLine($"{"",17}{"requests a second",-33}{"99th percentile, µs",-21}CPU time, µs");
        Console.WriteLine($"{"row",-9}{"clients",7}{"ours",8}{"peer",8}{"",9}{"share",6}{"ours",11}{"peer",9}{"ours",10}{"peer",7}");
        List<ThroughputCell> cells = [];
        foreach (var (row, clients) in options.Rows.SelectMany(_ => options.Clients, (row, clients) => (row, clients)))
        {
            var cell = MeasureCell(site, row, clients, options);
            cells.Add(cell);
            Console.WriteLine(
                $"{row.Name,-9}{clients,7}{cell.Ours.Rate,8:0}{cell.Peer.Rate,8:0} {cell.PeerName,-8}{cell.Share,6:0.00}"
                + $"{cell.Ours.Percentile99,11:0}{cell.Peer.Percentile99,9:0}{cell.Ours.Cpu,10:0.0}{cell.Peer.Cpu,7:0.0}");
        }

        return cells;
    }

    private static ThroughputCell MeasureCell(ThroughputSite site, Workload row, int clients, ThroughputOptions options)
    {
        CrowdProxy[] proxies = row.HasNginx ? [site.Node, site.Haproxy, site.Nginx] : [site.Node, site.Haproxy];
        var rounds = Enumerable.Range(0, options.Rounds)
            .Select(_ => Array.ConvertAll(proxies, proxy => site.Run(proxy, row, clients, options.Seconds, options.Rate)))
            .ToList();
        var medians = proxies.Select((_, i) => Summarize(rounds.ConvertAll(round => round[i]))).ToList();
        // At a fixed rate, the better peer is the cheaper one.
        var peer = Enumerable.Range(1, proxies.Length - 1).MaxBy(i => options.Rate > 0 ? -medians[i].Cpu : medians[i].Rate);
        return new ThroughputCell(row, clients, medians[0], medians[peer], proxies[peer] == site.Nginx ? "nginx" : "HAProxy");
    }

    private static ThroughputRun Summarize(List<ThroughputRun> runs)
    {
        return new ThroughputRun(Median(run => run.Rate), Median(run => run.Percentile99), Median(run => run.Cpu));

        double Median(Func<ThroughputRun, double> value) => runs.Select(value).Order().ElementAt(runs.Count / 2);
    }
}
