using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Writes a key of another proxy, replaces it with each example from the error message, and observes the effect.</summary>
[Trait("Tier", "Full")]
public sealed partial class HintTests : SiteProxyTest
{
    // The places of a key, which replaces the # sign. Each serves the host a.test.
    private const string Top = "ha.sites.\"a.test\".to = @A\n#", Ha = "ha { sites.\"a.test\".to = @A\n# }";
    private const string Bare = "ha.sites.\"a.test\" { # }", Site = "ha.sites.\"a.test\" { to = @A\n# }";
    private const string Folder = "ha.sites.\"a.test\" { root = \"/srv/www\"\n# }", Cache = "ha.sites.\"a.test\" { to = @A, cache { # } }";
    private const string Service = "ha.services.app { protocol = imap, to = @A\n# }";
    private const string Pools = "ha.backends { app.servers = [@A], api.servers = [@B] }\n";
    private const string Frontend = Pools + "ha.frontends.sites-http { backend = app\n# }";
    private const string BareBackend = "ha.frontends.sites-http.backend = app\nha.backends.app { # }", Backend = Pools + BareBackend;
    private const string Secure = "ha.site-defaults.https = on\n", OwnFrontend = Pools + "ha.frontends.www { backend = app\n# }";

    private const string OtherSite = "\"z.test\" { respond = 410, https = off }";

    // The hint's network contains the client.
    private const string Network = "10.0.0.0/8", Loopback = "127.0.0.0/8";

