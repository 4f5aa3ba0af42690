using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Entries of <c>paths</c> without a target, and the files and logins that they guard.</summary>
public sealed class PathAdditionTests : SiteProxyTest
{
    [Theory]
    [InlineData("")]
    [InlineData("cache.default-max-age = 1m")]
    [InlineData("timeout = 5m, compress = on")]
    [InlineData("allow = \"127.0.0.1\"")]
    public async Task Pattern_adds_its_keys_and_leaves_those_of_each_path(string more)
    {
        Configure($$"""
            "a.test" { to = @A, paths {
              "/app" { to = @B, strip-prefix = on, cache.enabled = off }, "/static".root = "{{CreateFolder("app.js")}}"
              "/old".redirect = "https://b.test", "/up" { headers.X-Policy = sandbox, backend.max-body-size = 1KiB }
              "/admin".password-file = "@USERS", "/admin/open".password-file = "", "/admin/*/*.js".headers.X-Other = 1
              "*.js" { headers.X-Script = yes, {{more}} }
            } }
            """);
        (string Path, string Summary)[] cases =
        [
            ("/app.js", "A /app.js"), ("/app/app.js", "B /app.js"), ("/app/app.js", "B /app.js"), ("/static/app.js", "app.js"),
            ("/old/a.js", "308 https://b.test/old/a.js"), ("/admin/a.js", "401"), ("/admin/open/a.js", "A /admin/open/a.js"),
        ];

        foreach (var (path, summary) in cases)
        {
            var reply = await GetAsync($"a.test{path}");
            Assert.Equal((summary, "yes"), (reply.Summary, reply["X-Script"]));
        }

        Assert.Equal(2, B.Requests.Count());
        Assert.Equal("sandbox", (await GetAsync("a.test/up/a.js"))["X-Policy"]);
        Assert.Equal(413, await StatusAsync("a.test/up/a.js", "Content-Length: 5000"));
    }

    [Fact]
    public async Task All_matching_entries_add_their_keys_once_and_the_first_wins()
    {
        Configure("""
            "a.test" { to = @A, response-rules = ["add-header X-Seen site"], paths {
              "*.php".to = @B, "/up" { headers.X-Up = 1, backend.max-body-size = 1KiB }
              "~a" { headers.X-Who = a, request-headers.X-Who = a, response-rules = ["add-header X-Seen a"] }
              "~b" { headers.X-Who = b, request-headers.X-Who = b, cache.default-max-age = 1m, rules = ["add-header X-Rule b"] }
              "~c" { rules = ["add-header X-Rule c"] }
            } }
            """);

        await GetAsync("a.test/up/abc.php");
        var reply = await GetAsync("a.test/up/abc.php");

        Assert.Equal(["a", "1", "site,a"], [reply["X-Who"], reply["X-Up"], reply["X-Seen"]]);
        var sent = Assert.Single(B.Requests).Headers;
        Assert.Equal(["a", "c,b"], [sent["X-Who"], sent["X-Rule"]]);
        Assert.Equal(413, await StatusAsync("a.test/up/abc.php", "Content-Length: 5000"));
    }

    [Theory]
    [InlineData("/s/stats/", "/s/stats/index.html", "stats/index.html")]
    [InlineData("/s/missing", "/s/app.html", "app.html")]
    [InlineData("/s/a.js.map.gz", "*.map", "a.js.map.gz")]
    public async Task Guards_and_headers_apply_to_the_file_that_is_served(string path, string entry, string file)
    {
        Configure($$"""
            "a.test".paths {
              "/s" { root = "{{CreateFolder(file, "open.txt")}}", fallback = app.html }
              "{{entry}}" { password-file = "@USERS", headers.X-Own = 1, forward-auth = "http://{{B.Endpoint}}/" }
            }
            """);

        Assert.Equal(401, await StatusAsync($"a.test{path}"));
        Assert.Equal(401, await StatusAsync($"a.test{path}", "Authorization: Basic YWxpY2U6eA=="));
        var reply = await GetAsync($"a.test{path}", Alice);
        Assert.Equal((file, "1"), (reply.Summary, reply["X-Own"]));
        Assert.Single(B.Requests);
        Assert.Equal(200, await StatusAsync("a.test/s/open.txt"));
    }

    [Fact]
    public async Task Pattern_lifts_a_password_for_files_but_not_for_the_arguments_of_a_script()
    {
        Configure("""
            "a.test" { to = @A, password-file = "@USERS"
              paths { "/b".to = @B, "*.css".password-file = "", "~^/index[.]php/share/".password-file = "" } }
            """);

        foreach (var path in new[] { "/x.css", "/b/x.css", "/v1.2/jquery.plugins/x.css", "/index.php/share/1" })
            Assert.Equal((path, 200), (path, await StatusAsync($"a.test{path}")));
        foreach (var path in new[] { "/index.php/x.css", "/b/INDEX.PHP/x.css", "/index.php%2Fx.css", "/admin;x.css" })
            Assert.Equal((path, 401), (path, await StatusAsync($"a.test{path}")));
    }

