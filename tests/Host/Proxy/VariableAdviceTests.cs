using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Replaces a value that has a variable with the form that its warning shows, and observes the effect.</summary>
public sealed class VariableAdviceTests : SiteProxyTest
{
    [Theory]
    [InlineData("$remote_user %[auth_user] {http.auth.user.id}", "alice alice alice")]
    [InlineData("$scheme://${host}$request_uri", "http://a.test/p?q=1")]
    [InlineData("{method} {http.request.uri.path} {query} {remote_host}", "GET /p q=1 127.0.0.1")]
    [InlineData("$http_x_team {header.X-Team} $arg_q $cookie_c $https", "red red 1 2 off")]
    public async Task Shown_form_sends_the_value(string text, string value)
    {
        await FollowAdviceAsync($"to = @A, request-headers.X-Value = \"{text}\"");
        Assert.Equal(value, A.Requests.Single().Headers["X-Value"]);
        Assert.Equal(value, (await FollowAdviceAsync($"to = @A, headers.X-Value = \"{text}\""))["X-Value"]);
        Assert.Equal(value, (await FollowAdviceAsync($"respond = \"{text}\"")).Body);
    }

    [Fact]
    public async Task Error_of_a_redirect_shows_its_rule() =>
        Assert.Equal("308 https://www.a.test/p?q=1", (await FollowAdviceAsync("redirect = \"https://www.{host}{uri}\"")).Summary);

    private Task<Reply> FollowAdviceAsync(string keys)
    {
        var read = TestConfig.Text(TextOf($"\"a.test\" {{ {keys} }}"));
        var message = read.Errors.IsEmpty ? Assert.Single(read.Warnings) : $"{Assert.Single(read.Errors)}";
        var form = message[..message.LastIndexOf(" (", StringComparison.Ordinal)].Split("Instead, write ")[1];
        Configure($"\"a.test\" {{ to = @A, password-file = \"@USERS\", {form} }}");
        Plane.RunOnEveryLoop((_, _) => { });
        return GetAsync("a.test/p?q=1", Alice, "X-Team: red", "Cookie: c=2");
    }
}
