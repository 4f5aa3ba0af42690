namespace HaActors.Import.Tests;

public sealed class TrustedProxyImportTests
{
    private const string Acl = "acl cdn src 192.0.2.0/24 2001:db8::/32\n", Rule = "http-request set-src hdr(CF-Connecting-IP) if cdn\n";
    private const string Second = "frontend other\nbind *:81\n";

    [Theory]
    [InlineData(Acl + Rule + "http-request deny if { src 198.51.100.7 }")]
    [InlineData(Acl + "http-request set-src req.hdr_ip(CF-Connecting-IP,-1) if cdn { req.hdr(cf-connecting-ip) -m found }")]
    [InlineData("http-request set-src hdr(CF-Connecting-IP) if { src 192.0.2.0/24 2001:db8::/32 }")]
    [InlineData(Acl + "tcp-request connection reject unless cdn\nhttp-request deny if { path /x }\n" + Rule)]
    [InlineData(Acl + Rule + Second + "default_backend web\n" + Acl + Rule)]
    [InlineData(Acl + Rule + Second + "http-request redirect scheme https")]
    public void Header_of_listed_proxies_becomes_a_group(string lines)
    {
        var import = Import(lines);

        var settings = import.AssertValid();
        var group = Assert.Single(settings.Clients.ProxyGroups);
        Assert.Equal(("CF-Connecting-IP", false), (group.Header, group.SendsScheme));
        Assert.Equal("192.0.2.0/24 2001:db8::/32", string.Join(' ', group.Networks));
        Assert.Contains(settings.Frontends, frontend => $"{frontend.Binds[0]}" == "0.0.0.0:80");
        Assert.DoesNotContain(import.Warnings, warning => warning.Contains("not imported", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("http-request set-src hdr(CF-Connecting-IP)")]
    [InlineData(Acl + "http-request set-src hdr(CF-Connecting-IP) if !cdn")]
    [InlineData(Acl + "http-request set-src hdr(CF-Connecting-IP) if cdn { path /a }")]
    [InlineData(Acl + "http-request set-src hdr(CF-Connecting-IP) if cdn || { hdr(CF-Connecting-IP) -m found }")]
    [InlineData(Acl + "http-request set-src hdr(X-Forwarded-For,1) if cdn")]
    [InlineData(Acl + "acl cdn path /a\n" + Rule)]
    [InlineData(Acl + "http-request deny unless cdn\n" + Rule)]
    [InlineData(Acl + Rule + "tcp-request content reject unless cdn")]
    [InlineData(Acl + "http-request del-header cf-connecting-ip if { path /a }\n" + Rule)]
    [InlineData(Acl + Rule + Second + "default_backend web")]
    [InlineData(Acl + Rule + Second + "default_backend web\nacl cdn src 192.0.2.0/24\n" + Rule)]
    [InlineData(Acl + Rule + "backend b\nserver b 10.0.10.5:80 send-proxy")]
    public void Use_that_a_group_would_change_is_refused(string lines)
    {
        var import = Import(lines);

        Assert.Empty(import.AssertValid().Clients.TrustedProxies);
        Assert.Contains(import.Warnings, warning => warning.Contains("see the address of the upstream proxy", StringComparison.Ordinal));
    }

    private static ImportRun Import(string lines) => ImportRun.Of(
        haproxy: $"defaults\nmode http\nbackend web\nserver a 10.0.10.4:80\nfrontend in\nbind *:80\ndefault_backend web\n{lines}\n");
}
