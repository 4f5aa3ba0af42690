using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class MonitorKeyTests
{
    private const string Shop = TestConfig.Node + """
        ha.sites."shop.test" {
          to = "10.0.0.21:80", https = off
          paths."/api" { to = "10.0.0.22:80", strip-prefix = on }
          paths."/slow".timeout = 5m
          paths."/old".redirect = "https://example.com"
          paths."*.cgi".to = "10.0.0.23:80"
          paths."*.json".request-headers.X-Format = json
        }

        """;

    [Theory]
    [InlineData("/", "10.0.0.21:80", "/")]
    [InlineData("/apiary", "10.0.0.21:80", "/apiary")]
    [InlineData("/api?full=1", "10.0.0.22:80", "/?full=1")]
    [InlineData("/%61pi/up.json", "10.0.0.22:80", "/up.json")]
    [InlineData("/api/up.cgi", "10.0.0.23:80", "/api/up.cgi")]
    public void Url_follows_the_paths_and_covers_those_with_the_same_servers(string url, string server, string target)
    {
        var settings = TestConfig.ReadValid($"{Shop}ha.sites.\"shop.test\".monitor = \"{url}\"").Services;
        var monitor = settings.Sites[0].Monitor!;

        Assert.Equal(server, settings.Backends.Single(each => each.Name == monitor.Backend).Servers[0].Address);
        Assert.Equal(target, monitor.Target.Text);
        Assert.DoesNotContain("?", $"{monitor.Url} {monitor.Target}");
        Assert.Equal(url.Contains(".json"), monitor.Headers.Contains(new RouteHeader("X-Format", "json")));
        Assert.All(settings.Backends.Where(backend => backend.NeedsServers), backend =>
        {
            var isSame = backend.Servers[0].Address == server;
            Assert.Equal((isSame, !isSame), (monitor.Covered.Contains(backend.Name), backend.UsesStatusProbe));
        });
    }

    [Theory]
    [InlineData("monitor = \"https://shop.test/\"", "must be a path")]
    [InlineData("monitor = \"/a b\"", "must be a path")]
    [InlineData("monitor = \"/api/../x\"", "must be a path")]
    [InlineData("monitor = \"/old/x\"", "the proxy itself responds")]
    [InlineData("monitor-interval = 5s", "needs monitor")]
    [InlineData("monitor = \"/\", monitor-interval = 1500ms", "whole number of seconds")]
    [InlineData("monitor = \"/\", monitor-timeout = 2m", "must be a duration")]
    [InlineData("monitor = \"/\", monitor-expect-status = ok", "must be status codes")]
    [InlineData("paths.\"/api\".monitor = \"/\"", "unknown key")]
    public void Key_that_cannot_apply_is_refused(string keys, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError($"{Shop}ha.sites.\"shop.test\" {{ {keys} }}").Rule);

    [Fact]
    public void Default_skips_redirects_and_sites_that_turn_it_off()
    {
        var settings = TestConfig.ReadValid(Shop + """
            ha.site-defaults { https = off, monitor = "/" }
            ha.sites."old.test".redirect = "https://example.com"
            ha.sites."quiet.test" { to = "10.0.0.21:80", monitor = "" }
            """).Services;

        Assert.Equal("shop.test", Assert.Single(settings.Sites, site => site.Monitor is not null).Name);
    }
}
