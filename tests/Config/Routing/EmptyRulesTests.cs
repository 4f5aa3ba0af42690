using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Routing;

public sealed class EmptyRulesTests
{
    private const string Base = TestConfig.Node + TestConfig.App + """
        ha.frontends.www { bind = "*:80", mode = http, backend = app, acls.office = "src 10.0.0.0/8" }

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

    [Fact]
    public void Empty_variable_is_followed_through_other_variables() => Assert.Contains("variable key is empty", TestConfig.ReadSingleError(
        Base + """
            key = "", guard = ["deny unless { hdr(x-key) "${key}" }"]
            ha.backends.app.rules = ${guard}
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
