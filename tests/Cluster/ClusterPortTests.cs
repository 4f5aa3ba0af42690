using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;

namespace HaActors.Cluster.Tests;

public sealed class ClusterPortTests
{
    [Fact]
    public async Task Actor_system_fails_instead_of_hanging_if_its_port_is_in_use()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var configuration = ConfigurationFactory.ParseString(TestNode.Configuration("h1", ((IPEndPoint)other.LocalEndpoint).Port));

        var start = Task.Run(() => ActorSystem.Create("ha", configuration));

        var error = await Assert.ThrowsAsync<AggregateException>(() => start.WaitAsync(TestCluster.WaitTimeout));
        Assert.Contains($"cannot listen on the cluster port {other.LocalEndpoint}", error.Message);
    }
}