    private static readonly Hint[] Hints =
    [
        new(Bare, "proxy_pass", Get("a.test/"), "B /"),
        new(Pools + "ha.frontends.sites-http { # }", "default_backend", Get("a.test/"), "A /"),
        new(BareBackend, "upstream", Get("a.test/"), "B /"),
        new(Site, "server_name", Get("www.example.com/"), "A /"),
        new(Site, "location", Get("a.test/api/x", "a.test/x"), "B /api/x, A /x"),
        new(Ha, "vhosts", Get("www.example.com/"), "B /"),
        new(Top, "sites", Get("www.example.com/"), "B /"),
        new("ha.frontends.sites-http.backend = app\nha { # }", "upstream", Get("a.test/"), "B /"),
        new("ha.frontends.sites-http.backend = app\n#", "backends", Get("a.test/"), "B /"),
        new(Bare, "file_server", Get("a.test/"), "page"),
        new(Folder, "spa", Get("a.test/missing"), "page"),
        new(Folder, "try_files", Get("a.test/index", "a.test/missing"), "page, 404", "page, page"),
        new(Folder, "not-found", Pool(backend => backend.Http.Folder!.NotFoundPage), "404.html"),
        new(Site, "auth_basic", LogInAsync, "401 200"),
        new(Frontend, "auth_basic", LogInAsync, "401 200"),
        new(Site, "limit_req", FloodAsync, "200 429"),
        new(Frontend, "limit_req", FloodAsync, "200 429"),
        new(Site, "hsts", AtClient("Strict-Transport-Security"), "max-age=31536000"),
        new(Frontend, "add_header", AtClient("X-Frame-Options"), "DENY"),
        new(Folder, "expires", AtClient("Cache-Control"), "max-age=86400"),
        new(Frontend, "expires", AtClient("Cache-Control"), "max-age=86400"),
        new(Site, "block-user-agents", After((_, reply) => reply.Summary, "User-Agent: Mozilla/5.0 (KHTML, badbot/1.0)"), "403"),
        new(Site, "block-user-agents", After((_, reply) => reply.Summary, "User-Agent: Mozilla/5.0"), "A /"),
        new(Site, "proxy_set_header", AtServer("X-Tenant"), "shop"),
        new(Frontend, "proxy_set_header", AtServer("X-Tenant"), "shop"),
        new(Site, "auth_request", After((test, _) => test.B.Requests.Single().Line), "GET /api/authz/forward-auth"),
        new(Site, "set_real_ip_from", AtServer("X-Real-IP", "X-Forwarded-For: 192.0.2.1"), "192.0.2.1"),
        new(Frontend, "forwardfor", AtServer("X-Forwarded-For"), "127.*"),
        new(Site, "cookie", AtClient("Set-Cookie"), "ha-.*"),
        new(Backend, "sticky", AtClient("Set-Cookie"), "SERVER=.*"),
        new(Site, "gzip", CompressAsync, "gzip"),
        new(Backend, "gzip", CompressAsync, "gzip"),
        new(Site, "client_max_body_size", After((_, reply) => reply.Summary, "Content-Length: 104857601"), "413"),
        new(Backend, "client_max_body_size", After((_, reply) => reply.Summary, "Content-Length: 104857601"), "413"),
        new(Site, "proxy_cache", AtClient("Cache-Status"), "HaActors.*", ""),
        new(Bare, "redir", Get("a.test/x"), "308 https://www.example.com/x"),
        new(Frontend, "redirect", Get("a.test/x"), "308 https://a.test/x"),
        new(Bare, "return", Get("a.test/"), "410", "ok"),
        new(Frontend, "return", Get("a.test/ping", "a.test/"), "ok, A /"),
        new(Site, "enabled", Get("a.test/"), "503"),
        new(Site, "enable_cors", Setting(services => services.Sites.Single(site => site.Name == "a.test").Paths[0].Cors!.Origins[0]),
            "https://app.example.com"),
        new(Site, "rewrite", Get("a.test/x"), "A /v2/x"),
        new(Frontend, "allow", InsideAndOutsideAsync, "200 403", "200 reset"),
        new(Frontend, "deny", InsideAndOutsideAsync, "403 200", "reset 200"),
        new(Backend, "allow", InsideAndOutsideAsync, "200 403"),
        new(Backend, "deny", InsideAndOutsideAsync, "403 200"),
        new(Frontend, "location", Get("example.com/api/x", "example.com/x"), "B /api/x, A /x"),

        // These need a fixed port, a CA, a node or a long time, so the resulting settings are observed.
        new(Site, "listen", Listeners, @".*0:8443\b.*", @".*0:2222\b.*"),
        new(Secure + Site, "bind", Listeners, @".*10\.0\.0\.11:443\b.*", @".*10\.0\.0\.11:80\b.*"),
        new(Secure + Site, "tls.min-version", Setting(services => services.Frontends.Single(each => each.Tls is not null).Tls!.Minimum),
            ".*13"),
        new(Ha, "metrics", (test, text) => Task.FromResult($"{TestConfig.ReadValid(test.TextOf(OtherSite, text)).Admin.Http!.Endpoint}"),
            "127.0.0.1:8404"),
        new(Ha, "tcp", Listeners, @".*0:2222\b.*"),
        new(Ha, "udp", Listeners, ".*udp 0.0.0.0:53.*"),
        new(Service, "bind", Listeners, @".*0:2222\b.*"),
        new(Service, "send_proxy", Pool(backend => backend.Servers[0].SendProxy), "Version2"),
        new(OwnFrontend, "listen", Setting(services => services.Frontends.Single(each => each.Name == "www").Binds[0].Port), "80"),
        new(Secure + Site, "ssl_certificate", Certificate(each => each.ChainFile), ".*/site.pem", ""),
        new(Secure + Site.Replace("#", "certificate = \"/etc/ssl/chain.pem\"\n#"), "ssl_certificate_key",
            Certificate(each => each.KeyFile), ".*/private/site.key"),
        new(OwnFrontend.Replace("#", "bind = \":443\"\n#"), "ssl_certificate", Certificate(each => each.ChainFile), ".*/site.pem"),
        new(Secure + Site, "email", Certificate(each => each.Acme!.Email), "ops@example.com"),
        new(Secure + Ha, "email", Certificate(each => each.Acme!.Email), "ops@example.com"),
        new(Folder, "fastcgi_pass", Pool(backend => backend.Http.Php is not null), "True"),
        new(Bare, "fcgiwrap", Pool(backend => backend.Http.Php!.Variables.Single().Value), "/usr/lib/cgit/cgit.cgi"),
        new(Folder, "autoindex", Pool(backend => backend.Http.Folder!.HasListings), "True"),
        new(Site, "x-accel-redirect", Get("a.test/protected/x"), "404"),
        new(Site, "health_uri", Pool(backend => backend.Check!.Probe), "http .* /health"),
        new(Backend, "httpchk", Pool(backend => backend.Check!.Probe), "http .* /health"),
        new(Site, "ip_hash", Pool(backend => backend.Balance), "Source"),
        new(Backend, "ip_hash", Pool(backend => backend.Balance), "Source"),
        new(Site, "least_conn", Pool(backend => backend.Balance), "Least.*"),
        new(Backend, "least_conn", Pool(backend => backend.Balance), "Least.*"),
        new(Site, "proxy_buffering", Pool(backend => backend.Http.BuffersResponses == true), "True"),
        new(Site, "proxy_request_buffering", Pool(backend => backend.Http.RequestBufferSize > 0), "True"),
        new(Site, "proxy_read_timeout", Pool(backend => backend.Timeouts.Server), "00:05:00"),
        new(Backend, "proxy_read_timeout", Pool(backend => backend.Timeouts.Server), "00:05:00"),
        new(Cache, "ttl", Pool(backend => backend.Http.Cache!.DefaultMaxAge), "00:05:00"),
        new(Cache, "size", Pool(backend => backend.Http.Cache!.MaxSize >> 20), "256"),
        new(Cache, "grace", Pool(backend => backend.Http.Cache!), ".*StaleIfDown = 1.00:00:00.*", ".*StaleIfError = 01:00:00.*"),
        new(Site, "log_format", Setting(services => services.Frontends[0].LogFormat), "combined"),
        new(Site, "access_log", Setting(services => services.Sites.All(site => site.IsLogged)), "True", "False"),
        new(Frontend, "access_log", (test, text) => Task.FromResult(TestConfig.ReadValid(test.TextOf(OtherSite, text)).SessionLog!.File),
            ".*/access.log"),
    ];

