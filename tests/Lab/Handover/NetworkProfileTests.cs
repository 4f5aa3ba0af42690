using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using static HaActors.Lab.Tests.Handover.HandoverSite;

namespace HaActors.Lab.Tests.Handover;

/// <summary>The relay's rules on hosts and switches that differ from a plain bridge.</summary>
public sealed class NetworkProfileTests
{
    private const string V4 = "10.77.0.101/24";
    private const string V6 = "fd77::101/64";
    private const int ClientPort = 20_000;
    private const int Repair = 19;      // TCP_REPAIR

    public static TheoryData<string> Families => [V4, V6];

    [Theory]
    [MemberData(nameof(Families))]
    public void Copy_that_a_peer_without_the_vip_routes_back_counts_as_returned(string vip)
    {
        using var site = new HandoverSite(vip);
        using var forgotten = ConnectAndForget(site);
        site.Relay("h1");
        site.Relay("h3");
        CountCopies();

        AssertReset(site, forgotten);
        Assert.InRange(ReadCopies(), 4, 20);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Sole_owner_needs_no_peer_until_another_node_advertises_the_vip(string vip)
    {
        using var site = new HandoverSite(vip);
        site.Relay("h1", (_, peer) => peer, plan => plan with { Sole = [site.Vip.Name] });
        site.Relay("h2");
        site.Relay("h3");
        CountCopies();

        using var forgotten = ConnectAndForget(site);
        AssertReset(site, forgotten);
        Assert.Equal(0, ReadCopies());

        using var later = ConnectAndForget(site);
        SendAdvert(site, "h2");
        AssertReset(site, later);
        Assert.NotEqual(0, ReadCopies());
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Silent_peer_delays_no_client_with_a_syn_cookie_and_keeps_its_own_connection(string vip)
    {
        using var site = new HandoverSite(vip);
        using var old = site.Connect();
        site.Move("h1", "h2");
        Run("h2", "sysctl", "-qw", "net.ipv4.tcp_syncookies=2");
        Cut("h1", "h2");
        site.Relay("h2", (name, peer) => peer with { State = name == "h1" ? RelayPeerState.Silent : RelayPeerState.Left }, plan => plan);

        old.Send("?"u8);
        using var fresh = site.Connect();
        Assert.False(old.Poll(0, SelectMode.SelectRead));

        LabNetwork.RunSwitchNft("delete table bridge t_cut");
        Assert.Equal(2, old.Receive(new byte[2]));
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Third_node_passes_segments_between_two_that_are_cut_off_from_each_other(string vip)
    {
        using var site = new HandoverSite(vip);
        using var old = site.Connect();
        site.Move("h1", "h2");
        Cut("h1", "h2");

        site.Relay("h2", "h1", RelayPeerState.Indirect);

        Assert.Equal("h1", site.QueryServerName(old));
    }

    [Theory]
    [InlineData(V4, "ip saddr != 10.77.0.12")]
    [InlineData(V6, "ip6 saddr != fd77::12")]
    public void Probe_returns_only_from_a_peer_whose_port_does_not_filter_sources(string vip, string filter)
    {
        using var site = new HandoverSite(vip);
        AddSwitchRule("filter", $"ether saddr {site.MacOf("h2")} {filter} drop");
        Array.ForEach(Hosts, host => site.Relay(host));
        RelayResult result = null!;

        EngineUnderTest.Await(
            () => (result = site.Relay("h1", (_, peer) => peer with { IsProbed = true }, plan => plan)).Probes.ContainsValue(true),
            () => "a probe returns");

        Assert.Equal([false, true], new[] { "h2", "h3" }.Select(host => result.Probes[new RelayPath("eth0", site.MacOf(host))]));
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Socket_in_time_wait_does_not_hide_the_connection_on_another_node(string vip)
    {
        using var site = new HandoverSite(vip);
        using (var closed = site.Connect(ClientPort))
        {
            site.LastAccepted.Shutdown(SocketShutdown.Send);
            Assert.Equal(0, closed.Receive(new byte[1]));
            closed.LingerState = new LingerOption(false, 0);
        }

        site.Move("h1", "h2");
        using var reused = site.Connect(ClientPort);
        site.Move("h2", "h1");

        Assert.Contains($":{ClientPort}", Run("h1", "ss", "-tn", "state", "time-wait"), StringComparison.Ordinal);
        Assert.Equal("h2", site.QueryServerName(reused));
    }

    [Fact]
    public void Strict_reverse_path_filter_passes_the_copies_for_clients_on_a_second_interface()
    {
        using var site = new HandoverSite(V4);
        LabNetwork.AddSecondNetwork(
            new Dictionary<string, string> { ["client"] = "10.88.0.1/24", ["h1"] = "10.88.0.11/24", ["h2"] = "10.88.0.12/24" });
        Array.ForEach(Hosts, host => Run(host, "sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1"));
        Ip("client", "route", "add", EngineUnderTest.Vip, "via", "10.88.0.11");
        using var before = site.Connect();
        using var forgotten = ConnectAndForget(site);

        site.Move("h1", "h2");
        Ip("client", "route", "replace", EngineUnderTest.Vip, "via", "10.88.0.12");

        Assert.Equal("h1", site.QueryServerName(before));
        AssertReset(site, forgotten);
    }

    [Theory]
    [InlineData(V4, 1)]
    [InlineData(V6, 1)]
    [InlineData(V4, 2)]
    [InlineData(V6, 2)]
    public void Client_that_missed_the_announcement_opens_its_connections_to_the_owner(string vip, int synCookies)
    {
        using var site = new HandoverSite(vip);
        Run("h2", "sysctl", "-qw", $"net.ipv4.tcp_syncookies={synCookies}");
        site.Move("h1", "h2");
        site.Connect().Dispose();       // the owner resolves the client's address
        Ip("client", "neigh", "replace", $"{site.Vip.Addresses[0].Address}", "lladdr", $"{site.MacOf("h1")}", "dev", "eth0");

        using var client = site.Connect();

        Assert.Equal("h2", site.QueryServerName(client));
    }

    [Fact]
    public void Container_of_the_previous_owner_opens_its_connections_to_the_owner()
    {
        using var site = new HandoverSite(V4);
        LabNetwork.AddSecondNetwork(new Dictionary<string, string> { ["far"] = "172.17.0.2/24", ["h1"] = "172.17.0.1/24" });
        Ip("far", "route", "add", "default", "via", "172.17.0.1");
        Run("h1", "nft", "add table ip docker; add chain ip docker post { type nat hook postrouting priority 100; };"
            + " add rule ip docker post ip saddr 172.17.0.0/24 oifname eth0 masquerade");
        using var before = site.Connect(host: "far");

        site.Move("h1", "h2");
        using var after = site.Connect(host: "far");

        Assert.Equal(["h1", "h2"], new[] { before, after }.Select(site.QueryServerName));
        site.On("h1").SimulateCrash();
        Assert.Empty(Run("h1", "ip", "route", "show", "table", "local", "proto", "112").Trim());
    }

    /// <summary>Opens a connection that its node then closes without telling the client.</summary>
    private static Socket ConnectAndForget(HandoverSite site)
    {
        var client = site.Connect();
        site.LastAccepted.SetRawSocketOption((int)ProtocolType.Tcp, Repair, BitConverter.GetBytes(1));
        site.LastAccepted.Close();

        // A child process that another test is starting keeps the socket open until it executes its program.
        var port = $":{((IPEndPoint)client.LocalEndPoint!).Port}";
        EngineUnderTest.Await(() => !Run("h1", "ss", "-tn").Contains(port, StringComparison.Ordinal), () => "the connection is gone");
        return client;
    }

    private static void SendAdvert(HandoverSite site, string host) => NamespaceThread.Start(host, () =>
    {
        var owner = IPAddress.Parse(site.Vip.IsV6 ? "fd77::11" : "10.77.0.11");
        Ip(host, "neigh", "replace", $"{owner}", "lladdr", $"{site.MacOf("h1")}", "dev", "eth0");
        using var socket = new Net.Native.Network.RawSocket(site.Vip.IsV6, Ipv4Header.Vrrp, "eth0");
        var source = WireAddress.From(IPAddress.Parse(site.Vip.IsV6 ? $"fd77::1{host[1]}" : $"10.77.0.1{host[1]}"));
        var frame = new byte[VrrpAdvert.FrameSize(source, 1)];
        var path = AdvertPath.ToGroup(default, source) with { Destination = WireAddress.From(owner) };
        VrrpAdvert.Write(frame, path, site.Vip.Id, 100, 100, site.Vip.Addresses[0].Address.GetAddressBytes(), default);
        Assert.True(socket.Send(frame.AsSpan(EthernetHeader.Size), owner.GetAddressBytes()));
    }).Join();

    private static void Cut(string one, string other)
    {
        var macs = $"{{ {LabNetwork.HardwareAddress(one)}, {LabNetwork.HardwareAddress(other)} }}";
        AddSwitchRule("cut", $"ether saddr {macs} ether daddr {macs} drop");
    }

    // The quota ends a loop.
    private static void CountCopies() => AddSwitchRule(
        "copies", "meta l4proto tcp jump { ip ttl < 129 return; ip6 hoplimit < 129 return; counter quota over 100 kbytes drop; }");

    private static int ReadCopies() =>
        int.Parse(Regex.Match(Run("switch", "nft", "list table bridge t_copies"), @"packets (\d+)").Groups[1].Value);

    private static void AddSwitchRule(string table, string rule) => LabNetwork.RunSwitchNft(
        $"table bridge t_{table} {{ chain frames {{ type filter hook forward priority 0; {rule}; }}; }}");

    private static void AssertReset(HandoverSite site, Socket socket) =>
        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => site.QueryServerName(socket)).SocketErrorCode);
}
