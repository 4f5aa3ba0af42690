using HaActors.Bench.Health;

namespace HaActors.Bench.Servers;

/// <summary>
/// A proxy and its configuration. Tuned means: least connections, frequent and passive checks, retries of GETs, 0.3 s to connect and 2 s to
/// respond. HaActors has a site's defaults.
/// </summary>
/// <param name="CreateCommand">Writes the configuration into a folder, and returns the command line.</param>
internal sealed record FaultContender(string Name, Func<IReadOnlyList<FaultSite>, string, string[]> CreateCommand)
{
    public const string Ours = "HaActors", TunedHaproxy = "HAProxy tuned", TunedNginx = "nginx tuned";

    public static FaultContender[] ListAll(string programs) =>
    [
        new(Ours, (sites, folder) => Node(sites, folder, programs)),
        new("HAProxy", (sites, folder) => Haproxy(sites, folder, isTuned: false)),
        new(TunedHaproxy, (sites, folder) => Haproxy(sites, folder, isTuned: true)),
        new("nginx", (sites, folder) => Nginx(sites, folder, isTuned: false)),
        new(TunedNginx, (sites, folder) => Nginx(sites, folder, isTuned: true)),
    ];

    private static string[] Node(IReadOnlyList<FaultSite> sites, string folder, string programs)
    {
        List<string> lines =
        [
            $"ha.node {{ name = bench, interface = lo, address = {LoopbackNamespace.Address} }}",
            $"ha.admin.pbm.socket = \"{Path.Combine(folder, "pbm")}\"",
            "ha.site-defaults.https = off",
        ];
        foreach (var site in sites)
        {
            var servers = string.Join(", ", site.Servers.Select(server => $"\"{server.Endpoint}\""));
            var health = site.Fault.HasHealthUrl ? ", health = \"/health\"" : "";
            var sticky = site.Fault.IsSticky ? ", sticky = on" : "";
            lines.Add($"ha.sites.\"{site.Host}\" {{ to = [{servers}]{health}{sticky} }}");
        }

        return ["env", $"STATE_DIRECTORY={folder}", Path.Combine(programs, "haactors"), "node", "--config", Write(folder, lines)];
    }

    private static string[] Haproxy(IReadOnlyList<FaultSite> sites, string folder, bool isTuned)
    {
        List<string> lines =
        [
            "global", "maxconn 4000",
            "defaults", "mode http", "timeout client 50s", $"timeout connect {(isTuned ? "300ms" : "5s")}",
            $"timeout server {(isTuned ? "2s" : "50s")}",
            "frontend sites", "bind :80", "use_backend %[req.hdr(host)]",
        ];
        foreach (var site in sites)
        {
            lines.Add($"backend {site.Host}");
            if (isTuned || site.Fault.HasHealthUrl)
                lines.Add("option httpchk GET /health");
            if (isTuned)
                lines.AddRange(TuneHaproxy(isAlone: site.Servers.Length == 1));
            if (site.Fault.IsSticky)
                lines.Add("cookie server insert indirect");
            lines.AddRange(site.Servers.Select((server, index) => $"server s{index} {server.Endpoint} check cookie s{index}"));
        }

        return ["haproxy", "-db", "-f", Write(folder, lines)];
    }

    private static string[] TuneHaproxy(bool isAlone) =>
    [
        "balance leastconn", "option redispatch 1", "retry-on all-retryable-errors", "http-request disable-l7-retry if METH_POST",
        isAlone ? "retries 30" : "retries 2",
        isAlone ? "default-server fall 10 rise 1" : "default-server inter 500ms fall 2 observe layer7 error-limit 3 on-error mark-down",
    ];

    private static string[] Nginx(IReadOnlyList<FaultSite> sites, string folder, bool isTuned)
    {
        // One process, so that stopping it leaves no worker behind.
        List<string> lines =
            ["daemon off; master_process off; pid nginx.pid;", "events { worker_connections 4000; }", "http { access_log off;"];
        if (isTuned)
        {
            lines.Add("proxy_http_version 1.1; proxy_set_header Connection \"\"; proxy_connect_timeout 300ms; proxy_read_timeout 2s;");
            lines.Add("proxy_next_upstream error timeout http_500 http_502 http_503;");
        }

        foreach (var site in sites)
        {
            var passiveCheck = isTuned ? " max_fails=3 fail_timeout=3s" : "";
            var servers = string.Concat(site.Servers.Select(server => $"server {server.Endpoint}{passiveCheck}; "));
            var balance = isTuned ? "least_conn;" : "";
            if (site.Fault.IsSticky)
                balance = "hash $http_x_user;";
            lines.Add($"upstream {site.Host} {{ {balance} {servers} {(isTuned ? "keepalive 16;" : "")} }}");
            lines.Add($"server {{ listen 80; server_name {site.Host}; location / {{ proxy_pass http://{site.Host}; }} }}");
        }

        return ["nginx", "-p", folder, "-e", "stderr", "-c", Write(folder, [.. lines, "}"])];
    }

    private static string Write(string folder, List<string> lines)
    {
        var file = Path.Combine(folder, "proxy.conf");
        File.WriteAllLines(file, lines);
        return file;
    }
}
