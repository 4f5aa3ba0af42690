using HaActors.Config.Credentials;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

public sealed class StandaloneNodeTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("ha.cluster { seeds = [], key = \"\", tls { } }", true)]
    [InlineData("akka.loglevel = DEBUG", true)]
    [InlineData("ha.cluster.port = 4053", false)]
    [InlineData("ha.cluster.name = site", false)]
    [InlineData("ha.cluster.seeds = [\"10.77.0.11:4053\"]", false)]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://ha@10.77.0.12:4053\"]", false)]
    public void Node_is_standalone_unless_its_file_has_a_cluster_setting(string text, bool isStandalone)
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + text);
        Assert.Equal((isStandalone, !isStandalone), (settings.Cluster.IsStandalone, settings.AllowsUnauthenticatedPeers));
    }

    [Fact]
    public void Node_with_a_key_beside_its_file_is_not_standalone()
    {
        using var files = new TempFiles();
        files.Write("cluster.key", ClusterKey.GenerateFileText());
        Assert.False(TestConfig.File(files.Write("node.conf", TestConfig.Node)).Settings!.Cluster.IsStandalone);
    }
}
