using HaActors.Lab.Network;

namespace HaActors.Lab.Explore.Probes;

/// <summary>Reads the status page of each node once a second, and five times a second while a client is failing.</summary>
internal sealed class StatusProbe(Func<bool> isClientFailing)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FastInterval = TimeSpan.FromMilliseconds(200);

    public Recording<StatusSample> Samples { get; } = new();

    /// <summary>One thread per node, because a frozen node blocks its reader.</summary>
    public void Run(LabNode node, CancellationToken stop)
    {
        var last = DateTime.MinValue;
        while (!stop.WaitHandle.WaitOne(FastInterval))
        {
            if (Clock.Now - last < Interval && !isClientFailing())
                continue;
            last = Clock.Now;
            var rows = node.ShowTable("status");
            var text = rows.Count == 0 ? "no response" : string.Join("; ", rows.Select(row => $"{row["level"]}: {row["text"]}"));
            Samples.Add(
                new StatusSample(last, Clock.Now, node.Name, rows.Count > 0 && rows.All(row => row["level"] is "good" or "wanted"), text));
        }
    }
}
