using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Host.Tests.Proxy;

/// <summary>The <c>routes</c> of sites and paths.</summary>
public sealed class NamedRouteTests : SiteProxyTest
{
    private const string Beta = "routes.beta { if = \"{ cookie(beta) yes }\", to = @B }", Tester = "Cookie: beta=yes";

    [Theory]
    [InlineData("", "/", "B /")]
    [InlineData("paths.\"/a\".headers.X = 1", "/a", "B /a")]
    [InlineData("paths.\"/a\".timeout = 9s, paths.\"*.json\".cache {}", "/a/b.json", "B /a/b.json")]
    [InlineData("paths.\"/a\".to = @A", "/a", "A /a")]
    [InlineData("paths.\"*.json\".to = @A", "/a.json", "A /a.json")]
    [InlineData("paths.\"/a\".routes.beta.if = \"\"", "/a", "A /a")]
    [InlineData("paths.\"/a\".routes.beta.to = @A", "/a", "A /a")]
    [InlineData("rules = [\"allow\"]", "/", "B /")]
    [InlineData("rules = [\"set-path /v2%[path]\"]", "/a", "B /v2/a")]
    [InlineData("routes.later { if = \"{ cookie(beta) }\", to = @A }", "/", "B /")]
    public async Task Condition_selects_a_route_of_the_entry_with_the_target(string more, string path, string expected)
    {
        Configure($"\"a.test\" {{ to = @A, {Beta}\n{more} }}");

        Assert.Equal(expected, (await GetAsync($"a.test{path}", Tester)).Summary);
        Assert.StartsWith("A ", (await GetAsync($"a.test{path}")).Summary);
    }

    [Theory]
    [InlineData("/a/x", "B /a/x")]
    [InlineData("/a/x.cgi", "A /a/x.cgi")]
    [InlineData("/b/x.json", "A /b/x.json")]
    [InlineData("/x.json", "B /x.json")]
    [InlineData("/x", "A /x")]
    [InlineData("/c/new", "B /new")]
    public async Task Route_of_a_path_stays_with_its_target(string path, string expected)
    {
        Configure($$"""
            "a.test" {
              to = @A
              paths { "*.cgi".to = @A, "/a" { {{Beta}} }, "/b".to = @A, "*.json" { {{Beta}} } }
              paths."/c" { to = @A, strip-prefix = on, routes.new { if = "{ path /c/new }", to = @B } }
            }
            """);

        Assert.Equal(expected, (await GetAsync($"a.test{path}", Tester)).Summary);
    }

    [Theory]
    [InlineData("X-Tenant: acme", "", "B /")]
    [InlineData("X-Tenant: gone", "", "A /")]
    [InlineData("X-Tenant: gone", Tester, "A /")]
    [InlineData("X-Tenant: unlisted", "", "A /")]
    [InlineData("X-Tenant: unlisted", Tester, "B /")]
    public async Task Computed_name_selects_a_route_and_an_unknown_one_the_site(string tenant, string cookie, string expected)
    {
        var map = Files.Write("tenants.map", "acme eu\ngone us\n");
        Configure($"\"a.test\" {{ to = @A, routes.eu.to = @B, {Beta}, rules = [\"use-route %[hdr(X-Tenant),map({map})]\"] }}");

        Assert.Equal(expected, (await GetAsync("a.test/", tenant, cookie)).Summary);
    }

    [Fact]
    public async Task Route_keeps_the_guards_and_headers_of_its_site()
    {
        Configure($$"""
            "a.test" {
              to = @A, headers.X-Site = 1, request-headers.X-Proxy = 1, paths."/admin".password-file = "@USERS"
              routes.staff { if = "{ auth-user alice } or { cookie(beta) yes }", to = @B }
              paths."/app" { to = "127.0.0.1:1", strip-prefix = on, routes.old { if = "{ cookie(beta) yes }", to = @A } }
            }
            """);

        Assert.Equal("1", (await GetAsync("a.test/", Tester, "X-Forwarded-For: 192.0.2.1"))["X-Site"]);
        Assert.Equal(("1", "127.0.0.1"), (B.Requests.Single().Headers["X-Proxy"], B.Requests.Single().Headers["X-Forwarded-For"]));
        Assert.Equal((401, 401), (await StatusAsync("a.test/admin", Tester), await StatusAsync("a.test/app/admin", Tester)));
        Assert.Equal("B /admin", (await GetAsync("a.test/admin", Alice)).Summary);
    }