    [Theory]
    [InlineData("/other", 401)]
    [InlineData("/app.html", 200)]
    [InlineData("*.html", 200)]
    public async Task Fallback_file_keeps_the_password_of_the_site_unless_it_is_open_itself(string open, int status)
    {
        Configure($$"""
            "a.test" { root = "{{CreateFolder("app.html", "a.css")}}", fallback = app.html, password-file = "@USERS"
              paths { "/public".password-file = "", "*.css".password-file = "", "{{open}}".password-file = "" } }
            """);

        Assert.Equal(200, await StatusAsync("a.test/a.css"));
        foreach (var path in new[] { "/missing.css", "/public/missing" })
        {
            Assert.Equal((path, status), (path, await StatusAsync($"a.test{path}")));
            Assert.Equal("app.html", (await GetAsync($"a.test{path}", Alice)).Summary);
        }
    }

    [Theory]
    [InlineData("allow", "deny")]
    [InlineData("deny", "allow")]
    public async Task Allow_rule_does_not_skip_the_rules_of_an_overlapping_entry(string ofPath, string ofPattern)
    {
        Configure($$"""
            "a.test" { to = @A, paths {
              "/app" { to = @B, allow = "127.0.0.1", rules = ["{{ofPath}}"] }, "*.env".rules = ["{{ofPattern}}"]
            } }
            """);

        Assert.Equal(403, await StatusAsync("a.test/app/a.env"));
    }

    [Fact]
    public async Task Backend_keys_stay_valid_where_entries_overlap()
    {
        Configure($$"""
            "a.test" { to = @A, paths {
              "/static".root = "{{CreateFolder("a.js")}}", "*.js".backend.cache.default-max-age = 1m, "*.php".to = @B
              "/a" { to = @A, backend.acls.own = "src 127.0.0.1" }, "/a/b" { timeout = 5s, rules = ["set-header X-Own 1 if own"] }
            } }
            """);

        Assert.Equal("a.js", (await GetAsync("a.test/static/a.js")).Summary);
        await GetAsync("a.test/a/b/c.php");
        Assert.Equal("1", B.Requests.Single().Headers["X-Own"]);
    }

    [Fact]
    public async Task Deny_of_a_path_adds_to_that_of_the_site()
    {
        Configure("""
            "a.test" { to = @A, deny = "127.0.0.1", paths { "/x".deny = "192.0.2.1", "*.js".deny = "192.0.2.1", "/open".deny = [] } }
            """);

        Assert.Equal(403, await StatusAsync("a.test/x"));
        Assert.Equal(403, await StatusAsync("a.test/a.js"));
        Assert.Equal(200, await StatusAsync("a.test/open"));
    }

    [Fact]
    public async Task Rate_limit_of_a_path_counts_all_spellings_beside_that_of_the_site()
    {
        Configure("""
            "a.test" { to = @A, rate-limit = "4/1h", paths { "/login".rate-limit = "2/1h", "*.php".to = @B } }
            """);

        foreach (var (path, status) in new[] { ("/login", 200), ("/Login/a.php", 200), ("/login", 429), ("/", 200), ("/", 429) })
            Assert.Equal((path, status), (path, await StatusAsync($"a.test{path}")));
    }

    [Fact]
    public async Task Rate_limit_of_a_file_counts_a_request_once_although_it_waits_for_a_login()
    {
        Configure($$"""
            "a.test" { root = "{{CreateFolder("index.html")}}"
              paths."/index.html" { rate-limit = "2/1h", forward-auth = "http://{{B.Endpoint}}/" } }
            """);

        foreach (var status in new[] { 200, 200, 429 })
            Assert.Equal(status, await StatusAsync("a.test/"));
        Assert.Equal(2, B.Requests.Count());
    }

    [Fact]
    public async Task Cache_lifetime_is_left_off_a_missing_file()
    {
        Configure($$"""
            "a.test" { root = "{{CreateFolder("a.js")}}", paths."*.js".headers { Cache-Control = "max-age=600", X-Own = 1 } }
            """);

        Assert.Equal("max-age=600", (await GetAsync("a.test/a.js"))["Cache-Control"]);
        var missing = await GetAsync("a.test/b.js");
        Assert.Equal((404, "no-cache", "1"), (missing.Status, missing["Cache-Control"], missing["X-Own"]));
    }

