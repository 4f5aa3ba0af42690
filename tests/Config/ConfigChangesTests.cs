using HaActors.Tests.Shared;

namespace HaActors.Config.Tests;

public sealed class ConfigChangesTests
{
    private const string Base = TestConfig.Node + TestConfig.App + """
        ha.backends.app.servers.s2 { address = "10.77.0.13:8080", weight = 50 }
        ha.frontends.www { bind = ["*:8080"], backend = app }

        """;

    [Theory]
    [InlineData("", "")]
    [InlineData("ha.backends.app.servers.s2.weight = 50", "")]
    [InlineData("ha.backends.app.servers.s2.weight = 51", "ha.backends.app.servers.s2.weight")]
    [InlineData("ha.backends.app.check { }", "ha.backends.app.check")]
    [InlineData("ha.frontends.www.bind = [\"*:8080\", \"*:8081\"]", "ha.frontends.www.bind")]
    [InlineData("ha.frontends.www.bind = [\"*:8081\"], ha.frontends.www.maxconn = 7", "ha.frontends.www.bind ha.frontends.www.maxconn")]
    [InlineData("ha.node.weight = 7, ha.node.name = h2", "ha.node.name ha.node.weight")]
    public void Diff_lists_the_configuration_paths_whose_values_differ(string more, string paths)
    {
        var changes = ConfigChanges.Between(TestConfig.Text(Base).Written, TestConfig.Text(Base + more).Written);
        Assert.Equal(paths, string.Join(' ', changes.Paths));
        Assert.Equal(paths.Length == 0, changes.IsEmpty);
    }

    [Fact]
    public void Order_and_formatting_do_not_count_as_changes()
    {
        var other = "ha { frontends { www { backend = app, bind = [ \"*:8080\" ] } } }\n" + TestConfig.App
            + "ha.backends.app.servers.s2 { weight = 50, address = \"10.77.0.13:8080\" }\n" + TestConfig.Node;
        Assert.True(ConfigChanges.Between(TestConfig.Text(Base).Written, TestConfig.Text(other).Written).IsEmpty);
    }

    [Theory]
    [InlineData("ha.backends.app.servers.s1.weight = 7, ha.backends.web.servers.s1.address = \"10.77.0.14:80\"", "app web")]
    [InlineData("ha.backends.app.servers.s1.weight = 7, ha.check-defaults.rise = 3", null)]
    public void Diff_lists_the_changed_backends_if_nothing_else_changed(string more, string? backends)
    {
        var changes = ConfigChanges.Between(TestConfig.Text(Base).Written, TestConfig.Text(Base + more).Written);
        Assert.Equal(backends, changes.BackendsOnly is { } only ? string.Join(' ', only.Order()) : null);
    }

    [Theory]
    [InlineData("ha.node.name = h2", "ha.node.name")]
    [InlineData("ha.node.weight = 2, ha.node.shutdown-timeout = 3s", "")]
    [InlineData("ha.cluster.port = 4054", "ha.cluster.port")]
    [InlineData(
        "ha.admin.pbm.port = 9111, ha.admin.petabridge.level = admin, ha.log.level = debug, ha.log.format = json",
        "ha.admin.petabridge.level")]
    [InlineData("akka.loglevel = DEBUG", "akka.loglevel")]
    public void Changing_a_key_that_is_read_only_at_startup_requires_a_restart(string more, string paths)
    {
        var changes = ConfigChanges.Between(TestConfig.Text(Base).Written, TestConfig.Text(Base + more).Written);
        Assert.Equal(paths, string.Join(' ', changes.NeedRestart));
    }
}