    [Fact]
    public async Task Each_route_has_its_own_cache_entries()
    {
        Configure($"\"a.test\" {{ to = @A, cache {{}}, {Beta} }}");
        const string url = "a.test/?h=Cache-Control:public,max-age=600";

        for (var round = 0; round < 3; round++)
            Assert.Equal("AB", $"{(await GetAsync(url)).Body[0]}{(await GetAsync(url, Tester)).Body[0]}");

        Assert.Equal((1, 1), (A.Requests.Count, B.Requests.Count));
    }

    [Fact]
    public async Task Each_route_has_its_own_sticky_cookie_for_all_paths()
    {
        const string route = "routes.beta { if = \"{ query(beta) }\", to = [@A, @B] }";
        Configure($"\"a.test\" {{ to = @A, sticky = on, paths.\"/a\".timeout = 9s, {route} }}");

        var first = await GetAsync("a.test/?beta");
        var cookie = first["Set-Cookie"].Split(';')[0];

        Assert.NotEqual(cookie.Split('=')[0], (await GetAsync("a.test/"))["Set-Cookie"].Split('=')[0]);
        foreach (var path in new[] { "/", "/a", "/a", "/" })
            Assert.Equal(first.Body[0], (await GetAsync($"a.test{path}?beta", $"Cookie: {cookie}")).Body[0]);
    }

    [Theory]
    [InlineData("off", "503", "The request fails: a.test@beta has no usable server.")]
    [InlineData("on", "A /", "The request goes to the only usable server of a.test.")]
    public async Task Route_without_a_server_fails_unless_it_falls_back(string fallback, string expected, string traced)
    {
        var site = $"\"a.test\" {{ to = @A, {Beta}, routes.beta.fallback = {fallback} }}";
        Configure(site);
        Assert.Contains(new RouteStep("route", "a.test@beta"), Trace());

        SetRoutePool(site, pool => pool with { Servers = [] });

        Assert.Equal(expected, (await GetAsync("a.test/", Tester)).Summary);
        Assert.Equal(traced, Trace()[^1].Text);
    }

    [Fact]
    public async Task Session_stays_on_the_draining_server_of_a_route_that_falls_back()
    {
        const string site = $"\"a.test\" {{ to = @A, sticky = on, {Beta}, routes.beta.fallback = on }}";
        Configure(site);
        var cookie = (await GetAsync("a.test/", Tester))["Set-Cookie"].Split(';')[0];

        SetRoutePool(site, pool => pool with { Servers = [], BoundOnly = pool.Servers });

        Assert.Equal("B /", (await GetAsync("a.test/", $"{Tester}; {cookie}")).Summary);
        Assert.Equal("A /", (await GetAsync("a.test/", Tester)).Summary);
    }

    [Fact]
    public async Task Reload_changes_and_removes_a_route()
    {
        Configure($"\"a.test\" {{ to = @A, {Beta} }}");
        Configure($"\"a.test\" {{ to = @A, {Beta}, routes.beta.backend.forwarded = on }}");
        Assert.Equal("B /", (await GetAsync("a.test/", Tester)).Summary);
        Assert.Contains("Forwarded", B.Requests.Single().Headers);

        Configure("\"a.test\".to = @A");

        Assert.Equal("A /", (await GetAsync("a.test/", Tester)).Summary);
    }

    private RouteStep[] Trace() =>
        [.. Plane.TraceRoute(new("sites-http", IPAddress.Loopback, Endpoint, "", $"GET / HTTP/1.1\r\nHost: a.test\r\n{Tester}\r\n\r\n"))];

    private void SetRoutePool(string site, Func<ServerPool, ServerPool> change)
    {
        Plane.SetServers(change(PoolOf(Read(site).Backends.Single(backend => backend.Title == "a.test@beta"))));
        Plane.RunOnEveryLoop((_, _) => { });
    }
}