    [Fact]
    public async Task Servers_beside_a_folder_have_a_cache()
    {
        Configure($$"""
            "a.test" { root = "{{CreateFolder("a.js")}}", to = @A, cache.default-max-age = 1m }
            """);

        foreach (var path in new[] { "/a.js", "/page", "/page" })
            Assert.Equal(200, await StatusAsync($"a.test{path}"));
        Assert.Single(A.Requests);
    }

    [Fact]
    public async Task Server_gets_the_stripped_prefix_and_never_that_of_the_client()
    {
        Configure("\"a.test\" { to = @A, paths.\"/app\" { to = @B, strip-prefix = on } }");

        await GetAsync("a.test/", "X-Forwarded-Prefix: /forged");
        await GetAsync("a.test/app/x", "X-Forwarded-Prefix: /forged");

        Assert.DoesNotContain(A.Requests.Single().Headers, header => header.Value.Contains("forged"));
        Assert.Equal("/app", B.Requests.Single().Headers["X-Forwarded-Prefix"]);
    }

    [Fact]
    public async Task Login_service_gets_its_own_name_and_a_loop_fails()
    {
        Configure($$"""
            "a.test" { to = @A, forward-auth = "http://localhost:{{B.Endpoint.Port}}/verify" }
            "b.test" { to = @A, forward-auth = "http://{{Endpoint}}/verify" }
            """);

        Assert.Equal(200, await StatusAsync("a.test/"));
        var sent = B.Requests.Single().Headers;
        Assert.Equal([$"localhost:{B.Endpoint.Port}", "a.test"], [sent["Host"], sent["X-Forwarded-Host"]]);
        Assert.Equal(500, await StatusAsync("b.test/"));
    }

    [Theory]
    [InlineData("allow = \"127.0.0.1\"", "", 1)]
    [InlineData("forward-auth = \"URL&group=admin\"", "", 1)]
    [InlineData("forward-auth = \"URL&group=admin\"", "forward-auth = \"URL&group=admin\"", 1)]
    [InlineData("forward-auth = \"URL&group=admin\"", "forward-auth = \"URL&group=scripts\"", 2)]
    [InlineData("forward-auth-headers = [X-Group]", "forward-auth-headers = [X-User]", 2)]
    public async Task Overlapping_paths_query_each_login_once_per_request(string keys, string ofPattern, int queries)
    {
        Configure($$"""
            "a.test" { to = @A, forward-auth = "URL", forward-auth-headers = [X-User]
              paths { "/admin" { to = @A, {{keys}} }, "*.php" { to = @A, {{ofPattern}} } } }
            """.Replace("URL", $"http://{B.Endpoint}/?h=X-User:alice"));

        // More requests than loops, so that one reuses the context of another.
        for (var count = 1; count <= 3; count++)
        {
            Assert.Equal(200, await StatusAsync("a.test/admin/a.php", "X-User: forged"));
            Assert.Equal(count * queries, B.Requests.Count());
        }

        Assert.All(A.Requests, sent => Assert.Equal("alice", sent.Headers["X-User"]));
    }

    [Fact]
    public void Login_service_behind_a_site_is_refused()
    {
        var error = TestConfig.ReadSingleError("""
            ha.sites { "sso.test".to = "10.0.0.5:9091", "a.test" { to = "10.0.0.6:80", forward-auth = "https://SSO.test/verify" } }
            """);

        Assert.Contains("is a site of this configuration", error.Rule);
    }

    [Fact]
    public async Task Rules_of_a_pattern_follow_the_login_and_keep_the_guards_of_a_written_backend()
    {
        Configure(
            """
            "a.test" { to = @A, password-file = "@USERS", paths { "/b".to = @B, "/c".to = @B, "*.js".rules = "del-header Authorization" } }
            """,
            "ha.backends.site-a_test_c.rules = [\"deny 410\"]");

        Assert.Equal("B /b/a.js", (await GetAsync("a.test/b/a.js", Alice)).Summary);
        Assert.Equal(410, await StatusAsync("a.test/c/a.js", Alice));
    }

    [Theory]
    [InlineData("", 60)]
    [InlineData("ha.frontend-defaults.timeout-server = 50s", 0)]
    public void Server_has_a_minute_unless_the_frontend_has_its_own_timeout(string more, int seconds) =>
        Assert.Equal(seconds, Read("\"a.test\".to = @A", more).Backends[0].Timeouts.Server.TotalSeconds);

    /// <summary>Each file contains its name.</summary>
    private string CreateFolder(params string[] names)
    {
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(Files.Folder) | UnixFileMode.OtherExecute);
        foreach (var name in names)
            Files.Write($"www/{name}", name);
        return $"{Files.Folder}/www";
    }
}
