using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class SiteTests
{
    private const string Shop = "ha.sites.\"shop.test\".to = \"10.0.0.21:8080\"\n";

    [Fact]
    public void Sites_alone_are_a_complete_file_and_each_has_its_own_certificate()
    {
        var services = Read("""
            ha.site-defaults.acme.email = "ops@example.com"
            ha.sites."docs.test" { root = "/srv/docs", aliases = [WWW.docs.test], acme.key-type = rsa }
            """);

        Assert.Equal("127.0.0.1", $"{services.Node.Address}");
        Assert.Equal([80, 443], services.Frontends.Select(frontend => frontend.Binds[0].Port));
        Assert.Equal(["shop.test", "docs.test www.docs.test"], AcmeSettings.ListAll(services).Select(each => string.Join(' ', each.Names)));
        Assert.All(AcmeSettings.ListAll(services), each => Assert.Equal("ops@example.com", each.Email));
        Assert.NotNull(services.Backends[0].Check);
        Assert.Equal(new StaticFolder("/srv/docs", "index.html", ""), services.Backends[1].Http.Folder);
    }

    [Fact]
    public void Longer_path_comes_first_and_keeps_the_guards_of_all_enclosing_levels()
    {
        var services = Read("""
            ha.backend-defaults.rules = ["deny 405 if { method TRACE }"]
            ha.sites."shop.test" {
              rules = ["deny 410 if { method PUT }"]
              paths { "/a" { allow = "10.0.0.0/8" }, "/a/b/*" { to = "b:80", rules = ["deny 404 if { method POST }"] } }
            }
            """);

        Assert.Equal(["site-shop_test_a_b", "site-shop_test_a", "site-shop_test"], services.Sites.Single().Backends);
        Assert.Equal(["/a/b", "/a", ""], services.Sites.Single().Paths.Select(path => path.Prefix));
        Assert.Equal(services.Sites.Single().Backends, services.Frontends[1].ServedBackends().Skip(1));
        Assert.Equal("10.0.0.0/8", $"{services.Backends[0].Http.Route!.Allowed!.Join().Single()}");
        Assert.Equal([410, 404, 405], services.Backends[0].Http.Rules.Select(rule => ((DenyAction)rule.Action).Status));
    }

    [Fact]
    public void Path_shares_the_nearest_enclosing_pool_that_has_its_servers()
    {
        var site = Read("""
            ha.sites."shop.test".paths {
              "/a" { allow = "10.0.0.0/8" }, "/a/b" { to = "10.0.0.21:8080" }, "/c" { to = "c:80" }, "/c/d" { }, "/files" { root = "/srv" }
            }
            """).Sites.Single();

        Assert.Equal(["site-shop_test", "site-shop_test_c", "site-shop_test_files"], site.Pools.Order());
        Assert.Equal("site-shop_test_c", site.Paths.Single(path => path.Prefix == "/c/d").Pool);
        Assert.Equal(["/srv"], site.Folders);
    }

    [Theory]
    [InlineData("""ha.frontends.sites-https.rules = ["use-backend app if { host shop.test } { path /a }"]""", "never applies to shop.test")]
    [InlineData("""ha.frontends.sites-http.rules = ["use-backend app if { path /a }"]""", "never applies to a site")]
    [InlineData("""ha.frontends.sites-https.rules = ["use-backend app if { host other.test }"]""", null)]
    [InlineData("""ha.sites."shop.test".rules = ["deny if { host other.test }"]""", "not a name of site shop.test")]
    [InlineData("""ha.sites."shop.test".rules = ["deny if { host *.test }"]""", null)]
    [InlineData("""ha.sites."shop.test".rules = ["return 200", "deny"]""", "follows \"return 200\"")]
    [InlineData("""ha.sites."b.test" { redirect = "http://a", backend.rules = ["deny"] }""", "neither to nor root")]
    [InlineData("""ha.sites."b.test" { redirect = "http://a", response-rules = ["del-header A"] }""", "with headers {")]
    [InlineData("""ha { sites."b.test".redirect = "http://a", site-defaults.backend.rules = ["deny"] }""", null)]
    public void Rule_that_can_never_apply_is_reported(string text, string? warning)
    {
        var result = TestConfig.Text(Shop + TestConfig.App + text);

        Assert.Empty(result.Errors);
        Assert.Equal(warning is null ? 0 : 1, result.Warnings.Length);
        Assert.All(result.Warnings, each => Assert.Contains(warning!, each));
    }

    [Fact]
    public void Certificate_without_a_name_of_its_site_is_reported()
    {
        using var ca = new TestCa();
        var file = ca.Issue("shop.test").Certificate;

        var result = TestConfig.Text($"{Shop}ha.sites.\"shop.test\" {{ certificate = \"{file}\", aliases = [www.shop.test] }}");

        Assert.StartsWith("the certificate of site www.shop.test does not have this name", Assert.Single(result.Warnings));
    }

    [Theory]
    [InlineData("redirect = \"http://a\"", "cannot be combined with to")]
    [InlineData("fallback = index.html", "needs the key \"root\"")]
    [InlineData("strip-prefix = on", "only to an entry of paths")]
    [InlineData("https = off, acme.key-type = rsa", "needs https = on")]
    [InlineData("acme.mail = a", "did you mean email")]
    [InlineData("aliases = SHOP.test", "is already served")]
    [InlineData("aliases = \"http://a.test\"", "https = off")]
    [InlineData("to = []", "must not be empty")]
    [InlineData("to = app", "HOST:PORT")]
    [InlineData("to = \"https://app/path\"", "has no path")]
    [InlineData("allow = office", "must be an address or a network")]
    [InlineData("paths.\"/a/../b\".to = \"a:80\"", "must be a path")]
    [InlineData("paths.\"~(\".to = \"a:80\"", "Invalid pattern")]
    [InlineData("headers.Content-Length = 5", "the proxy manages")]
    [InlineData("rate-limit = 5", "100/10s")]
    [InlineData("rate-limit = \"3/1x if { method POST }\"", "1x")]
    [InlineData("paths.api.to = \"a:80\"", "must be a path")]
    [InlineData("paths.\"/a\".https = off", "unknown key")]
    [InlineData("proxy_pass = a", "this form: to = [")]
    [InlineData("proxy_cache = on", "this form: cache { }")]
    [InlineData("cache = off", "cache.enabled = off")]
    [InlineData("cache.ttl = 5m", "write default-max-age")]
    [InlineData("gzip = on", "write compress = on")]
    public void Error_names_the_site_and_its_line(string keys, string rule)
    {
        var error = TestConfig.ReadSingleError($"{Shop}ha.sites.\"shop.test\" {{ {keys} }}");

        Assert.Contains(rule, error.Rule);
        Assert.StartsWith("ha.sites.shop.test.", error.Path);
        Assert.EndsWith(":2", error.Source);
    }

    [Theory]
    [InlineData("a.test, b.test", "aliases = [")]
    [InlineData("http://a.test", "https = off")]
    [InlineData("a.test/api", "paths { ")]
    [InlineData("a.test:99999", "1-65535")]
    [InlineData("a*.test", "the site \"*\" serves")]
    public void Error_for_a_site_address_of_Caddy_shows_its_equivalent(string name, string equivalent) =>
        Assert.Contains(equivalent, TestConfig.ReadSingleError($"ha.sites.\"{name}\".to = \"a:80\"").Rule);

    [Fact]
    public void Listed_servers_are_named_after_their_addresses() => Assert.Equal(
        ["a_80", "b_8080"], Read("""ha.backends.app.servers = ["a:80", "http://b:8080"]""").Backends[0].Servers.Select(each => each.Name));

    [Fact]
    public void Access_log_is_JSON_if_it_shares_stdout_with_a_JSON_process_log() =>
        Assert.Equal("json", Read("ha.log { format = json, sessions.to = stdout }").Frontends[0].LogFormat);

    private static NodeConfiguration Read(string text) => TestConfig.ReadValid(Shop + text).Services;
}
