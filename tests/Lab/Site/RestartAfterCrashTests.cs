using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>A killed process leaves sockets in the kernel that could not send their FIN, and that still recognize their segments.</summary>
public sealed class RestartAfterCrashTests
{
    [Fact]
    public void Client_of_a_killed_process_learns_of_it_although_its_vip_stays_on_another_node()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 1);
        var (owner, successor) = site.StartAndPickPair();
        var address = site.Lab.Addresses[0];
        using var client = Connect(address);

        // The successor forgets the connection, so it sends no tickle.
        successor.Kill();
        LabNetwork.SetCable(owner.Name, plugged: false);
        owner.Kill();
        successor.Start();
        site.Await("the successor has the address", () => site.Lab.VipsOn(successor).Contains(address));
        LabNetwork.SetCable(owner.Name, plugged: true);
        owner.Start();
        site.Await("one cluster", () => LabSite.IsOneCluster(site.Lab.Nodes));

        // An error means that the client has learned of the end already.
        _ = client.Send("GET"u8, SocketFlags.None, out _);

        Assert.Contains(ReadToEnd(client), (SocketError[])[SocketError.Success, SocketError.ConnectionReset]);
    }

    private static SocketError ReadToEnd(Socket client)
    {
        var buffer = new byte[4096];
        while (true)
        {
            if (client.Receive(buffer, SocketFlags.None, out var error) == 0)
                return error;
        }
    }

    private static Socket Connect(string address)
    {
        Socket? client = null;
        NamespaceThread.Start(LabSite.Client, () => client = new Socket(SocketType.Stream, ProtocolType.Tcp)).Join();
        client!.ReceiveTimeout = 20_000;
        client.Connect(IPAddress.Parse(address), LabSite.ServicePort);
        client.Send("GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8);
        Assert.NotEqual(0, client.Receive(new byte[4096]));
        return client;
    }
}
