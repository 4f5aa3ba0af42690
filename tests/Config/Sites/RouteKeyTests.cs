using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class RouteKeyTests
{
    [Theory]
    [InlineData("routes.b.if = \"{ cookie(b) }\"", "routes.b", "needs its servers")]
    [InlineData("routes.b.php = \"unix:/run/php.sock\"", "routes.b", "needs its servers in one key, to or to-nodes")]
    [InlineData("routes.b.to = []", "routes.b.to", "must not be empty")]
    [InlineData("routes.b { to = \"b:80\", if = \"{ kookie(b) }\" }", "routes.b.if", "unknown condition")]
    [InlineData("routes.b { to = \"b:80\", if = [a, b] }", "routes.b.if", "must be one condition")]
    [InlineData("routes.b { to = \"b:80\", fallback = perhaps }", "routes.b.fallback", "must be one of")]
    [InlineData("routes.b { to = \"b:80\", allow = [10.0.0.1] }", "routes.b.allow", "only chooses servers")]
    [InlineData("routes.b { to = \"b:80\", backend.rules = [deny] }", "routes.b.backend.rules", "only chooses servers")]
    [InlineData("routes.b { to = \"b:80\", monitor-interval = 5s }", "routes.b.monitor-interval", "needs")]
    [InlineData("routes.b { to = \"a:80\", monitor = /b }, monitor = /a", "routes.b.monitor", "requests the same servers")]
    [InlineData("routes.\"b c\".to = \"b:80\"", "routes.b c", "a name has")]
    [InlineData("routes.b.to = \"b:80\", rules = [\"use-route c\"]", "rules[0]", "must be the name of a route: b")]
    [InlineData("rules = [\"use-route %[host]\"]", "rules[0]", "needs a site or path with routes")]
    [InlineData("paths.\"/x\" { respond = 200, routes.b.to = \"b:80\" }", "paths./x.routes", "needs the key \"to\"")]
    public void Invalid_route_is_refused(string keys, string path, string rule) => Assert.Contains(
        TestConfig.Text(Site(keys)).Errors, error => error.Path == $"ha.sites.a.test.{path}" && error.Rule.Contains(rule));

    [Theory]
    [InlineData("ha.backends.site-a_test-route-b.rules = [deny]", "only chooses servers")]
    [InlineData("ha.backends.app.rules = [\"use-route b\"]", "needs a site or path with routes")]
    [InlineData("ha.frontends.www { bind = \"*:81\", mode = http, rules = [\"use-backend site-%[host]\"] }", "can select no backend")]
    public void Setting_that_could_not_apply_is_refused(string text, string rule) =>
        Assert.Contains(rule, Assert.Single(TestConfig.Text(Site("routes.b.to = \"b:80\"") + text).Errors).Rule);

    [Fact]
    public void Route_inherits_the_keys_of_servers_and_only_paths_with_such_keys_get_another_backend()
    {
        var services = Read("""
            health = /up, maxconn = 5, backup = "spare:80", backend.balance = source
            routes.b { to = "b:80", maxconn = 2 }
            paths { "/open".headers.X = 1, "/slow".timeout = 5m }
            """);
        var routes = services.Backends.Where(backend => backend.Title.Contains('@')).ToDictionary(backend => backend.Title);

        Assert.Equal(["a.test/slow@b", "a.test@b"], routes.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(routes["a.test@b"].Name, routes["a.test/slow@b"].SharesServersOf);
        Assert.All(routes.Values, route =>
        {
            Assert.Equal(("b:80", 2), (Assert.Single(route.Servers).Address, route.Servers[0].MaxConnections));
            Assert.Equal((BalanceAlgorithm.Source, "a.test"), (route.Balance, route.Site));
            Assert.Equal("/up", Assert.IsType<Net.Model.Checks.HttpProbeSettings>(route.Check!.Probe).Uri.Text);
        });
    }

    [Fact]
    public void Route_of_a_php_site_runs_the_scripts_of_its_folder()
    {
        var services = TestConfig.ReadValid(TestConfig.Node + """
            ha.sites."a.test" { https = off, root = /tmp, php = "unix:/run/old.sock", routes.next.php = "unix:/run/new.sock" }
            """).Services;
        var route = services.Backends.Single(backend => backend.Title == "a.test@next");

        Assert.Equal(("unix:/run/new.sock", "/tmp"), (route.Servers[0].Address, route.Http.Folder!.Root));
        Assert.NotNull(route.Http.Php);
    }

    [Fact]
    public void Monitor_covers_each_route_of_its_entry()
    {
        var site = Read("""
            monitor = /up
            routes { b.to = "b:80", c { to = "c:80", monitor = /c }, d { to = "d:80", monitor = "" }, same.to = "a:80" }
            paths."/api" { to = "e:80", routes { f.to = "f:80", g { to = "g:80", monitor = /api/up } } }
            """).Sites[0];

        Assert.Equal(
            ["a.test /up", "a.test/api@g /api/up", "a.test@b /up", "a.test@c /c"],
            site.ListMonitors().Select(each => $"{each.Name} {each.Site.Monitor!.Url}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Order_of_the_conditions_is_a_change()
    {
        const string first = "routes.b { if = \"{ cookie(b) }\", to = \"b:80\" }";
        const string second = "routes.c { if = \"{ cookie(c) }\", to = \"c:80\" }";

        Assert.NotEqual(Read($"{first}, {second}").Fingerprint!.Hash, Read($"{second}, {first}").Fingerprint!.Hash);
    }

    private static string Site(string keys) => $"{TestConfig.Node}ha.sites.\"a.test\" {{ https = off, to = \"a:80\"\n{keys}\n}}\n";

    private static NodeConfiguration Read(string keys) => TestConfig.ReadValid(Site(keys)).Services;
}
