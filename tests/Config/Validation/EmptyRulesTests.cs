using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Validation;

public sealed class EmptyRulesTests
{
    private const string Base = TestConfig.Node + TestConfig.App + """
        ha.frontends.www { bind = "*:80", mode = http, backend = app, acls.office = "src 10.0.0.0/8" }

        """;

    private const string Guarded = TestConfig.Node + TestConfig.App + """
        ha.frontends.www { bind = "*:8080", mode = http, backend = app, limits.a { over = "src http-req-rate 9/1s", then = deny } }
        ha.sites."a.test" { to = "10.77.0.12:80", https = off, maxconn = 4, waiting-room = on }

        """;

    [Theory]
    [InlineData("""rules = ["deny unless { hdr(x-key) "@" }"]""")]
    [InlineData("""rules = ["return 401 if !{ hdr(x-key) -i "@" }"]""")]
    [InlineData("""rules = ["deny unless { hdr(authorization) 'Bearer "@"' }"]""")]
    [InlineData("""rules = ["allow if office or { cookie(key) "@" }", deny]""")]
    [InlineData("""rules = ["allow "@, deny]""")]
    [InlineData("""rules = ["deny if { src 192.0.2.1 "@" }"]""")]
    [InlineData("""rules = ["use-backend app if { hdr(x-key) "@" }"]""")]
    [InlineData("""rules = ["forward-auth app /a unless key"], acls.key = "hdr(x-key) "@""")]
    [InlineData("rules = [@]")]
    [InlineData("rules = @")]
    [InlineData("""rules = ["del-header A"] @""")]
    [InlineData("connection-rules = [@]")]
    public void Variable_that_opens_a_rule_is_refused_but_a_running_node_keeps_it(string keys)
    {
        var text = Base + $"ha.frontends.www {{ {keys.Replace("@", "${?HA_UNSET}")} }}";

        var error = TestConfig.ReadSingleError(text);

        Assert.EndsWith("rules", error.Path);
        Assert.Contains("HA_UNSET is empty or not set", error.Rule);
        Assert.NotNull(new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadText(text).Settings);
    }

    [Theory]
    [InlineData("ha.frontends.www.limits.a.if", """ "!{ hdr(x-key) "@" }" """)]
    [InlineData("ha.frontends.www.limits.a.if", """ "{ path /login "@" }" """)]
    [InlineData("""ha.sites."a.test".rate-limit""", """ "9/1s unless { hdr(x-key) "@" }" """)]
    [InlineData("""ha.sites."a.test".paths."/a".rate-limit""", """ "9/1s if { src 192.0.2.1 "@" }" """)]
    [InlineData("""ha.sites."a.test".waiting-room-admit""", """ ["cookie(friend) "@] """)]
    [InlineData("ha.site-defaults.waiting-room-admit", """ "hdr(x-key) -i "@ """)]
    public void Variable_that_opens_a_limit_or_waiting_room_is_refused_but_a_running_node_keeps_it(string key, string value)
    {
        var text = $"{Guarded}{key} = {value.Replace("@", "${?HA_UNSET}")}";

        var error = TestConfig.ReadSingleError(text);

        Assert.EndsWith(key.Split('.')[^1], error.Path);
        Assert.Contains("HA_UNSET is empty or not set", error.Rule);
        Assert.NotNull(new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadText(text).Settings);
    }

    [Theory]
    [InlineData("""ha.frontends.www.limits.a { if = "{ hdr(x-bot) "@" }" }""")]
    [InlineData("""ha.frontends.www.limits.b { over = "src http-req-rate 5/1s", if = "!{ hdr(x-key) "@" }", then = log }""")]
    [InlineData("ha.frontends.www.limits.a.if = @")]
    [InlineData("""ha.sites."a.test" { rate-limit = "9/1s unless { src 10.0.0.0/8 "@" }" }""")]
    [InlineData("""ha.sites."a.test".waiting-room-admit = ["cookie(friend) a "@, @]""")]
    public void Variable_that_opens_no_limit_or_waiting_room_is_accepted(string text) =>
        TestConfig.ReadValid(Guarded + text.Replace("@", "${?HA_UNSET}"));

    [Fact]
    public void Empty_variable_is_followed_through_other_variables() => Assert.Contains("variable key is empty", TestConfig.ReadSingleError(
        Base + """
            key = "", guard = ["deny unless { hdr(x-key) "${key}" }"]
            ha.backends.app.rules = ${guard}
            """).Rule);

    [Fact]
    public void Empty_variable_in_a_block_is_found() => Assert.Contains("variable secrets.key is empty", TestConfig.ReadSingleError(
        Base + """
            secrets { key = "" }
            ha.backends.app.rules = ["deny unless { hdr(x-key) "${secrets.key}" }"]
            """).Rule);

    [Theory]
    [InlineData("""ha.frontends.www.rules = ["deny unless { src 10.0.0.0/8 "@" }"]""")]
    [InlineData("""ha.frontends.www.rules = ["deny if { hdr(x-debug) "@" }"]""")]
    [InlineData("""ha.frontends.www.rules = ["deny unless { host www"@".test }"]""")]
    [InlineData("""ha.frontends.www.rules = ["deny unless { hdr(x-key) }", "set-header A 'b"@"'"]""")]
    [InlineData("""ha.frontends.www.rules = ["set-header A b if { hdr(c) "@" }"], ha.frontends.www.response-rules = [@]""")]
    [InlineData("ha.frontends.www.rules = [deny], ha.frontends.www.rules = @")]
    [InlineData("""key = secret, key = @, ha.frontends.www.rules = ["deny unless { hdr(x-key) "${key}" }"]""")]
    public void Variable_that_opens_nothing_is_accepted(string text) => TestConfig.ReadValid(Base + text.Replace("@", "${?HA_UNSET}"));
}
