using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>The traffic of one frontend, backend or site, summed over all nodes, for the live page.</summary>
/// <param name="Type">frontend, backend or site.</param>
/// <param name="Closed">Nodes on which the frontend is not listening, separated by spaces.</param>
/// <param name="Rate">Sessions or requests in the last second.</param>
/// <param name="Waiting">Sessions in the backend's queue.</param>
/// <param name="LatencyMs">For a backend, the time from the request or connection to the server's response.</param>
/// <param name="Total">Cumulative sessions or requests.</param>
/// <param name="Failed">Cumulative <see cref="AdminMessages.TrafficRow.Errors"/>.</param>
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

    /// <inheritdoc cref="TrafficSeries.HasRecentFailures"/>
    public bool IsFailing { get; init; }

    /// <inheritdoc cref="TrafficSeries.FailureText"/>
    public string Failures { get; init; } = "";

    /// <summary>Sums the rows per frontend, backend and site, in configuration order. Has no side effects.</summary>
    public static IEnumerable<LiveTraffic> FromRows(
        IEnumerable<AdminMessages.TrafficRow> rows,
        IReadOnlyDictionary<string, TrafficSeries> lines,
        IEnumerable<SiteSettings>? sites = null)
    {
        var nodesOf = rows.Where(row => row.Type != TrafficType.Server).ToLookup(row => (Type: Words.Of(row.Type), row.Name));
        return nodesOf.Select(nodes => Sum(nodes.Key.Type, nodes.Key.Name, [.. nodes], lines)).Concat(
            from site in sites ?? []
            select Sum("site", site.Name, [.. site.Backends.SelectMany(backend => nodesOf[("backend", backend)])], lines));
    }

    private static LiveTraffic Sum(
        string type, string name, IReadOnlyCollection<AdminMessages.TrafficRow> nodes, IReadOnlyDictionary<string, TrafficSeries> lines)
    {
        // Average the latency over the nodes, weighted by each node's rate. Nodes without traffic have no latency value and are skipped.
        var timed = nodes.Where(node => node.LatencyMs > 0).ToList();
        var failed = nodes.Sum(node => node.Errors);
        var line = lines.GetValueOrDefault($"{type} {name}", TrafficSeries.Empty);
        return new LiveTraffic(
            type,
            name,
            string.Join(' ', nodes.Where(node => node.State == FrontendState.Closed).Select(node => node.Node)),
            nodes.Sum(node => node.Sessions),
            nodes.Sum(node => node.Rate),
            nodes.Sum(node => node.Waiting),
            timed.Count == 0 ? 0 : timed.Sum(node => node.LatencyMs * (node.Rate + 1)) / timed.Sum(node => node.Rate + 1),
            nodes.Sum(node => node.ClientRequests > 0 || type == "site" ? node.ClientRequests : node.Total),
            failed,
            line.FailuresInWindow(failed),
            line.CountText,
            line.LatencyText,
            line.Step * TrafficHistory.Interval.TotalSeconds)
        {
            IsFailing = line.HasRecentFailures(failed),
            Failures = line.FailureText,
        };
    }
}
