using System.Net;
using HaActors.Net.Passwords;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace HaActors.Host.Tests.Proxy.Guards;

public sealed class ForwardAuthTests : ConfiguredProxyTest
{
    private const string Rule = "forward-auth login /verify copy Remote-User Remote-Groups";
    private const string Session = "Cookie: session=valid";

    private static readonly string LoginPage = new('p', 100_000);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Auth_service_is_queried_for_each_request_without_the_request_body(bool clientHttp2, bool serviceHttp2)
    {
        UsesHttp2 = clientHttp2;
        await using var login = new TestServer(VerifyAsync, serviceHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1);
        Configure(Rules(Rule), Backend(login.Endpoint, serviceHttp2 ? "proto = h2" : ""));

        foreach (var body in new[] { "", "small", new string('x', 2_000_000) })
        {
            var granted = await SendAsync("POST", "/a", body, Session, "Remote-User: root", "Remote-Groups: admins");
            Assert.Equal("app", await granted.Content.ReadAsStringAsync());
            Assert.Equal(["a=1", "b=2"], granted.Headers.GetValues("Set-Cookie"));
            Assert.True(App.Requests.TryDequeue(out var request));
            Assert.Equal(("POST /a", body, "alice"), (request.Line, request.Body, request.Headers["Remote-User"]));
            Assert.DoesNotContain("Remote-Groups", request.Headers);
        }

        var rejected = await SendAsync("POST", "/a", "small");
        Assert.Equal(("/login", LoginPage), ($"{rejected.Headers.Location}", await rejected.Content.ReadAsStringAsync()));
        Assert.Equal(Enumerable.Repeat(("GET /verify", ""), 4), login.Requests.Select(request => (request.Line, request.Body)));
        Assert.Equal(HttpStatusCode.Found, (await SendAsync("HEAD", "/a", null)).StatusCode);
        Assert.Empty(App.Requests);
    }

    [Fact]
    public async Task Auth_service_receives_X_Forwarded_headers_set_by_the_proxy_and_not_by_the_client()
    {
        await using var login = new TestServer(VerifyAsync);
        Configure(Rules(Rule), Backend(login.Endpoint));
        string[] names =
            ["X-Forwarded-Method", "X-Forwarded-Proto", "X-Forwarded-Host", "X-Forwarded-Uri", "X-Forwarded-For", "Remote-User"];

        await SendAsync("DELETE", "/public/../admin?a=%20", null, [Session, "Host: a.example", .. names.Select(name => $"{name}: client")]);

        var headers = Assert.Single(login.Requests).Headers;
        Assert.Equal(["DELETE", "http", "a.example", "/admin?a=%20", "127.0.0.1", null], names.Select(headers.GetValueOrDefault));
    }

    [Fact]
    public async Task Later_rules_see_identity_headers_from_the_auth_service_but_not_from_the_client()
    {
        await using var login = new TestServer(VerifyAsync);
        Configure(Rules($"{Rule} if {{ path /a }}", "return 201 if { hdr(Remote-User) alice }"), Backend(login.Endpoint));
        Assert.Equal((201, 200), (await StatusAsync("/a", Session), await StatusAsync("/b", "Remote-User: alice")));
    }

    [Fact]
    public async Task Request_must_pass_both_forward_auth_and_basic_auth_if_both_are_configured()
    {
        await using var login = new TestServer(VerifyAsync);
        var users = Files.Write("users", $"bob:{PasswordHash.Create("right")}");
        Configure(Rules(Rule), Backend(login.Endpoint) + $"ha.backends.app.{Rules($"basic-auth {users}")}");

        Assert.Equal(401, await StatusAsync("/", Session, BasicAuthTests.Login("bob:wrong")));
        Assert.Equal(200, await StatusAsync("/", Session, BasicAuthTests.Login("bob:right")));
        Assert.Equal(302, await StatusAsync("/", BasicAuthTests.Login("bob:right")));
        Assert.Equal(3, login.Requests.Count);
    }

