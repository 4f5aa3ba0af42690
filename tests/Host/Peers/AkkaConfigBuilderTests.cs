using Akka.Configuration;
using HaActors.Actors.Cluster;
using HaActors.Host.Peers;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Peers;

public sealed class AkkaConfigBuilderTests
{
    private static Akka.Configuration.Config Built(string text)
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + text);
        return ConfigurationFactory.ParseString(AkkaConfigBuilder.Build(settings));
    }

    [Fact]
    public void Akka_endpoint_and_roles_come_from_the_node_settings()
    {
        var config = Built("ha.cluster.port = 4055");
        Assert.Equal("cluster", config.GetString("akka.actor.provider"));
        Assert.Equal("10.77.0.11", config.GetString("akka.remote.dot-netty.tcp.hostname"));
        Assert.Equal(4055, config.GetInt("akka.remote.dot-netty.tcp.port"));
        Assert.Equal(["ha-node-h1", "ha-intent"], config.GetStringList("akka.cluster.roles"));
    }

    /// <summary>With seed nodes, Akka would form a cluster by its own rules.</summary>
    [Fact]
    public void Akka_seed_nodes_are_left_empty() =>
        Assert.Empty(Built("ha.cluster.seeds = [\"10.77.0.12:4053\"]").GetStringList("akka.cluster.seed-nodes"));

    [Fact]
    public void Akka_failure_detector_and_split_brain_resolver_use_the_configured_timings()
    {
        var config = Built("ha.cluster { heartbeat-interval = 1s, acceptable-pause = 4s, down-after = 7s }");
        Assert.Equal(TimeSpan.FromSeconds(1), config.GetTimeSpan("akka.cluster.failure-detector.heartbeat-interval"));
        Assert.Equal(TimeSpan.FromSeconds(4), config.GetTimeSpan("akka.cluster.failure-detector.acceptable-heartbeat-pause"));
        Assert.Equal(TimeSpan.FromSeconds(7), config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after"));
        Assert.Equal(typeof(Downing), Type.GetType(config.GetString("akka.cluster.downing-provider-class")));
    }

    [Fact]
    public void Types_named_in_the_Akka_configuration_exist()
    {
        var config = Built("");
        Assert.NotNull(Type.GetType(config.GetString("akka.cluster.downing-provider-class"), throwOnError: true));
        Assert.NotNull(Type.GetType(config.GetString("akka.actor.serializers.ha"), throwOnError: true));
        Assert.NotNull(Type.GetType(config.GetStringList("akka.loggers")[0], throwOnError: true));
    }

    [Fact]
    public void Petabridge_listens_on_the_configured_endpoint()
    {
        var config = Built("ha.admin.petabridge.bind = \"10.77.0.11:9111\"");
        Assert.Equal("10.77.0.11", config.GetString("petabridge.cmd.host"));
        Assert.Equal(9111, config.GetInt("petabridge.cmd.port"));
    }

    [Fact]
    public void User_akka_block_overrides_the_generated_configuration_for_every_value_type()
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + """
            akka {
              loglevel = DEBUG
              cluster.roles = [a, "b c"]
              actor { deployment { "/x/*" { router = none } } }
              note = "say \"hi\" to C:\\temp"
              pause = 3 s
              count = 7
              on-off = on
            }
            """);
        var config = ConfigurationFactory.ParseString(settings.Akka)
            .WithFallback(ConfigurationFactory.ParseString(AkkaConfigBuilder.Build(settings)));
        Assert.Equal("DEBUG", config.GetString("akka.loglevel"));
        Assert.Equal(["a", "b c"], config.GetStringList("akka.cluster.roles"));
        Assert.Equal("say \"hi\" to C:\\temp", config.GetString("akka.note"));
        Assert.Equal(TimeSpan.FromSeconds(3), config.GetTimeSpan("akka.pause"));
        Assert.Equal(7, config.GetInt("akka.count"));
        Assert.True(config.GetBoolean("akka.on-off"));
        Assert.Equal("cluster", config.GetString("akka.actor.provider"));
    }
}
