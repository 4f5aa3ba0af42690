using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Records the last hour of traffic of every frontend and backend, so that the live page shows history as soon as it opens. Runs even
/// without viewers. Thread-safe.
/// </summary>
/// <param name="console">Returns null while the node is not in service.</param>
internal sealed class TrafficHistory(Func<NodeConsole?> console, TimeProvider time)
{
    /// <summary>The sampling interval.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(7.5);

    private volatile ImmutableDictionary<string, TrafficSeries> _lines = ImmutableDictionary<string, TrafficSeries>.Empty;

    /// <summary>The time series of each frontend and backend, keyed by <see cref="LiveTraffic.Key"/>.</summary>
    public IReadOnlyDictionary<string, TrafficSeries> Lines => _lines;

    /// <summary>Samples until the node stops.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                if (console() is { } node)
                    await SampleAsync(node);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Adds a sample and drops frontends and backends that are no longer configured.</summary>
    public void Add(IEnumerable<LiveTraffic> now) =>
        _lines = now.ToImmutableDictionary(
            row => row.Key, row => _lines.GetValueOrDefault(row.Key, TrafficSeries.Empty).WithSample(row.Total, row.Failed, row.LatencyMs));

    private async Task SampleAsync(NodeConsole node)
    {
        try
        {
            var traffic = await node.Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.WithoutServers);
            Add(LiveTraffic.FromRows(traffic.Rows, _lines, node.Settings.Sites));
        }
        catch (Akka.Actor.AskTimeoutException)
        {
            // Skip this sample. The counters are cumulative, so the next sample includes the traffic of the skipped interval.
        }
    }
}
