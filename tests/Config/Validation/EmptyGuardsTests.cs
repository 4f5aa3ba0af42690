using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Validation;

public sealed class EmptyGuardsTests
{
    private const string Base = TestConfig.Node + TestConfig.App + """
        ha.sites.":80".to = "10.77.0.21:8080"
        ha.services.db { listen = 5000, to = "10.77.0.21:5000" }
        ha.admin.http.bind = "*:8404"

        """;

    private const string Site = "ha.sites.\":80\"", Office = "[\"10.0.0.0/8\"]", Everyone = "[\"0.0.0.0/0\", \"::/0\"]";

    [Theory]
    [InlineData($"{Site}.allow = []", "ha.sites.:80.allow")]
    [InlineData(Site + ".allow = [${?HA_UNSET}]", "ha.sites.:80.allow")]
    [InlineData(Site + ".allow = ${?HA_UNSET}", "ha.sites.:80.allow")]
    [InlineData($"ha.site-defaults.allow = {Office}, {Site}.allow = []", "ha.sites.:80.allow")]
    [InlineData("ha.site-defaults.allow = []", "ha.site-defaults.allow")]
    [InlineData(Site + ".paths.\"/a\".allow = [${?HA_UNSET}]", "ha.sites.:80.paths./a.allow")]
    [InlineData(Site + ".paths.\"/a\" { compress = on, password-file = ${?HA_UNSET} }", "ha.sites.:80.paths./a.password-file")]
    [InlineData($"{Site}.password-file = \"\"", "ha.sites.:80.password-file")]
    [InlineData(Site + ".forward-auth = ${?HA_UNSET}", "ha.sites.:80.forward-auth")]
    [InlineData("ha.services.db.allow = []", "ha.services.db.allow")]
    [InlineData("ha.service-defaults.allow = [${?HA_UNSET}]", "ha.service-defaults.allow")]
    [InlineData("ha.frontend-defaults.tls { client-ca = ${?HA_UNSET} }", "ha.frontend-defaults.tls.client-ca")]
    [InlineData("ha.admin.http.auth = [${?HA_UNSET}]", "ha.admin.http.auth")]
    public void Empty_guard_is_refused_but_keeps_its_meaning_for_a_running_node(string text, string path)
    {
        var error = TestConfig.ReadSingleError(Base + text);
        Assert.Equal(path, error.Path);
        Assert.Contains(path.EndsWith("allow", StringComparison.Ordinal) ? Everyone : "delete the line", error.Rule);
        Assert.NotNull(new HaConfigReader(TestConfig.Machine, "h1").WithUndecided().ReadText(Base + text).Settings);
    }

    [Theory]
    [InlineData($"{Site} {{ allow = {Office}, paths.\"/a\".allow = [], backend.rules = [], deny = [] }}")]
    [InlineData($"{Site}.allow = {Everyone}")]
    [InlineData($"{Site}.allow = {Office}, {Site}" + ".allow = ${?HA_UNSET}")]
    [InlineData($"ha.site-defaults.allow = {Office}, {Site}" + ".allow = ${?HA_UNSET}")]
    [InlineData($"ha.site-defaults.forward-auth = \"http://10.77.0.5:9091/\", {Site}.forward-auth = \"\"")]
    [InlineData($"ha.service-defaults.allow = {Office}, ha.services.dns {{ protocol = udp, listen = 53, to = a, allow = {Everyone} }}")]
    [InlineData("ha.admin.http { auth = [], viewers = [\"a:b\"] }")]
    [InlineData("ha.admin.http { bind = \"127.0.0.1:8404\", auth = [${?HA_UNSET}] }")]
    public void Exemption_and_inherited_guard_are_accepted(string text) => TestConfig.ReadValid(Base + text);
}
