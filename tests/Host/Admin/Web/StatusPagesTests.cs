using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Web;
using HaActors.Host.Certificates;
using HaActors.Host.Commands;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Certificates;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Admin.Web;

public sealed class StatusPagesTests : IAsyncLifetime
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private static readonly StatusPageSettings AnyPort = new(new IPEndPoint(IPAddress.Loopback, 0), [], null);

    private readonly ActorSystem _system = ActorSystem.Create("pages-test");
    private readonly HttpClient _client = new() { Timeout = TestTimeout };
    private StatusPages _pages = null!;

    public ValueTask InitializeAsync()
    {
        _pages = new StatusPages(AnyPort, "h<1>");
        _client.BaseAddress = _pages.Address;
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _pages.DisposeAsync();
        await _system.Terminate().WaitAsync(TestTimeout);
    }

    [Theory]
    [InlineData("/vip.json", "name", "web")]
    [InlineData("/node.json", "name", "<b>")]
    [InlineData("/lb.json", "server", "s1")]
    [InlineData("/track.json", "target", "eth1")]
    [InlineData("/certificate.json", "certificate", "/etc/www.pem")]
    [InlineData("/cache.json", "notStored", "private:1")]
    [InlineData("/limit.json", "limit", "crowd")]
    [InlineData("/limit.json", "over", "")]
    [InlineData("/counters.json", "reason", "BadChecksum")]
    [InlineData("/health.json", "check", "L7OK")]
    public async Task Json_endpoints_return_the_rows_of_pbm_without_rules(string path, string key, string value)
    {
        _pages.Console = Console();
        var rows = await _client.GetFromJsonAsync<JsonElement[]>(path);
        Assert.Equal(value, Assert.Single(rows!).GetProperty(key).GetString());
    }

    [Fact]
    public async Task Tables_show_a_limit_without_its_rule()
    {
        _pages.Console = Console();
        using var response = await _client.GetAsync("/tables");
        var page = await response.Content.ReadAsStringAsync();
        Assert.Contains("crowd", page);
        Assert.DoesNotContain("conn-rate", page);
    }

    [Fact]
    public async Task Metrics_use_the_Prometheus_text_format()
    {
        _pages.Console = Console();
        using var response = await _client.GetAsync("/metrics");
        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", response.Content.Headers.ContentType!.ToString());
        Assert.Contains("\nhaactors_node_up{node=\"<b>\"} 1\n", await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData(true, "/metrics", HttpStatusCode.OK)]
    [InlineData(true, "/tables", HttpStatusCode.Unauthorized)]
    [InlineData(true, "/metrics.json", HttpStatusCode.Unauthorized)]
    [InlineData(false, "/metrics", HttpStatusCode.Unauthorized)]
    public async Task Public_metrics_are_the_only_page_without_a_login(bool isPublic, string path, HttpStatusCode expected)
    {
        _pages.Console = Console();
        Assert.True(_pages.TryReconfigure(AnyPort with { Viewers = ["ops:secret"], HasPublicMetrics = !isPublic }));
        Assert.True(_pages.TryReconfigure(AnyPort with { Viewers = ["ops:secret"], HasPublicMetrics = isPublic }));

        using var response = await _client.GetAsync(path);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task Query_selects_the_set_of_metrics()
    {
        _pages.Console = Console();
        Assert.Contains("haactors_server_sessions", await _client.GetStringAsync("/metrics?set=full"));
        var small = await _client.GetStringAsync("/metrics?set=small");
        Assert.Contains("haactors_server_up", small);
        Assert.DoesNotContain("haactors_server_sessions", small);
        using var unknown = await _client.GetAsync("/metrics?set=tiny");
        Assert.Equal(HttpStatusCode.BadRequest, unknown.StatusCode);
    }

    [Fact]
    public async Task Configured_stats_uri_alias_serves_the_html_tables_and_the_csv()
    {
        await using var pages = new StatusPages(AnyPort with { Aliases = ["/lb?stats"] }, "h1") { Console = Console() };

        Assert.Contains("<table", await _client.GetStringAsync(new Uri(pages.Address!, "/lb?stats")));
        Assert.StartsWith("# pxname", await _client.GetStringAsync(new Uri(pages.Address!, "/lb?stats;csv")));
        using var other = await _client.GetAsync(new Uri(pages.Address!, "/lb"));
        Assert.Equal(HttpStatusCode.NotFound, other.StatusCode);
    }

    [Theory]
    [InlineData("GET", "/haproxy?stats", "/haproxy?stats")]
    [InlineData("GET", "/", "/stats")]
    [InlineData("HEAD", "/", "/")]
    [InlineData("HEAD", "/stats", "/stats")]
    [InlineData("HEAD", "/stats", "/metrics")]
    public async Task Monitor_gets_status_200_without_a_redirect(string method, string alias, string target)
    {
        await using var pages = new StatusPages(AnyPort with { Aliases = [alias] }, "h1") { Console = Console() };
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(pages.Address!, target));

        using var response = await _client.SendAsync(request);

        Assert.Equal((HttpStatusCode.OK, target), (response.StatusCode, response.RequestMessage!.RequestUri!.PathAndQuery));
    }

    [Theory]
    [InlineData("/proxies/shop,mail", "<td>shop</td>")]
    [InlineData("/proxies/shop,mail;csv", "\nshop,")]
    public async Task Proxy_page_shows_only_the_named_proxies(string path, string row)
    {
        _pages.Console = Console();
        var page = await _client.GetStringAsync(path);
        Assert.Contains(row, page);
        Assert.DoesNotContain("shop-internal", page);
    }

    [Fact]
    public async Task Page_shows_every_table_with_html_encoded_values()
    {
        _pages.Console = Console();
        var page = await _client.GetStringAsync("/tables");
        Assert.All(new[] { "web", "s1", "L7OK", "&lt;b&gt;", "h&lt;1&gt;" }, mark => Assert.Contains(mark, page));
        Assert.DoesNotContain("<b>", page);
    }

    [Theory]
    [InlineData("/tables")]
    [InlineData("/vip.json")]
    [InlineData("/metrics")]
    public async Task Node_that_is_not_in_service_yet_responds_with_503(string path)
    {
        using var response = await _client.GetAsync(path);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Contains("not in service yet", await response.Content.ReadAsStringAsync());
        Assert.Equal("alive\n", await _client.GetStringAsync("/alive"));
    }

    [Fact]
    public async Task Root_url_serves_the_tables_to_clients_that_do_not_accept_html()
    {
        _pages.Console = Console();
        Assert.Equal(await ReadWithoutUptime("/tables"), await ReadWithoutUptime("/"));

        // The uptime may advance between the two requests.
        async Task<string> ReadWithoutUptime(string path) => Regex.Replace(await _client.GetStringAsync(path), "uptime = [^<]+", "");
    }

    [Fact]
    public async Task Live_page_is_served_with_503_until_the_node_is_in_service()
    {
        _client.DefaultRequestHeaders.Add("Accept", "text/html,application/xml;q=0.9");
        using var early = await _client.GetAsync("/");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, early.StatusCode);
        _pages.Console = Console();
        using var later = await _client.GetAsync("/");
        Assert.Equal(HttpStatusCode.OK, later.StatusCode);
        Assert.Equal(await early.Content.ReadAsStringAsync(), await later.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Unknown_urls_and_unsupported_http_methods_are_rejected()
    {
        _pages.Console = Console();
        using var missing = await _client.GetAsync("/vips");
        Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
        using var posted = await _client.PostAsync("/vip.json", null);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, posted.StatusCode);
    }

    [Fact]
    public async Task Status_pages_do_not_listen_if_no_endpoint_is_configured()
    {
        await using var none = new StatusPages(null, "h1");
        Assert.Null(none.Address);
    }

    [Theory]
    [InlineData(null, HttpStatusCode.Unauthorized)]
    [InlineData("admin:wrong", HttpStatusCode.Unauthorized)]
    [InlineData("admin", HttpStatusCode.Unauthorized)]
    [InlineData("admin:p@ss:word", HttpStatusCode.OK)]
    [InlineData("guest:guest", HttpStatusCode.OK)]
    public async Task Pages_with_logins_require_valid_credentials(string? login, HttpStatusCode expected)
    {
        await using var pages = new StatusPages(AnyPort with { Logins = ["admin:p@ss:word", "guest:guest"] }, "h1");
        pages.Console = Console();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(pages.Address!, "/vip.json"));
        if (login is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));

        using var response = await _client.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
        Assert.Equal(expected == HttpStatusCode.Unauthorized, response.Headers.WwwAuthenticate.Count > 0);
        Assert.Equal("alive\n", await _client.GetStringAsync(new Uri(pages.Address!, "/alive")));
    }

    [Fact]
    public async Task Failed_logins_are_counted_and_delay_further_attempts()
    {
        var tally = new EventTally();
        await using var pages = new StatusPages(AnyPort with { Logins = ["admin:right"] }, "h1", tally);
        pages.Console = Console();
        var start = Stopwatch.GetTimestamp();
        Assert.Equal(HttpStatusCode.Unauthorized, await LogInAsync(pages, "admin:wrong"));
        var guesses =
            await Task.WhenAll(new[] { "admin:a", "admin:b", "admin:c", "admin:right" }.Select(login => LogInAsync(pages, login)));

        Assert.Single(guesses, HttpStatusCode.OK);
        Assert.True(Stopwatch.GetElapsedTime(start) >= 4 * LoginThrottle.AttemptInterval);
        Assert.Equal(("pages", "refused", "wrong login", 4), Assert.Single(tally.Read()));
        Assert.Equal("alive\n", await _client.GetStringAsync(new Uri(pages.Address!, "/alive")));
    }

    [Theory]
    [InlineData("evil.example", HttpStatusCode.Forbidden)]
    [InlineData("h1.evil.example", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1.evil.example", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1:9000", HttpStatusCode.OK)]
    [InlineData("[::1]", HttpStatusCode.OK)]
    [InlineData("LocalHost:80", HttpStatusCode.OK)]
    [InlineData("h1", HttpStatusCode.OK)]
    [InlineData("status.example:9000", HttpStatusCode.OK)]
    public async Task Pages_without_a_login_reject_browser_requests_with_an_unknown_host_header(string host, HttpStatusCode expected)
    {
        await using var pages = new StatusPages(AnyPort with { Hosts = ["status.example"] }, "h1");
        pages.Console = Console();
        foreach (var (path, status) in new[] { ("/vip.json", expected), ("/metrics", expected), ("/alive", HttpStatusCode.OK) })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(pages.Address!, path));
            request.Headers.Host = host;
            request.Headers.Add("Accept-Language", "en");
            using var response = await _client.SendAsync(request);
            Assert.Equal(status, response.StatusCode);
        }
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, "status.example")]
    [InlineData(HttpStatusCode.OK, "status.example", "User-Agent: Prometheus/2.42.0", "Accept-Encoding: gzip")]
    [InlineData(HttpStatusCode.OK, "status.example", "User-Agent: node", "Accept-Language: *", "Sec-Fetch-Mode: cors")]
    [InlineData(HttpStatusCode.OK, "status.example", "User-Agent: Mozilla/5.0 (Linux; Debian; en-US) PowerShell/7.4.0")]
    [InlineData(HttpStatusCode.OK, "status.example", "User-Agent: Mozilla/5.0 (compatible; Monitor/2.0)")]
    [InlineData(HttpStatusCode.Forbidden, "status.example", "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/128.0")]
    [InlineData(HttpStatusCode.Forbidden, "status.example", "User-Agent: Prometheus/2.42.0", "Accept-Language: *")]
    [InlineData(HttpStatusCode.Forbidden, "status.example", "User-Agent: Prometheus/2.42.0", "Accept-Language: ")]
    [InlineData(HttpStatusCode.Forbidden, "status.example", "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin")]
    [InlineData(HttpStatusCode.Forbidden, "status.example", "Origin: http://lb.example")]
    [InlineData(HttpStatusCode.OK, "*", "Accept-Language: en")]
    public async Task Unknown_host_header_is_rejected_only_for_browsers(HttpStatusCode expected, string allowed, params string[] headers)
    {
        await using var pages = new StatusPages(AnyPort with { Hosts = [allowed] }, "h1");
        pages.Console = Console();
        foreach (var path in new[] { "/metrics", "/vip.json", "/;csv", "/" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(pages.Address!, path));
            request.Headers.Host = "lb.example:9000";
            foreach (var header in headers.Select(line => line.Split(": ", 2)))
                request.Headers.TryAddWithoutValidation(header[0], header[1]);
            using var response = await _client.SendAsync(request);
            Assert.Equal(expected, response.StatusCode);
        }
    }

    [Fact]
    public async Task Idle_connections_do_not_block_other_clients()
    {
        _pages.Console = Console();
        var silent = new List<TcpClient>();
        for (var i = 0; i < 300; i++)
        {
            silent.Add(new TcpClient());
            await silent[i].ConnectAsync(IPAddress.Loopback, _pages.Address!.Port);
        }

        using (var monitor = new HttpClient { Timeout = TestTimeout, BaseAddress = _pages.Address })
        {
            Assert.Equal("alive\n", await monitor.GetStringAsync("/alive"));
            Assert.Contains("haactors_node_up", await monitor.GetStringAsync("/metrics"));
        }

        silent.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task Renewed_certificate_behind_a_link_is_used_without_a_reload()
    {
        using var ca = new TestCa();
        var (first, second) = (ca.Issue("first"), ca.Issue("second"));
        var (chain, key) = (Path.Combine(ca.Folder, "site.pem"), Path.Combine(ca.Folder, "site.pem.key"));
        Use(first);
        var link = File.CreateSymbolicLink($"{chain}.link", chain).FullName;
        var settings = TestConfig.ReadValid(
            $$"""{{TestConfig.Node}}ha.admin.http { bind = "127.0.0.1:9000", certificate = "{{link}}", key = "{{key}}" }""").Services;
        var live = new LiveCertificates();
        var watcher = new CertificateWatcher(live, new(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        await using var pages = new StatusPages(AnyPort with { Certificate = settings.PageCertificate }, "h1", certificates: live);

        Assert.Equal("CN=first", await PollAsync());
        Use(second);
        File.SetLastWriteTimeUtc(chain, DateTime.UtcNow.AddMinutes(1));
        Assert.Equal("CN=second", await PollAsync());
        File.WriteAllText(chain, "half a file");
        Assert.Equal("CN=second", await PollAsync());
        // The worker must not get the page's key.
        Assert.Empty(live.Export().Renewed);

        Task<string> PollAsync()
        {
            watcher.Poll(settings);
            watcher.Poll(settings);
            return SubjectAsync(pages.Address!);
        }

        void Use(IssuedCertificate certificate)
        {
            File.Copy(certificate.Key, key, overwrite: true);
            File.Copy(certificate.Certificate, chain, overwrite: true);
        }
    }

    private async Task<HttpStatusCode> LogInAsync(StatusPages pages, string login)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(pages.Address!, "/vip.json"));
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        using var response = await _client.SendAsync(request);
        return response.StatusCode;
    }

    private static async Task<string> SubjectAsync(Uri address)
    {
        var subject = "";
        using var handler = new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = (_, certificate, _, _) =>
            {
                subject = certificate!.Subject;
                return true;
            },
        };
        using var client = new HttpClient(handler) { Timeout = TestTimeout };
        Assert.Equal("alive\n", await client.GetStringAsync(new Uri(address, "/alive")));
        return subject;
    }

    private NodeConsole Console() => new(_system.ActorOf(Props.Create(() => new Guardian())), TestTimeout, TestReloader.Create());

    private sealed class Guardian : ReceiveActor
    {
        public Guardian()
        {
            Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable(
                [new("web", "10.77.0.101/24", "h1", "master", 254, "h1 h2", "2026-01-02T03:04:05.006Z", "preempted")])));
            Receive<StatusMessages.GetService>(_ => Sender.Tell(new StatusMessages.ServiceReport([], [])));
            Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable([])));
            Receive<AdminMessages.GetNodes>(_ =>
                Sender.Tell(
                    new AdminMessages.NodeTable([new("<b>", "10.77.0.11:4053", NodeStatus.Up, 100, 1, false, 0, 0, 0, 1, 1, 0.5, "")])));
            Receive<AdminMessages.GetServers>(_ => Sender.Tell(new AdminMessages.ServerTable(
                [new("app", "s1", "10.77.0.12:8080", "up", "ready", "L4OK", 100, 0, 0)])));
            Receive<AdminMessages.GetTracks>(_ => Sender.Tell(new AdminMessages.TrackTable(
                [new("uplink", "interface", "eth1", "passed", 0, "carrier", "web", "")])));
            Receive<IncidentMessages.GetHistory>(_ => Sender.Tell(new IncidentMessages.History([], 0)));
            Receive<AdminMessages.GetCertificates>(_ => Sender.Tell(new AdminMessages.CertificateTable(
                [new("www", "ha.frontends.www.tls.certificates", "/etc/www.pem", "2026-01-02T03:04:05.000Z")])));
            Receive<ClientMessages.GetLimits>(_ =>
                Sender.Tell(new ClientMessages.LimitTable([new("www", "crowd", "src conn-rate 20/10s", "ban 10m", 5)])));
            Receive<CacheMessages.GetCaches>(_ =>
                Sender.Tell(new CacheMessages.CacheTable([new("app", "h1", 75, 3, 0, 0, 1, 0, 1, 512, 1024, 0, "private:1")])));
            Receive<AdminMessages.GetCounters>(_ =>
                Sender.Tell(new AdminMessages.CounterTable([new("adverts", "dropped", "BadChecksum", 3)])));
            Receive<AdminMessages.GetTrafficCsv>(_ =>
                Sender.Tell(new AdminMessages.TrafficCsv(
                    [[.. Line("shop")], [.. Line("shop-internal")]], new Net.Traffic.DataPlaneCounters([], []))));
            Receive<AdminMessages.GetTraffic>(_ =>
                Sender.Tell(new AdminMessages.TrafficTable(
                    [new(TrafficType.Frontend, "", "www", "h1", FrontendState.Open, 2, 1, 0, 5, 9, 100, 200)])));
            Receive<AdminMessages.GetHealth>(_ => Sender.Tell(new AdminMessages.HealthTable(
                [new("app", "s1", "h1", "up", "L7OK", "", 0.4, "2026-01-02T03:04:05.006Z")])));
        }

        private static IEnumerable<string> Line(string proxy) =>
            HaproxyColumns.All.Select(column => column.Name switch { "pxname" => proxy, "svname" => "FRONTEND", _ => "0" });
    }
}
