using System.Collections.Immutable;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Net.Traffic;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests limits and tracked rates whose key is a text with variables.</summary>
public sealed class TextKeyTests : SiteProxyTest
{
    [Theory]
    [InlineData("%[src]%[path]", "/a/b", "//a/./x/../%62;v=1?q", 429)]
    [InlineData("%[src]%[path]", "/a/b", "/a;x%2Fy/c/..;z/b", 429)]
    [InlineData("%[src]%[path]", "/a/b", "/a/c", 200)]
    [InlineData("%[uri]", "/a?b=c+d", "/a?%62=c%20d", 429)]
    [InlineData("%[uri]", "/a", "/a?", 429)]
    [InlineData("%[url_param(k)]", "/?k=a", "/?x=1&%6b=%61", 429)]
    [InlineData("%[url_param(k)]", "/?k=a", "/?k=b&k=a&k=c", 429)]
    [InlineData("%[url_param(k)]", "/?k=b&k=a", "/?k=a", 429)]
    [InlineData("%[url_param(k)]", "/?k=b", "/?k=a&k=a", 200)]
    [InlineData("%[url_param(k)]", "/", "/", 200)]
    [InlineData("%[url_param(k)]", "/", "/?k=1&k=2&k=3&k=4&k=5&k=6&k=7&k=8", 200)]
    [InlineData("%[url_param(k)]", "/", "/?k=1&k=2&k=3&k=4&k=5&k=6&k=7&k=8&k=9", 400)]
    [InlineData("%[url_param(a)]:%[url_param(b)]", "/?a=1&b=2", "/?a=0&a=1&b=2&b=3", 429)]
    [InlineData("%[url_param(a)]:%[url_param(b)]", "/?a=1", "/?a=1", 200)]
    [InlineData("%[path,field(3,/)]", "/a", "/b", 200)]
    [InlineData("raw %[url_param(k)]", "/?k=a", "/?k=%61", 200)]
    [InlineData("raw %[url_param(k)]", "/?k=a", "/?k=a&k=b", 429)]
    [InlineData("raw %[path]", "/a", "/%61", 200)]
    public async Task Second_request_is_refused_if_it_shares_a_key_with_the_first(string key, string first, string second, int status)
    {
        Configure($$"""
            "a.test" { to = @A, rate-limit = "1/1h by {{key}}" }
            "b.test" { to = @A, rules = ["track keys 1h {{key}}", "deny 429 if { tracked-rate(keys) gt 1 }"] }
            """);

        foreach (var site in new[] { "a.test", "b.test" })
            Assert.Equal((200, status), (await StatusAsync(site + first), await StatusAsync(site + second)));
    }

