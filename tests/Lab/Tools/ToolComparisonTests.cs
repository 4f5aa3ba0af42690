using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Tools;

/// <summary>Runs the programs that docs/migrate/tools.md marks as tested, as Debian ships them, against HAProxy and a node.</summary>
[Trait("Tier", "Release")]
public sealed class ToolComparisonTests
{
    private const string Sections = """
            log stdout format raw local0
            option httplog
            http-request auth if { path /private } !{ http_auth(staff) }
            default_backend app
        backend app
            option httpchk
            server web1 127.0.0.1:8081 check inter 200ms
            server web2 127.0.0.1:8082 check inter 200ms
        userlist staff
            user bob insecure-password right
        """;

    private static readonly string Tools = Path.GetFullPath("../tools", Programs.Folder);

    [Fact]
    public void Ansible_drains_disables_enables_and_weights_a_server()
    {
        Needs.Program("ansible", "ansible");
        using var twins = Start();

        foreach (var (task, share) in new[] { ("state=drain", 0), ("state=enabled weight=3", 30), ("state=disabled drain=true", 0) })
        {
            Assert.Equal($"{share}", twins.Compare(task, twin =>
            {
                AnsibleModule.Run(TwinProxies.Host, twin.SocketPath, $"host=web1 {task}");
                return $"{Enumerable.Range(0, 40).Count(_ => twin.Get(1).StartsWith("200 web1", StringComparison.Ordinal))}";
            }));
        }
    }

    [Fact]
    public void Monitoring_programs_report_the_same_in_three_states()
    {
        Assert.SkipUnless(Directory.Exists(Tools), $"needs {Tools}: ./ha test release unpacks the programs");
        Needs.Program("prometheus-haproxy-exporter", "prometheus-haproxy-exporter");
        using var twins = Start();
        foreach (var twin in new[] { twins.Haproxy, twins.Node })
        {
            StartProgram(
                $"{twin.Name}-exporter", "prometheus-haproxy-exporter", $"--haproxy.scrape-uri=unix:{twin.SocketPath}",
                $"--web.listen-address=127.0.0.1:{twin.Port + 200}");
            for (var i = 0; i < 4; i++)
                twin.Get(1);
            Poll.Until(() => Scrape(twin).Length > 0);
        }

        // Unlike the socket, the page has the counters of the last second.
        Poll.Until(() => RunCollectd(twins.Node).Contains("app 4", StringComparison.Ordinal));
        Assert.Contains("app 4", twins.Compare("collectd", RunCollectd));
        Assert.Contains("SET 'idle'", twins.Compare("Netdata, socket", twin => RunNetdata(twin, $"socket: '{twin.SocketPath}'")));
        Assert.Contains("SET 'idle'", twins.Compare("Netdata, page", twin => RunNetdata(twin, $"url: '{twin.StatsUrl};csv;norefresh'")));
        Assert.Contains("[s|2.6]", twins.Compare("version", twin => RunZabbix(twin, "", @"HAProxy version (\d+\.\d+)[^,]*,")));
        Assert.Contains("[s|0d 0h]", twins.Compare("uptime", twin => RunZabbix(twin, "", @"(\d+d \d+h)\d+m\d+s")));
        foreach (var state in new[] { "ready", "drain", "maint" })
        {
            twins.Compare(state, twin => twin.Send($"set server app/web1 state {state}"));
            var status = state == "ready" ? "UP" : state.ToUpperInvariant();
            Assert.Contains($"[s|{status}]", twins.Compare("Zabbix", twin => RunZabbix(twin, ";csv", "^app,web1,(?:[^,]*,){15}([^,]*)")));
            Assert.Contains("haproxy_up 1", twins.Compare($"the exporter in {state}", Scrape));
            Assert.Contains("act.value", twins.Compare($"Munin in {state}", RunMunin));
            Assert.Equal(state == "ready" ? "0 Active: 2/2" : "0 Active: 1/2", twins.Compare(
                $"check_haproxy in {state}", twin => RunNagios("check_haproxy", "-u", $"{twin.StatsUrl};csv", "-w", "60", "-c", "60")));
            Assert.Equal(state == "ready" ? "0 " : $"2 web1 is {status}", twins.Compare(
                $"check_haproxy_stats in {state}", twin => RunNagios("check_haproxy_stats", "-s", twin.SocketPath)));
        }
    }