    private delegate Task<string> Observer(HintTests test, string configuration);

    public static TheoryData<int, string> Cases
    {
        get
        {
            var cases = new TheoryData<int, string>();
            foreach (var (index, hint) in Hints.Index())
                cases.Add(index, hint.Word);
            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Example_does_what_the_foreign_key_means(int index, string word)
    {
        var hint = Hints[index];
        var examples = Remark().Replace(ReadHint(hint.Place, word), "").Split(", or ");

        Assert.Equal(hint.Effects.Length, examples.Length);
        foreach (var (example, effect) in examples.Zip(hint.Effects))
        {
            var isOutside = example.StartsWith("ha.", StringComparison.Ordinal);
            var text = isOutside ? $"{hint.Place.Replace("#", "")}\n{example}" : hint.Place.Replace("#", example);
            Assert.Matches($"^{effect}$", await hint.Observe(this, Localize(text)));
        }
    }

    [Fact]
    public void Every_hint_has_a_case() => Assert.Empty(ForeignKeys.Examples.Except(Hints.Select(hint => ReadHint(hint.Place, hint.Word))));

    private string ReadHint(string place, string word)
    {
        const string Prefix = "unknown key; the equivalent has this form: ";
        var errors = TestConfig.Text(TextOf(OtherSite, Localize(place.Replace("#", $"{word} = x")))).Errors;
        return Assert.Single(errors, error => error.Rule.StartsWith(Prefix, StringComparison.Ordinal)).Rule[Prefix.Length..];
    }

    /// <summary>Replaces the addresses and files of an example with those of the test.</summary>
    private string Localize(string text)
    {
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(Path.GetDirectoryName(Files.Write("www/index.html", "page"))!));
        if (text.Contains("/etc/ssl", StringComparison.Ordinal))
        {
            using var ca = new TestCa();
            var issued = ca.Issue("a.test");
            Files.Write("site.pem", File.ReadAllText(issued.Certificate));
            Files.Write("chain.pem", File.ReadAllText(issued.Certificate));
            foreach (var name in new[] { "site.pem.key", "private/site.key" })
                File.SetUnixFileMode(Files.Write(name, File.ReadAllText(issued.Key)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return ServerAddress().Replace(text, $"{B.Endpoint}").Replace(Network, Loopback).Replace("/etc/haactors/htpasswd", "@USERS")
            .Replace("/srv", Files.Folder).Replace("/etc/ssl", Files.Folder).Replace("/var/log/haactors", Files.Folder);
    }

    private void Apply(string text)
    {
        Configure(OtherSite, text);
        Plane.RunOnEveryLoop((_, _) => { });
    }

    private static Observer Get(params string[] urls) => async (test, text) =>
    {
        test.Apply(text);
        return string.Join(", ", (await Task.WhenAll(urls.Select(url => test.GetAsync(url)))).Select(reply => reply.Summary));
    };

    private static Observer After(Func<HintTests, Reply, string> read, string header = "") => async (test, text) =>
    {
        test.Apply(text);
        return read(test, await test.GetAsync("a.test/", header));
    };

    private static Observer AtClient(string name) => After((_, reply) => reply[name]);

    private static Observer AtServer(string name, string sent = "") => After((test, _) => test.A.Requests.Single().Headers[name], sent);

    private static Observer Setting(Func<NodeConfiguration, object> read) =>
        (test, text) => Task.FromResult($"{read(test.Read(OtherSite, text))}");

    private static Observer Listeners => Setting(services => string.Join(' ', services.Frontends.SelectMany(each => each.Endpoints)));

    private static Observer Pool(Func<BackendSettings, object> read) =>
        Setting(services => read(services.Backends.Single(backend => backend.Title is "a.test" or "app")));

    private static Observer Certificate(Func<TlsCertificate, string> read) =>
        Setting(services => string.Concat(services.Frontends.SelectMany(frontend => frontend.Tls?.Certificates ?? []).Select(read)));

    private static async Task<string> LogInAsync(HintTests test, string text)
    {
        test.Apply(text);
        return $"{await test.StatusAsync("a.test/")} {await test.StatusAsync("a.test/", Alice)}";
    }

    private static async Task<string> FloodAsync(HintTests test, string text)
    {
        // A longer period keeps the result independent of the machine's speed.
        test.Apply(text.Replace("/10s", "/10m"));
        var statuses = await Task.WhenAll(Enumerable.Range(0, 150).Select(_ => test.StatusAsync("a.test/")));
        return string.Join(' ', statuses.Distinct().Order());
    }

    private static async Task<string> CompressAsync(HintTests test, string text)
    {
        test.Apply(text);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { DefaultRequestHeaders = { Host = "a.test" } };
        client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        using var response = await client.GetAsync($"http://{test.Endpoint}/?h=Content-Type:text/html");
        return string.Concat(response.Content.Headers.ContentEncoding);
    }

    private static async Task<string> InsideAndOutsideAsync(HintTests test, string text)
    {
        return $"{await TryAsync(text)} {await TryAsync(text.Replace(Loopback, Network))}";

        async Task<string> TryAsync(string configuration)
        {
            test.Apply(configuration);
            try
            {
                return $"{await test.StatusAsync("a.test/")}";
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                return "reset";
            }
        }
    }

    [GeneratedRegex(@" \([^)]*\)")]
    private static partial Regex Remark();

    [GeneratedRegex(@"10\.0\.0\.(?!11:)\d+:\d+")]
    private static partial Regex ServerAddress();

    /// <param name="Effects">For each of the hint's alternatives, a regular expression for the observation.</param>
    private sealed record Hint(string Place, string Word, Observer Observe, params string[] Effects);
}
