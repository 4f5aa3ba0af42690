using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Tokens;

/// <summary>Limits that count by a verified identity.</summary>
public sealed class LoginLimitTests : TokenSiteTest
{
    private const string Quota = "rate-limit = \"2/1h by %[jwt(customer)]\"";

    [Theory]
    [InlineData("")]
    [InlineData("paths.\"/a\".respond = ok")]
    [InlineData("paths.\"/a\" { to = @B, jwt.claims.customer = [acme, other] }")]
    public async Task Each_customer_has_one_quota_for_all_its_tokens(string more)
    {
        Configure($"\"a.test\" {{ {Api}, {Quota}\n{more} }}");

        Assert.Equal("401 401 401", await SendAsync("/a", "X-Customer: acme"));
        Assert.Equal("200 200 429", await SendAsync("/a", Issuer.Bearer("'customer':'acme'")));
        Assert.Equal("429 429 429", await SendAsync("/", Issuer.Bearer("'customer':'acme','sub':'bob'")));
        Assert.Equal("200 200 429", await SendAsync("/a", Issuer.Bearer("'customer':'other'")));
    }

    [Theory]
    [InlineData("%[jwt(customer)]", "'sub':'ann'", "403 403 403")]
    [InlineData("%[jwt(customer)]", "'customer':''", "403 403 403")]
    [InlineData("%[hdr(X-Customer)]", "'sub':'ann'", "403 403 403")]
    [InlineData("optional %[jwt(customer)]", "'sub':'ann'", "200 200 200")]
    [InlineData("optional %[jwt(customer)]", "'customer':7", "200 200 429")]
    [InlineData("hdr(X-Customer)", "'customer':7", "200 200 429")]
    [InlineData("%[jwt(sub)]%[url_param(a)]", "'sub':'ann'", "200 200 200")]
    [InlineData("%[jwt(sub)] if { jwt(plan) free }", "'sub':'ann','plan':'free'", "200 200 429")]
    [InlineData("%[jwt(sub)] if { jwt(plan) free }", "'plan':'gold'", "200 200 200")]
    public async Task Login_without_the_identity_is_refused_unless_that_is_optional(string key, string claims, string statuses)
    {
        Configure($"\"a.test\" {{ {Api}, rate-limit = \"2/1h by {key}\" }}");

        Assert.Equal(statuses, await SendAsync("/", Issuer.Bearer(claims), "X-Customer: eve"));
    }

    [Fact]
    public async Task Path_that_is_exempt_from_the_login_skips_the_limit_even_with_another_login()
    {
        const string paths = "\"/open\".jwt = off, \"/staff\" { jwt = off, password-file = \"@USERS\" }";
        Configure($"\"a.test\" {{ {Api}, {Quota}, paths {{ {paths} }} }}");

        Assert.Equal("200 200 200", await SendAsync("/open"));
        Assert.Equal("200 200 200", await SendAsync("/staff", Alice));
    }

    [Fact]
    public async Task Limit_by_address_still_counts_before_the_login()
    {
        Configure($"\"a.test\" {{ {Api}, {Quota}, paths.\"~^/\".rate-limit = \"2/1h\" }}");

        Assert.Equal("401 401 429", await SendAsync("/"));
    }

    [Theory]
    [InlineData("rate-limit = \"2/1h by %[auth_user]\"", "")]
    [InlineData("paths.\"/a\".rate-limit = \"2/1h by %[auth_user]\"", "")]
    [InlineData("log = on", "ha.frontends.sites-http.limits.a { over = \"%[auth_user] http-req-rate 2/1h\", then = deny }")]
    public async Task Limit_counts_by_the_user_of_a_password(string keys, string more)
    {
        Configure($"\"a.test\" {{ to = @A, password-file = \"@USERS\", {keys} }}", more);

        Assert.Equal("401 401 401", await SendAsync("/a"));
        Assert.Equal("200 200 429", await SendAsync("/a", Alice));
    }

    [Theory]
    [InlineData("?h=Remote-User:ann", "%[hdr(remote-user)]", "200 200 429")]
    [InlineData("?h=Remote-User:ann", "hdr(Remote-User)", "200 200 429")]
    [InlineData("?h=Remote-User:", "%[hdr(Remote-User)]", "403 403 403")]
    [InlineData("", "%[hdr(Remote-User)]", "403 403 403")]
    public async Task Limit_counts_by_a_header_of_the_login_service(string query, string key, string statuses)
    {
        var login = $"forward-auth = \"http://{B.Endpoint}/{query}\", paths.\"/open\".forward-auth = \"\"";
        Configure($"\"a.test\" {{ to = @A, {login}, rate-limit = \"2/1h by {key}\" }}");

        Assert.Equal("200 200 200", await SendAsync("/open", "Remote-User: ann"));
        Assert.Equal(statuses, await SendAsync("/", "Remote-User: eve"));
    }

    [Fact]
    public async Task Limit_of_a_frontend_keeps_counting_a_header_that_only_one_site_reserves()
    {
        var sites = $"\"b.test\" {{ {Api} }}, \"a.test\".to = @A";
        const string limit = "ha.frontends.sites-http.limits.a { over = \"hdr(X-Customer) http-req-rate 2/1h\", then = deny }";
        Configure(sites, limit);

        Assert.Equal("200 200 429", await SendAsync("/", "X-Customer: a"));
        Assert.Contains(TestConfig.Text(TextOf(sites, limit)).Warnings, warning => warning.Contains("counts no user by x-customer"));
    }

    [Theory]
    [InlineData("by %[jwt(sub)]", "needs jwt")]
    [InlineData("by %[auth_user]", "needs password-file")]
    [InlineData("by optional %[path]", "optional: needs a key with a claim")]
    [InlineData("if { jwt(plan) free }", "counts before the login")]
    [InlineData("by %[var(txn.a)]", "use a track rule")]
    public void Limit_that_could_not_count_is_refused(string key, string reason) =>
        Assert.Contains(reason, TestConfig.ReadSingleError(TextOf($"\"a.test\" {{ to = @A, rate-limit = \"1/1s {key}\" }}")).Rule);

    private async Task<string> SendAsync(string target, params string[] headers)
    {
        var statuses = new List<int>();
        for (var i = 0; i < 3; i++)
            statuses.Add(await StatusAsync($"a.test{target}", headers));
        return string.Join(' ', statuses);
    }
}
