using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Sites;

public sealed class Http3KeyTests
{
    private const string First = "ha.sites.\"a.test\"";
    private const string Sites = $"{First}.to = \"a:80\"\nha.sites.\"b.test\".to = \"b:80\"\n";

    [Theory]
    [InlineData("", "")]
    [InlineData($"{First}.http3 = on", "a.test")]
    [InlineData("ha.site-defaults.http3 = on", "a.test b.test")]
    [InlineData($"ha.site-defaults.http3 = on, {First}.https = off", "b.test")]
    [InlineData("ha.frontends.sites-https.http3 = on", "a.test b.test")]
    [InlineData($"ha.frontend-defaults.http3 = on, {First}.http3 = off", "b.test")]
    public void Only_the_chosen_sites_offer_it(string text, string expected)
    {
        var offering = from frontend in TestConfig.ReadValid(Sites + text).Services.Frontends
                       from site in frontend.Http!.Sites
                       where frontend.Http3 && !site.HidesHttp3
                       select site.Name;

        Assert.Equal(expected, string.Join(' ', offering));
    }

    [Theory]
    [InlineData($"{First} {{ http3 = on, https = off }}", "needs https = on")]
    [InlineData("ha.frontends.sites-http.http3 = on", "needs mode = http and a certificate")]
    [InlineData(
        $"{First}.http3 = on, ha.frontend-defaults {{ accept-proxy = on, accept-proxy-from = [10.0.0.50] }}",
        "needs accept-proxy = off in frontend sites-https")]
    [InlineData($"{First}.http3 = on, ha.frontends.sites-https.http3 = off", "is turned off by ha.frontends.sites-https.http3")]
    [InlineData($$"""
        {{First}}.http3 = on
        ha.frontends.vpn { mode = kernel, bind = "udp *:443", backend = vpn }
        ha.backends.vpn.servers.s1.address = "10.0.0.21:443"
        """, "needs UDP port 443, which frontend vpn forwards")]
    public void Setting_that_cannot_apply_is_rejected(string text, string rule) =>
        Assert.Contains(rule, TestConfig.ReadSingleError(Sites + text).Rule);
}