    [Fact]
    public async Task Request_fails_if_the_auth_service_is_down_or_does_not_respond()
    {
        Configure(Rules(Rule), Backend(TestPorts.NextEndpoint(), "retries = 0"));
        Assert.Equal(503, await StatusAsync("/", Session));

        await using var silent = new TestServer(context => Task.Delay(Patience, context.RequestAborted));
        Configure(Rules(Rule), Backend(silent.Endpoint, "timeout-server = 100ms"));
        Assert.Equal(504, await StatusAsync("/", Session));
        Assert.Empty(App.Requests);
    }

    [Fact]
    public async Task Auth_service_receives_the_URL_as_sent_and_the_real_client_address()
    {
        await using var login = new TestServer(VerifyAsync);
        Configure(Rules(Rule), Backend(login.Endpoint));

        await GetAsync("/group%2Fname//a%3ab?c=%41", "X-Real-IP: 192.0.2.1");

        var headers = Assert.Single(login.Requests).Headers;
        Assert.Equal(("/group%2Fname//a%3ab?c=%41", "127.0.0.1"), (headers["X-Forwarded-Uri"], headers["X-Real-IP"]));
    }

    [Theory]
    [InlineData(false, "/", 200)]
    [InlineData(true, "/", 200)]
    [InlineData(false, "/denied", 403)]
    public async Task Large_cookies_and_identity_headers_of_the_auth_service_pass(bool usesHttp2, string path, int status)
    {
        UsesHttp2 = usesHttp2;
        await using var login = RespondWithHeaders(7000, HttpProtocols.Http1, "Set-Cookie", "Remote-Groups");
        Configure(Rules(Rule, "deny if { path /denied }"), Backend(login.Endpoint));

        var response = await SendAsync("POST", path, new string('x', 20_000));

        Assert.Equal((status, 7000), ((int)response.StatusCode, response.Headers.GetValues("Set-Cookie").Single().Length));
        Assert.All(App.Requests, request => Assert.Equal(7000, request.Headers["Remote-Groups"].Length));
    }

    [Theory]
    [InlineData(12_000, HttpProtocols.Http1)]
    [InlineData(17_000, HttpProtocols.Http1)]
    [InlineData(17_000, HttpProtocols.Http2)]
    public async Task Headers_that_exceed_the_buffer_do_not_count_against_a_server(int length, HttpProtocols protocol)
    {
        await using var server = RespondWithHeaders(length, protocol, "Set-Cookie");
        Configure(Rules(Rule, "use-backend login"), Backend(server.Endpoint, protocol == HttpProtocols.Http2 ? "proto = h2" : ""));

        Assert.Equal(502, await StatusAsync("/"));

        await NextLogLineAsync();
        Assert.Equal("headers-too-large", Assert.Single(Plane.TakeFailures()).Kind.Explain().Cause);
        Assert.All(Plane.ReadCounters().Servers, each => Assert.Equal(0, each.BadAnswersInARow));
    }

    private static TestServer RespondWithHeaders(int length, HttpProtocols protocol, params string[] names) => new(
        context =>
        {
            foreach (var name in names)
                context.Response.Headers[name] = new string('a', length);
            return Task.CompletedTask;
        },
        protocol);

    private static string Backend(IPEndPoint server, string keys = "") =>
        $"ha.backends.login {{ servers.a.address = \"{server}\"\n{keys} }}\n";

    private static Task VerifyAsync(HttpContext context)
    {
        if (context.Request.Cookies["session"] != "valid")
        {
            context.Response.Redirect("/login");
            return context.Response.WriteAsync(LoginPage);
        }

        context.Response.Headers["Remote-User"] = "alice";
        context.Response.Headers.SetCookie = new(["a=1", "b=2"]);
        context.Response.ContentLength = 2;
        return context.Response.WriteAsync("OK");
    }
}
