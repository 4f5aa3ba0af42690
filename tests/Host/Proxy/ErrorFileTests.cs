using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests the pages that the node generates.</summary>
public sealed class ErrorFileTests : SiteProxyTest
{
    private const string Page = "<h1>Sorry</h1>";

    [Fact]
    public async Task One_page_covers_all_sites_and_unknown_names_except_for_503()
    {
        var page = Files.Write("sorry.html", Page);
        await using var app = new TestServer(context =>
        {
            context.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        Configure(
            $$"""
            "app.test".to = "{{app.Endpoint}}"
            "login.test" { to = @A, password-file = "@USERS" }
            "limit.test" { to = @A, rate-limit = "0/1h" }
            "closed.test" { to = @A, allow = ["192.0.2.1"] }
            "off.test" { to = @A, backend.disabled = on }
            """,
            $$"""
            ha.frontend-defaults.error-files { 400-599 = "{{page}}", 503 = "" }
            ha.site-defaults.server-error-pages { 400-599 = "{{page}}" }
            """);

        foreach (var (site, status) in new[] { ("app", 500), ("login", 401), ("limit", 429), ("closed", 403), ("unknown", 404) })
        {
            var reply = await GetAsync($"{site}.test/", "Accept: text/html");
            Assert.Equal((status, Page), (reply.Status, reply.Body));
        }

        Assert.Contains("503 Service Unavailable", (await GetAsync("off.test/")).Body);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Authorization: Basic YWxpY2U6d3Jvbmc=")]
    public async Task Password_prompt_has_the_page_and_its_challenge(string login)
    {
        var page = Files.Write("401.html", "ID %[unique-id]");
        Configure(
            $"\"a.test\" {{ to = @A, password-file = \"@USERS\", backend.error-files.401 = \"{page}\" }}",
            "ha.frontend-defaults.request-id-header = X-Id");

        var reply = await GetAsync("a.test/", login);

        Assert.Equal((401, $"ID {reply["X-Id"]}", "close"), (reply.Status, reply.Body, reply["Connection"]));
        Assert.StartsWith("Basic realm=", reply["WWW-Authenticate"]);
        Assert.Equal(200, await StatusAsync("a.test/", Alice));
    }

    [Theory]
    [InlineData("utf-8", "text/html; charset=utf-8")]
    [InlineData("iso-8859-1", "text/html")]
    public async Task Page_is_declared_as_utf8_only_if_it_is(string encoding, string type)
    {
        var page = Files.Write("429.html", "");
        await File.WriteAllBytesAsync(page, Encoding.GetEncoding(encoding).GetBytes("Zu viele Anfragen für heute"));
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"0/1m\", backend.error-files.429 = \"{page}\" }}");

        Assert.Equal(type, (await GetAsync("a.test/"))["Content-Type"]);
    }

    [Fact]
    public async Task Empty_file_leaves_the_prompt_as_it_is()
    {
        Configure("\"a.test\" { to = @A, password-file = \"@USERS\", backend.error-files.400-499 = /dev/null }");

        Assert.StartsWith("Basic realm=", (await GetAsync("a.test/"))["WWW-Authenticate"]);
    }

    [Fact]
    public async Task Limit_sends_the_page_of_the_requests_path()
    {
        var json = Files.Write("429.http", "HTTP/1.1 429 Too Many Requests\nContent-Type: application/json\n\n{}");
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"0/1m\", paths.\"/api\".backend.error-files.429 = \"{json}\" }}");

        var reply = await GetAsync("a.test/api");

        Assert.Equal((429, "{}", "application/json", "60"), (reply.Status, reply.Body, reply["Content-Type"], reply["Retry-After"]));
        Assert.Equal("text/html", (await GetAsync("a.test/"))["Content-Type"]);
    }

    [Theory]
    [InlineData("402")]
    [InlineData("520-529")]
    [InlineData("599-500")]
    public void Key_without_a_status_of_the_node_is_refused(string key) => Assert.Contains(
        "or a range", TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, backend.error-files.{key} = /dev/null }}")).Rule);
}
