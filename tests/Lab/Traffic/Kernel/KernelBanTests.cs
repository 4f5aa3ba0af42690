using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>Bans of networks on a frontend of mode kernel.</summary>
public sealed class KernelBanTests
{
    private const int Port = 5000;

    [Fact]
    public void Ban_of_a_network_resets_its_open_connections_except_those_of_an_allowed_client()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 1);
        using var lab = LabFixture.Hosts(cluster, ("c1", "10.77.0.50/24"), ("c2", "10.77.0.51/24"), ("s", "10.77.0.21/24"));
        using var listener = Open("s");
        listener.Bind(new IPEndPoint(IPAddress.Any, Port));
        listener.Listen();
        var node = cluster.Nodes[0];
        cluster.Start($$"""
            ha.clients.allowed = ["10.77.0.51"]
            ha.backends.b.servers.s.address = "10.77.0.21:{{Port}}"
            ha.frontends.f { mode = kernel, bind = "{{node.Address}}:{{Port}}", backend = b }
            """);
        using var banned = Open("c1");
        using var allowed = Open("c2");
        banned.Connect(node.Address, Port);
        allowed.Connect(node.Address, Port);

        Assert.Equal(0, node.Pbm("ban", "add", "-network", "10.77.0.48/29", "-time", "1h").Status);

        Poll.Until(() => IsReset(banned));
        allowed.Send([1]);
        Poll.Until(() => listener.Poll(0, SelectMode.SelectRead) && ReceivesFrom(listener.Accept(), allowed));
    }

    private static bool ReceivesFrom(Socket accepted, Socket client)
    {
        using (accepted)
        {
            return ((IPEndPoint)accepted.RemoteEndPoint!).Port == ((IPEndPoint)client.LocalEndPoint!).Port
                && accepted.Receive(new byte[1]) == 1;
        }
    }

    private static bool IsReset(Socket client)
    {
        client.Send([1], SocketFlags.None, out var error);
        return error == SocketError.ConnectionReset;
    }

    private static Socket Open(string host)
    {
        Socket? opened = null;
        NamespaceThread.Start(host, () => opened = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)).Join();
        opened!.ReceiveTimeout = 10_000;
        return opened;
    }
}
