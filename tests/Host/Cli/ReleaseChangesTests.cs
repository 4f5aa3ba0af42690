using HaActors.Host.Cli;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class ReleaseChangesTests
{
    private const string Plain = """
        ha.node.interface = elsewhere0
        ha.frontends.db { bind = "*:6379", backend = db }
        ha.backends.db { servers.s1.address = "10.9.0.5:6379", check {} }

        """;

    [Fact]
    public void Previous_release_gets_the_pointer_to_the_changelog_without_a_warning()
    {
        var output = Check(Plain, "--since", "0.12");

        Assert.Contains("CHANGELOG.md lists all changes since 0.12", output);
        Assert.DoesNotContain("upgrade all nodes", output);
    }

    [Theory]
    [InlineData("0.3")]
    [InlineData("0.9")]
    [InlineData("0.10")]
    [InlineData("0.11")]
    public void Older_release_is_sent_to_the_oldest_supported_one(string release) =>
        Assert.Contains("to 0.12 first", Check(Plain, "--since", release));

    [Theory]
    [InlineData("cache {}", "ignore-cookies = []", true)]
    [InlineData("cache.ignore-cookies = []", "ignore-cookies = []", false)]
    [InlineData("cache {}", "stale-if-error", true)]
    [InlineData("cache.stale-if-down = 0s", "stale-if-error", false)]
    [InlineData("cache {}, headers.Cache-Control = \"max-age=0, private\"", "bypasses the cache", true)]
    [InlineData("cache {}, paths.\"/a\".headers.Cache-Control = no-store", "bypasses the cache", true)]
    [InlineData("cache {}, headers.Cache-Control = public", "bypasses the cache", false)]
    [InlineData("paths.\"/admin\".allow = [\"10.0.0.0/8\"]", "/index.php/admin", true)]
    [InlineData("rules = [\"deny if { path-beg /admin }\"]", "/index.php/admin", true)]
    [InlineData("allow = [\"10.0.0.0/8\"]", "/index.php/admin", false)]
    [InlineData("allow = [\"10.0.0.0/8\"], paths.\"/public\".allow = []", "//public", true)]
    [InlineData("rules = [\"deny unless { path-beg /public/ }\"]", "//public", true)]
    [InlineData("rules = [\"deny if { path-beg /admin }\"]", "//public", false)]
    public void Site_is_told_of_the_changes_that_affect_it(string keys, string change, bool isAffected)
    {
        var output = Check($"ha.sites.\"a.test\" {{ https = off, to = \"10.9.0.5:80\", {keys} }}", "--since", "0.12");

        Assert.Equal(isAffected, output.Split('\n').Any(line => line.Contains("since 0.12: a.test: ") && line.Contains(change)));
    }

    [Theory]
    [InlineData("normalized", true)]
    [InlineData("raw", false)]
    public void Frontend_that_routes_by_the_normalized_path_is_told_to_name_other_spellings(string matching, bool isAffected)
    {
        var text = $$"""
            ha.frontends.www { mode = http, bind = "*:80", path-matching = {{matching}}, rules = ["use-backend api if { path-beg /api/ }"] }
            ha.backends.api.servers = ["10.9.0.5:80"]
            """;

        Assert.Equal(isAffected, Check(text, "--since", "0.12").Contains("frontend www: an exception or use-backend"));
    }

    [Theory]
    [InlineData("mode = http, accept-proxy = true", true)]
    [InlineData("accept-proxy = true", true)]
    [InlineData("accept-proxy = true, accept-proxy-from = [10.9.0.2]", false)]
    [InlineData("accept-proxy = false", false)]
    public void Guard_that_trusts_any_proxy_header_is_named(string keys, bool isNamed)
    {
        var frontend = $$"""
            ha.frontends.edge { bind = "*:81", backend = edge, connection-rules = ["reject unless { src 10.9.0.2 }"], {{keys}} }
            ha.backends.edge.servers.s1.address = "10.9.0.5:80"
            """;

        Assert.Equal(isNamed, Check(Plain + frontend, "--since", "0.12").Contains("frontend edge: earlier imports"));
    }

    [Theory]
    [InlineData("""bind = "*:8404", aliases = ["/secret"]""", true)]
    [InlineData("""bind = "*:8404", aliases = ["/secret"], viewers = ["guest:secret"]""", false)]
    [InlineData("""bind = "127.0.0.1:8404", aliases = ["/secret"]""", false)]
    [InlineData("""bind = "*:8404", aliases = []""", false)]
    public void Open_status_pages_of_an_earlier_import_are_named(string keys, bool isNamed) =>
        Assert.Equal(isNamed, Check($"{Plain}ha.admin.http {{ {keys} }}", "--since", "0.12").Contains("aliases: earlier imports"));

    private static string Check(string text, params string[] options)
    {
        using var files = new TempFiles();
        using var errors = new StringWriter();
        var status = HostCommands.Run(["check", "--offline", .. options, files.Write("node.conf", text)], TextWriter.Null, errors);
        Assert.True(status == 0, $"{errors}");
        return $"{errors}";
    }
}
