using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests <c>server-error-pages</c>, and <c>return</c> in response rules.</summary>
public sealed class ServerErrorPageTests : SiteProxyTest
{
    private const string Browser = "Accept: text/html,*/*";

    // Responds with the status in the last path segment, and with a body of n bytes; chunked if n is negative.
    private readonly TestServer _app = new(context =>
    {
        context.Response.StatusCode = int.Parse(context.Request.Path.Value![^3..]);
        context.Response.ContentType = "application/json";
        context.Response.Headers.ETag = "\"1\"";
        context.Response.Headers.RetryAfter = "7";
        context.Response.Headers.ContentSecurityPolicy = "default-src 'none'";
        context.Response.Headers.CacheControl = "max-age=60";
        var length = int.Parse(context.Request.Query["n"].FirstOrDefault() ?? "3");
        context.Response.ContentLength = length < 0 ? null : length;
        return context.Response.WriteAsync(new string('x', Math.Abs(length)));
    });

    private string Pages => $$"""
        server-error-pages { 404 = "{{Files.Write("4.html", "missing")}}", 500-599 = "{{Files.Write("5.html", "sorry")}}", 501 = "" }
        """;

    protected override void CleanUp() => _app.DisposeAsync().AsTask().Wait();

    [Theory]
    [InlineData("/404", "missing")]
    [InlineData("/404?n=0", "missing")]
    [InlineData("/500?n=-9", "sorry")]
    [InlineData("/599?n=900000", "sorry")]
    public async Task Browser_gets_the_page_with_the_servers_status_and_other_headers(string target, string page)
    {
        Serve($"{Pages}, sticky = on, headers.X-Site = a");

        var reply = await GetAsync($"a.test{target}", Browser);

        Assert.Equal((target[1..4], page, $"{page.Length}"), ($"{reply.Status}", reply.Body, reply["Content-Length"]));
        Assert.Equal(("text/html; charset=utf-8", "", "Accept"), (reply["Content-Type"], reply["ETag"], reply["Vary"]));
        Assert.Equal(("7", "a"), (reply["Retry-After"], reply["X-Site"]));
        Assert.StartsWith("ha-", reply["Set-Cookie"]);
    }

    [Theory]
    [InlineData("/404", "Accept: application/json, text/html", "xxx", "Accept")]
    [InlineData("/403", Browser, "xxx", "")]
    [InlineData("/501", Browser, "xxx", "")]
    [InlineData("/none/404", Browser, "xxx", "")]
    [InlineData("/all/404", "Accept: */*", "missing", "")]
    [InlineData("/raw.404", Browser, "xxx", "")]
    public async Task Status_path_and_accept_select_the_body(string target, string accept, string body, string vary)
    {
        Serve($$"""
            {{Pages}}
            paths { "/none".server-error-pages-for = none, "/all".server-error-pages-for = all, "*.404".server-error-pages.404 = "" }
            """);

        var reply = await GetAsync($"a.test{target}", accept);

        Assert.Equal((body, vary), (reply.Body, reply["Vary"]));
    }

    [Fact]
    public async Task Connection_carries_further_requests_after_a_page()
    {
        Serve(Pages);
        var rest = $"HTTP/1.1\r\nHost: a.test\r\n{Browser}\r\n";

        var reply = await SendAsync(
            $"HEAD /404 {rest}\r\nPOST /500?n=-9 {rest}Content-Length: 1\r\n\r\n1GET /200 {rest}Connection: close\r\n\r\n");

        Assert.Equal("7", reply["Content-Length"]);
        Assert.Matches("(?s)^HTTP/1.1 500 .*\r\n\r\nsorryHTTP/1.1 200 .*\r\n\r\nxxx$", reply.Body);
    }

    [Fact]
    public async Task Cache_keeps_the_servers_body_and_each_client_gets_its_own()
    {
        Serve($"{Pages}, cache {{ }}");
        var bodies = new List<string>();

        foreach (var accept in new[] { Browser, "", Browser, "" })
            bodies.Add((await GetAsync("a.test/404", accept)).Body);

        Assert.Equal(["missing", "xxx", "missing", "xxx"], bodies);
        // The first response is stored only if its body arrives with its head.
        Assert.InRange(_app.Requests.Count, 1, 2);
    }

    [Theory]
    [InlineData("return 200 text/plain lf-string from-%[be_name]", 200, "from-site-a_test")]
    [InlineData("deny 404", 404, "<!doctype")]
    public async Task Rule_replaces_the_whole_response_and_the_failure_still_counts(string action, int status, string body)
    {
        Serve($"response-rules = [\"{action} if {{ status 500 }}\", \"set-header X-Later 1\"]");

        var reply = await GetAsync("a.test/500");

        Assert.Equal((status, "", "", "close"), (reply.Status, reply["Retry-After"], reply["X-Later"], reply["Connection"]));
        Assert.StartsWith(body, reply.Body);
        Assert.Equal("1", (await GetAsync("a.test/200"))["X-Later"]);
        Assert.Equal(1, Plane.ReadCounters().Backends.Sum(backend => backend.Exchanges.FailedVisits));
    }

    [Theory]
    [InlineData("/404", "", "")]
    [InlineData("/404", "headers.Content-Security-Policy = own", "own")]
    [InlineData("/403", "", "default-src 'none'")]
    public async Task Servers_policy_goes_with_its_body_and_the_sites_stays(string target, string keys, string policy)
    {
        Serve($"{Pages}\n{keys}");

        Assert.Equal(policy, (await GetAsync($"a.test{target}", Browser))["Content-Security-Policy"]);
    }

    [Fact]
    public async Task Rule_also_replaces_a_cached_response()
    {
        Serve("cache { }, rules = [\"set-var a %[hdr(A)]\"], response-rules = [\"return 410 if { var(a) 1 }\"]");

        Assert.Equal((200, 410), (await StatusAsync("a.test/200"), await StatusAsync("a.test/200", "A: 1")));
        Assert.Single(_app.Requests);
    }

    [Theory]
    [InlineData("server-error-pages.302 = \"/dev/null\"", "400-599")]
    [InlineData("server-error-pages.404 = \"/dev/null\"", "must be an HTML page")]
    [InlineData("server-error-pages-for = browsers", "html, all, none")]
    public void Invalid_setting_is_refused_with_the_reason(string keys, string reason) =>
        Assert.Contains(reason, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, {keys} }}")).Rule);

    [Fact]
    public void Request_id_in_a_page_gets_a_warning()
    {
        var page = Files.Write("id.html", "<p>Quote %[unique-id]");

        var read = TestConfig.Text(TextOf($"\"a.test\" {{ to = @A, server-error-pages.500 = \"{page}\" }}"));

        Assert.Contains(read.Warnings, warning => warning.Contains("%[unique-id] is sent as text", StringComparison.Ordinal));
    }

    private void Serve(string keys) => Configure($"\"a.test\" {{ to = \"{_app.Endpoint}\"\n{keys}\n}}");
}
