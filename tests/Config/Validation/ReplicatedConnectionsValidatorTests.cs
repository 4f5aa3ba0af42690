using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Validation;

public sealed class ReplicatedConnectionsValidatorTests
{
    private const string Site = TestConfig.Node + TestConfig.App + """
        ha.vips.db { id = 1, addresses = ["10.77.0.101/24"] }
        ha.frontends.db { mode = kernel, replicate-connections = true, bind = ["10.77.0.101:8080"], backend = app }

        """;

    [Fact]
    public void Accepts_a_kernel_frontend_on_a_vip() =>
        Assert.True(TestConfig.ReadValid(Site).Services.Frontends[0].Kernel!.ReplicatesConnections);

    [Theory]
    [InlineData("ha.frontends.db.mode = tcp", "needs mode = kernel")]
    [InlineData("ha.frontends.db.bind = [\"*:80\"]", "addresses of VIPs")]
    [InlineData("ha.frontends.db.bind = [\"udp 10.77.0.101:53\"]", "needs a TCP bind")]
    [InlineData("ha.frontends.db.direct-routing = true", "direct-routing")]
    [InlineData("ha.vips.db.spread = clients", "without spread")]
    [InlineData("ha.backends.app.source-client = true", "source-client")]
    [InlineData("ha.replication.max-connections = 0", "max-connections")]
    [InlineData("ha.cluster.seeds = [\"10.77.0.11:4053\", \"10.77.0.12:4053\"]", "server s1")]
    public void Rejects_a_site_whose_connections_could_not_continue(string line, string rule) => Assert.Contains(
        rule, Assert.Single(TestConfig.Text(Site + line).Errors, error => error.Path == "ha.frontends.db.replicate-connections").Rule);
}
