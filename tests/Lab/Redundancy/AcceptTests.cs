using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy.Interop;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Tests a Master that replies to ARP for its addresses but does not accept packets sent to them.</summary>
[Collection(LabCollection.Name)]
public sealed class AcceptTests
{
    private const int Port = 7777;

    [Fact]
    public void Vip_with_accept_off_responds_to_ARP_but_drops_packets_and_its_drop_rules_are_removed_afterwards()
    {
        using var hosts = Hosts();
        using (var a = On("a").Open(200, WithoutAccept(DualStackSettings())))
        {
            a.AwaitState(VipState.Master);
            using var server = Server("a");
            Await(
                () => CanConnect("client", "10.77.0.11") && CanConnect("client", "2001:db8:77::11"),
                () => "the node's own addresses take connections");
            Assert.False(CanConnect("client", Vip));
            Assert.False(CanConnect("client", VipV6));
            Assert.Contains(MacOf("a"), Neighbours(), StringComparison.Ordinal);
            a.Open(200, DualStackSettings());
            Await(() => CanConnect("client", Vip), () => "connections are taken");
            Await(() => CanConnect("client", VipV6), () => "connections over IPv6 are taken");
            Assert.Equal("", Rules("a"));
            a.Open(200, WithoutAccept(DualStackSettings()));
            Await(() => !CanConnect("client", Vip), () => "connections are dropped again");
        }

        Assert.Equal("", Rules("a"));
    }

    [Fact]
    public void Drop_rules_for_accept_off_survive_an_nftables_ruleset_flush()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200, WithoutAccept(DualStackSettings()));
        a.AwaitState(VipState.Master);
        using var server = Server("a");
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf("a"), "nft", "flush", "ruleset");
        Assert.False(CanConnect("client", Vip));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nftables_rules_of_a_killed_process_are_removed_by_the_crash_guard_or_at_the_next_start(bool guard)
    {
        using var hosts = Hosts();
        using var a = EngineProgram.Start("a", 200, guard, accept: false);
        Await(() => Holders("a") == "a", () => "address of the process");
        Assert.NotEqual("", Rules("a"));
        LabNative.Signal(a.Id, LabNative.SigKill);
        a.WaitForExit();
        if (!guard)
        {
            using var next = On("a");
            Await(() => Rules("a") == "", () => "no rules");
        }

        Await(() => Rules("a") == "", () => "no rules");
    }

    private static VipSettings WithoutAccept(VipSettings vip) => vip with { Accept = false };

    private static string Rules(string host) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "nft", "list", "tables", "inet").Trim();

    private static string Neighbours() => Shell.Run("ip", "-n", LabNetwork.NamespaceOf("client"), "neigh", "show", "to", Vip);

    private static TcpListener Server(string host)
    {
        TcpListener? server = null;
        NamespaceThread.Start(host, () =>
        {
            server = new TcpListener(IPAddress.IPv6Any, Port);
            server.Server.DualMode = true;
            server.Start();
        }).Join();
        return server!;
    }

    private static bool CanConnect(string host, string address)
    {
        var connects = false;
        NamespaceThread.Start(host, () =>
        {
            var to = IPAddress.Parse(address);
            using var socket = new Socket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                // The connect timeout, in milliseconds.
                socket.SetRawSocketOption(6, 18, BitConverter.GetBytes(1500));      // IPPROTO_TCP, TCP_USER_TIMEOUT: linux/tcp.h
                socket.Connect(new IPEndPoint(to, Port));
                connects = true;
            }
            catch (SocketException)
            {
                // The connection was not accepted.
            }
        }).Join();
        return connects;
    }

    private static IDisposable Hosts()
    {
        var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"));
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        VrrpVariant.EnableV6("a", "2001:db8:77::11");
        VrrpVariant.EnableV6("client", "2001:db8:77::1");
        return hosts;
    }
}
