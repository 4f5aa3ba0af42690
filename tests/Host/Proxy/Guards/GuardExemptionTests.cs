using HaActors.Config.Sites;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Guards;

/// <summary>Empty values in entries of <c>paths</c>.</summary>
public sealed class GuardExemptionTests : SiteProxyTest
{
    [Theory]
    [InlineData("/api/*/public", "/api/*/public/admin", "/api/v1/public/admin", 401, true)]
    [InlineData("/api/*/public", "/api/*/public/admin", "/api/v1/public/news", 200, true)]
    [InlineData("*.png", "/*/admin", "/en/admin/a.png", 401, true)]
    [InlineData("/api/*/hook", "/api", "/api/v1/hook", 401, true)]
    [InlineData("/*/admin/logo", "/*/admin", "/en/admin/logo", 200, false)]
    [InlineData("/api/*/public", "/api/*/admin", "/api/v1/public", 200, false)]
    public async Task Pattern_lifts_the_guard_of_the_site_and_of_a_pattern_around_it(
        string open, string guarded, string path, int status, bool warns)
    {
        var site = $$"""
            "a.test" { to = @A, password-file = "@USERS", paths { "{{open}}".password-file = "", "{{guarded}}".password-file = "@USERS" } }
            """;
        Configure(site);

        Assert.Equal(status, await StatusAsync($"a.test{path}"));
        Assert.Equal(warns, TestConfig.Text(TextOf(site)).Warnings.Any(warning => warning.Contains($"guard of \"{guarded}\"")));
    }

    [Theory]
    [InlineData("*.min.js", "*.js", true)]
    [InlineData("/hooks/*.php", "*.php", true)]
    [InlineData("/a/*/b", "/a/v*/b", false)]
    [InlineData("/*/administrator", "/*/admin", false)]
    [InlineData("*.js", "/*.js", false)]
    [InlineData("/api/*/hook", "~^/api/", true)]
    [InlineData("/api/*/hook", "~^/api(/|$)", true)]
    [InlineData(@"~^/v\d+/(a|b)", @"~^/v\d+/.*", true)]
    [InlineData(@"~^/cron\.php$", @"~\.php$", true)]
    [InlineData(@"~^/cron\.php$", "*.php", true)]
    [InlineData("~^/[^/]+/admin/logo", "/*/admin", true)]
    [InlineData("~^/en/admin/?", "/*/admin", false)]
    [InlineData("~^/api/?x", "~^/api/", false)]
    [InlineData("~^/api/[(]|png", "~^/api/", false)]
    public void Pattern_lies_inside_another_only_if_its_text_shows_it(string inner, string outer, bool expected) =>
        Assert.Equal(expected, PathKey.Parse(inner).LiesInside(PathKey.Parse(outer)));

    [Theory]
    [InlineData("\"/uploads\".php-scripts = []", "lets every script run")]
    [InlineData("\"/\".redirect = \"/start\"", "if { path / }")]
    public void Misleading_entry_is_rejected_with_its_alternative(string entry, string advice)
    {
        var site = $"\"a.test\" {{ root = \"{Files.Folder}\", php = @A, paths {{ {entry} }} }}";

        Assert.Contains(advice, TestConfig.Text(TextOf(site)).Errors[0].Rule);
    }

    [Fact]
    public async Task Advised_alternatives_work()
    {
        Configure($$"""
            "a.test" { to = @A, rules = ["redirect location /start if { path / }"] }
            "b.test" { root = "{{Files.Folder}}", php = @A, paths."/all".php-scripts = ["/*.php", "/*"] }
            """);

        Assert.Equal((302, 200), (await StatusAsync("a.test/"), await StatusAsync("a.test/start")));
    }
}
