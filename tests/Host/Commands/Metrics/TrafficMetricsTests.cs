using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands.Metrics;
using HaActors.Net.Health;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Commands.Metrics;

public sealed class TrafficMetricsTests
{
    [Fact]
    public void Backend_latency_is_exported_as_a_histogram_in_seconds()
    {
        AdminMessages.TrafficRow row =
            new(TrafficType.Backend, "app", "app", "h1", FrontendState.None, 0, 0, 4, 0, 0, 0, 0)
            {
                Latencies = "5 0 2",
                LatencyTotal = 1234,
                Retries = 3,
            };

        var lines = TrafficMetrics.AddMetrics(new PrometheusText(), [row]).ToString().Split('\n');

        Assert.Contains("""haactors_backend_queue{backend="app",node="h1"} 4""", lines);
        Assert.Contains("""haactors_backend_retries_total{backend="app",node="h1"} 3""", lines);
        Assert.Equal(
            ["0.001 5", "0.002 5", "0.004 7", "0.008 7"],
            lines.Where(line => line.Contains("_bucket{", StringComparison.Ordinal))
                .Take(4)
                .Select(line => line.Split("le=\"")[1].Replace("\"}", "", StringComparison.Ordinal)));
        Assert.Contains("""haactors_backend_latency_seconds_bucket{backend="app",node="h1",le="16.384"} 7""", lines);
        Assert.Contains("""haactors_backend_latency_seconds_bucket{backend="app",node="h1",le="+Inf"} 7""", lines);
        Assert.Contains("""haactors_backend_latency_seconds_sum{backend="app",node="h1"} 1.234""", lines);
        Assert.Contains("""haactors_backend_latency_seconds_count{backend="app",node="h1"} 7""", lines);
    }

    /// <summary>Names, labels and units match /metrics of Debian's HAProxy 2.6.</summary>
    [Theory]
    [InlineData("""haproxy_frontend_current_sessions{proxy="www"} 2""")]
    [InlineData("""haproxy_frontend_http_responses_total{proxy="www",code="2xx"} 6""")]
    [InlineData("""haproxy_frontend_status{proxy="www",state="UP"} 1""")]
    [InlineData("""haproxy_backend_active_servers{proxy="app"} 1""")]
    [InlineData("""haproxy_backend_status{proxy="app",state="DOWN"} 0""")]
    [InlineData("""haproxy_backend_agg_server_status{proxy="app",state="DOWN"} 1""")]
    [InlineData("""haproxy_server_sessions_total{proxy="app",server="s1"} 8""")]
    [InlineData("""haproxy_server_status{proxy="app",server="s2",state="DOWN"} 1""")]
    [InlineData("""haproxy_server_check_status{proxy="app",server="s2",state="L4CON"} 1""")]
    [InlineData("""haproxy_server_check_duration_seconds{proxy="app",server="s2"} 0.25""")]
    [InlineData("""haproxy_server_retry_warnings_total{proxy="app",server="s1"} 4""")]
    [InlineData("""haproxy_frontend_denied_connections_total{proxy="www"} 3""")]
    [InlineData("""haproxy_backend_limit_sessions{proxy="app"} 500""")]
    [InlineData("haproxy_process_current_connections 2")]
    [InlineData("haproxy_process_idle_time_percent 70")]
    public void Haproxy_metric_names_are_exported(string line)
    {
        var settings = TestConfig.ReadValid($$"""
            {{TestConfig.Node}}
            ha.frontends.www { bind = "*:80", mode = http, backend = app, maxconn = 500 }
            ha.backends.app { check { type = tcp }, servers { s1 { address = "10.77.0.12:8080" }, s2 { address = "10.77.0.13:8080" } } }
            """).Services;
        var counters = new DataPlaneCounters(
            [new FrontendCounters("www", 2, 9, 0, 100, 200) { IsOpen = true, Answers = [0, 6, 0, 1, 1, 0], DeniedConnections = 3 }],
            [new BackendCounters("app", 0) { Servers = [new ServerCounters("app", "s1", 2, 8, 1, 90, 190) { Retries = 4 }] }]);
        var table = new HealthMessages.BackendChanged("app", false,
        [
            new("s1", "", 100, HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), default),
            new("s2", "", 100, HealthState.Down, new ProbeResult(ProbeCode.L4CON, "", TimeSpan.FromMilliseconds(250)), default),
        ]);

        var lines = HaproxyLines.Build(
            settings, counters, new Dictionary<string, HealthMessages.BackendChanged> { ["app"] = table }, TimeProvider.System);

        var text = HaproxyMetrics.AddMetrics(new PrometheusText(), lines);
        HaproxyMetrics.AddProcessMetrics(text, counters with { BusyPercent = 30 });
        Assert.Contains(line, text.ToString().Split('\n'));
    }
}
