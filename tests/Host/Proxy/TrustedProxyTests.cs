using System.Net;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class TrustedProxyTests : SiteProxyTest
{
    private const string Trust = "ha.clients.trusted-proxies = [\"127.0.0.0/8\", \"10.9.0.0/16\"]\n";

    [Theory]
    [InlineData(Trust, "192.0.2.1", "192.0.2.1", "https")]
    [InlineData(Trust, "198.51.100.6, 192.0.2.1, 10.9.0.1", "192.0.2.1", "https")]
    [InlineData(Trust, "198.51.100.6\r\nX-Forwarded-For: 192.0.2.1:4711\r\nX_Forwarded_For: 198.51.100.6", "192.0.2.1", "https")]
    [InlineData(Trust, "[2001:db8::1]:4711", "2001:db8::1", "https")]
    [InlineData(Trust, "198.51.100.6, unknown", "0.0.0.0", "https")]
    [InlineData("", "192.0.2.1", "127.0.0.1", "http")]
    public async Task Server_gets_the_last_address_that_is_not_a_trusted_proxy(string trust, string list, string client, string scheme)
    {
        Configure("\"a.test\".to = @A", trust);

        await GetAsync("a.test/", $"X-Forwarded-For: {list}", "X-Forwarded-Proto: https");

        var headers = A.Requests.Single().Headers;
        Assert.Equal([client, client, scheme], [headers["X-Forwarded-For"], headers["X-Real-IP"], headers["X-Forwarded-Proto"]]);
    }

    [Theory]
    [InlineData("127.0.0.1", "CF-Connecting-IP: 192.0.2.1\r\nX-Forwarded-For: 198.51.100.6", "192.0.2.1", "192.0.2.1")]
    [InlineData("127.0.0.1", "CF-Connecting-IP: 2001:db8::1\r\nCF_Connecting_IP: 198.51.100.6", "2001:db8::1", "2001:db8::1")]
    [InlineData("127.0.0.1", "CF-Connecting-IP: x\r\nCF-Connecting-IP: 192.0.2.1", "192.0.2.1", "x,192.0.2.1")]
    [InlineData("127.0.0.1", "CF-Connecting-IP: 198.51.100.6:1, 192.0.2.1", "0.0.0.0", "198.51.100.6:1, 192.0.2.1")]
    [InlineData("127.0.0.1", "CF-Connecting-IP: unknown", "0.0.0.0", "unknown")]
    [InlineData("127.0.0.1", "X-Forwarded-For: 198.51.100.6\r\nFastly-Client-IP: 198.51.100.6", "0.0.0.0", "")]
    [InlineData("203.0.113.1", "CF-Connecting-IP: 198.51.100.6\r\nX-Forwarded-For: 192.0.2.1", "192.0.2.1", "")]
    [InlineData("203.0.113.1", "CF-Connecting-IP: 198.51.100.6\r\nX-Forwarded-For: 203.0.113.1, 192.0.2.1", "192.0.2.1", "")]
    [InlineData("203.0.113.1", "CF-Connecting-IP: 192.0.2.1\r\nX-Forwarded-For: 198.51.100.6, 203.0.113.1", "192.0.2.1", "192.0.2.1")]
    public async Task Header_of_a_group_counts_only_from_that_group(string group, string headers, string client, string forwarded)
    {
        Configure("\"a.test\".to = @A", Trust + $$"""
            ha.clients.proxy-groups {
              one { trusted-proxies = ["{{group}}"], header = CF-Connecting-IP }
              two { trusted-proxies = ["203.0.113.2"], header = Fastly-Client-IP }
            }
            """);

        await GetAsync("a.test/\u00e4", headers);

        var received = A.Requests.Single().Headers;
        var ofGroups = received.Where(header => header.Key.Length == "CF-Connecting-IP".Length && header.Key.EndsWith("IP"));
        Assert.Equal((client, forwarded), (received["X-Real-IP"], string.Concat(ofGroups.Select(header => header.Value))));
    }

    [Theory]
    [InlineData("127.0.0.1", "on", "192.0.2.1 https")]
    [InlineData("127.0.0.1", "off", "192.0.2.1 http")]
    [InlineData("203.0.113.1", "on", "127.0.0.1 http")]
    public async Task Group_is_trusted_without_the_common_list(string group, string scheme, string expected)
    {
        Configure(
            "\"a.test\".to = @A",
            $"ha.clients.proxy-groups.cdn {{ trusted-proxies = {group}, header = X-Forwarded-For, forwarded-proto = {scheme} }}");

        await GetAsync("a.test/", "X-Forwarded-For: 198.51.100.6, 192.0.2.1", "X-Forwarded-Proto: https");

        var received = A.Requests.Single().Headers;
        Assert.Equal(expected, $"{received["X-Real-IP"]} {received["X-Forwarded-Proto"]}");
    }

    [Theory]
    [InlineData("trusted-proxies = 192.0.2.1", "header")]
    [InlineData("trusted-proxies = 192.0.2.1, header = Forwarded", "header")]
    [InlineData("header = X-Client", "trusted-proxies")]
    public void Incomplete_group_is_refused(string keys, string key) => Assert.Equal(
        $"ha.clients.proxy-groups.cdn.{key}",
        TestConfig.ReadSingleError(TextOf("\"a.test\".to = @A", $"ha.clients.proxy-groups.cdn {{ {keys} }}")).Path);

    [Theory]
    [InlineData(Trust, "", "/outer/")]
    [InlineData(Trust, "strip-prefix = on", "/outer/app")]
    [InlineData(Trust, "rules = \"add-header X-Forwarded-Prefix /own\"", "/own")]
    [InlineData(Trust, "strip-prefix = on, request-headers.X-Forwarded-Prefix = \"\"", null)]
    [InlineData(Trust + "ha.frontends.sites-http.rules = [\"add-header X-Forwarded-Prefix /own\"]", "", "/own")]
    [InlineData("", "", null)]
    [InlineData("", "strip-prefix = on, rules = \"add-header X-Forwarded-Prefix /own\"", "/own")]
    [InlineData("", "strip-prefix = on, backend.rules = [\"add-header x-forwarded-prefix /own\"]", "/own")]
    public async Task Server_gets_one_prefix_and_only_from_a_trusted_source(string more, string keys, string? prefix)
    {
        Configure($"\"a.test\".paths.\"/app\" {{ to = @A, {keys} }}", more);

        await GetAsync("a.test/app/x", "X-Forwarded-Prefix: /forged", "X-Forwarded-Prefix: /outer/", "X_Forwarded_Prefix: /forged");

        var headers = A.Requests.Single().Headers;
        Assert.Equal(prefix, headers.GetValueOrDefault("X-Forwarded-Prefix"));
        Assert.DoesNotContain(headers, header => header.Value.Contains("forged"));
    }

    [Fact]
    public async Task Access_limits_and_bans_apply_to_each_visitor_and_never_to_the_proxy()
    {
        Configure(
            """
            "a.test" { to = @A, paths."/admin".allow = "192.0.2.1" }
            "b.test" { to = @A, rate-limit = "1/1m" }
            """,
            Trust + "ha.clients.banned = [\"192.0.2.9\", \"127.0.0.1\"]");
        Plane.Guard.Bans.Set(new(IPNetwork.Parse("192.0.2.8/32"), long.MaxValue));
        (string Url, int Visitor, int Status)[] steps =
        [
            ("a.test/admin", 1, 200), ("a.test/admin", 2, 403), ("b.test/", 1, 200), ("b.test/", 2, 200), ("b.test/", 1, 429),
            ("a.test/", 9, 403), ("a.test/", 8, 403), ("a.test/", 7, 200),
        ];

        foreach (var step in steps)
            Assert.Equal(step, step with { Status = await StatusAsync(step.Url, $"X-Forwarded-For: 192.0.2.{step.Visitor}") });
    }

    [Theory]
    [InlineData("", 20, 19, 19)]
    [InlineData("", 1, 1, 2)]
    [InlineData(Trust, 2, 0, 0)]
    public async Task Proxied_refusals_are_those_of_different_clients_of_an_untrusted_proxy(string trust, int clients, int min, int max)
    {
        Configure("\"a.test\" { to = @A, rate-limit = \"1/1m\" }", trust);

        for (var request = 0; request < 20; request++)
            await StatusAsync("a.test/", $"X-Forwarded-For: 192.0.2.{request % clients}");

        Poll.Until(() => Plane.ReadCounters().Backends.Sum(backend => backend.Exchanges.Visits) == 20, Timeout);
        Assert.InRange(Plane.ReadCounters().Backends.Sum(backend => backend.Exchanges.ProxiedRefusals), min, max);
    }

    [Fact]
    public async Task Visitor_with_https_is_not_redirected_again_and_passes_the_rules_of_the_TLS_frontend()
    {
        using var ca = new TestCa();
        Configure(
            $"\"a.test\" {{ to = @A, https = on, certificate = \"{ca.Issue("a.test").Certificate}\" }}",
            $"{Trust}ha.frontends.sites-https {{ bind = \"{TlsEndpoint}\", rules = [\"deny 410 if {{ path /gone }}\"] }}");

        Assert.Equal("A /", (await GetAsync("a.test/", "X-Forwarded-Proto: https")).Summary);
        Assert.Equal(410, await StatusAsync("a.test/gone", "X-Forwarded-Proto: https"));
        Assert.Equal("308 https://a.test/", (await GetAsync("a.test/", "X-Forwarded-Proto: http")).Summary);
    }

    [Theory]
    [InlineData("tls.client-auth.b { names = [b.test], client-ca = @CA }", 200, 403)]
    [InlineData("tls.client-auth.b { names = [b.test], client-ca = @CA, client-verify = optional }", 200, 200)]
    [InlineData("tls { client-ca = @CA, client-auth.a { names = [a.test], client-verify = none } }", 200, 403)]
    [InlineData("tls.client-ca = @CA", 403, 403)]
    [InlineData("connection-rules = [\"reject unless { src 127.0.0.0/8 }\"]", 200, 200)]
    [InlineData("connection-rules = [\"reject unless { src 192.0.2.7 }\"]", 403, 403)]
    [InlineData("connection-rules = [\"reject unless { dst-port 80 }\"]", 403, 403)]
    public async Task Visitor_with_https_is_served_or_refused_but_never_redirected(string keys, int a, int b)
    {
        using var ca = new TestCa();
        string Site(string name) => $"\"{name}\" {{ to = @A, https = on, certificate = \"{ca.Issue(name).Certificate}\" }}\n";
        var guard = keys.Replace("@CA", $"\"{ca.CaFile}\"");
        Configure(Site("a.test") + Site("b.test"), $"{Trust}ha.frontends.sites-https {{ bind = \"{TlsEndpoint}\", {guard} }}");
        string[] headers = ["X-Forwarded-Proto: https", "X-Forwarded-For: 192.0.2.7"];

        Assert.Equal((a, b), (await StatusAsync("a.test/", headers), await StatusAsync("b.test/", headers)));
    }

    [Theory]
    [InlineData("allow = 192.0.2.0/24", "192.0.2.7", "private, max-age=60")]
    [InlineData("paths.\"/a\".allow = 192.0.2.0/24", "192.0.2.7", "private, max-age=60")]
    [InlineData("allow = 192.0.2.0/24, paths.\"/b\".log = off", "192.0.2.7", "private, max-age=60")]
    [InlineData("allow = 192.0.2.0/24, paths.\"/a\".allow = []", "192.0.2.7", "public, max-age=60")]
    [InlineData("allow = [\"0.0.0.0/0\", \"::/0\"]", "192.0.2.7", "public, max-age=60")]
    [InlineData("allow = 127.0.0.1", "", "public, max-age=60")]
    public async Task File_is_private_if_allow_has_judged_the_client_that_a_proxy_named(string keys, string client, string expected)
    {
        Files.Write("www/a/file.txt", "text");
        Configure($"\"a.test\" {{ root = \"{Files.Folder}/www\", headers.Cache-Control = \"public, max-age=60\", {keys} }}", Trust);

        var reply = await GetAsync("a.test/a/file.txt", client.Length == 0 ? "" : $"X-Forwarded-For: {client}");

        Assert.Equal(("text", expected), (reply.Body, reply["Cache-Control"]));
    }
}
