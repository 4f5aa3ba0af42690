using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>The rule by which the entries of <c>paths</c> merge.</summary>
public sealed class PathRuleTests : SiteProxyTest
{
    private const string Closed = "allow = \"192.0.2.1\"";

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Random_sites_follow_the_model(int seed)
    {
        var random = new Random(seed);
        KeepsUndecided = true;
        List<PathModel> sites = [.. Enumerable.Range(0, 40).Select(_ => new PathModel(random))];
        var text = string.Concat(sites.Select((site, i) => $"\"s{i}.test\" {site}\n"));
        Configure(text);
        var backends = Read(text).Backends.ToDictionary(backend => backend.Name);

        foreach (var (i, site) in sites.Index())
        {
            foreach (var url in PathModel.Urls)
            {
                var (expected, seen) = (Predict(site, url), await ObserveAsync($"s{i}.test", url, backends));
                Assert.True(expected == seen, $"{url} of {site}\nexpected: {expected}\nseen:     {seen}");
            }
        }
    }

    [Theory]
    [InlineData("\"*.php\".to = @B, \"/a\".allow = []", 200)]
    [InlineData("\"*.php\".compress = on, \"~^/a\".allow = []", 200)]
    [InlineData("\"*.php\".allow = [], \"/a\".rules = \"deny 410 if { method PUT }\"", 200)]
    [InlineData($"\"*.php\".allow = [], \"/a\".{Closed}", 403)]
    [InlineData($"\"*.php\".allow = \"127.0.0.1\", \"~^/a\".{Closed}", 403)]
    [InlineData("\"*.php\" { to = @B, allow = [] }, \"~^/a\".respond = 404", 404)]
    [InlineData("\"*.php\".backend.rules = [], \"/a\" { allow = [], backend.rules = [\"deny 410\"] }", 410)]
    [InlineData("\"*.php\".rules = \"deny 410 if { path-beg /a }\", \"/a\" { allow = [], rules = \"set-path /b\" }", 410)]
    public async Task Guard_is_lifted_only_by_an_entry_that_may_lift_it(string paths, int status)
    {
        Configure($"\"a.test\" {{ to = @A, {Closed}, paths {{ {paths} }} }}");

        Assert.Equal(status, await StatusAsync("a.test/a/x.php"));
    }

    [Fact]
    public async Task Headers_of_a_login_do_not_restore_it_where_a_path_lifts_it()
    {
        Configure($$"""
            "a.test" { to = @A, forward-auth = "http://{{B.Endpoint}}/?h=X-Group:staff"
              paths { "*.php".forward-auth-headers = [X-Group], "/open".forward-auth = "" } }
            """);

        await GetAsync("a.test/open/a.php");
        Assert.Empty(B.Requests);
        await GetAsync("a.test/a.php");
        Assert.Equal([null, "staff"], A.Requests.Select(sent => sent.Headers.GetValueOrDefault("X-Group")));
    }

    [Fact]
    public async Task Rules_under_the_name_of_a_backend_hold_beside_a_pattern()
    {
        Configure("\"a.test\" { to = @A, paths.\"*.js\".headers.X = 1 }", "ha.backends.site-a_test.rules = [\"deny 410\"]");

        Assert.Equal(410, await StatusAsync("a.test/a.js"));
    }

    [Fact]
    public void Only_distinct_settings_get_a_backend()
    {
        var patterns = Enumerable.Range(0, 9).Select(i => $"\"*.c{i}\".timeout = 5m, \"*.z{i}\" {{ compress = on, allow = [] }}\n");

        var site = Read($"\"a.test\" {{ to = @A, {Closed}, paths {{ \"/b\".to = @B\n{string.Concat(patterns)} }} }}").Sites.Single();

        Assert.Single(site.Paths, path => path.Role == PathRole.Merged);
    }

