using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class ComputedBackendTests : ConfiguredProxyTest
{
    private const string Backends = """
        ha.backends { t-one.rules = ["return 201"], t-two.rules = ["return 202"], closed.rules = ["deny"] }

        """;

    [Theory]
    [InlineData("t-%[hdr(X-To),lower]", "ONE", 201)]
    [InlineData("t-%[hdr(X-To),lower]", "two", 202)]
    [InlineData("t-%[hdr(X-To),lower]", "three", 200)]
    [InlineData("%[hdr(X-To)]", "closed", 403)]
    [InlineData("%[hdr(X-To)]", "site-a_test", 200)]
    [InlineData("%[hdr(X-To)]", "sites-unknown", 200)]
    [InlineData("%[hdr(X-To)]", "", 200)]
    public async Task Name_selects_a_written_backend_or_else_the_default(string name, string value, int status)
    {
        var site = $"ha.sites.\"a.test\" {{ https = off, respond = 204 }}\nha.frontends.sites-http.bind = \"{TestPorts.NextEndpoint()}\"";
        Configure(Rules($"use-backend {name}", "use-backend closed"), Backends + site);

        Assert.Equal(status, await StatusAsync("/", $"X-To: {value}"));
    }

    [Fact]
    public async Task Unknown_name_without_a_default_gets_503()
    {
        Configure(Rules("use-backend t-%[hdr(X-To)]"), Backends, fallback: "");

        Assert.Equal((201, 503), (await StatusAsync("/", "X-To: one"), await StatusAsync("/", "X-To: three")));
    }

    [Fact]
    public async Task Path_that_is_public_only_when_normalized_is_refused()
    {
        Configure(Rules($"use-backend %[path,map_beg({Files.Write("paths.map", "/public/ app\n")})]"), Backends, fallback: "closed");

        Assert.Equal((200, 200), (await StatusAsync("/public/a"), await StatusAsync("/public//a%2Fb")));
        Assert.Equal((403, 403), (await StatusAsync("/admin"), await StatusAsync("//public/admin")));
    }

    [Fact]
    public void Candidates_exclude_services_logins_and_other_modes()
    {
        var services = TestConfig.ReadValid(TestConfig.Node + """
            ha.services.db { listen = 5000, to = "10.0.0.5:5000" }
            ha.sites."a.test" { to = "10.0.0.21:80", https = off, forward-auth = "http://10.0.0.9/auth", routes.b.to = "10.0.0.22:80" }
            ha.backends { web.servers = ["10.0.0.1:80"], ssh.servers = ["10.0.0.1:22"], pages.rules = ["return 200"] }
            ha.frontends.www { bind = "*:81", mode = http, rules = ["use-backend %[host]"] }
            ha.frontends.tcp { bind = "*:82", backend = ssh, connection-rules = ["use-backend %[dst_port]"] }
            """).Services;

        Assert.Equal("pages web", ListServed("www"));
        Assert.Equal("ssh web", ListServed("tcp"));

        string ListServed(string name) =>
            string.Join(' ', services.Frontends.Single(each => each.Name == name).ServedBackends().Distinct().Order()).Trim();
    }
}
