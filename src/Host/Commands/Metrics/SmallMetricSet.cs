namespace HaActors.Host.Commands.Metrics;

/// <summary>
/// Selects the series of <c>/metrics?set=small</c>. Of each backend and server, it keeps only the state and what the rules in
/// docs/monitoring/alerts.yml need.
/// </summary>
internal static class SmallMetricSet
{
    public static IEnumerable<PrometheusText.Sample> Select(string metric, IEnumerable<PrometheusText.Sample> samples) => metric switch
    {
        "haactors_backend_answers_total" => samples.Where(sample => sample.Labels.Text.EndsWith("code=\"5xx\""u8)),
        "haactors_backend_latency_seconds" =>
            samples.Where(sample => sample.Suffix != "_bucket" || sample.MoreLabels.Text.SequenceEqual("le=\"+Inf\""u8)),
        "haactors_backend_usable_servers" or "haactors_server_up" or "haactors_server_ready" or "haactors_server_standby"
            or "haactors_server_suspect" or "haactors_backend_queue_timeouts_total" => samples,
        _ when metric.Split('_') is ["haproxy", ..] or [_, "backend" or "server" or "counter", ..] => [],
        _ => samples,
    };
}
