using System.Diagnostics;
using System.Text.RegularExpressions;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Host.Commands.Metrics;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Tests.Commands;

public sealed partial class MetricsTests : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private static readonly ResourceUsage Usage = new()
    {
        MemoryBudget = 800,
        MemoryUsed = 700,
        MaxSockets = 60,
        Sockets = 50,
        Evictions = 4,
        RefusedStreams = 3,
        AcceptPauses = 2,
        InternalErrors = 1,
    };

    private static readonly ProcessUsage Workers = new() { CpuMilliseconds = 1500, ResidentBytes = 90, OwnBytes = 30 };

    private readonly ActorSystem _system = ActorSystem.Create("metrics-test");

    public void Dispose() => _system.Terminate().Wait(TestTimeout);

    /// <summary>Operators' alerts depend on these names and labels.</summary>
    [Fact]
    public async Task Every_status_table_is_exported_as_metrics()
    {
        var lines = (await RenderAsync()).Split('\n').Where(line => !line.StartsWith('#')).ToList();
        // The labels of this metric differ from build to build.
        Assert.Equal(1, lines.RemoveAll(line => line.StartsWith("haactors_build_info{version=", StringComparison.Ordinal)));
        Assert.Single(lines, line => line.StartsWith("haproxy_process_start_time_seconds ", StringComparison.Ordinal));
        lines.RemoveAll(line => line.StartsWith("haproxy_process_", StringComparison.Ordinal));
        Assert.Equal(3, lines.RemoveAll(NodeUsage().IsMatch));
        Assert.Equal(
            """
            haactors_status 2
            haactors_problem{kind="disk",level="warning",node="h1"} 1
            haactors_finding{cause="vip mail",kind="no-owner",level="bad"} 1
            haactors_finding{cause="node h2",kind="member",level="warning"} 1
            haactors_finding{cause="node h3",kind="member",level="warning"} 1
            haactors_finding{cause="disk h1",kind="disk",level="warning"} 1
            haactors_vip_owned{vip="mail",node=""} 0
            haactors_vip_owned{vip="web",node="h1"} 1
            haactors_vip_master{vip="mail"} 0
            haactors_vip_master{vip="web"} 1
            haactors_vip_gap_seconds_bucket{le="0.01"} 0
            haactors_vip_gap_seconds_bucket{le="0.03"} 1
            haactors_vip_gap_seconds_bucket{le="0.06"} 1
            haactors_vip_gap_seconds_bucket{le="0.1"} 1
            haactors_vip_gap_seconds_bucket{le="0.2"} 1
            haactors_vip_gap_seconds_bucket{le="0.5"} 1
            haactors_vip_gap_seconds_bucket{le="1"} 1
            haactors_vip_gap_seconds_bucket{le="3"} 1
            haactors_vip_gap_seconds_bucket{le="10"} 1
            haactors_vip_gap_seconds_bucket{le="+Inf"} 2
            haactors_vip_gap_seconds_sum 12.025
            haactors_vip_gap_seconds_count 2
            haactors_node_up{node="h1"} 1
            haactors_node_up{node="h2"} 0
            haactors_node_up{node="h3"} 0
            haactors_node_down_since_timestamp_seconds{node="h3"} 1767323045
            haactors_node_drained{node="h1"} 0
            haactors_node_drained{node="h2"} 1
            haactors_node_drained{node="h3"} 0
            haactors_node_unreachable{node="h1"} 2
            haactors_node_unreachable{node="h2"} 0
            haactors_node_unreachable{node="h3"} 0
            haactors_node_vips{node="h1"} 1
            haactors_node_vips{node="h2"} 0
            haactors_node_vips{node="h3"} 0
            haactors_node_sessions{node="h1"} 7
            haactors_node_sessions{node="h2"} 0
            haactors_node_sessions{node="h3"} 0
            haactors_node_received_bytes_total{node="h1"} 12345678901
            haactors_node_received_bytes_total{node="h2"} 0
            haactors_node_received_bytes_total{node="h3"} 5
            haactors_node_sent_bytes_total{node="h1"} 99
            haactors_node_sent_bytes_total{node="h2"} 0
            haactors_node_sent_bytes_total{node="h3"} 6
            haactors_node_late_wakeups_total{node="h1"} 4
            haactors_node_late_wakeups_total{node="h2"} 0
            haactors_node_late_wakeups_total{node="h3"} 0
            haactors_server_up{backend="app",server="s1"} 1
            haactors_server_up{backend="app",server="s2"} 1
            haactors_server_up{backend="app",server="s3"} 0
            haactors_server_ready{backend="app",server="s1"} 1
            haactors_server_ready{backend="app",server="s2"} 0
            haactors_server_ready{backend="app",server="s3"} 1
            haactors_server_standby{backend="app",server="s1"} 0
            haactors_server_standby{backend="app",server="s2"} 0
            haactors_server_standby{backend="app",server="s3"} 0
            haactors_server_sessions{backend="app",server="s1"} 3
            haactors_server_sessions{backend="app",server="s2"} 0
            haactors_server_sessions{backend="app",server="s3"} 0
            haactors_server_sessions_total{backend="app",server="s1"} 30
            haactors_server_sessions_total{backend="app",server="s2"} 0
            haactors_server_sessions_total{backend="app",server="s3"} 0
            haactors_server_suspect{backend="app",server="s1",fault="slow"} 1
            haactors_server_suspicions_total{backend="app",server="s1"} 2
            haactors_server_suspicions_total{backend="app",server="s2"} 0
            haactors_server_suspicions_total{backend="app",server="s3"} 0
            haactors_server_saved_requests_total{backend="app",server="s1"} 7
            haactors_server_saved_requests_total{backend="app",server="s2"} 0
            haactors_server_saved_requests_total{backend="app",server="s3"} 0
            haactors_track_failed{track="uplink"} 0
            haactors_track_failed{track="disk"} 1
            haactors_certificate_end_timestamp_seconds{key="ha.frontends.www.tls.certificates",file="/etc/www.pem"} 1767323045
            haactors_certificate_warning_timestamp_seconds{key="ha.frontends.www.tls.certificates",file="/etc/www.pem"} 1767225600
            haactors_certificate_renewal_timestamp_seconds{key="ha.frontends.www.tls.acme",file="acme:a.test"} 1767225601
            haactors_certificate_renewal_failures{key="ha.frontends.www.tls.acme",file="acme:a.test"} 2
            haactors_occurrences_total{area="log",kind="lost",reason="a \"b\\c\nd"} 3
            haactors_limit_refused_total{frontend="www",limit="crowd"} 5
            haactors_frontend_up{frontend="www",node="h1"} 1
            haactors_frontend_sessions{frontend="www",node="h1"} 2
            haactors_frontend_sessions_total{frontend="www",node="h1"} 9
            haactors_frontend_requests_total{frontend="www",node="h1"} 12
            haactors_frontend_answers_total{frontend="www",node="h1",code="1xx"} 0
            haactors_frontend_answers_total{frontend="www",node="h1",code="2xx"} 11
            haactors_frontend_answers_total{frontend="www",node="h1",code="3xx"} 0
            haactors_frontend_answers_total{frontend="www",node="h1",code="4xx"} 0
            haactors_frontend_answers_total{frontend="www",node="h1",code="5xx"} 1
            haactors_frontend_answers_total{frontend="www",node="h1",code="other"} 0
            haactors_frontend_received_bytes_total{frontend="www",node="h1"} 100
            haactors_frontend_sent_bytes_total{frontend="www",node="h1"} 200
            haactors_frontend_denied_total{frontend="www",node="h1"} 0
            haactors_frontend_bad_requests_total{frontend="www",node="h1"} 0
            haactors_proxy_counters_age_seconds 0
            haactors_proxy_memory_budget_bytes 800
            haactors_proxy_memory_used_bytes 700
            haactors_proxy_max_sockets 60
            haactors_proxy_sockets 50
            haactors_proxy_evictions_total 4
            haactors_proxy_refused_streams_total 3
            haactors_proxy_accept_pauses_total 2
            haactors_proxy_internal_errors_total 1
            haactors_process_cpu_seconds_total{process="worker"} 1.5
            haactors_process_resident_memory_bytes{process="worker"} 90
            haactors_process_own_memory_bytes{process="worker"} 30

            """,
            string.Join('\n', lines));
    }

    [Fact]
    public void Small_set_keeps_the_server_errors_and_the_mean_latency_of_a_backend()
    {
        var row = new AdminMessages.TrafficRow(TrafficType.Backend, "app", "app", "h1", FrontendState.None, 2, 1, 0, 5, 9, 100, 200)
        {
            Answers5xx = 1,
            Latencies = "4 5",
            LatencyTotal = 7,
        };

        var text = TrafficMetrics.AddMetrics(new PrometheusText { IsSmall = true }, [row]).ToString();

        Assert.Equal(
            """
            haactors_backend_answers_total{backend="app",node="h1",code="5xx"} 1
            haactors_backend_latency_seconds_bucket{backend="app",node="h1",le="+Inf"} 9
            haactors_backend_latency_seconds_sum{backend="app",node="h1"} 0.007
            haactors_backend_latency_seconds_count{backend="app",node="h1"} 9
            """.Split('\n'),
            text.TrimEnd().Split('\n').Where(line => !line.StartsWith('#')));
    }

    [Fact]
    public async Task Frontend_on_a_node_that_is_down_exports_its_counters_but_no_frontend_up_metric()
    {
        var text = await RenderAsync(trafficNode: "h3");
        Assert.Contains("haactors_frontend_requests_total{frontend=\"www\",node=\"h3\"} 12", text, StringComparison.Ordinal);
        Assert.DoesNotContain("haactors_frontend_up{", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_metric_begins_with_HELP_and_TYPE()
    {
        var text = await RenderAsync();
        var names = Sample().Matches(text).Select(match => match.Groups[1].Value).Distinct().ToArray();
        Assert.All(names, name => Assert.Matches(
            $"(?m)^# HELP {name} [^\n]+\n# TYPE {name} "
            + $"{(name.EndsWith("_total", StringComparison.Ordinal) ? "counter"
                : name.EndsWith("gap_seconds", StringComparison.Ordinal) ? "histogram" : "gauge")}\n{name}", text));
        Assert.Equal(names.Length, text.Split("# TYPE").Length - 1);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Every_metric_passes_promtool_check()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/promtool"), "needs promtool: Debian package prometheus");
        var start =
            new ProcessStartInfo("/usr/bin/promtool", "check metrics") { RedirectStandardInput = true, RedirectStandardError = true };
        using var promtool = Process.Start(start)!;
        await promtool.StandardInput.WriteAsync(await RenderAsync());
        promtool.StandardInput.Close();
        Assert.Equal("", await promtool.StandardError.ReadToEndAsync());
        await promtool.WaitForExitAsync();
        Assert.Equal(0, promtool.ExitCode);
    }

    [Fact]
    public async Task Metrics_command_shows_the_same_samples_as_text_and_as_json()
    {
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian("h1"))), TestTimeout, TestReloader.Create());

        Assert.Equal(
            NodeUsage().Replace((await RenderAsync()).TrimEnd(), ""),
            NodeUsage().Replace((await console.ShowAsync("metrics", "table")).Text, ""));
        Assert.Contains("""{"series":"haactors_vip_gap_seconds_sum","value":12.025}""", (await console.ShowAsync("metrics", "json")).Text);
    }

    [Fact]
    public void Cache_metrics_exist_only_for_backends_with_a_cache()
    {
        var text = new PrometheusText();
        var cache = new CacheCounters
        {
            Hits = 1,
            Stale = 2,
            Revalidated = 3,
            Misses = 4,
            Bypassed = 5,
            NotStored = [0, 6],
            Evictions = 7,
            StoredObjects = 8,
            StoredBytes = 9,
            MaxBytes = 10,
        };

        var counters = new DataPlaneCounters([], [new BackendCounters("app", 0) { Cache = cache }, new BackendCounters("other", 0)]);
        CacheMetrics.AddMetrics(text, counters.Backends);
        DeclaredMetrics.AddMetrics(text, counters);

        Assert.Equal(
            """
            haactors_cache_requests_total{backend="app",result="hit"} 1
            haactors_cache_requests_total{backend="app",result="stale"} 2
            haactors_cache_requests_total{backend="app",result="revalidated"} 3
            haactors_cache_requests_total{backend="app",result="miss"} 4
            haactors_cache_requests_total{backend="app",result="bypass"} 5
            haactors_cache_not_stored_total{backend="app",reason="method"} 6
            haactors_cache_evictions_total{backend="app"} 7
            haactors_cache_objects{backend="app"} 8
            haactors_cache_used_bytes{backend="app"} 9
            haactors_cache_max_bytes{backend="app"} 10
            """.Split('\n'),
            text.ToString().TrimEnd().Split('\n').Where(line => line.StartsWith("haactors_cache_", StringComparison.Ordinal)));
    }

    private async Task<string> RenderAsync(string trafficNode = "h1")
    {
        var console = new NodeConsole(_system.ActorOf(Props.Create(() => new Guardian(trafficNode))), TestTimeout, TestReloader.Create());
        var text = new PrometheusText();
        var result = await console.CollectMetricsAsync(text);
        Assert.True(result.Ok, result.Text);
        return text.ToString();
    }

    // These values are those of the test's process. None is 0.
    [GeneratedRegex("""{process="node"} [0.]*[1-9].*|^haproxy_process_uptime_seconds .*""", RegexOptions.Multiline)]
    private static partial Regex NodeUsage();

    [GeneratedRegex(@"^([a-z_]+?)(?:_bucket|_sum|_count)?[{ ]", RegexOptions.Multiline)]
    private static partial Regex Sample();

    private sealed class Guardian : ReceiveActor
    {
        public Guardian(string trafficNode)
        {
            Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable(
            [
                new("mail", "10.77.0.102/24", "", "backup", 200, "h2 h1", "", ""),
                new("web", "10.77.0.101/24", "h1", "master", 254, "h1 h2", "", "priority"),
            ])
            {
                Gaps = FailoverGapHistogram.None.With(0.025).With(12),
            }));
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])));
            Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable(
            [
                new(ProblemKind.Disk, ProblemSeverity.Warning, "/var", "") { Nodes = ["h1"] },
                new(ProblemKind.Disk, ProblemSeverity.Warning, "/srv", "") { Nodes = ["h1"] },
            ])));
            Receive<AdminMessages.GetNodes>(_ => Sender.Tell(new AdminMessages.NodeTable(
            [
                new("h1", "", NodeStatus.Up, 100, 1, false, 7, 12345678901, 99, 1, 1, 0.5, "h2 h3") { LateWakeUps = 4 },
                new("h2", "", NodeStatus.Unreachable, 100, 0, true, 0, 0, 0, 1, 1, null, ""),
                new("h3", "", NodeStatus.Down, 100, 0, false, 0, 5, 6, 1, 1, null, "") { DownSince = "2026-01-02T03:04:05.000Z" },
            ])));
            Receive<AdminMessages.GetServers>(_ => Sender.Tell(new AdminMessages.ServerTable(
            [
                new("app", "s1", "", "up", "ready", "", 100, 3, 30) { Suspect = "slow", Suspicions = 2, Saved = 7 },
                new("app", "s2", "", "going-down", "maint", "", 100, 0, 0),
                new("app", "s3", "", "down", "ready", "", 100, 0, 0),
            ])));
            Receive<AdminMessages.GetTraffic>(_ => Sender.Tell(new AdminMessages.TrafficTable(
            [
                new(TrafficType.Frontend, "", "www", trafficNode, FrontendState.Open, 2, 1, 0, 5, 9, 100, 200)
                {
                    Requests = 12,
                    Answers2xx = 11,
                    Answers5xx = 1,
                },
            ])));
            Receive<AdminMessages.GetTrafficCsv>(
                _ => Sender.Tell(new AdminMessages.TrafficCsv([], new DataPlaneCounters([], []) { Resources = Usage, Process = Workers })));
            Receive<AdminMessages.GetTracks>(_ => Sender.Tell(new AdminMessages.TrackTable(
                [
                    new("uplink", "interface", "eth1", "passed", 0, "", "web", ""),
                    new("disk", "script", "", "priority -20", -20, "", "web", ""),
                ])));
            Receive<IncidentMessages.GetHistory>(_ => Sender.Tell(new IncidentMessages.History([], 0)));
            Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(new AdminMessages.CertificateTable(
            [
                new("www", "ha.frontends.www.tls.certificates", "/etc/www.pem", "2026-01-02T03:04:05.000Z") { Warns = "2026-01-01T00:00Z" },
                new("www", "ha.frontends.www.tls.acme", "acme:a.test", "") { Renews = "2026-01-01T00:00:01Z", Failures = 2 },
            ])));
            Receive<ClientMessages.GetLimits>(_ =>
                Sender.Tell(new ClientMessages.LimitTable([new("www", "crowd", "src conn-rate 20/10s", "ban 10m", 5)])));
            Receive<AdminMessages.GetCounters>(_ => Sender.Tell(new AdminMessages.CounterTable([new("log", "lost", "a \"b\\c\nd", 3)])));
        }
    }
}
