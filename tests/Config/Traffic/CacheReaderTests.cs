using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class CacheReaderTests
{
    private const string Site = """ha.sites."a.example" { https = off, to = "10.0.0.1:80" }""" + "\n";

    [Theory]
    [InlineData("", false)]
    [InlineData("ha.backends.app.cache { }", true)]
    [InlineData("ha.backend-defaults.cache { }", true)]
    [InlineData("ha.backend-defaults.cache { }\nha.backends.app.cache.enabled = off", false)]
    [InlineData("ha.backend-defaults.cache.enabled = off\nha.backends.app.cache.enabled = on", true)]
    public void Backend_has_a_cache_with_the_defaults_if_the_block_is_written(string text, bool hasCache) =>
        Assert.Equal(hasCache ? new CacheSettings() : null, ReadCaches(TestConfig.App + text)["app"]);

    [Fact]
    public void Site_without_the_block_has_no_cache() => Assert.All(ReadCaches(Site).Values, Assert.Null);

    [Fact]
    public void Paths_inherit_the_cache_of_their_site_unless_they_turn_it_off_or_serve_a_folder()
    {
        var caches = ReadCaches(Site + """
            ha.sites."a.example" {
              cache { max-size = 1MiB }
              paths { "/api" { cache.enabled = off }, "/news" { cache.max-age = 5s }, "/files" { root = "/tmp" } }
            }
            """);

        Assert.Equal(
            [new CacheSettings { MaxSize = 1 << 20 }, new CacheSettings { MaxSize = 1 << 20, MaxAge = TimeSpan.FromSeconds(5) }],
            caches.Values.OfType<CacheSettings>().OrderByDescending(cache => cache.MaxAge));
    }

    [Theory]
    [InlineData("""ha.sites."a.example".cache { }""")]
    [InlineData("ha.site-defaults.cache { }")]
    public void Empty_block_gives_a_site_a_cache(string text) => Assert.Single(ReadCaches(Site + text).Values.OfType<CacheSettings>());

    [Theory]
    [InlineData("""ha.backends.app.cache.ignore-cookies = ["*"]""", "must be the name of a cookie")]
    [InlineData("""ha.backends.app.cache.ignore-headers = [Authorization]""", "always counts as a credential")]
    [InlineData("""ha.backends.files { root = "/tmp", cache { } }""", "cannot be combined with root")]
    [InlineData("""ha.sites."a.example" { https = off, root = "/tmp", cache { } }""", "needs the key \"to\"")]
    [InlineData("ha.backends.app.cache { }\nha.frontends.db { bind = \"*:5432\", mode = tcp, backend = app }", "needs mode = http")]
    [InlineData("ha.backends.app.cache.size = 1MiB", "unknown key")]
    public void Cache_that_would_be_ignored_is_rejected(string text, string message) =>
        Assert.Contains(message, TestConfig.ReadSingleError(TestConfig.Node + TestConfig.App + text).ToString());

    private static Dictionary<string, CacheSettings?> ReadCaches(string text) =>
        TestConfig.ReadValid(TestConfig.Node + text).Services.Backends
            .ToDictionary(each => each.Name, each => WithoutCookies(each.Http.Cache));

    private static CacheSettings? WithoutCookies(CacheSettings? cache) => cache is null ? null : cache with { IgnoredCookies = [] };
}