    [Theory]
    [InlineData("%[cookie(k)]", "Cookie: k=a", "Cookie: k=b; k=\"%61\"", 429)]
    [InlineData("%[hdr(X-Key)]", "X-Key: a", "X-Key: a\r\nX-Key: b", 429)]
    [InlineData("%[hdr(X-Forwarded-For)]", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 192.0.2.1\r\nX-Forwarded-For: 192.0.2.2", 200)]
    [InlineData("%[hdr(X-Real-IP),ipmask(24,48)]", "X-Real-IP: 192.0.2.1", "X-Real-IP: 192.0.2.2", 429)]
    [InlineData("%[hdr(X-Real-IP),ipmask(32,128)]", "X-Real-IP: 192.0.2.1:5000", "X-Real-IP: 192.0.2.1:5001", 429)]
    public async Task Each_cookie_and_header_line_counts(string key, string first, string second, int status)
    {
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"1/1h by {key}\" }}");

        Assert.Equal((200, status), (await StatusAsync("a.test/", first), await StatusAsync("a.test/", second)));
    }

    [Fact]
    public async Task Long_keys_differ_and_only_matching_requests_count()
    {
        Configure("\"a.test\" { to = @A, rate-limit = \"1/1h by %[host]%[path] unless { path-end .css }\" }");
        var path = new string('a', 4000);
        var statuses = new List<int>();

        foreach (var url in new[] { $"a.test/{path}1", $"a.test/{path}2", $"A.test.:80/{path}1", "a.test/x.css", "a.test/x.css" })
            statuses.Add(await StatusAsync(url));

        Assert.Equal([200, 200, 429, 200, 200], statuses);
    }

    [Theory]
    [InlineData("rules = [\"track keys 1h %[url_param(k)]\", \"deny 429 if { tracked-rate(keys) gt 1 }\"]")]
    [InlineData("limits.keys { over = \"%[url_param(k)] http-req-rate 1/1h\", then = deny }")]
    public async Task Operator_clears_a_key_by_its_text_or_by_its_listed_hash(string guard)
    {
        const string site = "\"a.test\".to = @A";
        Configure(site, $"ha.frontends.sites-http.{guard}");
        var source = Assert.Single(RateColumn.ListAll(Read(site, $"ha.frontends.sites-http.{guard}"))).Source;
        foreach (var key in "aabb")
            await GetAsync($"a.test/?k={key}");

        Assert.Equal(2, Assert.Single(Plane.Clients.Read([source], "a")).Rate);
        Plane.ClearTable(new ProxyQuery.ClearTable([source], null, ["a"], ClearsAll: false));
        var listed = Assert.Single(Plane.Clients.Read([source], null)).Key;
        Assert.Equal((200, 429), (await StatusAsync("a.test/?k=a"), await StatusAsync("a.test/?k=b")));
        Plane.ClearTable(new ProxyQuery.ClearTable([source], null, [listed], ClearsAll: false));
        Assert.Equal((429, 200), (await StatusAsync("a.test/?k=a"), await StatusAsync("a.test/?k=b")));
    }

    [Theory]
    [InlineData("1/1h", "127.0.0.1")]
    [InlineData("1/1h by %[url_param(k)]", "a")]
    public async Task Operator_clears_the_rate_of_a_site_by_its_key(string limit, string key)
    {
        var sites = $"\"a.test\" {{ to = @A, rate-limit = \"{limit}\" }}, \"b.test\" {{ to = @A, rate-limit = \"{limit}\" }}";
        Configure(sites);
        ImmutableArray<CounterSource> sources = [.. RateColumn.ListAll(Read(sites)).Select(column => column.Source)];
        Assert.Equal((200, 429), (await StatusAsync("a.test/?k=a"), await StatusAsync("a.test/?k=a")));

        Assert.Equal(2, Assert.Single(Plane.Clients.Read(sources, key)).Rate);
        Assert.Empty(Plane.Clients.Read(sources, key: null));
        Plane.ClearTable(new ProxyQuery.ClearTable(sources, null, [key], ClearsAll: false));

        Assert.Equal(200, await StatusAsync("a.test/?k=a"));
    }

    [Fact]
    public void Sites_share_a_table_of_texts_only_if_they_inherit_the_limit()
    {
        const string limit = "rate-limit = \"1/1h by %[path]\"";
        var services = Read($"\"a.test\" {{ to = @A, {limit} }}, \"b.test\".to = @A, \"c.test\".to = @A", $"ha.site-defaults.{limit}");

        Assert.Equal([1, 2], services.Frontends.Single().Limits.CountBy(each => each.Origin).Select(each => each.Value).Order());
    }

    [Theory]
    [InlineData("rate-limit = \"1/1h by path\"", "a text with variables")]
    [InlineData("rate-limit = \"1/1h by %[auth_user]\"", "needs password-file or basic-auth")]
    [InlineData("rate-limit = \"1/1h by %[pth]\"", "did you mean path?")]
    [InlineData("rules = [\"deny if { tracked-rate(keys) gt 1 }\"]", "track keys PERIOD KEY")]
    [InlineData("backend { stick = \"on %[path]\", stick-table.len = 8 }", "count in full")]
    [InlineData("backend.stick = \"learn src\"", "learn cook(NAME)")]
    [InlineData("session-cookie = \"a b\"", "the name of the application's cookie")]
    [InlineData("session-cookie = a, backend.stick = \"on src\"", "cannot be combined")]
    public void Invalid_key_is_refused_with_the_reason(string keys, string reason) =>
        Assert.Contains(reason, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, {keys} }}")).Rule);
}
