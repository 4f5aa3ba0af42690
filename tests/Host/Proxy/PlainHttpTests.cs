using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using HaActors.Host.Tests.Manual;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Sites with <c>https-redirect = off</c>.</summary>
public sealed class PlainHttpTests : SiteProxyTest
{
    private readonly TestCa _ca = new();

    protected override void CleanUp() => _ca.Dispose();

    [Fact]
    public async Task Example_of_the_guide_is_served_on_both_ports_while_other_sites_redirect()
    {
        var root = Path.GetDirectoryName(Files.Write("www/a.rpm", "package"))!;
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(root));
        var example = ManualPages.Blocks("docs/web/automatic-https.md", "hocon").Single(block => block.Contains("https-redirect"));
        Configure("\"b.test\".to = @A", UseTls() + example.Replace("/srv/mirror", root).Replace("mirror.example.com", "a.test"));

        Assert.Equal("package", (await GetAsync("a.test/a.rpm")).Summary);
        Assert.EndsWith("package", await GetSecureAsync("/a.rpm"));
        Assert.Equal(308, await StatusAsync("b.test/"));
    }

    [Fact]
    public async Task Guards_apply_on_both_ports_and_limits_count_both_together()
    {
        Configure(
            """
            "a.test" { to = @A, https-redirect = off, paths { "/admin".password-file = "@USERS", "/api".rate-limit = "2/1h" } }
            """,
            UseTls());

        Assert.Equal(401, await StatusAsync("a.test/admin"));
        Assert.Equal(200, await StatusAsync("a.test/api"));
        Assert.StartsWith("HTTP/1.1 200", await GetSecureAsync("/api"));
        Assert.Equal(429, await StatusAsync("a.test/api"));
        Assert.Equal(["http", "https"], A.Requests.Select(request => request.Headers["X-Forwarded-Proto"]));
    }

    [Theory]
    [InlineData("https-redirect = off", false)]
    [InlineData("https-redirect = off, backend.cookie.secure = on", true)]
    [InlineData("https-redirect = on", true)]
    public async Task Sticky_cookie_is_secure_only_if_the_site_needs_tls(string keys, bool isSecure)
    {
        Configure($"\"a.test\" {{ to = @A, sticky = on, {keys}, paths.\"/api\".to = @B }}", UseTls());

        string[] responses = [await GetSecureAsync("/"), await GetSecureAsync("/api")];

        Assert.All(responses, response => Assert.Contains($"; HttpOnly{(isSecure ? "; Secure" : "")}\r\n", response));
    }

    [Theory]
    [InlineData("backend.cookie.same-site = none", "")]
    [InlineData("", "ha.site-defaults.backend.cookie.same-site = none")]
    [InlineData("", "ha.backend-defaults.cookie.same-site = none")]
    public async Task Sticky_cookie_for_other_sites_stays_secure_because_browsers_require_it(string keys, string defaults)
    {
        Configure($"\"a.test\" {{ to = @A, sticky = on, https-redirect = off\n{keys} }}", $"{UseTls()}\n{defaults}");

        Assert.Contains("; Secure; SameSite=None\r\n", await GetSecureAsync("/"));
    }

    [Fact]
    public async Task Client_of_a_trusted_proxy_is_not_redirected()
    {
        Configure("\"a.test\" { to = @A, https-redirect = off }", $"{UseTls()}ha.clients.trusted-proxies = [127.0.0.1]");

        Assert.Equal(200, await StatusAsync("a.test/", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: http"));
        Assert.Equal(200, await StatusAsync("a.test/", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https"));
    }

    [Theory]
    [InlineData("a.test", "client-ca = CA")]
    [InlineData("a.test", "client-auth.staff { names = [\"*.test\"], client-ca = CA }")]
    [InlineData("*.a.test", "client-auth.staff { names = [admin.a.test], client-ca = CA }")]
    public void Name_that_requires_a_client_certificate_is_refused(string site, string tls)
    {
        var auth = tls.Replace("CA", $"\"{_ca.Issue("staff").Certificate}\"");
        var more = $"{UseTls()}ha.site-defaults.https-redirect = off\nha.frontends.sites-https.tls {{ {auth} }}";

        Assert.Contains("without the client certificate", TestConfig.ReadSingleError(TextOf($"\"{site}\".to = @A", more)).Rule);
    }

    [Theory]
    [InlineData("\"a.test:8443\" { to = @A, https-redirect = off }")]
    [InlineData("\"a.test\" { to = @A, https-redirect = off, frontend-name = www }")]
    [InlineData("\"a.test\" { to = @A, https-redirect = off, https = off }")]
    public void Site_that_has_no_redirect_refuses_the_key(string site) =>
        Assert.Contains("needs https = on", TestConfig.ReadSingleError(TextOf(site, UseTls())).Rule);

    [Theory]
    [InlineData("SITE.paths.\"/a\".password-file = \"@USERS\"", "unencrypted")]
    [InlineData("SITE.forward-auth = \"http://127.0.0.1:9091/auth\"", "unencrypted")]
    [InlineData("ha.frontends.sites-https.rules = [\"deny if { path /a }\"]", "do not apply")]
    [InlineData("ha.frontend-defaults.rules = [\"deny if { path /a }\"]", null)]
    public void Protection_that_port_80_lacks_is_reported(string more, string? expected)
    {
        var text = TextOf("\"a.test\" { to = @A, https-redirect = off }", UseTls() + more.Replace("SITE", "ha.sites.\"a.test\""));

        var result = TestConfig.Text(text);

        var warnings = result.Warnings.Where(warning => warning.Contains("https-redirect")).ToList();
        Assert.Empty(result.Errors);
        Assert.Equal(expected is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, warning => Assert.Contains(expected!, warning));
    }

    private string UseTls()
    {
        var issued = _ca.Issue("a.test");
        var pem = Files.Write("site.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        return $"ha.site-defaults {{ https = on, certificate = \"{pem}\" }}\nha.frontends.sites-https.bind = \"{TlsEndpoint}\"\n";
    }

    private async Task<string> GetSecureAsync(string target)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(TlsEndpoint);
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, served, _, _) => served is not null);
        await tls.AuthenticateAsClientAsync("a.test");
        await tls.WriteAsync(Encoding.ASCII.GetBytes($"GET {target} HTTP/1.0\r\nHost: a.test\r\n\r\n"));
        return await new StreamReader(tls).ReadToEndAsync().WaitAsync(Timeout);
    }
}
