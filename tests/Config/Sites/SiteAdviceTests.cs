using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class SiteAdviceTests
{
    private const string Site = "ha.sites.\"a.example.com\" { respond = ok, aliases = [b.example.com] }\n";

    [Theory]
    [InlineData("staff.names = [a.example.com, c.example.com]", "names = [\"a.example.com\", \"c.example.com\", \"b.example.com\"]")]
    [InlineData("staff.names = [B.example.com]", "but not as a.example.com")]
    [InlineData("staff.names = [a.example.com], open { names = [\"*.example.com\"], client-verify = none }", "but not as b.example.com")]
    [InlineData("staff.names = [a.example.com], open { names = [b.example.com], client-verify = none }", null)]
    [InlineData("staff.names = [a.example.com, b.example.com]", null)]
    [InlineData("staff.names = [\"*.example.com\"]", null)]
    [InlineData("staff.names = [c.example.com]", null)]
    public void Name_without_the_client_certificate_of_its_site_is_refused(string entries, string? rule)
    {
        using var ca = new TestCa();
        var text = $"ha.frontends.sites-https.tls.client-auth {{ staff.client-ca = \"{ca.CaFile}\", {entries} }}";

        if (rule is null)
            AssertWarning(text, null);
        else
            Assert.Contains(rule, TestConfig.ReadSingleError(Site + text).Rule);
    }

    [Fact]
    public void Running_node_keeps_its_open_alias_until_the_operator_has_decided()
    {
        using var ca = new TestCa();
        using var files = new TempFiles();
        var entry = $"ha.frontends.sites-https.tls.client-auth.staff {{ client-ca = \"{ca.CaFile}\", names = [a.example.com] }}";

        var read = new HaConfigReader(TestConfig.Machine, "lb1").WithUndecided().ReadFile(files.Write("node.conf", Site + entry), 1);

        Assert.Equal("ha.sites.a.example.com", Assert.Single(read.Undecided).Path);
        Assert.Contains("node.conf:", read.Undecided[0].Source);
        var tls = read.Settings!.Services.Frontends.Single(frontend => frontend.Tls is not null).Tls!;
        Assert.Equal("a.example.com", Assert.Single(Assert.Single(tls.ClientAuthByName).Names));
    }

    [Theory]
    [InlineData("frontend-defaults.log-format = common", "has no variables")]
    [InlineData("frontend-defaults.log-format = \"$remote_addr 100%%\"", "has no variables")]
    [InlineData("frontends.ssh.log-format = combined", "needs mode = http")]
    [InlineData("frontend-defaults.log-format = combined", null)]
    [InlineData("frontend-defaults.log-format = json", null)]
    [InlineData("frontend-defaults.log-format = \"%[hdr(X-A)]\"", null)]
    public void Log_format_that_cannot_describe_the_traffic_is_reported(string key, string? warning) =>
        AssertWarning($"ha.services.ssh {{ listen = 2222, to = \"10.77.0.12:22\" }}\nha.{key}", warning);

    [Theory]
    [InlineData("websocket", "without any setting")]
    [InlineData("browse", "listing = on")]
    public void Word_without_a_key_is_explained(string word, string advice) =>
        Assert.Contains(advice, TestConfig.ReadSingleError($"{Site}ha.sites.\"a.example.com\".{word} = on").Rule);

    [Theory]
    [InlineData("127.0.0.1:8443", "on", 443)]
    [InlineData("[::1]:8443", "on", 443)]
    [InlineData("127.0.0.1:8443", "off", 8443)]
    [InlineData("*:8443", "on", 8443)]
    public void Redirect_leads_to_the_port_that_visitors_can_reach(string bind, string acceptsProxy, int port)
    {
        var services = ReadWithSenders($"bind = \"{bind}\", accept-proxy = {acceptsProxy}");
        Assert.Equal(port, services.Backends.Single(each => each.Name == SiteSettings.RedirectBackend).Http.Route!.HttpsPort);
    }

    [Theory]
    [InlineData("127.0.0.1:8443", "[::1]:8443", 443)]
    [InlineData("127.0.0.1:8443", "[::]:8443", 8443)]
    [InlineData("[::]:8443", "127.0.0.1:8443", 8443)]
    public void Redirect_keeps_the_port_unless_all_binds_are_loopback_addresses(string first, string second, int port)
    {
        var services = ReadWithSenders($"bind = [\"{first}\", \"{second}\"], accept-proxy = on");
        Assert.Equal(port, services.Backends.Single(each => each.Name == SiteSettings.RedirectBackend).Http.Route!.HttpsPort);
    }

    [Theory]
    [InlineData("site-defaults.password-file = \"@\"")]
    [InlineData("site-defaults.rules = [\"basic-auth @\"]")]
    [InlineData("userlists.staff.file = \"@\", ha.site-defaults.rules = [\"basic-auth staff\"]")]
    public void Default_hash_of_htpasswd_loads_with_advice(string key)
    {
        using var files = new TempFiles();
        AssertWarning($"ha.{key.Replace("@", files.Write("users", "bob:$apr1$salt$0123456789012345678901\r\n"))}", "bcrypt");
    }

    [Theory]
    [InlineData(15_000, 0)]
    [InlineData(15_001, 1)]
    public void Large_error_page_is_refused_except_at_a_start(int size, int faults)
    {
        using var files = new TempFiles();
        var page = files.Write("404.html", new string('x', size));
        var file = files.Write("node.conf", $"{Site}ha.site-defaults.backend.error-files.404 = \"{page}\"");

        var start = new HaConfigReader(TestConfig.Machine, "h1") { OmitsUnusablePages = true }.ReadFile(file, revision: 1);

        Assert.Equal(faults, TestConfig.File(file).Errors.Length);
        Assert.Equal(faults, start.OmittedPages.Length);
        Assert.Equal(faults == 0, start.Settings!.Services.Backends.Any(backend => backend.Http.ErrorFiles.ContainsKey(404)));
    }

    [Theory]
    [InlineData("request-headers.X-User = \"$remote_user\"", "X-User: $remote_user is sent as text")]
    [InlineData("request-headers.X-Real-IP = \"$remote_addr\"", "Remove this header")]
    [InlineData("request-headers.x-forwarded-proto = \"{scheme}\"", "Remove this header")]
    [InlineData("request-headers.X-Real-IP = \"$http_x_client\"", "set-header X-Real-IP %[fhdr(X-Client)]")]
    [InlineData("request-headers.Authorization = \"Bearer ${API_KEY}\"", "outside the quotes: \"Bearer \"${API_KEY} (")]
    [InlineData("request-headers.X-A = \"{env.KEY}\"", "outside the quotes: ${KEY} (")]
    [InlineData("request-headers.X-A = \"hunter2${KEY:-hunter2}hunter2\"", "\"...\"${KEY}\"...\"")]
    [InlineData("request-headers.X-A = \"hunter2%[hunter2]%[src,iif(hunter2,b)]\"", "%[...] is sent as text")]
    [InlineData("headers.X-A = \"hunter2 $upstream_cache_status\"", "Write the value itself")]
    [InlineData("headers.X-A = \"{http.reverse_proxy.upstream.host}\"", "Write the value itself")]
    [InlineData("paths.\"/a\".redirect = \"https://example.com/hunter2$request_uri\"", "already appends")]
    [InlineData("paths.\"/a\".respond { status = 403, body = \"hunter2 {host}\" }", "return 403 text/plain lf-string ...%[host]")]
    [InlineData("rules = [\"set-header X-User hunter2$remote_user\"]", "Rules have %[auth_user]")]
    [InlineData("rules = [\"set-header X-User %[src] if { url-sub $host }\"]", null)]
    [InlineData("headers { A = \"$5 or 10%\", B = \"{\\\"host\\\":1}\", C = \"ca$hbox $hostile {id}\" }", null)]
    [InlineData("paths.\"/a.html\".redirect = \"https://example.com/b\"", "leads to https://example.com/b/a.html")]
    [InlineData("paths.\"/a.html\" { redirect = \"https://example.com/b\", strip-prefix = off }", null)]
    [InlineData("paths { \"/a\".redirect = \"https://example.com/\", \"/b\".redirect = \"/c\" }", null)]
    public void Value_that_means_something_else_in_other_proxies_is_reported_without_its_secret(string keys, string? warning)
    {
        var text = $"ha.sites.\"c.example.com\" {{ to = \"10.77.0.12:80\", {keys} }}";

        AssertWarning(text, warning);
        Assert.DoesNotContain("hunter2", string.Concat(TestConfig.Text(text).Warnings));
    }

    [Fact]
    public void Variable_in_the_defaults_is_reported_once() =>
        AssertWarning("ha.sites.\"c.example.com\".respond = ok, ha.site-defaults.headers.X-A = \"$host\"", "ha.site-defaults.headers.X-A");

    [Theory]
    [InlineData("frontends.sites-https { tls.min-version = \"1.3\", rules = [\"deny if { path /a }\"] }")]
    [InlineData("frontends.sites-http.maxconn = 10")]
    [InlineData("sites.\"a.example.com\".frontend-name = www, ha.frontends.www.maxconn = 10")]
    [InlineData("backends.site-a_example_com.retries = 1")]
    [InlineData("frontends.own { mode = http, bind = \":81\", backend = site-a_example_com }")]
    public void Typo_in_a_site_causes_no_errors_in_the_entries_that_depend_on_it(string key)
    {
        TestConfig.ReadValid($"{Site}ha.{key}");
        Assert.EndsWith("compres", TestConfig.ReadSingleError($"{Site}ha.{key}\nha.sites.\"a.example.com\".compres = on").Path);
    }

    private static void AssertWarning(string text, string? warning)
    {
        var result = TestConfig.Text(Site + text);
        Assert.Empty(result.Errors);
        if (warning is null)
            Assert.Empty(result.Warnings);
        else
            Assert.Contains(warning, Assert.Single(result.Warnings));
    }

    private static NodeConfiguration ReadWithSenders(string keys) =>
        TestConfig.ReadValid($"{Site}ha.frontend-defaults.accept-proxy-from = [10.0.0.50]\nha.frontends.sites-https {{ {keys} }}").Services;
}
