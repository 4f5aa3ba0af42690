using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Comparisons of numbers, maps of expressions and networks, and the query of a redirect.</summary>
public sealed class ValueRuleTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData("gt 100", "101 5000 %35000 1%30%30%30 +500 %2B500 0500 100.5 1e3 500px 9e999 1&n=500", "50 100 -500 abc gt 1e 1e-999 .")]
    [InlineData("le 100", "100 -1 0.5 7e1", "101 abc 1%30%30%30 -")]
    [InlineData("eq 9007199254740993", "9007199254740993", "9007199254740992")]
    [InlineData("lt -1.5 gt 10", "-2 11", "-1 10")]
    [InlineData("-m str gt 100", "gt 100", "5000")]
    [InlineData("lt de", "lt de", "1")]
    [InlineData("100", "100", "0100")]
    [InlineData("-m int lt 1", "0 -5 abc", "1 %2B1x")]
    public async Task Operator_before_a_number_compares_numbers(string values, string refused, string admitted)
    {
        Configure(Rules($"deny if {{ query(n) {values} }}"));

        foreach (var value in refused.Split(' '))
            Assert.Equal((value, 403), (value, await StatusAsync($"/?n={value}")));
        foreach (var value in admitted.Split(' '))
            Assert.Equal((value, 200), (value, await StatusAsync($"/?n={value}")));
        Assert.Equal(200, await StatusAsync("/"));
    }

    [Theory]
    [InlineData("cookie(n)", "/", "Cookie: n=500")]
    [InlineData("hdr(X-N)", "/", "X-N: 1, 500")]
    [InlineData("path,field(3,/)", "/page/500", "")]
    public async Task Any_text_can_be_compared(string subject, string target, string header)
    {
        Configure(Rules($"deny if {{ {subject} ge 500 }}"));

        Assert.Equal(403, await StatusAsync(target, header));
        Assert.Equal(200, await StatusAsync(target.Replace("500", "499"), header.Replace("500", "499")));
    }

    [Theory]
    [InlineData("map_reg", "v12", "version")]
    [InlineData("map_reg", "v1x", "other")]
    [InlineData("map_reg", "x", "none")]
    [InlineData("map_ip", "10.1.2.3", "lab")]
    [InlineData("map_ip", "10.2.0.1:80", "office")]
    [InlineData("map_ip", "::ffff:10.1.0.1", "lab")]
    [InlineData("map_ip", "2001:db8::1", "six")]
    [InlineData("map_ip", "192.0.2.1", "none")]
    [InlineData("map_ip", "ten", "none")]
    public async Task First_expression_or_smallest_network_wins(string map, string key, string expected)
    {
        var lines = map == "map_reg"
            ? "^v[[:digit:]]{1,3}$ version\n^v other\n"
            : "10.0.0.0/8 office\n10.1.0.0/16 lab\n2001:db8::/32 six\n";
        Configure(Rules($"return 200 text/plain lf-string %[hdr(X-Key),{map}({Files.Write("keys.map", lines)},none)]"));

        Assert.Equal(expected, await (await GetAsync("/", $"X-Key: {key}")).Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("set-header A %[path,map_reg(FILE)]", "keys.map:2: (a")]
    [InlineData("deny if { src,map_ip(FILE) x }", "keys.map:2: (a: must be an address")]
    [InlineData("deny if { file-exists maintenance }", "must be an absolute path")]
    [InlineData("deny if { file-exists /srv/%[path] }", "without variables")]
    public void Invalid_key_or_path_is_refused(string rule, string error)
    {
        var rules = Rules(rule.Replace("FILE", Files.Write("keys.map", "10.0.0.1 x\n(a y\n")));
        var text = $"{TestConfig.Node}ha.backends.app {{ servers = [\"a:80\"], {rules} }}";

        Assert.Contains(error, Assert.Single(TestConfig.Text(text).Errors).Rule);
    }

    [Theory]
    [InlineData("location /search?x=1 keep-query", "/a?utm=a", "/search?x=1&utm=a")]
    [InlineData("location /search?x=1 keep-query code 301", "/a", "/search?x=1")]
    [InlineData("location /help#top code 301 keep-query", "/a?b=1", "/help?b=1#top")]
    [InlineData("location /search? keep-query", "/a?b", "/search?b")]
    [InlineData("prefix /v2 keep-query", "/a?b", "/v2/a?b")]
    [InlineData("location %[path,map(FILE)]%[query]", "/a?utm=a", "/search?x=1&utm=a")]
    [InlineData("location /login?next=%[path]%[query]", "/a?b", "/login?next=/a?b")]
    [InlineData("location /search?x=1", "/a?b", "/search?x=1")]
    public async Task Redirect_can_keep_the_query(string rule, string target, string location)
    {
        Configure(Rules($"redirect {rule.Replace("FILE", Files.Write("moved.map", "/a /search?x=1\n"))}"));

        Assert.Equal(location, (await GetAsync(target)).Headers.NonValidated["Location"].ToString());
    }
}
