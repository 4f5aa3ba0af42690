using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>A sender that keeps its port, as a syslog daemon does, behind a pair with <c>protocol = udp</c>.</summary>
public sealed class UdpServiceTests
{
    private const int Port = 514;

    [Fact]
    public void Sender_leaves_its_server_after_a_waiting_drain_on_the_other_node_and_when_the_port_closes()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var lab = LabFixture.Hosts(cluster, ("c", "10.77.0.50/24"), ("s1", "10.77.0.21/24"), ("s2", "10.77.0.22/24"));
        using var first = UdpTestClient.Serve("s1", "10.77.0.21", Port);
        using var second = UdpTestClient.Serve("s2", "10.77.0.22", Port);
        var (used, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        cluster.Start($$"""
            ha.cluster.seeds = ["{{used.Address}}:4053", "{{other.Address}}:4053"]
            ha.services.log { protocol = udp, listen = {{Port}}, to = "10.77.0.21", backup = "10.77.0.22", check.fall = 5 }
            """);
        using var sender = UdpTestClient.Connect("c", used.Address, Port);
        Assert.StartsWith("s1", sender.Query());

        Assert.Equal(0, other.Pbm("server", "drain", "10.77.0.21").Status);
        Assert.StartsWith("s1", sender.Query());
        Assert.Equal(0, other.Pbm("server", "drain", "10.77.0.21", "-wait", "yes", "-timeout", "20s").Status);
        Assert.StartsWith("s2", sender.Query());

        // A busy sender uses up the server's rate of ICMP errors.
        Socket? opened = null;
        NamespaceThread.Start("c", () => opened = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)).Join();
        using var busy = opened!;
        Send();
        Assert.Equal(0, other.Pbm("server", "undrain", "10.77.0.21").Status);
        second.Dispose();
        Poll.Until(() => Send() > 0 && ReceiveLatest() == '1');

        int Send() => busy.SendTo([1], new IPEndPoint(IPAddress.Parse(used.Address), Port));

        char ReceiveLatest()
        {
            var reply = new byte[100];
            while (busy.Available > 0)
                busy.Receive(reply);
            return (char)reply[1];
        }
    }
}
