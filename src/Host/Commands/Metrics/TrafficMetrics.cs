using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Model;
using Distribution = HaActors.Host.Commands.Metrics.PrometheusText.Distribution;
using Row = HaActors.Actors.Messages.AdminMessages.TrafficRow;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>
/// Exports frontend and backend traffic of every node. Per-server metrics are exported only by <see cref="HaproxyMetrics"/>, because there
/// may be thousands.
/// </summary>
internal static class TrafficMetrics
{
    // Bounds of the proxy's latency buckets, in seconds.
    private static readonly ImmutableArray<double> Bounds = [.. Enumerable.Range(0, 15).Select(power => (1 << power) / 1000.0)];

    public static PrometheusText AddMetrics(PrometheusText text, ImmutableArray<Row> rows)
    {
        var frontends = Of(TrafficType.Frontend);
        var backends = Of(TrafficType.Backend);
        return text
            .AddGauge(
                "haactors_frontend_up",
                "1 if the frontend is listening on the node.",
                SamplesOf(frontends.FindAll(row => row.State != FrontendState.None), row => row.State == FrontendState.Open ? 1 : 0))
            .AddGauge("haactors_frontend_sessions", "Open client connections.", SamplesOf(frontends, row => row.Sessions))
            .AddCounter("haactors_frontend_sessions_total", "Total client connections.", SamplesOf(frontends, row => row.Total))
            .AddCounter("haactors_frontend_requests_total", "Total requests, in mode http.", SamplesOf(frontends, row => row.Requests))
            .AddCounter("haactors_frontend_answers_total", "HTTP responses by status class.", frontends.SelectMany(ResponseSamples))
            .AddCounter("haactors_frontend_received_bytes_total", "Bytes from clients.", SamplesOf(frontends, row => row.BytesIn))
            .AddCounter("haactors_frontend_sent_bytes_total", "Bytes to clients.", SamplesOf(frontends, row => row.BytesOut))
            .AddCounter("haactors_frontend_denied_total", "Requests that a rule denied.", SamplesOf(frontends, row => row.Denied))
            .AddCounter(
                "haactors_frontend_bad_requests_total", "Invalid requests from clients.", SamplesOf(frontends, row => row.BadRequests))
            .AddGauge("haactors_backend_queue", "Sessions that wait for a server.", SamplesOf(backends, row => row.Waiting))
            .AddCounter("haactors_backend_answers_total", "HTTP responses by status class.", backends.SelectMany(ResponseSamples))
            .AddCounter(
                "haactors_backend_connect_errors_total",
                "Failed server connections, and sessions for which no server was available.",
                SamplesOf(backends, row => row.ConnectErrors))
            .AddCounter("haactors_backend_bad_answers_total", "Truncated or invalid responses.", SamplesOf(backends, row => row.BadAnswers))
            .AddCounter("haactors_backend_retries_total", "Connection retries.", SamplesOf(backends, row => row.Retries))
            .AddCounter(
                "haactors_backend_redispatches_total", "Sessions redispatched to another server.",
                SamplesOf(backends, row => row.Redispatches))
            .AddHistogram("haactors_backend_latency_seconds", "Time from the request to the server's response; in mode tcp, from accepting "
                + "the client to connecting to the server.", backends.Select(
                row => new Distribution(Bounds, ParseBucketCounts(row.Latencies), row.LatencyTotal / 1000.0, Labels(row))));

        List<Row> Of(TrafficType type) => [.. rows.Where(row => row.Type == type)];
    }

    private static IEnumerable<Sample> SamplesOf(List<Row> rows, Func<Row, double> value) =>
        rows.Select(row => new Sample(value(row), Labels(row)));

    private static IEnumerable<Sample> ResponseSamples(Row row)
    {
        (string Class, long Count)[] responses =
        [
            ("1xx", row.Answers1xx), ("2xx", row.Answers2xx), ("3xx", row.Answers3xx), ("4xx", row.Answers4xx), ("5xx", row.Answers5xx),
            ("other", row.AnswersOther),
        ];
        return responses.Select(response => new Sample(response.Count, [.. Labels(row), ("code", response.Class)]));
    }

    private static (string Name, string Value)[] Labels(Row row) => [(Words.Of(row.Type), row.Name), ("node", row.Node)];

    private static long[] ParseBucketCounts(string latencies) =>
        [.. latencies.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(count => long.Parse(count, CultureInfo.InvariantCulture))];
}
