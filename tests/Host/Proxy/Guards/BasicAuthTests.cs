using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Guards;

public sealed class BasicAuthTests : ConfiguredProxyTest
{
    // The hashes in this file are the output of Apache's htpasswd with -B, -2 and -5.
    private const string Bcrypt = "$2y$05$nkOe5Qnu60gPFsMP7C/9HO7cOd8LMLkg2lG5bsZJ2miFAZLuYksBm";

    private static readonly string Alice = Login("alice:sé:same");

    private string Auth => $"basic-auth {Files.Write("users", $"\uFEFF# staff\r\nalice:{Bcrypt}\r\nbob:{Bcrypt}\r\n")}";

    [Theory]
    [InlineData(Bcrypt, false)]
    [InlineData("$5$CTsSTNS5ipOOXKjY$WrRd4HaApQ8k46y.6dVLMFtIF/CWEb9PJ.k3zfO.MuD", true)]
    [InlineData("$6$b6Uj.KhPBYK93mgZ$6WykfezJMziSoBfeel1ZRn/uZf6wlt.sbu2DQHzCCKk95gg1phDorZxri2BLfmWKalMutU.ctFHviPsP2K9I//", false)]
    public async Task Only_the_correct_password_is_accepted_both_before_and_after_it_is_cached(string hash, bool http2)
    {
        UsesHttp2 = http2;
        Configure(Rules("basic-auth staff realm 'Staff only' if { path-beg /admin }"), $"ha.userlists.staff.users = [\"alice:{hash}\"]");
        string[] wrong = ["", "Authorization: Basic !", Login("alice"), Login("alice:"), Login("eve:sé:same"), Login("alice:sé:same\0x")];
        for (var round = 0; round < 2; round++)
        {
            foreach (var header in wrong)
                Assert.Equal(401, await StatusAsync("/x/../%61dmin", header));
            Assert.Equal(200, await StatusAsync("/admin", Alice));
        }

        Assert.Equal(2, App.Requests.Count);
        Assert.StartsWith("Basic realm=\"Staff only\"", $"{(await GetAsync("/admin")).Headers.WwwAuthenticate}");
        Assert.Equal(200, await StatusAsync("/"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Concurrent_uploads_arrive_intact_after_the_password_check(bool http2)
    {
        UsesHttp2 = http2;
        Configure("", $"ha.backends.app.{Rules(Auth)}");
        var bodies = Enumerable.Range(0, 20).Select(i => new string((char)('a' + i), i * 10_000)).ToArray();

        await Task.WhenAll(bodies.Select(body => SendAsync("POST", "/", body, Alice)));

        Assert.Equal(bodies, App.Requests.Select(request => request.Body).OrderBy(body => body.Length));
    }

    [Fact]
    public async Task Pipelined_requests_are_authenticated_separately()
    {
        Configure(Rules(Auth));
        string[] headers = [Login("alice:no"), Alice, $"{Login("bob:no")}\r\n{Alice}", "Connection: close"];

        var responses = await SendRawAsync(string.Concat(headers.Select(header => $"GET / HTTP/1.1\r\nHost: a\r\n{header}\r\n\r\n")));

        Assert.Equal(["401", "200", "401", "401"], responses.Split("HTTP/1.1 ").Skip(1).Select(response => response[..3]));
    }

    [Fact]
    public async Task Client_supplied_user_header_is_removed_from_every_request()
    {
        Configure(Rules($"{Auth} if {{ path /a }}", "set-header X-User %[auth_user] if { path /a }", "deny if { hdr(X-User) root }"));

        await GetAsync("/a", Alice, "X-User: root", "X_User: root", "Connection: X-User");
        await GetAsync("/public", Login("root:no"), "x-user: root", "X_User: root");

        Assert.Equal(["alice", null], App.Requests.Select(request => request.Headers.GetValueOrDefault("X-User")));
        Assert.DoesNotContain(App.Requests, request => request.Headers.ContainsKey("X_User"));
    }

    [Fact]
    public async Task Client_supplied_user_header_is_also_removed_on_other_frontends_of_the_same_backend()
    {
        var rules = Rules(Auth, "set-header X-User %[auth_user]");
        Configure("", $"ha.frontends.admin {{ bind = \"{TestPorts.NextEndpoint()}\", mode = http, backend = app, {rules} }}");
        await GetAsync("/", "X-User: root");
        Assert.DoesNotContain("X-User", Assert.Single(App.Requests).Headers);
    }

    [Fact]
    public async Task Rules_before_basic_auth_are_applied_only_once_per_request()
    {
        Configure(Rules("track-src all 1h", "add-header X-A 1", Auth, "deny 429 if { src-rate(all,1h) gt 1 }"));
        Assert.Equal(200, await StatusAsync("/", Alice));
        Assert.Equal("1", Assert.Single(App.Requests).Headers["X-A"]);
    }

    [Fact]
    public async Task Later_rule_can_match_on_the_authenticated_user_name()
    {
        Configure(Rules(Auth, "deny unless { auth-user alice }"));
        Assert.Equal((200, 403), (await StatusAsync("/", Alice), await StatusAsync("/", Login("bob:sé:same"))));
    }

    [Fact]
    public async Task Reload_revokes_a_cached_password()
    {
        var rules = Rules(Auth);
        Configure(rules);
        Assert.Equal(200, await StatusAsync("/", Alice));
        Files.Write("users", "");
        Configure(rules);
        Assert.Equal(401, await StatusAsync("/", Alice));
    }

    internal static string Login(string credentials) =>
        $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials))}";
}
