using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class CorsTests : SiteProxyTest
{
    private const string App = "https://app.example.com", FromApp = $"Origin: {App}", Cors = $"cors.origins = \"{App}\"";
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    [Theory]
    [InlineData("password-file = \"@USERS\"", 204)]
    [InlineData("paths.\"/api\".password-file = \"@USERS\"", 204)]
    [InlineData("forward-auth = \"http://127.0.0.1:9/\"", 204)]
    [InlineData("rules = [\"basic-auth @USERS\"]", 204)]
    [InlineData("allow = 127.0.0.1, password-file = \"@USERS\"", 204)]
    [InlineData("allow = 192.0.2.1", 403)]
    [InlineData("deny = 127.0.0.1", 403)]
    [InlineData("paths.\"/api\".allow = 192.0.2.1", 403)]
    [InlineData("deny = 127.0.0.1, paths.\"/api\".log = off", 403)]
    public async Task Preflight_skips_logins_but_not_address_lists(string keys, int status)
    {
        Configure($"\"a.test\" {{ to = @A, {Cors}, {keys} }}");

        var reply = await PreflightAsync(App);

        Assert.Equal((status, status == 204 ? App : ""), (reply.Status, reply[AllowOrigin]));
        Assert.Empty(A.Requests);
    }

    [Theory]
    [InlineData("", "GET, HEAD, POST, PUT, PATCH, DELETE|authorization,x-trace|600|")]
    [InlineData("methods = \"*\", allow-headers = [X-A, X-B], max-age = 1h, credentials = on", "PUT|X-A, X-B|3600|true")]
    [InlineData("methods = [put], allow-headers = []", "PUT||600|")]
    public async Task Preflight_gets_the_configured_permissions(string keys, string expected)
    {
        Configure($"\"a.test\" {{ to = @A, {Cors}, cors {{ {keys} }} }}");

        var reply = await PreflightAsync(App);

        string[] names = ["Allow-Methods", "Allow-Headers", "Max-Age", "Allow-Credentials"];
        Assert.Equal(expected, string.Join('|', names.Select(name => reply[$"Access-Control-{name}"])));
    }

    [Theory]
    [InlineData("https://a.b.example.com", true)]
    [InlineData("https://shop.example.org", true)]
    [InlineData("capacitor://localhost", true)]
    [InlineData("https://example.com", false)]
    [InlineData("https://.example.com", false)]
    [InlineData("https://badexample.com", false)]
    [InlineData("https://bad.test/.example.com", false)]
    [InlineData("https://a.example.com.bad.test", false)]
    [InlineData("https://a.example.com:8443", false)]
    [InlineData("http://a.example.com", false)]
    [InlineData("null", false)]
    public async Task Only_listed_origins_are_allowed_whatever_the_server_sends(string origin, bool isAllowed)
    {
        Configure("""
            "a.test" { to = @A, cors.origins = ["https://*.example.com", "HTTPS://Shop.example.org:443", "capacitor://localhost"] }
            """);

        var reply = await GetAsync($"a.test/?h={AllowOrigin}:*&h=Access-Control-Allow-Credentials:true&h=Vary:Cookie", $"Origin: {origin}");

        Assert.Equal((200, isAllowed ? origin : ""), (reply.Status, reply[AllowOrigin]));
        Assert.Equal(("", "Cookie,Origin"), (reply["Access-Control-Allow-Credentials"], reply["Vary"]));
        Assert.Equal(isAllowed ? 204 : 403, (await PreflightAsync(origin)).Status);
    }

    [Theory]
    [InlineData("to = @A, password-file = \"@USERS\"", 401)]
    [InlineData("to = @A, rate-limit = \"1/1h\"", 429)]
    [InlineData("to = \"127.0.0.1:9\"", 503)]
    [InlineData("to = @A, allow = 192.0.2.1", 403)]
    [InlineData("redirect = \"https://b.test\"", 308)]
    [InlineData("root = /usr", 404)]
    public async Task Own_responses_are_readable(string keys, int status)
    {
        Configure($"\"a.test\" {{ {keys}, {Cors} }}");
        await GetAsync("a.test/missing");

        var reply = await GetAsync("a.test/missing", FromApp);

        Assert.Equal((status, App, "Origin"), (reply.Status, reply[AllowOrigin], reply["Vary"]));
        Assert.Equal("Retry-After, WWW-Authenticate", reply["Access-Control-Expose-Headers"]);
    }

    [Fact]
    public async Task Preflights_count_against_the_limits_of_the_frontend_but_not_of_the_site()
    {
        Configure(
            $"\"a.test\" {{ to = @A, {Cors}, rate-limit = \"1/1h\", paths.\"/api\".rate-limit = \"1/1h\" }}",
            "ha.frontends.sites-http.limits.all { over = \"src http-req-rate 3/1h\", then = \"deny 429\" }");

        int[] statuses = [(await PreflightAsync(App)).Status, (await PreflightAsync(App)).Status, await StatusAsync("a.test/api")];

        Assert.Equal([204, 204, 200], statuses);
        Assert.Equal(429, (await PreflightAsync(App)).Status);
    }

    [Fact]
    public async Task Cached_response_gets_the_headers_for_each_origin()
    {
        const string url = "a.test/?h=Cache-Control:max-age=600";
        Configure($"\"a.test\" {{ to = @A, {Cors}, cache {{ }} }}");

        Reply[] replies = [await GetAsync(url, FromApp), await GetAsync(url), await GetAsync(url, FromApp)];

        Assert.Equal([App, "", App], replies.Select(reply => reply[AllowOrigin]));
        Assert.All(replies, reply => Assert.Equal("Origin", reply["Vary"]));
        Assert.Single(A.Requests);
    }

    [Theory]
    [InlineData("/", App, "Origin")]
    [InlineData("/api/x", App, "Origin")]
    [InlineData("/private/x", "", "")]
    [InlineData("/private/deeper/x", "", "")]
    [InlineData("/private/a.woff2", "*", "")]
    public async Task Last_entry_with_the_block_decides(string path, string allowed, string vary)
    {
        Configure(
            """
            "a.test" {
              to = @A
              paths { "/api".to = @B, "/private".cors.origins = [], "/private/deeper".log = off, "*.woff2".cors.origins = "*" }
            }
            """,
            $"ha.site-defaults.{Cors}");

        var reply = await GetAsync($"a.test{path}", FromApp);

        Assert.Equal((allowed, vary), (reply[AllowOrigin], reply["Vary"]));
    }

    [Theory]
    [InlineData(Cors, FromApp)]
    [InlineData("", $"{FromApp}\r\nAccess-Control-Request-Method: PUT")]
    public async Task Other_options_requests_reach_the_server(string keys, string headers)
    {
        Configure($"\"a.test\" {{ to = @A, {keys} }}");

        Assert.Equal("A /", (await SendAsync($"OPTIONS / HTTP/1.0\r\nHost: a.test\r\n{headers}\r\n\r\n")).Summary);
    }

    [Theory]
    [InlineData("cors { origins = \"*\", credentials = on }", "with credentials")]
    [InlineData($"{Cors}, cors.credentials = on, paths.\"/a\".cors.origins = \"*\"", "with credentials")]
    [InlineData($"{Cors}, cors {{ credentials = on, expose-headers = \"*\" }}", "with credentials")]
    [InlineData($"cors.origins = [\"*\", \"{App}\"]", "or only")]
    [InlineData($"cors.origins = \"{App}/\"", "without a path")]
    [InlineData("cors.origins = app.example.com", "a scheme")]
    [InlineData("cors.origins = \"null\"", "a scheme")]
    [InlineData("cors.origins = \"https://*.com\"", "a scheme")]
    [InlineData("cors.credentials = on", "needs origins")]
    [InlineData($"{Cors}, paths.\"*.js\".cors.max-age = 1s", "needs origins")]
    [InlineData($"{Cors}, cors.methods = \"GET, PUT\"", "a method")]
    [InlineData($"{Cors}, cors.origin = x", "unknown key")]
    [InlineData($"{Cors}, headers.{AllowOrigin} = \"*\"", "cannot be combined with cors")]
    public void Unsafe_or_ineffective_settings_are_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, {keys} }}")).Rule);

    private Task<Reply> PreflightAsync(string origin) => SendAsync($"OPTIONS /api HTTP/1.0\r\nHost: a.test\r\nOrigin: {origin}\r\n"
        + "Access-Control-Request-Method: PUT\r\nAccess-Control-Request-Headers: authorization,x-trace\r\n\r\n");
}
