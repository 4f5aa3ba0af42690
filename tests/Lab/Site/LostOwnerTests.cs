using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>What the connected clients of a lost owner see.</summary>
public sealed class LostOwnerTests
{
    private const int HttpPort = 8800, TcpPort = 8801;

    private static ReadOnlySpan<byte> Request => "GET / HTTP/1.1\r\nHost: lab\r\n\r\n"u8;

    [Theory]
    [InlineData(false, "silence-grace = 3s")]
    [InlineData(true, "silence-grace = 10m, http-silence-grace = 5s")]
    public void Web_client_that_has_sent_is_reset_without_a_retransmission_and_no_other_is(bool isV6, string grace)
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, ipv6: true, slowTimers: false);
        site.Lab.Configure($$"""
            ha.node { {{grace}} }
            ha.frontends.page { mode = http, bind = ["0.0.0.0:{{HttpPort}}", "[::]:{{HttpPort}}"], backend = page }
            ha.frontends.line { bind = ["0.0.0.0:{{TcpPort}}", "[::]:{{TcpPort}}"], backend = app }
            ha.backends.page.servers = ${ha.backends.app.servers}
            """);
        var (owner, successor) = site.StartAndPickPair();
        var vip = isV6 ? LabSite.Ipv6Of(site.Lab.Addresses[0]) : site.Lab.Addresses[0];
        using var web = Connect(vip, HttpPort);
        using var idle = Connect(vip, HttpPort);
        using var other = Connect(vip, TcpPort);
        DropRetransmissions(isV6 ? [HttpPort] : [HttpPort, TcpPort]);
        var mac = Programs.RunIn(successor.Name, "cat", "/sys/class/net/eth0/address").Output.Trim();

        LabNetwork.SetCable(owner.Name, plugged: false);
        site.Await(
            "the client sends to the successor", () => Programs.RunIn(LabSite.Client, "ip", "neigh", "show", vip).Output.Contains(mac));
        // Until its rules follow, the successor passes a segment to the owner. A real client repeats that segment within 0.2 s.
        site.Await("the successor holds web clients", () => Programs
            .RunIn(successor.Name, "nft", "list", "table", isV6 ? "ip6" : "ip", "haactors_relay").Output.Contains("@waiting_0"));
        other.Send(Request);
        web.Send(Request);

        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => web.Receive(new byte[1])).SocketErrorCode);
        Assert.False(other.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectRead));
        Assert.False(idle.Poll(0, SelectMode.SelectRead));
    }

    private static Socket Connect(string vip, int port)
    {
        Socket socket = null!;
        NamespaceThread.Start(LabSite.Client, () => socket = new Socket(SocketType.Stream, ProtocolType.Tcp)).Join();
        socket.ReceiveTimeout = 20_000;
        socket.Connect(IPAddress.Parse(vip), port);
        socket.Send(Request);
        Assert.NotEqual(0, socket.Receive(new byte[4096]));
        return socket;
    }

    /// <summary>The switch forwards only the next segment with data to each port.</summary>
    private static void DropRetransmissions(int[] ports) => LabNetwork.RunSwitchNft(
        "add table bridge once; add chain bridge once frames { type filter hook prerouting priority 0; }" + string.Concat(ports.Select(
            port => $"; add rule bridge once frames tcp dport {port} tcp flags & psh != 0 limit rate over 1/hour burst 1 packets drop")));
}
