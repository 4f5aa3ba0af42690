using HaActors.Bench.Failover;
using HaActors.Bench.Idle;
using HaActors.Lab.Network;

namespace HaActors.Bench.Figures;

/// <summary>The wait of a new and of a connected web client after the loss of a host.</summary>
internal static class WebClientFigures
{
    private const int Trials = 3;
    private const string Imported = "http-silence-grace = 3s";
    private const string Short = "http-silence-grace = 300ms";

    /// <summary>Prints the table without changing a page.</summary>
    public static int Run(string programs)
    {
        LabNetwork.EnsureRoot();
        Tools.EnsureInstalled("keepalived", "keepalived");
        Tools.EnsureInstalled("haproxy", "haproxy");
        Console.WriteLine(Measure(programs).Tables);
        return 0;
    }

    public static SectionResult Measure(string programs)
    {
        using var cleanup = new InterruptCleanup();
        var lab = LabNetwork.Name;
        var ours = MeasureRow("HaActors, defaults", new HaActorsSite(lab, programs));
        var imported = MeasureRow($"HaActors, `{Imported}`, as imported", new HaActorsSite(lab, programs, $"ha.node.{Imported}"));
        var quick = MeasureRow($"HaActors, `{Short}`", new HaActorsSite(lab, programs, $"ha.node.{Short}"));
        var theirs = MeasureRow("keepalived and HAProxy, defaults", new HaproxySite(lab));
        var cells = new[] { ours, imported, quick, theirs }.Select(row => new[] { row.Label, row.NewClient, row.ConnectedClient });
        return new SectionResult(Markdown.Table(["a pair", "new client", "connected client"], cells), [])
        {
            Headline = $"When a machine dies, new visitors are served after {ours.NewClient}, against {theirs.NewClient} with keepalived.\n"
                + $"Connected visitors wait {ours.ConnectedClient}, against {theirs.ConnectedClient}; "
                + $"with `{Short}`, they wait {quick.ConnectedClient}.",
        };
    }

    private static Row MeasureRow(string label, IdleSite site)
    {
        using (site)
        {
            var trials = Enumerable.Range(0, Trials).Select(_ => WebClientTrial.Run(site)).ToList();
            trials.ForEach(trial => Console.Error.WriteLine($"bench: {label}: {trial}"));
            return new Row(label, Median(trials.Select(trial => trial.NewClient)), Median(trials.Select(trial => trial.ConnectedClient)));
        }
    }

    private static string Median(IEnumerable<TimeSpan> times) => $"{times.Order().ElementAt(Trials / 2).TotalSeconds:0.00} s";

    private sealed record Row(string Label, string NewClient, string ConnectedClient);
}
