using System.Net;
using Akka.DistributedData;
using Akka.DistributedData.Serialization;
using HaActors.Host.Peers;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Peers;

public sealed class ActorSystemFactoryTests
{
    [Fact]
    public async Task New_system_can_read_the_replicators_messages_before_the_replicator_starts()
    {
        var settings = TestConfig.ReadValid(TestConfig.Node);
        settings = settings with
        {
            Cluster = settings.Cluster with { Port = 0 },
            Services = settings.Services with { Node = settings.Services.Node with { Address = IPAddress.Loopback } },
        };

        var system = ActorSystemFactory.Create(settings, null, NullLoggerFactory.Instance);
        try
        {
            Assert.IsType<ReplicatorMessageSerializer>(system.Serialization.FindSerializerForType(typeof(IReplicatorMessage)));
        }
        finally
        {
            await system.Terminate();
        }
    }
}
