using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Steering;
using static HaActors.Lab.Tests.Handover.HandoverSite;

namespace HaActors.Lab.Tests.Handover;

/// <summary>A segment is reset only after every node has failed to recognize it.</summary>
public sealed class RelayRuleTests
{
    private const string V4 = "10.77.0.101/24";
    private const string V6 = "fd77::101/64";

    public static TheoryData<string> Families => [V4, V6];

    [Theory]
    [MemberData(nameof(Families))]
    public void Silent_node_delays_only_its_own_connections_until_it_leaves_the_list(string vip)
    {
        using var site = new HandoverSite(vip);
        using var silent = site.Connect();
        site.Move("h1", "h2");
        using var healthy = site.Connect();
        site.Move("h2", "h3");
        LabNetwork.SetCable("h1", plugged: false);

        silent.Send("?"u8);
        Assert.Equal("h2", site.QueryServerName(healthy));
        Assert.False(silent.Poll(0, SelectMode.SelectRead));

        site.Relay("h3", left: "h1");
        AssertReset(site, silent);
        Assert.Equal("h2", site.QueryServerName(healthy));
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Service_that_is_bound_to_the_vip_keeps_connections_behind_stateful_firewalls(string vip)
    {
        const int port = 5432;
        using var site = new HandoverSite(vip);
        foreach (var host in Hosts)
        {
            NamespaceThread.Start(host, () => site.Serve(host, new IPEndPoint(site.Vip.Addresses[0].Address.MapToIPv6(), port))).Join();
            const string usual = "ct state established,related accept; meta l4proto ipv6-icmp accept;";
            Run(host, "nft", $$"""
                table inet firewall {
                    chain in { type filter hook input priority 0; policy drop; iif lo accept; {{usual}} tcp flags == syn accept; }
                    chain out { type filter hook output priority 0; policy drop; oif lo accept; {{usual}} }
                    chain through { type filter hook forward priority 0; policy drop; }
                }
                """);
            Run(host, "sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1");
        }

        using var first = site.Connect(serverPort: port);
        site.Move("h1", "h2");
        using var second = site.Connect(serverPort: port);
        site.Move("h2", "h3");

        Assert.Equal(["h1", "h2"], new[] { first, second }.Select(site.QueryServerName));
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Clients_on_the_nodes_keep_their_connections_and_open_new_ones_to_the_owner(string vip)
    {
        using var site = new HandoverSite(vip);
        Array.ForEach(Hosts, host => site.Relay(host));
        var before = Array.ConvertAll(Hosts, host => site.Connect(host: host));

        site.Move("h1", "h2");
        Ip("h3", "neigh", "flush", "dev", "eth0");
        var after = Array.ConvertAll(Hosts, host => site.Connect(host: host));

        Assert.Equal(["h1", "h1", "h1", "h2", "h2", "h2"], before.Concat(after).Select(site.QueryServerName));
        site.Relay("h2", left: "h1");
        AssertReset(site, before[1]);
        Array.ForEach([.. before, .. after], socket => socket.Dispose());
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Machine_without_the_relay_gets_only_segments_that_no_node_recognizes(string vip)
    {
        using var site = new HandoverSite(vip);
        using var first = site.Connect();
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Move("h2", "h3");

        site.On("h1").RelayAsync(RelayPlan.Empty).Wait();
        site.Relay("h3", left: "h1", lastResort: site.ForwardingEndpoint("h1"));

        Assert.Equal(["h1", "h2", "h1", "h2"], new[] { first, second, first, second }.Select(site.QueryServerName));
    }

    [Fact]
    public void Link_local_address_keeps_its_connections_and_leaves_nothing_behind()
    {
        using var site = new HandoverSite("fe80::101/64");
        // The client uses its global address until duplicate address detection has confirmed its link-local one.
        EngineUnderTest.Await(() => !LabNetwork.HasTentativeAddress("client"), () => "the link-local address of the client");
        using var first = site.Connect();
        using var fromGlobal = site.Connect(source: IPAddress.Parse("fd77::1"));
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Move("h2", "h3");
        using var local = site.Connect(host: "h3");

        Assert.Equal(["h1", "h1", "h2", "h3"], new[] { first, fromGlobal, second, local }.Select(site.QueryServerName));
        Assert.Equal(2, site.On("h1").CountConnectionsAsync(site.Vip).Result);
        site.On("h1").AbortConnectionsAsync(site.Vip).Wait();
        AssertReset(site, first);
        AssertReset(site, fromGlobal);

        site.On("h1").RelayAsync(RelayPlan.Empty).Wait();
        site.On("h2").SimulateCrash();
        Assert.All(["h1", "h2"], host => Assert.Empty(Run(host, "ip", "-6", "route", "show", "table", "local", "proto", "112").Trim()));
    }

    [Fact]
    public void Clients_may_arrive_on_another_interface_than_that_of_the_vip()
    {
        using var site = new HandoverSite(V4);
        LabNetwork.AddSecondNetwork(
            new Dictionary<string, string> { ["client"] = "10.88.0.1/24", ["h1"] = "10.88.0.11/24", ["h2"] = "10.88.0.12/24" });
        Run("h1", "sysctl", "-qw", "net.ipv4.conf.eth0.rp_filter=2");
        Ip("client", "route", "add", EngineUnderTest.Vip, "via", "10.88.0.11");
        using var before = site.Connect();

        site.Move("h1", "h2");
        Ip("client", "route", "replace", EngineUnderTest.Vip, "via", "10.88.0.12");
        using var after = site.Connect();

        Assert.Equal(["h1", "h2"], new[] { before, after }.Select(site.QueryServerName));
    }

    /// <summary>Operators save the output of <c>nft list ruleset</c>. One invalid line would leave them without a firewall.</summary>
    [Theory]
    [MemberData(nameof(Families))]
    public void Listed_rules_can_be_loaded_before_the_interface_exists(string vip)
    {
        using var site = new HandoverSite(vip);
        site.Relay("h1");

        Ip("far", "link", "delete", "eth0");
        Run("far", "nft", Run("h1", "nft", "list", "ruleset"));

        Assert.DoesNotContain("haactors_relay", Run("far", "nft", "list", "tables"), StringComparison.Ordinal);
    }

    [Fact]
    public void Flood_of_unknown_segments_is_passed_at_a_limited_rate_and_resets_no_connection()
    {
        const int segments = 60_000;
        using var site = new HandoverSite(V4);
        using var idle = site.Connect();
        site.Move("h1", "h2");
        var clock = Stopwatch.StartNew();

        NamespaceThread.Start("client", () =>
        {
            using var raw = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Tcp);
            raw.Connect(EngineUnderTest.Vip, 0);
            byte[] ack = [0, 0, 0, Port + 1, 0, 0, 0, 1, 0, 0, 0, 1, 0x50, 0x10, 1, 0, 0, 0, 0, 0];
            for (var port = 1; port <= segments; port++)
            {
                BinaryPrimitives.WriteUInt16BigEndian(ack, (ushort)port);
                raw.Send(ack);
                if (port == segments / 2)
                    idle.Send(new byte[1]);
            }
        }).Join();

        // Each time that the flood is detected, a burst has already passed.
        var limit = 2 * RelayScript.MaxUnrecognizedRate * (1 + clock.Elapsed.TotalSeconds);
        Assert.InRange(int.Parse(Run("h3", "cat", "/sys/class/net/eth0/statistics/rx_packets")), RelayScript.MaxUnrecognizedRate, limit);
        using var next = site.Connect();
        Assert.Equal(["h1", "h2"], new[] { idle, next }.Select(site.QueryServerName));
    }

    private static void AssertReset(HandoverSite site, Socket socket) =>
        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => site.QueryServerName(socket)).SocketErrorCode);
}
