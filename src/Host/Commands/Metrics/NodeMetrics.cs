using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Common;
using HaActors.Net.Traffic.Stats;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>
/// Exports the status tables as metrics. Alerts depend on the names and labels: add new ones, but never change existing ones.
/// </summary>
internal static class NodeMetrics
{
    /// <summary>Reads all tables and adds their metrics to the text.</summary>
    /// <exception cref="Akka.Actor.AskTimeoutException">The node did not reply in time.</exception>
    public static async Task AddAsync(PrometheusText text, NodeConsole node)
    {
        var vips = await node.Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance);
        var servers = (await node.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows;
        var status = await node.GetStatusAsync();
        var seen = status.Observations;
        StatusMetrics.AddMetrics(text, status);
        StatusMetrics.AddMetrics(text, seen.Service);
        StatusMetrics.AddMetrics(text, seen.Service.Sites, seen.Traffic);
        StatusMetrics.AddMetrics(text, status.Entries, await node.GetHistoryAsync());
        text.AddGauge(
            "haactors_build_info",
            "Always 1. The labels identify the running program.",
            [new Sample(1, ("version", VersionInfo.Product), ("commit", VersionInfo.Commit))]);
        AddVipMetrics(text, vips);
        AddNodeMetrics(text, [.. seen.Nodes]);
        AddServerMetrics(text, servers);
        var tracks = (await node.Ask<AdminMessages.TrackTable>(AdminMessages.GetTracks.Instance)).Rows;
        var certificates = (await node.Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance)).Rows;
        var counters = (await node.Ask<AdminMessages.CounterTable>(AdminMessages.GetCounters.Instance)).Rows;
        var occurrences = counters.Select(row => new Sample(row.Count, ("area", row.Area), ("kind", row.Kind), ("reason", row.Reason)));
        text.AddGauge("haactors_track_failed", "1 if the track has failed on this node.", tracks.Select(
                row => new Sample(row.State is "pending" or "passed" ? 0 : 1, ("track", row.Name))));
        AddCertificateMetrics(text, certificates);
        text.AddCounter("haactors_occurrences_total", "Counters since process start, as listed by haactors counters show.", occurrences);
        text.AddCounter("haactors_limit_refused_total", "Connections and requests that exceeded a frontend limit on this node.",
            (await node.Ask<ClientMessages.LimitTable>(ClientMessages.GetLimits.Instance)).Rows.Select(row =>
                new Sample(row.Refused, ("frontend", row.Frontend), ("limit", row.Limit))));
        TrafficMetrics.AddMetrics(text, [.. seen.CurrentTraffic]);
        var statistics = await node.Ask<AdminMessages.TrafficCsv>(AdminMessages.GetTrafficCsv.Instance);
        DeclaredMetrics.AddMetrics(text, statistics.Counters);
        ProcessMetrics.AddMetrics(text, ProcessUsage.Read(), statistics.Counters.Process);
        CacheMetrics.AddMetrics(text, statistics.Counters.Backends);
        HaproxyMetrics.AddMetrics(text, statistics.Lines);
        HaproxyMetrics.AddProcessMetrics(text, statistics.Counters);
    }

    private static long ParseUnixSeconds(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeSeconds();

    private static void AddCertificateMetrics(PrometheusText text, ImmutableArray<AdminMessages.CertificateRow> certificates)
    {
        text.AddGauge("haactors_certificate_end_timestamp_seconds", "Unix time at which the certificate expires.", Times(row => row.Ends))
            .AddGauge(
                "haactors_certificate_warning_timestamp_seconds", "Unix time at which expiry warnings start.", Times(row => row.Warns))
            .AddGauge("haactors_certificate_renewal_timestamp_seconds", "Unix time of the next ACME order.", Times(row => row.Renews))
            .AddGauge("haactors_certificate_renewal_failures", "Consecutive failed ACME attempts.", Each(row => row.Failures));

        IEnumerable<Sample> Times(Func<AdminMessages.CertificateRow, string> time) =>
            Each(row => time(row) is "" ? null : ParseUnixSeconds(time(row)));

        IEnumerable<Sample> Each(Func<AdminMessages.CertificateRow, long?> value) => certificates.Where(row => value(row) is not null)
            .Select(row => new Sample(value(row)!.Value, ("key", row.Key), ("file", row.Certificate)));
    }

    private static void AddVipMetrics(PrometheusText text, AdminMessages.VipTable vips) => text
        .AddGauge("haactors_vip_owned", "1 if the node owns the VIP; 0 with no node name if the VIP has no owner.", vips.Rows.Select(
            row => new Sample(row.Owner.Length > 0 ? 1 : 0, ("vip", row.Name), ("node", row.Owner))))
        .AddGauge("haactors_vip_master", "1 if this node is Master for the VIP.", vips.Rows.Select(
            row => new Sample(row.State == "master" ? 1 : 0, ("vip", row.Name))))
        .AddGauge(
            "haactors_vip_slots", "Hash slots (out of 1024) of a spread VIP that are assigned to the node.",
            ParsePerNodeSamples(vips, row => row.Slots))
        .AddGauge("haactors_vip_routed", "1 if the provider has confirmed the route to the VIP's owner.", vips.Rows
            .Where(row => row.Route.Length > 0).Select(row => new Sample(row.Route == "confirmed" ? 1 : 0, ("vip", row.Name))))
        .AddGauge(
            "haactors_vip_connections", "Open connections to a VIP that all nodes serve, by node.",
            ParsePerNodeSamples(vips, row => row.Connections))
        .AddHistogram(
            "haactors_vip_gap_seconds",
            "How long VIPs had no owner before this node took them.",
            [new(FailoverGapHistogram.Bounds, vips.Gaps.Counts, vips.Gaps.Seconds)]);

    /// <summary>Converts each VIP's NODE:NUMBER pairs to samples.</summary>
    private static IEnumerable<Sample> ParsePerNodeSamples(AdminMessages.VipTable vips, Func<AdminMessages.VipRow, string> column) =>
        from row in vips.Rows
        from share in column(row).Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let parts = share.Split(':')
        select new Sample(int.Parse(parts[1], CultureInfo.InvariantCulture), ("vip", row.Name), ("node", parts[0]));

    private static void AddNodeMetrics(PrometheusText text, ImmutableArray<AdminMessages.NodeRow> nodes)
    {
        text.AddGauge(
            "haactors_node_up",
            "1 if the node is a reachable cluster member that sends reports.",
            Each(row => row.Status == NodeStatus.Up ? 1 : 0))
            .AddGauge(
                "haactors_node_down_since_timestamp_seconds",
                "Time at which the node went down, in Unix seconds.",
                nodes.Where(row => row.DownSince.Length > 0).Select(
                    row => new Sample(ParseUnixSeconds(row.DownSince), ("node", row.Name))))
            .AddGauge("haactors_node_drained", "1 if the node is drained.", Each(row => row.Drained ? 1 : 0))
            .AddGauge(
                "haactors_node_unreachable",
                "How many members the node cannot reach.",
                Each(row => row.Unreachable.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length))
            .AddGauge("haactors_node_vips", "VIPs that the node owns.", Each(row => row.Vips))
            .AddGauge("haactors_node_sessions", "Open connections of the node's frontends.", Each(row => row.Sessions))
            .AddCounter("haactors_node_received_bytes_total", "Bytes from clients.", Each(row => row.BytesIn))
            .AddCounter("haactors_node_sent_bytes_total", "Bytes to clients.", Each(row => row.BytesOut))
            .AddCounter(
                "haactors_node_late_wakeups_total",
                "How often the node's redundancy thread woke late by more than half an advertisement interval.",
                Each(row => row.LateWakeUps));

        IEnumerable<Sample> Each(Func<AdminMessages.NodeRow, double> value) =>
            nodes.Select(row => new Sample(value(row), ("node", row.Name)));
    }

    private static void AddServerMetrics(PrometheusText text, ImmutableArray<AdminMessages.ServerRow> servers)
    {
        var labels = servers.Select(row => new LabelSet(("backend", row.Backend), ("server", row.Server))).ToArray();
        text.AddGauge(
            "haactors_server_up",
            "1 if health checks allow new sessions to the server.",
            Each(row => row.State is "up" or "going-down" ? 1 : 0))
            .AddGauge(
                "haactors_server_ready",
                "1 unless an operator or the agent check has put the server into drain or maintenance.",
                Each(row => row.Admin == "ready" ? 1 : 0))
            .AddGauge("haactors_server_standby", "1 if a healthy database has another role.", Each(row => row.State == "standby" ? 1 : 0))
            .AddGauge("haactors_server_sessions", "Open sessions, summed over all nodes.", Each(row => row.Sessions))
            .AddCounter("haactors_server_sessions_total", "Total sessions, summed over all nodes.", Each(row => row.Total))
            .AddGauge(
                "haactors_server_suspect",
                "1 while this node chooses the server last because of a fault; absent otherwise.",
                servers.Where(row => row.Suspect.Length > 0)
                    .Select(row => new Sample(1, ("backend", row.Backend), ("server", row.Server), ("fault", row.Suspect))))
            .AddCounter("haactors_server_suspicions_total", "Times that it became a suspect on this node.", Each(row => row.Suspicions))
            .AddCounter(
                "haactors_server_saved_requests_total",
                "Requests through this node that the server failed or kept waiting, and that succeeded nevertheless.",
                Each(row => row.Saved));

        IEnumerable<Sample> Each(Func<AdminMessages.ServerRow, double> value) =>
            servers.Select((row, i) => new Sample(value(row), labels[i]));
    }
}
