using System.Net;
using HaActors.Host.Worker;
using HaActors.Net.Traffic;
using HaActors.Proxy.Matching;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>What refused requests count for, and how they are reported.</summary>
public sealed class LimitCountingTests : SiteProxyTest
{
    private const string Errors = "ha.frontends.sites-http.limits.errors { over = \"src http-err-rate 2/1h\", then = \"deny 403\" }";

    [Theory]
    [InlineData("all", 429)]
    [InlineData("admitted", 200)]
    public async Task Refused_requests_count_unless_only_admitted_ones_do(string counts, int status)
    {
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"2/1h\", rate-limit-counts = {counts} }}");
        Assert.Equal("200 200 429 429", await SendAsync("/", count: 4));

        Configure($"\"a.test\" {{ to = @A, rate-limit = \"3/1h\", rate-limit-counts = {counts} }}");

        Assert.Equal($"{status} 429", await SendAsync("/", count: 2));
    }

    [Theory]
    [InlineData("rate-limit = \"3/1h\", paths.\"/a\".rate-limit = \"1/1h\"")]
    [InlineData("rate-limit = \"1/1h if { path /a }\", paths.\"~^/\".rate-limit = \"3/1h\"")]
    public async Task Request_that_another_limit_refuses_does_not_count_either(string limits)
    {
        Configure($"\"a.test\" {{ to = @A, {limits} }}", "ha.site-defaults.rate-limit-counts = admitted");

        Assert.Equal("200 429 429 429", await SendAsync("/a", count: 4));
        Assert.Equal("200 200 429", await SendAsync("/b", count: 3));
    }

    [Fact]
    public async Task Limit_that_only_logs_admits_and_counts_every_request()
    {
        const string limit = "{ over = \"src http-req-rate 1/1h\", then = log, counts = admitted }";
        Configure("\"a.test\".to = @A", $"ha.frontends.sites-http.limits.a {limit}");

        Assert.Equal("200 200 200", await SendAsync("/", count: 3));
        Assert.Equal(2, Assert.Single(Plane.Limits.ReadLimits()).Refused);
    }

    [Theory]
    [InlineData("deny 429 if { tracked-rate(keys) gt 1 }", "200 429 429 429 429 429")]
    [InlineData("deny 429 as-error if { tracked-rate(keys) gt 1 }", "200 429 429 429 403 403")]
    [InlineData("return 429 if { tracked-rate(keys) gt 1 }", "200 429 429 429 403 403")]
    [InlineData("deny 429 if { tracked-rate(keys) gt 99 } or { path / }", "429 429 429 403 403 403")]
    public async Task Refusal_of_a_quota_is_no_client_error(string rule, string statuses)
    {
        Configure($"\"a.test\" {{ to = @A, rules = [\"track keys 1h %[path]\", \"{rule}\"] }}", Errors);

        Assert.Equal(statuses, await SendAsync("/", count: 6));
    }

    [Fact]
    public async Task Refusal_of_a_quota_says_when_the_rate_has_fallen_enough()
    {
        Configure("\"a.test\" { to = @A, rules = [\"track keys 1h %[path]\", \"deny 429 if { tracked-rate(keys) gt 3 }\"] }");
        await SendAsync("/", count: 3);

        // The four requests must count as fewer than three, which takes a quarter of the next period.
        Assert.InRange(int.Parse((await GetAsync("a.test/"))["Retry-After"]), 4500 - 60, 4501);
    }

    [Theory]
    [InlineData("rate-limit = \"2/1h\", paths.\"/a\".rate-limit = \"1/1m\"", 3600)]
    [InlineData("rate-limit = \"1/1m\", paths.\"/a\".rate-limit = \"1/1h\"", 3600)]
    [InlineData("rate-limit = \"3/1h\", paths.\"/a\".rate-limit = \"1/1m\"", 60)]
    public async Task Refusal_says_when_all_limits_admit_the_request(string limits, int seconds)
    {
        Configure($"\"a.test\" {{ to = @A, {limits} }}");
        await SendAsync("/a", count: 1);

        Assert.InRange(int.Parse((await GetAsync("a.test/a"))["Retry-After"]), seconds - 30, seconds);
    }

    [Fact]
    public async Task Error_file_keeps_its_own_Retry_After_as_the_only_one()
    {
        var page = Files.Write("429.http", "HTTP/1.1 429 Too Many Requests\nretry-after: 7\n\n");
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"0/1m\", backend.error-files.429 = \"{page}\" }}");

        Assert.Equal("7", (await GetAsync("a.test/"))["Retry-After"]);
    }

    [Theory]
    [InlineData("", "%[hdr(Authorization)]", 429)]
    [InlineData("", "hdr(Authorization)", 429)]
    [InlineData("raw ", "%[hdr(Authorization)]", 200)]
    public async Task Spellings_of_an_authorization_scheme_share_a_quota_unless_the_key_is_raw(string raw, string key, int status)
    {
        var limit = $"ha.frontends.sites-http.limits.a {{ over = \"{raw}{key} http-req-rate 1/1h\", then = deny }}";
        Configure("\"a.test\" { to = @A }", limit);
        Assert.Equal(200, (await GetAsync("a.test/", "Authorization: Bearer token")).Status);

        Assert.Equal(status, (await GetAsync("a.test/", "Authorization: bEARER  token")).Status);
        Assert.Equal(200, (await GetAsync("a.test/", "Authorization: Bearer TOKEN")).Status);
    }

    [Fact]
    public async Task Clearing_a_whole_table_resets_the_limit_of_a_site()
    {
        Configure("\"a.test\" { to = @A, rate-limit = \"1/1h\" }");
        Assert.Equal("200 429", await SendAsync("/", count: 2));
        var (frontend, limit, _) = Plane.Limits.ReadLimits().Single();

        Plane.ClearTable(new ProxyQuery.ClearTable([new(limit.Name, limit.Period, frontend)], null, [], ClearsAll: true));

        Assert.Equal("200 429", await SendAsync("/", count: 2));
    }

    [Theory]
    [InlineData("%[url_param(k)]", null, "%[url_param(k)] abcdefgh…", "127.0.0.1")]
    [InlineData("%[url_param(k)]", 8, "%[url_param(k)] abcdefgh…", "127.0.0.0")]
    [InlineData("%[src]%[path]", 8, "%[src]%[path] …", "127.0.0.0")]
    public async Task Report_of_a_key_names_its_client(string key, int? prefix, string source, string client)
    {
        Configure($"\"a.test\" {{ to = @A, rate-limit = \"1/1h by {key}\" }}");
        await SendAsync("/?k=abcdefghijklmnopqrst", count: 2);

        var hit = MaskedHits.Apply(Assert.Single(Plane.Limits.TakeHits(9)), prefix is null ? null : new AddressMask(prefix.Value, 48));

        Assert.Equal((source, IPAddress.Parse(client)), (hit.Source, hit.Client));
    }

    [Fact]
    public async Task Report_of_an_address_is_masked_but_keeps_the_network_for_a_ban()
    {
        Configure("\"a.test\" { to = @A, rate-limit = \"1/1h\" }");
        await SendAsync("/", count: 2);

        var hit = MaskedHits.Apply(Assert.Single(Plane.Limits.TakeHits(9)), new AddressMask(8, 48));

        Assert.Equal(("a client in 127.0.0.0", "127.0.0.1/32"), (hit.Source, $"{hit.Network}"));
    }

    [Theory]
    [InlineData("rate-limit-counts = admitted", "", "needs rate-limit beside it")]
    [InlineData("rate-limit = \"1/1s\", paths.\"/a\".rate-limit-counts = admitted", "", "needs rate-limit beside it")]
    [InlineData("rate-limit = \"1/1s\", rate-limit-counts = refused", "", "all, admitted")]
    [InlineData("rate-limit = [\"1/1s\", \"9/1m\"]", "", "paths.\"~^/\".rate-limit")]
    [InlineData("rate-limit = \"1/1s\", paths.\"/a\".rate-limit = \"\"", "", "unless { path-beg")]
    [InlineData("rules = [\"deny 403 as-error\"]", "", "only to deny 429")]
    [InlineData("log = on", "{ over = \"src conn-rate 1/1s\", then = reject, counts = admitted }", "needs a limit on http-req-rate")]
    public void Invalid_setting_is_refused_with_the_way(string keys, string limit, string reason)
    {
        var text = TextOf($"\"a.test\" {{ to = @A, {keys} }}", limit.Length == 0 ? "" : $"ha.frontends.sites-http.limits.a {limit}");

        Assert.Contains(reason, TestConfig.ReadSingleError(text).Rule);
    }

    [Fact]
    public async Task Rules_count_by_a_header_of_the_login()
    {
        Configure($$"""
            "a.test" {
              to = @A, forward-auth = "http://{{B.Endpoint}}/auth?h=Remote-User:ann"
              rules = ["track users 1h %[hdr(Remote-User)]", "deny 429 if { tracked-rate(users) gt 1 }"]
            }
            """);

        Assert.Equal("200 429", await SendAsync("/", count: 2));
    }

    private async Task<string> SendAsync(string target, int count)
    {
        var statuses = new List<int>();
        for (var i = 0; i < count; i++)
            statuses.Add(await StatusAsync($"a.test{target}"));
        return string.Join(' ', statuses);
    }
}
