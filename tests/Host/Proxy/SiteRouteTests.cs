using System.Net.Security;
using System.Net.Sockets;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class SiteRouteTests : SiteProxyTest
{
    private static readonly string[] Spellings =
    [
        "/a/admin", "/a/admin/users", "/A/Admin/users", "/a/ADMIN", "/a/admin;x/users", "/a;x/admin", "/;x/a/admin", "/a;x%2Fy/admin",
        "/a/admin%3Bx", "/a/admin./users", "/a/admin%20/users", "/a/%20admin", "/a/admin%00", "/a/admin::$INDEX_ALLOCATION/users",
        "/a/%41dmin", "/a//admin", "/a\\Admin", "/x/..;/a/Admin", "/a/admin/x.php", "/a/Admin/x.php",
    ];

    [Theory]
    [InlineData("allow = [\"192.0.2.0/24\"]", 403)]
    [InlineData("password-file = \"@USERS\"", 401)]
    [InlineData("rules = [\"deny 410\"]", 410)]
    [InlineData("respond = 404", 404)]
    [InlineData("backend.rules = [\"basic-auth @USERS\"]", 401)]
    public async Task Guard_covers_every_spelling_of_its_path_and_no_other_path(string guard, int status)
    {
        Configure($$"""
            "a.test" { to = @A, paths { "/a/admin" { {{guard}} }, "*.php" { to = @B } } }
            """);

        foreach (var path in Spellings)
            Assert.Equal((path, status), (path, await StatusAsync($"a.test{path}")));
        foreach (var path in new[] { "/a/administration", "/a/admin-a.css", "/b/a/admin", "/A", "/a/x;admin", "/a/admin:1" })
            Assert.Equal($"A {path}", (await GetAsync($"a.test{path}")).Summary);
    }

    [Fact]
    public async Task Another_spelling_passes_both_guards_and_keeps_its_own_target()
    {
        Configure("""
            "a.test" { to = @A, paths { "/admin" { to = @B, password-file = "@USERS" }, "/admin/open" { password-file = "" } } }
            "b.test" { to = @A, password-file = "@USERS", paths { "/open" { password-file = "", rules = ["deny if { method PUT }"] } } }
            """);

        Assert.Equal("A /Admin", (await GetAsync("a.test/Admin", Alice)).Summary);
        Assert.Equal("B /admin/open", (await GetAsync("a.test/admin/open")).Summary);
        Assert.Equal(401, await StatusAsync("a.test/admin;x/Open"));
        Assert.Equal(200, await StatusAsync("b.test/open"));
        Assert.Equal(401, await StatusAsync("b.test/Open"));
    }

    [Theory]
    [InlineData("a.test/x", "A /x")]
    [InlineData("A.TEST.:80/x", "A /x")]
    [InlineData("b.a.test/x", "A /x")]
    [InlineData("c.d.a.test/x", "B /x")]
    [InlineData("other.test/x", "404")]
    [InlineData("a.test/api/x", "B /x")]
    [InlineData("a.test/apiary", "A /apiary")]
    [InlineData("a.test/api/v1/x", "A /api/v1/x")]
    [InlineData("a.test/d/x.php/y", "B /d/x.php/y")]
    [InlineData("a.test/x.phpx", "A /x.phpx")]
    [InlineData("a.test/u/7/feed", "B /u/7/feed")]
    [InlineData("a.test/u/7/8/feed", "A /u/7/8/feed")]
    [InlineData("a.test/v12/x", "B /v12/x")]
    [InlineData("a.test/caf%c3%a9/x", "B /x")]
    [InlineData("a.test/cv?a", "308 https://b.test/cv.pdf?a")]
    [InlineData("a.test/old/x?a", "308 https://b.test/old/x?a")]
    public async Task Most_specific_host_and_path_select_the_target(string url, string expected)
    {
        Configure("""
            "*.a.test" { to = @B }
            "a.test" { to = @A, aliases = [b.a.test], paths {
              "/api" { to = @B, strip-prefix = on }, "/api/v1" { to = @A, strip-prefix = off }, "/café" { to = @B, strip-prefix = on }
              "*.php" { to = @B }, "/u/*/feed" { to = @B }, "~^/v[0-9]+/" { to = @B }
              "/cv" { redirect = "https://b.test/cv.pdf", strip-prefix = on }, "/old" { redirect = "https://b.test/" }
            } }
            """);

        Assert.Equal(expected, (await GetAsync(url)).Summary);
    }

    [Fact]
    public async Task Only_a_browser_is_redirected_to_the_slash_after_a_stripped_prefix()
    {
        Configure("\"a.test\".paths.\"/app\" { to = @A, strip-prefix = on }");

        Assert.Equal("307 /app/?a", (await GetAsync("a.test/app?a", "Accept: text/html,*/*")).Summary);
        Assert.Equal("A /?a", (await GetAsync("a.test/app?a")).Summary);
    }

    [Fact]
    public async Task Allow_rule_skips_the_login_but_not_the_rewrite_or_the_target()
    {
        Configure("""
            "a.test" { to = @A, rules = ["allow if { hdr(x-office) yes }", "basic-auth @USERS"]
              paths { "/api" { to = @B, strip-prefix = on }, "/old" { redirect = "https://b.test" } } }
            """);

        Assert.Equal(401, await StatusAsync("a.test/api/x"));
        Assert.Equal("B /x", (await GetAsync("a.test/api/x", "X-Office: yes")).Summary);
        Assert.Equal("308 https://b.test/old", (await GetAsync("a.test/old", "X-Office: yes")).Summary);
    }

    [Fact]
    public async Task Client_cannot_forge_a_header_that_the_site_sets_in_any_spelling()
    {
        Configure("""
            "a.test" { to = @A, rules = ["set-header X-Tenant shop"]
              paths."/admin" { password-file = "@USERS", rules = ["set-header Remote-User %[auth_user]"] } }
            """);
        string[] names =
            ["X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Ssl", "X-Real-IP", "X-Tenant", "Remote-User"];

        await GetAsync("a.test/", [.. from name in names from joint in "-_." select $"{name.Replace('-', joint)}: forged", "X_Own: kept"]);

        var headers = A.Requests.Single().Headers;
        Assert.DoesNotContain(headers, header => header.Value.Contains("forged"));
        Assert.Equal(["127.0.0.1", "shop", "kept"], [headers["X-Forwarded-For"], headers["X-Tenant"], headers["X_Own"]]);
    }

    [Fact]
    public async Task Backend_with_forwarded_for_keeps_the_clients_header_only_in_its_exact_spelling()
    {
        Configure("\"a.test\".to = @A", "ha.frontends.sites-http.backend = app\nha.backends.app { servers = [@B], forwarded-for = on }");

        await GetAsync("other.test/", "X-Forwarded-For: 192.0.2.1", "X_Forwarded_For: forged", "X_Forwarded_Proto: forged");

        Assert.DoesNotContain(B.Requests.Single().Headers, header => header.Value.Contains("forged"));
        Assert.Equal("192.0.2.1,127.0.0.1", B.Requests.Single().Headers["X-Forwarded-For"]);
    }

    [Fact]
    public async Task Headers_are_on_every_response_but_never_make_an_error_cacheable()
    {
        Configure("""
            "a.test" { to = @A, rate-limit = "4/1m", headers { X-Note = "100%", Cache-Control = "max-age=9" }
              paths { "/old" { redirect = "https://b.test" }, "/admin" { password-file = "@USERS" }, "/x" { allow = "192.0.2.1" } } }
            """);

        foreach (var (path, status) in new[] { ("/", 200), ("/old", 308), ("/admin", 401), ("/x", 403), ("/", 429) })
        {
            var reply = await GetAsync($"a.test{path}");
            var caching = status < 400 ? "max-age=9" : "no-cache";
            Assert.Equal((status, "100%", caching), (reply.Status, reply["X-Note"], reply["Cache-Control"]));
        }
    }

    [Fact]
    public async Task Each_of_many_sites_counts_its_own_requests_across_a_reload()
    {
        var sites = string.Concat(Enumerable.Range(0, 40).Select(i => $"\"s{i}.test\" {{ to = @A, rate-limit = \"{1 + (i % 2)}/1m\" }}\n"));
        Configure(sites);
        for (var i = 0; i < 40; i++)
            Assert.Equal(200, await StatusAsync($"s{i}.test/"));

        Configure(sites + "\"new.test\".to = @A");

        for (var i = 0; i < 40; i++)
            Assert.Equal(i % 2 == 0 ? 429 : 200, await StatusAsync($"s{i}.test/"));
        Assert.Equal(1, Plane.Limits.ReadLimits().Single(each => each.Limit.Name == "site-s38_test").Refused);
        Assert.Single(Plane.Limits.ReadCounts().Select(batch => batch.Limit).Distinct());
        Assert.All(Plane.Limits.ReadCounts(), batch => Assert.True(Plane.Limits.TryMergeCounts(batch)));
    }

    [Fact]
    public async Task Maxconn_of_a_server_holds_for_a_site_and_its_paths_together()
    {
        var release = new TaskCompletionSource();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = new TestServer(_ =>
        {
            arrived.TrySetResult();
            return release.Task;
        });
        Configure($$"""
            "a.test" { to = "{{server.Endpoint}}", backend.server-defaults.maxconn = 1, paths."/admin".allow = "127.0.0.1" }
            """);

        // The requests run on the thread pool, because the wait below blocks one of the test runner's few threads.
        var first = Task.Run(() => StatusAsync("a.test/"));
        await arrived.Task.WaitAsync(Timeout);
        var statuses = Task.WhenAll(first, Task.Run(() => StatusAsync("a.test/admin")));

        Poll.Until(() => Plane.ReadCounters().Backends.Any(backend => backend.PeakWaiting == 1), Timeout);
        release.SetResult();
        Assert.All(await statuses, status => Assert.Equal(200, status));
    }

    [Fact]
    public async Task Site_gets_its_own_certificate_and_a_redirect_to_its_port()
    {
        using var ca = new TestCa();
        var old = ca.Issue("a.test", extraNames: ["b.test", "x.c.test"]).Certificate;
        Configure(
            $$"""
            "a.test" { to = @A, https = on, certificate = "{{old}}" }
            "b.test" { to = @A, https = on, certificate = "{{ca.Issue("b.test").Certificate}}" }
            "*.c.test" { to = @A, https = on, certificate = "{{ca.Issue("c.test", extraNames: "*.c.test").Certificate}}" }
            """,
            $"ha.frontends.sites-https.bind = \"{TlsEndpoint}\"");

        foreach (var (host, subject) in new[] { ("a.test", "a.test"), ("b.test", "b.test"), ("x.c.test", "c.test") })
        {
            using var client = new TcpClient();
            await client.ConnectAsync(TlsEndpoint);
            await using var tls = new SslStream(client.GetStream(), false, (_, certificate, _, _) => certificate is not null);
            await tls.AuthenticateAsClientAsync(host);
            Assert.Equal($"CN={subject}", tls.RemoteCertificate!.Subject);
        }

        Assert.Equal($"308 https://a.test:{TlsEndpoint.Port}/x?y", (await GetAsync($"a.test:{Endpoint.Port}/x?y")).Summary);
        Assert.Equal("308 https://a.test/x", (await GetAsync("a.test/x")).Summary);
    }
}
