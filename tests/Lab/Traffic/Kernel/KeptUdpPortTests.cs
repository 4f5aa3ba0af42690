using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Traffic.Kernel;

public sealed class KeptUdpPortTests
{
    [Fact]
    public void Flow_to_the_second_port_keeps_that_port_and_follows_a_waiting_drain()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 1);
        using var lab = LabFixture.Hosts(cluster, ("c", "10.77.0.50/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"));
        using var first = UdpTestClient.Serve("s1", "10.77.0.21", 1813);
        using var second = UdpTestClient.Serve("s2", "10.77.0.22", 1813);
        var node = cluster.Nodes[0];
        cluster.Start("""
            ha.services.radius {
              protocol = udp, listen = [1812, 1813], keep-port = on, to = "10.77.0.21", backup = "10.77.0.22", check.type = icmp
            }
            """);
        using var sender = UdpTestClient.Connect("c", node.Address, 1813);
        Assert.StartsWith("s1", sender.Query());

        Assert.Equal(0, node.Pbm("server", "drain", "10.77.0.21").Status);
        Assert.StartsWith("s1", sender.Query());
        Assert.Equal(0, node.Pbm("server", "drain", "10.77.0.21", "-wait", "yes", "-timeout", "20s").Status);
        Assert.StartsWith("s2", sender.Query());
    }
}
