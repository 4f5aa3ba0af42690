using HaActors.Lab.Network;

namespace HaActors.Bench.Visitors;

/// <summary>One origin behind each proxy, all with their defaults, and a slow link to the visitor's host. They end with the lab.</summary>
internal static class ShopSite
{
    public const string Name = "shop.test", Address = "10.78.0.1", VisitorHost = "visitor";
    public const int Megabits = 10, RoundTripMilliseconds = 60;
    public const int NodePort = 443, NginxPort = 444, HaproxyPort = 445, CaddyPort = 446;

    private const string ProxyHost = "proxy", NodeAddress = "10.77.0.11", VisitorAddress = "10.78.0.2", Origin = "127.0.0.1:8080";

    public static string Certificate => PathOf("shop.pem");

    /// <summary>The origin appends the query of each report to this file.</summary>
    public static string Reports => PathOf("reports");

    public static string PathOf(string file) => Path.Combine(LabNetwork.StateFolder, file);

    public static void CreateNetwork() =>
        LabNetwork.Create(new Dictionary<string, string> { [VisitorHost] = "10.77.0.1/24", [ProxyHost] = $"{NodeAddress}/24" });

    /// <param name="compresses">True to let HaActors and nginx cache and compress.</param>
    public static void Start(string programs, bool compresses)
    {
        ShopPages.WriteTo(PathOf("www"));
        Shell.Run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", $"/CN={Name}",
            "-addext", $"subjectAltName=DNS:{Name}", "-keyout", Certificate, "-out", Certificate);
        StartLink();
        StartPeers(compresses);
        StartProgram("wordpress", WordPress.Command);
        using var cluster = new LabCluster([new LabNode(ProxyHost, NodeAddress, programs)]);
        var options = compresses ? "compress = on, cache { }" : "http3 = on";
        cluster.Start($$"""ha.sites."{{Name}}" { to = "{{Origin}}", certificate = "{{Certificate}}", {{options}} }""");
        foreach (var port in new[] { NodePort, NginxPort, HaproxyPort, CaddyPort })
        {
            Run(VisitorHost, "curl", "-fksS", "--noproxy", "*", "--retry", "200", "--retry-delay", "1", "--retry-all-errors",
                "--resolve", $"{Name}:{port}:{Address}", $"https://{Name}:{port}/{WordPress.Post}");
        }
    }

    /// <summary>Sets the sysctl in the proxies' network namespace, or restores its default.</summary>
    public static void LimitUnsent(bool isOn) => Run(ProxyHost, "sysctl", $"net.ipv4.tcp_notsent_lowat={(isOn ? 16384 : uint.MaxValue)}");

    private static void StartLink()
    {
        // The lab's folder may not allow programs.
        var program = Path.Combine(AppContext.BaseDirectory, "slow-link");
        Shell.Run("cc", "-O2", "-o", program, Path.Combine(ShopPages.SourceFolder, "slow-link.c"));
        var host = LabNetwork.NamespaceOf(ProxyHost);
        var link = Tools.Start("ip", "netns", "exec", host, program, $"{Megabits}", $"{RoundTripMilliseconds}");
        if (link.StandardOutput.ReadLine() is null)
            throw new BenchException(link.StandardError.ReadToEnd().Trim());
        Run(ProxyHost, "ip", "link", "set", "slow1", "netns", LabNetwork.NamespaceOf(VisitorHost));
        ConfigureEnd(ProxyHost, "slow0", Address, VisitorAddress);
        ConfigureEnd(VisitorHost, "slow1", VisitorAddress, Address);
    }

    private static void ConfigureEnd(string host, string device, string address, string peer)
    {
        Run(host, "ip", "address", "add", address, "dev", device);
        Run(host, "ip", "link", "set", device, "up");
        Run(host, "ip", "route", "add", peer, "dev", device, "congctl", "cubic");
        // Otherwise a visit would start with what the kernel has learned from the previous one.
        Run(host, "sysctl", "net.ipv4.tcp_no_metrics_save=1");
    }

    private static void StartPeers(bool compresses)
    {
        // With no-transform, every proxy sends the same bytes.
        StartNginx("origin", $$"""
            include /etc/nginx/mime.types;
            fastcgi_cache_path {{PathOf("pages")}} keys_zone=pages:1m use_temp_path=off;
            log_format query $args;
            server {
                listen {{Origin}}; root {{PathOf("www")}}; add_header Cache-Control {{(compresses ? "max-age=3600" : "no-transform")}};
                location = /report { access_log {{Reports}} query; return 204; }
                {{WordPress.Locations}}
            }
            """);
        var compression = $"proxy_cache_path {PathOf("cache")} keys_zone=cache:1m; proxy_cache cache; "
            + "gzip on; gzip_types text/css text/javascript application/javascript;";
        StartNginx("nginx", $$"""
            {{(compresses ? compression : "")}}
            server {
                listen {{NginxPort}} ssl http2; ssl_protocols TLSv1.3; ssl_certificate {{Certificate}}; ssl_certificate_key {{Certificate}};
                location / { proxy_pass http://{{Origin}}; }
            }
            """);
        StartPeer("haproxy", ["haproxy", "-f"], $"""
            global
                maxconn 1000
            listen shop
                mode http
                bind :{HaproxyPort} ssl crt {Certificate} alpn h2
                server origin {Origin}
            """);
        StartPeer("caddy", ["env", $"HOME={LabNetwork.StateFolder}", "caddy", "run", "--adapter", "caddyfile", "--config"], $$"""
            {
                admin off
                auto_https off
            }
            https://{{Name}}:{{CaddyPort}} {
                tls {{Certificate}} {{Certificate}}
                reverse_proxy {{Origin}}
            }
            """);
    }

    private static void StartNginx(string name, string http) => StartPeer(name, ["nginx", "-e", "stderr", "-c"], $$"""
        daemon off; master_process off; pid {{PathOf($"{name}.pid")}};
        events { }
        http { access_log off; proxy_temp_path {{PathOf(name)}}; {{http}} }
        """);

    private static void StartPeer(string name, string[] command, string configuration)
    {
        var file = PathOf($"{name}.conf");
        File.WriteAllText(file, $"{configuration}\n");
        StartProgram(name, [.. command, file]);
    }

    private static void StartProgram(string name, string[] command) =>
        Shell.Start(PathOf($"{name}.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(ProxyHost), .. command]).Dispose();

    private static void Run(string host, params string[] command) =>
        Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]);
}
