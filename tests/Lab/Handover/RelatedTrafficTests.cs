using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Steering;
using static HaActors.Lab.Tests.Handover.HandoverSite;

namespace HaActors.Lab.Tests.Handover;

/// <summary>A planned move preserves a connection's NAT entry, ICMP errors and fragments.</summary>
public sealed class RelatedTrafficTests
{
    private const string V4 = "10.77.0.101/24";
    private const string V6 = "fd77::101/64";
    private const int PublishedPort = 8080;

    [Theory]
    [InlineData(V4, "dnat ip to 10.99.0.2:7", "far")]
    [InlineData(V6, "dnat ip6 to [fd99::2]:7", "far")]
    [InlineData(V4, "redirect to :7", "h1")]
    public void Dnat_connection_is_counted_and_survives_a_vip_move_and_the_move_back(string vip, string translation, string server)
    {
        using var site = new HandoverSite(vip);
        Route(through: "h1");
        NamespaceThread.Start("far", () => site.Serve("far")).Join();
        foreach (var host in Hosts)
        {
            Run(host, "nft", "add table inet docker; add chain inet docker in { type nat hook prerouting priority -100; };"
                + $" add rule inet docker in fib daddr type local tcp dport {PublishedPort} {translation}");
        }

        using var client = site.Connect(serverPort: PublishedPort);

        site.Move("h1", "h2");
        Assert.Equal(1, site.On("h1").CountConnectionsAsync(site.Vip).Result);
        Assert.Equal(server, site.QueryServerName(client));
        site.Move("h2", "h1");
        Assert.Equal(server, site.QueryServerName(client));
    }

    [Theory]
    [InlineData(V4)]
    [InlineData(V6)]
    public void Path_mtu_discovery_works_on_the_previous_and_on_the_new_owner(string vip)
    {
        using var site = new HandoverSite(vip);
        RouteThroughClient();
        using var before = site.Connect(host: "far");
        site.Move("h1", "h2");
        using var after = site.Connect(host: "far");
        LowerPathMtu();

        Download(before);
        Download(after);
    }

    [Theory]
    [InlineData(V4)]
    [InlineData(V6)]
    public void Path_mtu_discovery_works_for_a_connection_whose_client_sends_nothing_after_the_move(string vip)
    {
        using var site = new HandoverSite(vip);
        RouteThroughClient();
        using var idle = site.Connect(host: "far");
        site.Move("h1", "h2");
        LowerPathMtu();

        // One segment, because a shorter last one would get through and be acknowledged.
        site.LastAccepted.Send(new byte[1400]);

        Receive(idle, 1400);
    }

    [Theory]
    [InlineData(V4)]
    [InlineData(V6)]
    public void Path_mtu_discovery_works_on_the_previous_and_on_the_new_holder_of_a_slot(string vip)
    {
        using var site = new HandoverSite(vip);
        RouteThroughClient();
        var (h1, h2) = (site.ForwardingEndpoint("h1"), site.ForwardingEndpoint("h2"));
        site.Spread("h2", h1, SlotRouting.Here);
        site.Spread("h1", h2, holder: 0);
        using var before = site.Connect(host: "far");
        site.Spread("h1", h2, SlotRouting.Here);
        using var after = site.Connect(host: "far");
        Assert.Equal(["h2", "h1"], new[] { before, after }.Select(site.QueryServerName));
        LowerPathMtu();

        Download(before);
        Download(after);
    }

    [Fact]
    public void Fragments_reach_the_node_that_has_their_connection()
    {
        const int mtuDiscover = 10;     // IP_MTU_DISCOVER, linux/in.h; 0 lets routers fragment
        using var site = new HandoverSite(V4);
        RouteThroughClient();
        using var before = site.Connect(host: "far");
        site.Move("h1", "h2");
        using var after = site.Connect(host: "far");
        Ip("client", "route", "add", "10.77.0.101", "dev", "eth0", "mtu", "lock", "600");

        foreach (var (socket, node) in new[] { (before, "h1"), (after, "h2") })
        {
            socket.SetRawSocketOption(0, mtuDiscover, new byte[sizeof(int)]);
            socket.Send(new byte[1200]);
            Assert.Equal(node, site.QueryServerName(socket));
        }
    }

    [Fact]
    public void New_owner_can_open_outgoing_connections_with_the_vip_as_source_address()
    {
        using var site = new HandoverSite(V4);
        NamespaceThread.Start("client", () => site.Serve("client")).Join();
        site.Move("h1", "h2");

        NamespaceThread.Start("h2", () =>
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.SendTimeout = socket.ReceiveTimeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds;
            socket.Bind(new IPEndPoint(site.Vip.Addresses[0].Address, 0));
            socket.Connect("10.77.0.1", Port);
            Assert.Equal("client", site.QueryServerName(socket));
        }).Join();
    }

    private static void RouteThroughClient()
    {
        Route(through: "client");
        foreach (var node in (string[])["h1", "h2"])
        {
            Run(node, "sysctl", "-qw", "net.ipv6.conf.eth0.accept_redirects=0");
            Ip(node, "route", "add", "10.99.0.0/24", "via", "10.77.0.1");
            Ip(node, "route", "add", "fd99::/64", "via", "fd77::1");
        }
    }

    /// <summary>Makes a host the router of the host "far".</summary>
    private static void Route(string through)
    {
        Run(through, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        Run(through, "sysctl", "-qw", "net.ipv4.conf.all.send_redirects=0", "net.ipv4.conf.eth0.send_redirects=0");
        Run("far", "sysctl", "-qw", "net.ipv6.conf.eth0.accept_redirects=0");
        Ip(through, "addr", "add", "10.99.0.1/24", "dev", "eth0");
        Ip(through, "addr", "add", "fd99::1/64", "dev", "eth0", "nodad");
        Ip("far", "addr", "add", "fd99::2/64", "dev", "eth0", "nodad");
        Ip("far", "route", "add", "default", "via", "10.99.0.1");
        Ip("far", "-6", "route", "add", "default", "via", "fd99::1");
    }

    private static void LowerPathMtu()
    {
        Ip("client", "route", "add", "10.99.0.2", "dev", "eth0", "mtu", "lock", "1280");
        Ip("client", "route", "add", "fd99::2", "dev", "eth0", "mtu", "lock", "1280");
    }

    private static void Download(Socket socket)
    {
        socket.Send("!"u8);
        Receive(socket, BulkSize);
    }

    private static void Receive(Socket socket, int length)
    {
        using var stream = new NetworkStream(socket) { ReadTimeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds };
        stream.ReadExactly(new byte[length]);
    }
}
