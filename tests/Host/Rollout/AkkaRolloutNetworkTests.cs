using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

public sealed class AkkaRolloutNetworkTests
{
    private const string Config = """
        akka.loglevel = off
        akka.stdout-loglevel = off
        akka.actor.provider = cluster
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    [Fact]
    public async Task Request_fails_without_waiting_for_its_timeout_when_the_actor_system_ends()
    {
        using var system = ActorSystem.Create("rollout-test", ConfigurationFactory.ParseString(Config));
        var self = Cluster.Get(system).SelfAddress;
        var response = new AkkaRolloutNetwork(() => system)
            .SendAsync(new ClusterNode("h1", $"{self.Host}:{self.Port}"), new RolloutRequest.Renew(Guid.NewGuid()));

        await system.Terminate();

        Assert.Equal("the node has become unreachable", (await response).Error);
    }
}
