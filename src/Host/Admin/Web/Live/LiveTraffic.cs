using HaActors.Actors.Messages;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>The traffic of one frontend or backend, summed over all nodes, for the live page.</summary>
/// <param name="Type">frontend or backend.</param>
/// <param name="Closed">Nodes on which the frontend is not listening, separated by spaces.</param>
/// <param name="Rate">Sessions or requests in the last second.</param>
/// <param name="Waiting">Sessions in the backend's queue.</param>
/// <param name="LatencyMs">For a backend, the time from the request or connection to the server's response.</param>
/// <param name="Total">Cumulative sessions or requests.</param>
/// <param name="Failed">Cumulative 5xx responses, bad requests, failed server connections and aborted responses.</param>
/// <param name="FailedLately">Failures within the period of the time series.</param>
/// <param name="Counts">See <see cref="TrafficSeries.Counts"/>; separated by spaces.</param>
/// <param name="Latencies">See <see cref="TrafficSeries.Latencies"/>; separated by spaces.</param>
/// <param name="PointSeconds">Time between two points.</param>
internal sealed record LiveTraffic(
    string Type,
    string Name,
    string Closed,
    long Sessions,
    long Rate,
    long Waiting,
    long LatencyMs,
    long Total,
    long Failed,
    long FailedLately,
    string Counts,
    string Latencies,
    double PointSeconds)
{
    public string Key => $"{Type} {Name}";

    /// <summary>Sums the rows per frontend and backend, in configuration order. Has no side effects.</summary>
    public static IEnumerable<LiveTraffic> FromRows(
        IEnumerable<AdminMessages.TrafficRow> rows, IReadOnlyDictionary<string, TrafficSeries> lines) =>
        from row in rows
        where row.Type != "server"
        group row by (row.Type, row.Name) into nodes
        select Sum(nodes.Key.Type, nodes.Key.Name, [.. nodes], lines);

    private static LiveTraffic Sum(
        string type, string name, IReadOnlyCollection<AdminMessages.TrafficRow> nodes, IReadOnlyDictionary<string, TrafficSeries> lines)
    {
        // Average the latency over the nodes, weighted by each node's rate. Nodes without traffic have no latency value and are skipped.
        var timed = nodes.Where(node => node.LatencyMs > 0).ToList();
        // Take the maximum instead of the sum, because in mode http a connect error or an invalid response is also counted as the 5xx
        // response that the client receives.
        var failed = nodes.Sum(node => Math.Max(node.Answers5xx, node.ConnectErrors + node.BadAnswers) + node.BadRequests);
        var line = lines.GetValueOrDefault($"{type} {name}", TrafficSeries.Empty);
        return new LiveTraffic(
            type,
            name,
            string.Join(' ', nodes.Where(node => node.State == "closed").Select(node => node.Node)),
            nodes.Sum(node => node.Sessions),
            nodes.Sum(node => node.Rate),
            nodes.Sum(node => node.Waiting),
            timed.Count == 0 ? 0 : timed.Sum(node => node.LatencyMs * (node.Rate + 1)) / timed.Sum(node => node.Rate + 1),
            nodes.Sum(node => Math.Max(node.Total, node.Requests)),
            failed,
            line.FailuresInWindow(failed),
            line.CountText,
            line.LatencyText,
            line.Step * TrafficHistory.Interval.TotalSeconds);
    }
}