    [Fact]
    public void Filter_of_the_manual_lets_fail2ban_find_only_failed_logins()
    {
        Assert.SkipUnless(Directory.Exists(Tools), $"needs {Tools}: ./ha test release unpacks the programs");
        using var twins = Start();
        var page = File.ReadAllText(Path.Combine(Programs.Root(AppContext.BaseDirectory), "docs/migrate/tools.md"));
        Directory.CreateDirectory(TwinProxies.PathOf("filter.d"));
        File.Copy($"{Tools}/etc/fail2ban/filter.d/common.conf", TwinProxies.PathOf("filter.d/common.conf"));
        var filter = TwinProxies.Write("filter.d/haactors.conf", page.Split("```ini\n")[1].Split("```")[0]);

        Assert.Equal("127.0.0.3 127.0.0.3", twins.Compare("fail2ban", twin =>
        {
            Assert.Equal("401", twin.Get(3, path: "/private"));
            Assert.StartsWith("200", twin.Get(2));
            var log = TwinProxies.PathOf(twin == twins.Node ? "access.log" : "haproxy.log");
            Poll.Until(() => ReadRequests(log).Count == 2);
            // Each line as a file has it, and as syslog writes it.
            var lines = ReadRequests(log).SelectMany(line => new[] { line, $"{DateTime.Now:s} lb1 haactors[12]: {line}" });
            var sample = TwinProxies.Write("sample.log", string.Join('\n', lines) + "\n");
            var found = Run("env", $"PYTHONPATH={Tools}/usr/lib/python3/dist-packages", $"{Tools}/usr/bin/fail2ban-regex", "-o", "ip",
                sample, filter);
            return found.Trim().Replace('\n', ' ');
        }));

        static List<string> ReadRequests(string log) => [.. File.ReadAllLines(log).Where(line => line.Contains("GET /"))];
    }

    private static TwinProxies Start()
    {
        var twins = new TwinProxies();
        try
        {
            Programs.Serve(TwinProxies.Host, "web1", "127.0.0.1:8081");
            Programs.Serve(TwinProxies.Host, "web2", "127.0.0.1:8082");
            twins.Start(Sections, $"ha.log.sessions.to = \"{TwinProxies.PathOf("access.log")}\"");
            Poll.Until(() => new[] { twins.Haproxy, twins.Node }.All(twin => twin.Send("show stat").Split(",L7OK,").Length == 3));
            return twins;
        }
        catch
        {
            twins.Dispose();
            throw;
        }
    }

    private static string Run(params string[] command)
    {
        var (_, output, error) = Programs.RunIn(TwinProxies.Host, ["env", "-u", "http_proxy", "-u", "HTTP_PROXY", .. command]);
        return output.Length > 0 ? output : error;
    }

    private static void StartProgram(string name, params string[] command)
    {
        string[] arguments = ["netns", "exec", LabNetwork.NamespaceOf(TwinProxies.Host), "env", "-u", "http_proxy", .. command];
        using var process = Shell.Start(TwinProxies.Write($"{name}.log", ""), "ip", arguments);
    }

    /// <summary>The sorted lines that match, apart from those about the statistics page, which is no frontend of a node.</summary>
    private static string Select(string output, string pattern) => string.Join(
        '\n', output.Split('\n').Where(line => !line.Contains("stats") && Regex.IsMatch(line, pattern)).Distinct().Order());

    private static string Scrape(Twin twin) => Select(
        Run("curl", "-s", $"http://127.0.0.1:{twin.Port + 200}/metrics"),
        "^haproxy_(up|(server|backend)_(up|weight|current_server|sessions_total|http_responses_total)|frontend_http_requests_total)[ {]");

