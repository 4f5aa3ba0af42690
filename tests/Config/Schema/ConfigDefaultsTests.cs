using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Config.Tests.Schema.SampleBlocks;

namespace HaActors.Config.Tests.Schema;

public sealed class ConfigDefaultsTests
{
    private const string Shop = "ha.sites.\"shop.example.to\"";
    private const string Api = Shop + ".paths.\"/api\"";
    private const string Generated = "ha.backends.site-shop_example_to";
    private const string Login = "[\"basic-auth /dev/null\"]";

    [Theory]
    [InlineData("ha.vip-defaults.eligible", "ha.vips.x.eligible")]
    [InlineData("ha.track-defaults.arguments", "ha.track.x.arguments")]
    [InlineData("ha.frontend-defaults.rules", "ha.frontends.x.rules")]
    [InlineData("ha.frontend-defaults.tls.acme.notify", "ha.frontends.x.tls.acme-certificates.y.notify")]
    [InlineData("ha.frontends.x.tls.acme.dns-program", "ha.frontends.x.tls.acme-certificates.y.dns-program")]
    [InlineData("ha.backend-defaults.rules", "ha.backends.x.rules")]
    [InlineData("ha.check-defaults.headers", "ha.backends.x.servers.y.check.headers")]
    [InlineData("ha.backends.x.check.headers", "ha.backends.x.servers.y.check.headers")]
    [InlineData("ha.site-defaults.allow", Shop + ".allow")]
    [InlineData("ha.site-defaults.certificate", Shop + ".certificate")]
    [InlineData("ha.site-defaults.backend.rules", Shop + ".backend.rules")]
    [InlineData("ha.site-defaults.backend.rules", Api + ".backend.rules")]
    [InlineData("ha.site-defaults.acme.notify", Shop + ".acme.notify")]
    [InlineData("ha.frontend-defaults.tls.acme.notify", Shop + ".acme.notify")]
    [InlineData("ha.backend-defaults.retry-on", "ha.site-defaults.backend.retry-on")]
    [InlineData("ha.backend-defaults.compression.algo", Api + ".backend.compression.algo")]
    [InlineData("ha.check-defaults.headers", Shop + ".backend.check.headers")]
    [InlineData(Shop + ".backend.check.headers", Shop + ".backend.servers.y.check.headers")]
    [InlineData(Shop + ".allow", Api + ".allow")]
    [InlineData(Shop + ".to", Api + ".to")]
    [InlineData(Shop + ".paths.\"/api/*\".allow", Shop + ".paths.\"/api/v1.0\".allow")]
    [InlineData(Api + ".allow", Shop + ".paths.\"/api/*.php\".allow")]
    [InlineData(Shop + ".to", Generated + ".servers")]
    [InlineData(Api + ".backend.retry-on", Generated + "_api.retry-on")]
    public void Append_extends_the_inherited_list(string inherited, string key)
    {
        Assert.Equal("a b", Evaluate($"{inherited} = [a]\n{key} += b", key));
        Assert.Equal("a b c", Evaluate($"{key} += c\n{inherited} = a\n{inherited} = [a, b]", key));
    }

    // Rules of these levels run anyway, and the other keys are not inherited.
    [Theory]
    [InlineData("ha.site-defaults.rules", Shop + ".rules")]
    [InlineData(Shop + ".response-rules", Api + ".response-rules")]
    [InlineData("ha.backend-defaults.rules", Shop + ".backend.rules")]
    [InlineData(Shop + ".backend.rules", Generated + ".rules")]
    [InlineData(Shop + ".paths.\"/api*\".allow", Shop + ".paths.\"/api/v1\".allow")]
    [InlineData(Api + ".allow", Shop + ".paths.\"/api2\".allow")]
    [InlineData("ha.frontends.x.tls.acme.names", "ha.frontends.x.tls.acme-certificates.y.names")]
    public void Append_does_not_copy_the_list_of_another_level(string other, string key) =>
        Assert.Equal("b", Evaluate($"{other} = [a]\n{key} += b", key));

    [Theory]
    [InlineData("ha.frontends.sites-https.bind += \"[::]:443\"", "ha.frontends.sites-https.bind", "*:443 [::]:443")]
    [InlineData("ha.frontends.sites-http.bind += \"*:80\"", "ha.frontends.sites-http.bind", "*:80")]
    [InlineData("ha.frontends.www.tls.alpn += h2", "ha.frontends.www.tls.alpn", "http/1.1 h2")]
    [InlineData("ha.track-defaults.arguments = [-v], ha.track.x.arguments += -v", "ha.track.x.arguments", "-v -v")]
    public void Append_keeps_a_built_in_default_and_does_not_repeat_an_item_of_a_set(string text, string key, string expected) =>
        Assert.Equal(expected, Evaluate(text, key));

    [Fact]
    public void Site_that_appends_a_rule_keeps_the_default_login()
    {
        var services = Read($"ha.site-defaults.backend.rules = {Login}\n{Shop}.backend.rules += \"deny if {{ path /debug }}\"")
            .Settings!.Services;

        var actions = services.Backends.Single(backend => backend.Name == "site-shop_example_to").Http.Rules.Select(rule => rule.Action);
        Assert.Single(actions.OfType<BasicAuthAction>());
        Assert.Single(actions.OfType<DenyAction>());
    }

    [Theory]
    [InlineData("ha.frontend-defaults", "ha.frontends.www")]
    [InlineData("ha.backend-defaults", "ha.backends.app")]
    [InlineData("ha.backend-defaults", Generated)]
    [InlineData("ha.site-defaults.backend", Shop + ".backend")]
    [InlineData("ha.site-defaults.backend", Api + ".backend")]
    [InlineData(Shop + ".backend", Api + ".backend")]
    public void Replacing_an_inherited_login_is_an_error(string level, string block)
    {
        var error = TestConfig.ReadSingleError($"{Base}{level}.rules = {Login}\n{block}.rules = [\"deny if {{ path /debug }}\"]");

        Assert.Equal($"{block.Replace("\"", "")}.rules", error.Path);
        Assert.Contains("would drop their authentication rule", error.Rule);
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("[\"basic-auth /dev/null realm Shop\"]")]
    public void Site_may_turn_the_default_login_off_or_name_another(string rules) =>
        Read($"ha.site-defaults.backend.rules = {Login}\n{Shop}.backend.rules = {rules}");

    [Theory]
    [InlineData("ha.check-defaults.type = mysql", "ha.check-defaults.type = mysql does not apply to shop.example.to")]
    [InlineData("ha.check-defaults.host = a, ha.site-defaults.health = /", "ha.check-defaults.host = a does not apply to shop.example.to")]
    [InlineData("ha.backend-defaults.forwarded-for = off", "ha.backend-defaults.forwarded-for = off does not apply to shop.example.to")]
    [InlineData("ha.check-defaults.type = mysql, ha.site-defaults.health = /", null)]
    [InlineData("ha.check-defaults.type = mysql, ha.site-defaults.backend.check.type = tcp", null)]
    [InlineData("ha.check-defaults { type = tcp, inter = 5s }", null)]
    public void Default_that_a_site_overrides_by_itself_is_noted(string text, string? note) =>
        Assert.Equal(note, Read(text).Warnings.SingleOrDefault()?.Split(':')[0]);

    private static string? Evaluate(string text, string key) => ValueOf(Parse(Base + text), key.Replace("\"", ""));
}
