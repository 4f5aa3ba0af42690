using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Health;

/// <summary>Services whose servers run on the node's own machine.</summary>
public sealed class ServiceOnNodeTests
{
    private const string Client = "client", Dnsmasq = "/usr/sbin/dnsmasq";

    // A query for the address of nas.lan.
    private static readonly byte[] Query = [.. "id\u0001\0\0\u0001\0\0\0\0\0\0\u0003nas\u0003lan\0\0\u0001\0\u0001"u8];

    [Fact]
    public void Dns_serves_udp_and_tcp_without_an_upstream_and_a_server_on_loopback_is_named()
    {
        Assert.SkipUnless(File.Exists(Dnsmasq), $"needs {Dnsmasq}: Debian package dnsmasq-base");
        using var cluster = LabCluster.Numbered(Programs.Folder, 1);
        using var lab = LabFixture.Hosts(cluster, (Client, "10.77.0.50/24"));
        var node = cluster.Nodes[0];
        // Nothing responds at the upstream's address.
        Shell.Start(
            Path.Combine(LabNetwork.StateFolder, "dnsmasq.log"), "ip", "netns", "exec", LabNetwork.NamespaceOf(node.Name), Dnsmasq, "-k",
            "-C", "/dev/null", "-x", "", "-R", "-S", "10.77.0.1", "-p", "5353", "--host-record=nas.lan,10.77.0.9").Dispose();
        Programs.Serve(node.Name, "local", "127.0.0.1:8080");

        cluster.Start("""
            ha.services.dns { protocol = dns, to-nodes = 5353, backup = ["10.77.0.50"] }
            ha.services.local { listen = 80, to-nodes = 8080 }
            """);

        cluster.Await("the check passes", () => ShowChecks().Contains("NOERROR", StringComparison.Ordinal), ShowChecks);
        cluster.Await("UDP is served", () => Resolve(node.Address, SocketType.Dgram) == "10.77.0.9");
        Assert.Equal("10.77.0.9", Resolve(node.Address, SocketType.Stream));
        cluster.Await("the cause is named", () => ShowChecks().Contains("listens only on loopback", StringComparison.Ordinal), ShowChecks);

        string ShowChecks() => node.Pbm("health", "show", "-o", "json").Output;
    }

    private static string Resolve(string server, SocketType type)
    {
        Socket? opened = null;
        NamespaceThread.Start(Client, () => opened = new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified)).Join();
        using var socket = opened!;
        socket.ReceiveTimeout = type == SocketType.Dgram ? 1000 : (int)LabFixture.ResponseTimeout.TotalMilliseconds;
        try
        {
            socket.Connect(IPAddress.Parse(server), 53);
            socket.Send(type == SocketType.Dgram ? Query : [0, (byte)Query.Length, .. Query]);
            var reply = new byte[512];
            var length = socket.Receive(reply);
            return length > Query.Length ? $"{new IPAddress(reply.AsSpan(length - 4, 4))}" : "no address";
        }
        catch (SocketException error)
        {
            return error.Message;
        }
    }
}
