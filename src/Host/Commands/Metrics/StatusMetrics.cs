using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.History;
using HaActors.Net.Status;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>Exports the status summary as metrics.</summary>
internal static class StatusMetrics
{
    private const int MaxListedEntries = 10;

    public static void AddMetrics(PrometheusText text, StatusReport status)
    {
        var worst = status.Findings is [var first, ..] ? first.Level : StatusLevel.Good;
        var labels = from problem in status.Observations.Problems
                     from node in problem.Nodes.DefaultIfEmpty("")
                     select (Kind: problem.KindName, Level: StatusLine.NameOf(StatusReport.LevelOf(problem)), Node: node);
        var monitored = status.Entries.Where(entry => entry.Monitor is not null).Select(entry => entry.Name).ToHashSet();
        text.AddGauge(
                "haactors_status",
                "The worst level of haactors status. 0: good or wanted, 1: warning, 2: bad.",
                [new Sample(worst switch { StatusLevel.Bad => 2, StatusLevel.Warning => 1, _ => 0 })])
            .AddGauge(
                "haactors_problem",
                "1 while haactors status shows a problem of this kind.",
                labels.Distinct().Select(each => new Sample(1, ("kind", each.Kind), ("level", each.Level), ("node", each.Node))))
            .AddGauge(
                "haactors_finding",
                "1 for each cause that needs an operator, however many sites it affects.",
                from cause in status.Causes
                select new Sample(1, ("cause", cause.Key.TrimEnd()), ("kind", cause.Kind), ("level", StatusLine.NameOf(cause.Level))))
            .AddGauge(
                "haactors_outage_info",
                "Names the sites, services and other frontends that a cause of haactors_finding makes unavailable.",
                from cause in status.Causes
                where cause.Unavailable.Any()
                let entries = NameList.Format(cause.Unavailable.Order(StringComparer.Ordinal), MaxListedEntries)
                select new Sample(1, ("cause", cause.Key.TrimEnd()), ("entries", entries)))
            .AddGauge(
                "haactors_site_outage",
                "1 for each site with a monitor that a cause of haactors_finding about its servers makes unavailable.",
                from cause in status.Causes
                from site in ListSiteOutages(cause)
                select new Sample(1, ("cause", cause.Key.TrimEnd()), ("site", site)))
            .AddGauge(
                "haactors_outage_other_entries",
                "The sites, services and other frontends that a cause makes unavailable, and that have no haactors_site_outage for it.",
                from cause in status.Causes
                where cause.Unavailable.Any()
                select new Sample(cause.Unavailable.Except(ListSiteOutages(cause)).Count(), ("cause", cause.Key.TrimEnd())));

        IEnumerable<string> ListSiteOutages(Finding cause) =>
            cause.About is SubjectKind.Server or SubjectKind.Backend ? cause.Unavailable.Where(monitored.Contains) : [];
    }

    public static void AddMetrics(PrometheusText text, IEnumerable<EntryView> sites, IEnumerable<AdminMessages.TrafficRow> traffic)
    {
        var rowsOf = traffic.Where(row => row.Type == TrafficType.Backend).ToLookup(row => row.Backend);
        text.AddCounter("haactors_site_requests_total", "Requests of the site's clients.", Sum(row => row.ClientRequests))
            .AddCounter("haactors_site_errors_total", "Requests to the site that failed for the client.", Sum(row => row.Errors));

        IEnumerable<Sample> Sum(Func<AdminMessages.TrafficRow, long> count) =>
            from site in sites
            from node in site.Backends.SelectMany(backend => rowsOf[backend.Name]).GroupBy(row => row.Node)
            select new Sample(node.Sum(count), ("site", site.Name), ("node", node.Key));
    }

    public static void AddMetrics(PrometheusText text, IEnumerable<EntryView> entries, IncidentHistory history)
    {
        var month = AvailabilityStrips.OfMonth(history);
        var strips = entries.Select(entry => (Entry: entry, Strip: month.Build(entry.Name))).ToList();
        text.AddGauge(
                "haactors_entry_availability_ratio",
                "The share of the known time of the last 30 days in which the site, service or other frontend was up.",
                Select(strip => strip.Percent))
            .AddGauge(
                "haactors_entry_availability_without_planned_ratio",
                "Like haactors_entry_availability_ratio, but downtime during a silence is left out.",
                Select(strip => strip.PercentWithoutPlanned));

        IEnumerable<Sample> Select(Func<AvailabilityStrip, double?> percentOf) =>
            from each in strips
            let percent = percentOf(each.Strip)
            where percent is not null
            let kind = each.Entry.Kind.ToString().ToLowerInvariant()
            select new Sample(Math.Round(percent.Value / 100, 4), ("kind", kind), ("name", each.Entry.Name));
    }

    public static void AddMetrics(PrometheusText text, StatusMessages.ServiceReport service) => text
        .AddGauge(
            "haactors_entry_served",
            "1 if all clients of the site, service or other frontend are served; absent while an operator has closed it.",
            from entry in service.Entries
            where entry.State != EntryState.Closed
            select new Sample(entry.IsServed ? 1 : 0, ("kind", entry.Kind.ToString().ToLowerInvariant()), ("name", entry.Name)))
        .AddGauge(
            "haactors_site_served",
            "1 if all clients of the site are served.",
            service.Sites.Select(site => new Sample(site.IsServed ? 1 : 0, ("site", site.Name))))
        .AddGauge(
            "haactors_site_node_up",
            "1 if the node can serve the site and all its paths, whether or not it owns a VIP.",
            from site in service.Sites
            from node in service.Nodes
            select new Sample(site.FailsOn.Contains(node) ? 0 : 1, ("site", site.Name), ("node", node)))
        .AddGauge(
            "haactors_backend_usable_servers",
            "Servers of the backend to which this node sends new clients. The label site is empty for a backend that belongs to none.",
            from backend in service.Backends
            where !backend.Servers.IsEmpty
            let usable = backend.Servers.Count(server => server.Condition == ServerCondition.Usable)
            select new Sample(usable, ("backend", backend.Name), ("site", backend.Site)));
}
