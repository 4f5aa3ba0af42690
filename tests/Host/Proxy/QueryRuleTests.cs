using Microsoft.AspNetCore.WebUtilities;

namespace HaActors.Host.Tests.Proxy;

public sealed class QueryRuleTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData("set-query a=1", "/p?b=2", "/p?a=1")]
    [InlineData("set-query ''", "/p", "/p")]
    [InlineData("set-query %[query]&a=1", "/p?b=2+%26&c", "/p?b=2+%26&c&a=1")]
    [InlineData("set-query a=%[url_param(b),url_dec(1)]", "/p?b=%26+%2541%23", "/p?a=%26%20%2541%23")]
    [InlineData("set-path /i?p=%[path]", "/p?", "/i?p=/p")]
    [InlineData("set-path /i?", "/p?b=2", "/i")]
    [InlineData(@"replace-path ^/m/(.*) /i?m=\\1", "/m/a?b=2", "/i?m=a&b=2")]
    [InlineData(@"replace-path ^/m/(.*) /i?m=\\1?", "/m/a?b=2", "/i?m=a")]
    [InlineData(@"replace-path ^/m/(.*) /i?m=\\1", "/other?b=2", "/other?b=2")]
    [InlineData(@"replace-path ^/m/(.*) /\\1", "/m/a&b+c?d", "/a&b+c?d")]
    public async Task Server_receives_the_rewritten_target(string rule, string sent, string received)
    {
        Configure(Rules(rule));
        await GetAsync(sent);
        Assert.Equal(received, Assert.Single(App.Requests).Target);
    }

    /// <param name="prefix">The second spelling matches only after normalization, which decodes separators.</param>
    [Theory]
    [InlineData("/m/")]
    [InlineData("/%6d/")]
    public async Task Captured_text_stays_within_its_parameter(string prefix)
    {
        Configure(Rules(@"replace-path ^/m/(.*) /i?m=\\1&end=1"));
        string[] pieces = ["&x=", "%26", "%23", "+", "%2B", "%", "%25", "41", "%0D%0A", "%3F", ";", "%20", "%C3%BC"];

        foreach (var text in pieces.SelectMany(_ => pieces, (first, second) => first + second))
        {
            Assert.Equal(200, await StatusAsync($"{prefix}{text}?own=2"));
            var parameters = QueryHelpers.ParseQuery(App.Requests.Last().Target["/i".Length..]);
            Assert.Equal([$"m={Uri.UnescapeDataString(text)}", "end=1", "own=2"], parameters.Select(each => $"{each.Key}={each.Value}"));
        }
    }

    [Theory]
    [InlineData("deny if { path-beg /admin }", "set-query a=1")]
    [InlineData("set-query a=1", "deny if { path-beg /admin }")]
    public async Task Server_receives_the_path_that_the_access_rule_has_approved(string first, string second)
    {
        Configure(Rules(first, second));
        Assert.Equal((403, 200), (await StatusAsync("/public/../admin"), await StatusAsync("/admin/../public")));
        Assert.Equal("/public?a=1", Assert.Single(App.Requests).Target);
    }

    [Fact]
    public async Task Query_that_outgrows_the_buffer_is_not_sent_in_part()
    {
        Configure(Rules("set-query p=%[path]"));
        Assert.Equal(500, await StatusAsync("/" + new string('&', 12_000)));
        Assert.Empty(App.Requests);
    }
}
