using HaActors.Proxy.Log;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class SiteLogTests : SiteProxyTest, IDisposable
{
    private readonly SessionLog _log;
    private readonly string _file;

    public SiteLogTests()
        : this(new SessionLog(sink: null))
    {
    }

    private SiteLogTests(SessionLog log)
        : base(log)
    {
        _log = log;
        _file = Files.Write("access.log", "");
        log.Configure(new FileSink(File.OpenHandle(_file, FileMode.Append, FileAccess.Write, FileShare.ReadWrite)), sample: 1);
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Last_entry_that_sets_log_decides()
    {
        Configure(
            """
            "a.test" { to = @A, paths { "/health".log = off, "/health/deep".to = @B, "*.css".log = off, "*.js".compress = on } }
            "b.test" { to = @A, log = off, paths { "/admin".log = on, "/closed".deny = ["127.0.0.0/8"] } }
            """,
            "ha.frontend-defaults.log-format = \"%[hdr(Host)]%HU\"");
        string[] logged = ["a.test/", "a.test/health/../x", "a.test/healthy", "a.test/x.js", "b.test/admin/x", "c.test/"];
        string[] omitted = ["a.test/health", "a.test/health/deep", "a.test/health/x.js", "a.test/x.css", "b.test/", "b.test/closed"];

        foreach (var url in omitted.Concat(logged))
            await GetAsync(url);

        Assert.Equal(logged, ReadLines().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Redirect_to_https_follows_the_log_of_its_site()
    {
        using var ca = new TestCa();
        var keys = $"to = @A, https = on, certificate = \"{ca.Issue("a.test", extraNames: "b.test").Certificate}\"";
        Configure(
            $"\"a.test\" {{ {keys} }}, \"b.test\" {{ {keys}, log = off }}",
            $"ha.frontend-defaults.log-format = \"%[hdr(Host)] %ST\", ha.frontends.sites-https.bind = \"{TlsEndpoint}\"");

        Assert.Equal(308, await StatusAsync("b.test/"));
        await GetAsync("a.test/");

        Assert.Equal(["a.test 308"], ReadLines());
    }

    [Fact]
    public async Task Vhost_combined_names_the_site_of_an_alias_and_the_user()
    {
        Configure(
            "\"a.test\" { to = @A, aliases = [b.test], password-file = \"@USERS\" }", "ha.frontend-defaults.log-format = vhost_combined");

        await GetAsync("b.test/", Alice);

        Assert.StartsWith($"a.test:{Endpoint.Port} 127.0.0.1 - alice [", Assert.Single(ReadLines()));
    }

    private string[] ReadLines()
    {
        Plane.RunOnEveryLoop((_, _) => { });
        _log.Dispose();
        return File.ReadAllLines(_file);
    }
}
