using System.Diagnostics;
using System.Text.Json;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Runs Debian's HAProxy tools and Prometheus against a node.</summary>
public sealed class MonitoringTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    // docs/monitoring, located relative to the build output.
    private static readonly string Folder = Path.GetFullPath(Path.Combine(Programs.Folder, "..", "..", "docs", "monitoring"));

    private static string StatsSocket => Path.Combine(LabNetwork.StateFolder, "admin.sock");

    [Fact]
    public void Hatop_shows_the_servers_and_puts_one_into_maintenance()
    {
        RequireProgram("/usr/bin/hatop", "hatop");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode();

        Poll.Until(
            () => Curl($"http://127.0.0.1:{LabNode.PagesPort}/haproxy?stats;csv").Contains("L4OK", StringComparison.Ordinal),
            WaitTimeout,
            "the server has passed a check");

        // Keys sent too early are lost, so repeat them: go to the first screen, open the command line, enter the command.
        // HATop exits if a response takes more than a second, as the first one can on a busy machine, so it is restarted.
        // The keys wait for a file, so that the first screen is complete before they leave it.
        var screen = Path.Combine(LabNetwork.StateFolder, "hatop.screen");
        var mayType = Path.Combine(LabNetwork.StateFolder, $"hatop.{Guid.NewGuid():N}");
        File.WriteAllText(screen, "");
        using var hatop = Start(screen, "sh", "-c",
            $"while sleep 2; do test -e {mayType} || continue; "
            + "printf '\\0331'; sleep 1; printf 5; sleep 1; printf 'disable server app/s1\\r'; "
            + $"done | TERM=xterm script -qec 'stty rows 40 cols 130; until hatop -s {StatsSocket}; do sleep 1; done' /dev/null");
        foreach (var word in new[] { "HAProxy", "www", "app", "s1", "L4OK", "BACKEND" })
            Poll.Until(() => File.ReadAllText(screen).Contains(word, StringComparison.Ordinal), WaitTimeout, $"HATop shows {word}");

        File.WriteAllText(mayType, "");
        Poll.Until(
            () => node.ShowTable("lb").Any(row => row["server"] == "s1" && row["admin"] == "maint"),
            WaitTimeout,
            "HATop's order is carried out");
        hatop.Kill(entireProcessTree: true);
    }

    [Fact]
    public void Haproxy_exporter_reads_the_statistics_socket_and_the_page()
    {
        RequireProgram("/usr/bin/prometheus-haproxy-exporter", "prometheus-haproxy-exporter");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode();
        foreach (var (port, uri) in new[]
        {
            (9101, $"unix:{StatsSocket}"), (9102, $"http://127.0.0.1:{LabNode.PagesPort}/haproxy?stats;csv"),
        })
        {
            using var exporter = Start(
                Path.Combine(LabNetwork.StateFolder, $"exporter{port}.log"),
                "prometheus-haproxy-exporter",
                $"--haproxy.scrape-uri={uri}",
                $"--web.listen-address=127.0.0.1:{port}");
            Poll.Until(
                () => Curl($"http://127.0.0.1:{port}/metrics") is var page && page.Contains("\nhaproxy_up 1\n", StringComparison.Ordinal)
                    && page.Contains("\nhaproxy_server_up{backend=\"app\",server=\"s1\"} 1\n", StringComparison.Ordinal)
                    && page.Contains("\nhaproxy_exporter_csv_parse_failures_total 0\n", StringComparison.Ordinal),
                WaitTimeout,
                $"the exporter reads {uri}");
            exporter.Kill(entireProcessTree: true);
        }
    }

    [Fact]
    public void Every_dashboard_query_returns_data_from_Prometheus()
    {
        RequireProgram("/usr/bin/prometheus", "prometheus");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode();
        using var prometheus = StartPrometheus();

        var queries = Queries().ToList();
        Assert.True(queries.Count > 20, $"{queries.Count} queries");
        var missing = queries;
        Poll.Until(
            () =>
            {
                Curl($"http://{Address}/");
                missing = [.. missing.Where(query => !HasValue(query))];
                return missing.Count == 0;
            },
            WaitTimeout,
            $"a value for {string.Join('\n', missing)}");
        Assert.DoesNotContain("\"health\":\"err\"", Curl("http://127.0.0.1:9091/api/v1/rules"));
        prometheus.Kill(entireProcessTree: true);
    }

    [Fact]
    public void Alertmanager_silences_a_monitored_site_but_not_its_neighbour_without_a_monitor()
    {
        RequireProgram("/usr/bin/prometheus", "prometheus");
        RequireProgram("/usr/bin/prometheus-alertmanager", "prometheus-alertmanager");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode($$"""
            ha.sites {
              "alone.test:8090" { https = off, to = "{{Address}}:8082", monitor = "/" }
              "shared.test:8090" { https = off, to = "{{Address}}:8083", monitor = "/" }
              "plain.test:8090" { https = off, to = "{{Address}}:8083" }
            }
            """);
        var config = Path.Combine(LabNetwork.StateFolder, "alertmanager.yml");
        File.WriteAllText(config, "{ route: { receiver: nobody }, receivers: [{ name: nobody }] }");
        using var alertmanager = Start(
            Path.Combine(LabNetwork.StateFolder, "alertmanager.log"),
            "prometheus-alertmanager",
            $"--config.file={config}",
            $"--storage.path={LabNetwork.StateFolder}/alertmanager",
            "--cluster.listen-address=",
            "--web.listen-address=127.0.0.1:9093");
        using var prometheus = StartPrometheus("alerting: { alertmanagers: [{ static_configs: [{ targets: ['127.0.0.1:9093'] }] }] }");
        Poll.Until(() => ListNotifying().Count >= 3, WaitTimeout, "Alertmanager has the outages");

        foreach (var site in new[] { "alone.test", "shared.test" })
        {
            string[] silence = ["silence", "add", $"site={site}:8090", "--duration", "2h", "--comment", "planned work", "--author", "test"];
            Assert.Equal(0, Programs.RunIn(Host, ["amtool", "--alertmanager.url=http://127.0.0.1:9093", .. silence]).Status);
        }

        Assert.StartsWith("Clients of plain.test:8090, shared.test:8090 are affected", Assert.Single(ListNotifying()));
        prometheus.Kill(entireProcessTree: true);
        alertmanager.Kill(entireProcessTree: true);

        static List<string> ListNotifying()
        {
            var response = Curl("http://127.0.0.1:9093/api/v2/alerts?silenced=false&filter=alertname%3DHaActorsStatusBad");
            using var alerts = JsonDocument.Parse(response.Length > 0 ? response : "[]");
            return [.. alerts.RootElement.EnumerateArray().Select(alert => $"{alert.GetProperty("annotations").GetProperty("summary")}")];
        }
    }

    [Theory]
    [InlineData("alerts-test.yml")]
    [InlineData("alerts-day-test.yml")]
    public void Alert_rules_pass_their_promtool_tests(string file)
    {
        RequireProgram("/usr/bin/promtool", "prometheus");
        var (status, output, error) = Shell.Try("promtool", "test", "rules", Path.Combine(Folder, file));
        Assert.True(status == 0, output + error);
        Assert.Contains("SUCCESS", output);
    }

    [Fact]
    public void Metrics_are_served_by_DNS_name_and_pass_promtool_except_for_one_legacy_metric()
    {
        RequireProgram("/usr/bin/promtool", "prometheus");
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = StartNode();
        var scrape = $"curl -sf -H 'Host: lb.example' http://127.0.0.1:{LabNode.PagesPort}/metrics";
        // The frontends open before the pages have access to the node.
        Poll.Until(() => Programs.RunIn(Host, ["sh", "-c", scrape]).Status == 0, WaitTimeout, "the metrics are served");
        Assert.Contains("\nhaproxy_server_uweight{", Programs.RunIn(Host, ["sh", "-c", scrape]).Output);
        var check = $"{scrape} | promtool check metrics 2>&1; echo exit $?";
        Assert.Equal("exit 0", Programs.RunIn(Host, ["sh", "-c", check]).Output.Trim());
    }

    private static void RequireProgram(string program, string package) =>
        Assert.SkipUnless(File.Exists(program), $"needs {program}: Debian package {package}");

    private static Process StartPrometheus(string moreConfig = "")
    {
        var config = Path.Combine(LabNetwork.StateFolder, "prometheus.yml");
        File.WriteAllText(config, $$"""
            global: { scrape_interval: 1s, evaluation_interval: 1s }
            rule_files: ["{{Folder}}/alerts.yml"]
            scrape_configs: [{ job_name: haactors, static_configs: [{ targets: ["127.0.0.1:{{LabNode.PagesPort}}"] }] }]
            {{moreConfig}}
            """);
        return Start(
            Path.Combine(LabNetwork.StateFolder, "prometheus.log"),
            "prometheus",
            $"--config.file={config}",
            $"--storage.tsdb.path={LabNetwork.StateFolder}/tsdb",
            "--web.listen-address=127.0.0.1:9091");
    }

    private static LabNode StartNode(string moreConfig = "")
    {
        Programs.Serve(Host, "s1", $"{Address}:8081");
        var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              vips { web { id = 51, addresses = ["10.77.0.101/24"] } }
              frontends { www { bind = ["*:80"], mode = http, backend = app } }
              backends { app { check { inter = 200ms }, servers { s1.address = "{{Address}}:8081" } } }
              sites { "shop.test:8090" { https = off, to = "{{Address}}:8081" } }
              admin.haproxy-socket { bind = "{{StatsSocket}}", level = admin }
            }
            {{moreConfig}}

            """, node);
        Poll.Until(() => Curl($"http://{Address}/").Length > 0, WaitTimeout, "the node serves");
        return node;
    }

    private static Process Start(string log, params string[] command) =>
        Shell.Start(log, "ip", ["netns", "exec", LabNetwork.NamespaceOf(Host), .. command]);

    private static string Curl(params string[] request) =>
        Programs.RunIn(Host, ["curl", "-s", "-f", "-g", "--max-time", "10", .. request]).Output;

    /// <summary>Returns the panels' queries as Grafana would send them with all variables set to "All".</summary>
    private static IEnumerable<string> Queries()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Folder, "dashboard.json")));
        foreach (var panel in dashboard.RootElement.GetProperty("panels").EnumerateArray())
        {
            if (!panel.TryGetProperty("targets", out var targets))
                continue;
            foreach (var target in targets.EnumerateArray())
            {
                yield return target.GetProperty("expr").GetString()!
                    .Replace("$job", "haactors", StringComparison.Ordinal)
                    .Replace("$frontend", ".*", StringComparison.Ordinal)
                    .Replace("$backend", ".*", StringComparison.Ordinal)
                    .Replace("$__rate_interval", "1m", StringComparison.Ordinal)
                    .Replace("$__range", "1m", StringComparison.Ordinal);
            }
        }
    }

    private static bool HasValue(string query)
    {
        var answer = Curl("http://127.0.0.1:9091/api/v1/query", "--data-urlencode", $"query={query}");
        return answer.Contains("\"status\":\"success\"", StringComparison.Ordinal)
            && !answer.Contains("\"result\":[]", StringComparison.Ordinal);
    }
}