    [Fact]
    public void Patterns_that_need_too_many_backends_are_rejected()
    {
        var patterns = Enumerable.Range(0, 30).Select(i => $"\"*.c{i}\".backend.error-files.{500 + i} = /x\n");

        var result = TestConfig.Text(TextOf($"\"a.test\" {{ to = @A, paths {{ {string.Concat(patterns)} }} }}"));

        Assert.Contains("different backends", result.Errors[0].Rule);
    }

    [Fact]
    public void Trace_names_the_entry_that_supplies_each_key()
    {
        Configure("""
            "a.test" { to = @A, cache { enabled = on, default-max-age = 1m }, password-file = "@USERS", paths {
              "*.json".compress = on, "~^/api/" { cache.enabled = off, compress = off }, "/api" { to = @B, password-file = "" }
            } }
            """);

        Assert.Equal(
            ["the site sets cache.default-max-age", "/api sets to, password-file", "~^/api/ sets cache.enabled", "*.json sets compress"],
            Trace("a.test", "/api/me.json").Where(step => step.Step == "keys").Select(step => step.Text));
    }

    private static string Predict(PathModel site, string url)
    {
        if (site.Guards(url, "deny").Exists(IsClient) || !site.Guards(url, "allow").TrueForAll(IsClient))
            return "403";
        var hasCache = site.Last(url, "cache.enabled") is "on" || (site.Last(url, "cache.enabled") is "" && MaxAge() is not "");
        object[] facts =
        [
            site.Guards(url, "password-file").Count > 0 ? 401 : 200, site.Last(url, "to")[1..], site.Last(url, "request-headers.X-In"),
            site.Sum(url, "rules"), site.Last(url, "headers.X-Out"), site.Sum(url, "response-rules"), site.Last(url, "sticky") == "on",
            site.Last(url, "backend.max-body-size") == "1", site.Last(url, "compress") == "on", site.Last(url, "timeout") == "2m",
            hasCache ? MaxAge() == "1h" : "none",
        ];
        return string.Join(" | ", facts);

        string MaxAge() => site.Last(url, "cache.default-max-age");

        static bool IsClient(string networks) => networks.Contains("127.0.0.1");
    }

    private async Task<string> ObserveAsync(string host, string url, Dictionary<string, BackendSettings> backends)
    {
        var anonymous = await StatusAsync($"{host}{url}?anonymous");
        if (anonymous == 403)
            return "403";
        var reply = await GetAsync(host + url, Alice);
        var sent = (reply.Body[0] == 'A' ? A : B).Requests.Last().Headers;
        var backend = backends[Trace(host, url).Single(step => step.Step == "backend").Text];
        var large = $"{url}?h=Content-Type:text/plain&{new string('x', 2000)}";
        var post = await ExchangeAsync($"POST {large} HTTP/1.1\r\nHost: {host}\r\n{Alice}\r\nContent-Length: 2", "ab");
        var get = await ExchangeAsync($"GET {large} HTTP/1.1\r\nHost: {host}\r\n{Alice}\r\nAccept-Encoding: gzip", "");
        object[] facts =
        [
            anonymous, reply.Body[..1], sent.GetValueOrDefault("X-In", ""), sent.GetValueOrDefault("X-Rule", ""), reply["X-Out"],
            reply["X-Rule"], reply["Set-Cookie"] != "", post.Status == 413, get["Content-Encoding"] == "gzip",
            backend.Timeouts.Server == TimeSpan.FromMinutes(2),
            backend.Http.Cache is { } cache ? cache.DefaultMaxAge > TimeSpan.Zero : "none",
        ];
        return string.Join(" | ", facts);
    }

    private ImmutableArray<RouteStep> Trace(string host, string url) => Plane.TraceRoute(
        new RouteQuery("sites-http", Endpoint.Address, Endpoint, "", $"GET {url} HTTP/1.1\r\nHost: {host}\r\n\r\n"));

    private Task<Reply> ExchangeAsync(string head, string body) => SendAsync($"{head}\r\nConnection: close\r\n\r\n{body}");
}