    /// <summary>Returns the exit status, and what the plugin says about the servers.</summary>
    private static string RunNagios(string plugin, params string[] arguments)
    {
        string[] command = ["env", "-u", "http_proxy", $"{Tools}/usr/lib/nagios/plugins/{plugin}", .. arguments];
        var (status, output, _) = Programs.RunIn(TwinProxies.Host, command);

        // check_haproxy lists backends in a random order, and the node has another one for its statistics.
        return $"{status} {Regex.Match(output, @"(?<=app \()Active: \d+/\d+|web\d is \w+").Value}";
    }

    private static string RunZabbix(Twin twin, string suffix, string pattern) => Run(
        $"{Tools}/usr/sbin/zabbix_agentd", "-c", TwinProxies.Write("zabbix.conf", "Timeout=30\n"),
        "-t", $"web.page.regexp[\"{twin.StatsUrl}{suffix}\",,,\"{pattern}\",,\\1]").Split("] ")[^1].Trim();

    /// <summary>Times and byte counts differ, so only their presence is compared.</summary>
    private static string RunMunin(Twin twin)
    {
        var output = Run(
            "env", $"PERL5LIB={Tools}/usr/share/perl5", "MUNIN_CAP_MULTIGRAPH=1", $"MUNIN_PLUGSTATE={TwinProxies.PathOf("")}",
            $"url={twin.StatsUrl};csv;norefresh", $"{Tools}/usr/share/munin/plugins/haproxy_ng");
        var values = output.Split("multigraph ")
            .SelectMany(graph => graph.Split('\n').Skip(1), (graph, line) => $"{graph.Split('\n')[0]} {line}");
        return Select(Regex.Replace(string.Join('\n', values), @"(bin|bout|lastchg|downtime|scur)\.value \d+", "$1.value N"), @"\.value");
    }

    private static string RunNetdata(Twin twin, string source)
    {
        var folder = Directory.CreateDirectory(TwinProxies.PathOf("netdata/python.d")).Parent!.FullName;
        File.WriteAllText($"{folder}/python.d/haproxy.conf", $"local:\n  {source}\n  timeout: 30\n");
        StartProgram(
            "netdata", $"NETDATA_USER_CONFIG_DIR={folder}", $"NETDATA_STOCK_CONFIG_DIR={Tools}/usr/lib/netdata/conf.d",
            $"NETDATA_LIB_DIR={folder}", "sh", "-c",
            $"{Tools}/usr/lib/netdata/plugins.d/python.d.plugin haproxy nolock 1 | sed -u '/^BEGIN netdata/q'");
        var log = TwinProxies.PathOf("netdata.log");
        // The first chart of the plugin itself follows the first round of values.
        Poll.Until(() => File.ReadAllText(log).Contains("BEGIN netdata."), Poll.DefaultTimeout, () => File.ReadAllText(log));
        return Select(Regex.Replace(File.ReadAllText(log), @"(idle|bin_\w+|bout_\w+|time_app|scur_\w+)' = \d+", "$1'"), "^SET ");
    }

    /// <summary>Debian's collectd has no plugin for HAProxy, so its plugin curl reads the CSV.</summary>
    private static string RunCollectd(Twin twin)
    {
        // A new folder, so that each run returns its own first value.
        var data = TwinProxies.PathOf($"collectd-{Guid.NewGuid():N}");
        var config = TwinProxies.Write("collectd.conf", $$"""
            Hostname "lb"
            BaseDir "{{TwinProxies.PathOf("")}}"
            PluginDir "{{Tools}}/usr/lib/collectd"
            TypesDB "{{Tools}}/usr/share/collectd/types.db"
            Interval 1
            LoadPlugin curl
            LoadPlugin csv
            <Plugin csv>
              DataDir "{{data}}"
            </Plugin>
            <Plugin curl>
              <Page "haproxy">
                URL "{{twin.StatsUrl}};csv"
                Timeout 30000
                <Match>
                  Regex "^app,BACKEND,[^,]*,[^,]*,[^,]*,[^,]*,[^,]*,([0-9]+),"
                  DSType "GaugeLast"
                  Type "count"
                  Instance "app"
                </Match>
              </Page>
            </Plugin>

            """);
        StartProgram("collectd", $"{Tools}/usr/sbin/collectd", "-f", "-C", config);
        Poll.Until(() => ReadValue() is not null, Poll.DefaultTimeout, () => File.ReadAllText(TwinProxies.PathOf("collectd.log")));
        return $"app {ReadValue()}";

        string? ReadValue() => Directory.Exists(data)
            ? Directory.GetFiles(data, "count-app-*", SearchOption.AllDirectories).SelectMany(File.ReadLines)
                .ElementAtOrDefault(1)?.Split(',')[1]
            : null;
    }
}
