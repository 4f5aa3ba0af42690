using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Net.Traffic;
using Line = System.Collections.Immutable.ImmutableArray<string>;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>
/// Exports this node's counters under the names of HAProxy's Prometheus exporter (promex), so that existing dashboards and alerts keep
/// working. HAProxy metrics for which this product has no value are omitted.
/// </summary>
internal static class HaproxyMetrics
{
    // Maps metric names to statistics columns, as METRIC:COLUMN pairs. The suffix /ms marks a column whose values are in milliseconds.
    private const string Columns =
        "current_queue:qcur max_queue:qmax current_sessions:scur max_sessions:smax limit_sessions:slim sessions_total:stot "
        + "bytes_in_total:bin "
        + "bytes_out_total:bout requests_denied_total:dreq responses_denied_total:dresp request_errors_total:ereq "
        + "connection_errors_total:econ "
        + "response_errors_total:eresp retry_warnings_total:wretr redispatch_warnings_total:wredis weight:weight active_servers:act "
        + "backup_servers:bck "
        + "check_failures_total:chkfail check_up_down_total:chkdown check_last_change_seconds:lastchg downtime_seconds_total:downtime "
        + "loadbalanced_total:lbtot max_session_rate:rate_max limit_session_rate:rate_lim check_code:check_code "
        + "check_duration_seconds:check_duration/ms "
        + "http_requests_rate_max:req_rate_max http_requests_total:req_tot client_aborts_total:cli_abrt server_aborts_total:srv_abrt "
        + "last_session_seconds:lastsess queue_time_average_seconds:qtime/ms connect_time_average_seconds:ctime/ms "
        + "response_time_average_seconds:rtime/ms "
        + "total_time_average_seconds:ttime/ms connections_rate_max:conn_rate_max connections_total:conn_tot "
        + "intercepted_requests_total:intercepted "
        + "connection_attempts_total:connect connection_reuses_total:reuse max_queue_time_seconds:qtime_max/ms "
        + "max_connect_time_seconds:ctime_max/ms "
        + "max_response_time_seconds:rtime_max/ms max_total_time_seconds:ttime_max/ms internal_errors_total:eint "
        + "used_connections_current:used_conn_cur "
        + "uweight:uweight denied_connections_total:dcon";

    private static readonly ImmutableArray<(string Metric, string Column, double Unit)> Metrics =
    [
        .. Columns.Split(' ')
            .Select(each => each.Split(':'))
            .Select(each => (each[0], each[1].Split('/')[0], each[1].EndsWith("/ms", StringComparison.Ordinal) ? 0.001 : 1)),
    ];

    private static readonly (string Name, LabelSet Label)[] States =
        [.. "DOWN UP MAINT DRAIN NOLB".Split(' ').Select(state => (state, new LabelSet(("state", state))))];

    private static readonly (int Column, LabelSet Label)[] Classes =
    [
        .. "1xx 2xx 3xx 4xx 5xx other".Split(' ').Select(code => (HaproxyColumns.IndexOf($"hrsp_{code}"), new LabelSet(("code", code)))),
    ];

    public static PrometheusText AddMetrics(PrometheusText text, ImmutableArray<Line> lines)
    {
        var byType = lines.ToLookup(line => line.GetValue("type"), line => new LabeledLine(line, LabelsOf(line), StateOf(line)));
        foreach (var (type, owner) in new[] { ("0", "frontend"), ("1", "backend"), ("2", "server") })
        {
            var own = byType[type].ToArray();
            foreach (var (metric, column, unit) in Metrics.Where(each => owner == "backend" || each.Column is not ("act" or "bck")))
            {
                AddMetric(
                    text, $"haproxy_{owner}_{metric}", $"Column {column} of HAProxy's statistics.", GetColumnSamples(own, column, unit));
            }

            // Export only the states up and down for a frontend. Servers and their checks have more states.
            text.AddGauge(
                $"haproxy_{owner}_status",
                "1 for the current state.",
                own.SelectMany(
                    _ => owner == "server" ? States : States[..2],
                    (row, state) => new Sample(row.State == state.Name ? 1 : 0, row.Labels, state.Label)));
            text.AddCounter(
                $"haproxy_{owner}_http_responses_total",
                "HTTP responses by status class.",
                own.Where(row => row.Line.GetValue("hrsp_1xx").Length > 0)
                    .SelectMany(_ => Classes, (row, code) => new Sample(ParseNumber(row.Line[code.Column]), row.Labels, code.Label)));
        }

        var servers = byType["2"];
        return text
            .AddGauge(
                "haproxy_server_check_status",
                "1 for the result of the last health check; other results are omitted.",
                servers.Where(row => row.Line.GetValue("check_status").Length > 0)
                    .Select(row => new Sample(1, row.Labels, new LabelSet(("state", row.Line.GetValue("check_status"))))))
            .AddGauge(
                "haproxy_backend_agg_server_status",
                "Servers in this state.",
                servers.GroupBy(row => row.Line.GetValue("pxname")).SelectMany(backend => States.Select(state =>
                    new Sample(backend.Count(row => row.State == state.Name), new LabelSet(("proxy", backend.Key)), state.Label))));
    }

    public static void AddProcessMetrics(PrometheusText text, DataPlaneCounters counters)
    {
        foreach (var field in HaproxyProcess.ListFields(counters, node: "").Where(field => field.Metric is not null))
            AddMetric(text, $"haproxy_process_{field.Metric}", $"Field {field.Name} of show info.", [new Sample((long)field.Value)]);
        text.AddGauge("haproxy_process_build_info", "Always 1.", [new Sample(1, ("version", HaproxyProcess.Version))]);
    }

    private static IEnumerable<Sample> GetColumnSamples(LabeledLine[] rows, string column, double unit)
    {
        var index = HaproxyColumns.IndexOf(column);
        foreach (var row in rows)
        {
            if (row.Line[index] is { Length: > 0 } value)
                yield return new Sample(ParseNumber(value) * unit, row.Labels);
        }
    }

    private static void AddMetric(PrometheusText text, string name, string help, IEnumerable<Sample> samples) =>
        _ = name.EndsWith("_total", StringComparison.Ordinal) ? text.AddCounter(name, help, samples) : text.AddGauge(name, help, samples);

    private static string StateOf(Line line) => line.GetValue("status") switch
    {
        // An unchecked server counts as up. HAProxy reports a closed frontend as STOP.
        "OPEN" or "no check" => "UP",
        "STOP" => "DOWN",
        var status => status,
    };

    private static LabelSet LabelsOf(Line line) => line.GetValue("type") == "2"
        ? new LabelSet(("proxy", line.GetValue("pxname")), ("server", line.GetValue("svname")))
        : new LabelSet(("proxy", line.GetValue("pxname")));

    // Skips parsing for "0" as an optimization, because most counters of a large backend are 0.
    private static double ParseNumber(string value) => value == "0" ? 0 : double.Parse(value, CultureInfo.InvariantCulture);

    private sealed record LabeledLine(Line Line, LabelSet Labels, string State);
}
