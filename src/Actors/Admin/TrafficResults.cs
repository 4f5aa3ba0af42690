using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Actors.Traffic.Stats;

namespace HaActors.Actors.Admin;

/// <summary>Reads from the nodes' traffic reports whether the requests to each backend succeed.</summary>
internal static class TrafficResults
{
    public static IEnumerable<BackendResults> Read(TrafficMessages.ClusterTraffic traffic) =>
        from report in traffic.Reports
        where report.Backend.Length > 0
        group report by (report.Node, report.Backend) into pages
        let entries = pages.SelectMany(page => page.Servers).Where(entry => entry.Server is "" or TrafficCounts.VisitsEntry)
        select new BackendResults(pages.Key.Node, pages.Key.Backend, entries.Sum(CountSuccesses), entries.Sum(CountFailures));

    public static long CountPeerSuccesses(TrafficMessages.ClusterTraffic traffic, string self, string backend, string server) =>
        traffic.Reports.Where(report => report.Node != self && report.Backend == backend)
            .SelectMany(report => report.Servers).Where(entry => entry.Server == server).Sum(CountSuccesses);

    // In mode tcp, a session has a latency only if it has reached a server.
    private static long CountSuccesses(ClusterMessages.ServerSessions entry)
    {
        var counts = entry.Counts ?? TrafficCounts.None;
        return counts.Get(TrafficCount.Requests) > 0
            ? counts.Get(TrafficCount.Responses2xx) + counts.Get(TrafficCount.Responses3xx)
            : counts.Skip((int)TrafficCount.Latency).Sum();
    }

    private static long CountFailures(ClusterMessages.ServerSessions entry)
    {
        var counts = entry.Counts ?? TrafficCounts.None;
        return counts.Get(TrafficCount.Responses5xx) + counts.Get(TrafficCount.ConnectErrors);
    }
}
