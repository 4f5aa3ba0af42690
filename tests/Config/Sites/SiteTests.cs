using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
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
        Assert.Equal([80, 443], services.Frontends.Select(frontend => frontend.Binds.Single().Port));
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

        Assert.Equal(["site-shop_test_a_b", "site-shop_test_a", "site-shop_test"], RoutesOf(services.Frontends[1]));
        Assert.Equal(["/a/b", "/a", ""], services.Sites.Single().Paths.Select(path => path.Prefix));
        Assert.Equal(RoutesOf(services.Frontends[1]), services.Sites.Single().Backends);
        var denials = services.Backends[0].Http.Rules.Select(rule => rule.Action).OfType<HttpAction.Deny>();
        Assert.Equal([403, 410, 404, 405], denials.Select(deny => deny.Status));
    }

    [Fact]
    public void Exact_name_precedes_a_wildcard_and_the_rules_of_the_operator()
    {
        var frontend = Read(TestConfig.App + """
            ha.sites { "*.a.test" { to = "a:80", https = off, rate-limit = "5/1s" }, "b.a.test" { to = "b:80", https = off } }
            ha.frontends.sites-http { bind = ":8080", rules = ["use-backend app"] }
            """).Frontends[0];

        Assert.Equal(["sites-redirect", "site-b_a_test", "site-__a_test", "app"], RoutesOf(frontend));
        Assert.Equal(8080, frontend.Binds.Single().Port);
        Assert.Single(frontend.Limits);
    }

    [Theory]
    [InlineData("root = /srv", "cannot be combined with to")]
    [InlineData("fallback = index.html", "needs the key \"root\"")]
    [InlineData("strip-prefix = on", "only to an entry of paths")]
    [InlineData("https = off, acme.key-type = rsa", "needs https = on")]
    [InlineData("acme.mail = a", "did you mean email")]
    [InlineData("aliases = SHOP.test", "is already served")]
    [InlineData("aliases = \"http://a.test\"", "https = off")]
    [InlineData("to = []", "must not be empty")]
    [InlineData("to = app", "HOST:PORT")]
    [InlineData("to = \"https://app\"", "backend.tls.enabled")]
    [InlineData("allow = office", "office")]
    [InlineData("rate-limit = 5", "100/10s")]
    [InlineData("paths.api.to = \"a:80\"", "must be a path")]
    [InlineData("paths.\"/a\".https = off", "unknown key")]
    [InlineData("proxy_pass = a", "write to = [")]
    [InlineData("proxy_cache = on", "write cache { }")]
    [InlineData("cache = off", "cache.enabled = off")]
    [InlineData("cache.ttl = 5m", "write default-max-age")]
    [InlineData("gzip = on", "write backend.compression.algo")]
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
    [InlineData("a.test:8443", "sites-https.bind = ")]
    [InlineData("*", "sites-http.backend")]
    public void Error_for_a_site_address_of_Caddy_shows_its_equivalent(string name, string equivalent) =>
        Assert.Contains(equivalent, TestConfig.ReadSingleError($"ha.sites.\"{name}\".to = \"a:80\"").Rule);

    [Fact]
    public void Listed_servers_are_named_after_their_addresses() => Assert.Equal(
        ["a_80", "b_8080"], Read("""ha.backends.app.servers = ["a:80", "http://b:8080"]""").Backends[0].Servers.Select(each => each.Name));

    [Fact]
    public void Access_log_is_JSON_if_it_shares_stdout_with_a_JSON_process_log() =>
        Assert.Equal("json", Read("ha.log { format = json, sessions.to = stdout }").Frontends[0].LogFormat);

    private static ServiceSettings Read(string text) => TestConfig.ReadValid(Shop + text).Services;

    private static IEnumerable<string> RoutesOf(FrontendSettings frontend) =>
        frontend.Http!.Rules.Select(rule => ((HttpAction.UseBackend)rule.Action).Backend);
}
