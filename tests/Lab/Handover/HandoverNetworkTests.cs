using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Lab.Tests.Handover;

/// <summary>Tests the kernel side of planned moves with real packets: connections survive moves, and no state is left afterwards.</summary>
[StartsFirst]
public sealed class HandoverNetworkTests
{
    /// <summary>Below the ephemeral range (ip_local_port_range starts at 32768), so no other client uses it.</summary>
    private const int ClientPort = 20_000;

    private static readonly TimeSpan Lifetime = HandoverSite.Lifetime;

    [Theory]
    [InlineData("10.77.0.101/24")]
    [InlineData("fd77::101/64")]
    [Trait("Tier", "Gate")]
    public void Connections_survive_two_moves_and_a_move_back_and_cleanup_is_complete(string address)
    {
        using var site = new HandoverSite(address);
        using var first = site.Connect();
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Move("h2", "h3");
        using var third = site.Connect();
        Assert.Equal(["h1", "h2", "h3"], new[] { first, second, third }.Select(site.QueryServerName));

        // Move back to the first node, which still has one of its original connections.
        site.Move("h3", "h1");
        using var fourth = site.Connect();
        Assert.Equal(["h1", "h2", "h3", "h1"], new[] { first, second, third, fourth }.Select(site.QueryServerName));
        Assert.Equal(1, site.On("h2").CountConnectionsAsync(site.Vip).Result);

        site.ResetKernelState();
        Assert.Equal(site.InitialKernelState, site.KernelState());
    }

    /// <summary>Clients reuse their ports, within seconds if they are behind NAT.</summary>
    [Theory]
    [InlineData("10.77.0.101/24")]
    [InlineData("fd77::101/64")]
    public void Connection_on_a_reused_client_port_stays_on_its_node_when_its_slot_moves_back(string address)
    {
        using var site = new HandoverSite(address);
        var (h1, h2) = (site.ForwardingEndpoint("h1"), site.ForwardingEndpoint("h2"));
        site.Spread("h1", h2, SlotRouting.Here);
        using (var ended = site.Connect(ClientPort))
            Assert.Equal("h1", site.QueryServerName(ended));

        site.Spread("h2", h1, SlotRouting.Here);
        site.Spread("h1", h2, holder: 0);
        using var client = site.Connect(ClientPort);
        site.Spread("h1", h2, SlotRouting.Here);
        using var next = site.Connect();

        Assert.Equal(["h2", "h1"], new[] { client, next }.Select(site.QueryServerName));
    }

    /// <summary>The silent node may only have been slow, in which case it keeps its connections.</summary>
    [Fact]
    public void Node_that_takes_over_the_slots_of_an_unresponsive_node_serves_new_connections()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        var (h1, h2) = (site.ForwardingEndpoint("h1"), site.ForwardingEndpoint("h2"));
        site.Spread("h2", h1, SlotRouting.Here);
        site.Spread("h1", h2, holder: 0);
        using var client = site.Connect();
        Assert.Equal("h2", site.QueryServerName(client));

        site.On("h1").FailOverSlots([h2.Address!]);
        site.On("h1").CountConnectionsAsync(site.Vip).Wait();
        using var next = site.Connect();

        Assert.Equal(["h2", "h1"], new[] { client, next }.Select(site.QueryServerName));
    }

    /// <summary>The address returns to a node that still forwards packets of unknown connections.</summary>
    [Fact]
    public void Connection_on_a_reused_client_port_stays_on_its_node_when_the_vip_moves_back()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        using var first = site.Connect();
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Connect(ClientPort).Dispose();
        site.Move("h2", "h3");
        using var third = site.Connect(ClientPort);
        site.Move("h3", "h2");

        Assert.Equal(["h2", "h3"], new[] { second, third }.Select(site.QueryServerName));
    }

    [Fact]
    public void Previous_owner_does_not_answer_ARP_for_a_vip_that_it_is_draining()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        site.Move("h1", "h2");
        using var arp = new ArpSampler("10.77.0.101");
        Assert.Equal(TimeSpan.Zero, arp.Stop().Longest);
    }

    [Fact]
    public void Aborted_handover_resets_remaining_connections()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        using var client = site.Connect();
        site.Move("h1", "h2");
        site.On("h1").AbortConnectionsAsync(site.Vip).Wait();
        client.ReceiveTimeout = 60_000;
        var reset = Assert.Throws<SocketException>(() => client.Receive(new byte[1]));
        Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Kernel_state_removed_externally_is_restored_and_reported(bool ownsTables)
    {
        using var site = new HandoverSite("10.77.0.101/24", ownsTables);
        using var client = site.Connect();
        site.Move("h1", "h2");
        HandoverSite.Run("h1", "nft", "flush", "ruleset");
        if (ownsTables)
            Assert.Equal("h1", site.QueryServerName(client));    // no interruption at all
        HandoverSite.Ip("h1", "route", "del", "local", "10.77.0.101", "dev", "lo");
        HandoverSite.Run("h1", "sysctl", "-w", "net.ipv4.conf.eth0.arp_ignore=0");

        EngineUnderTest.Await(
            () => site.Losses.Count(loss => loss.Error is null) == (ownsTables ? 3 : 4), () => string.Join('\n', site.Losses));
        Assert.Equal(3, HandoverSite.Run("h1", "nft", "list", "tables").Split("haactors_").Length - 1);
        Assert.EndsWith("3\n2\n", LabNetwork.DumpHandoverState("h1"), StringComparison.Ordinal);
        Assert.Equal("h1", site.QueryServerName(client));
    }

    [Fact]
    public void Rejected_spread_is_reported_with_the_versions_until_it_is_stopped()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        var vip = site.Vip with { Spread = VipSpread.Clients };
        // The kernel has no chain for the fifth node of a list without nodes.
        var routing = new SlotRouting([4], []);

        Assert.NotNull(site.On("h1").SpreadAsync(vip, routing).Result);

        Assert.Matches(@"\(nftables \d.*, Linux \d", site.Rejections["spread of VIP web"]);
        site.On("h1").StopSpreadAsync(vip).Wait();
        Assert.Null(site.Rejections["spread of VIP web"]);
    }

    [Fact]
    public void Killed_owner_does_not_reset_connections_of_another_node()
    {
        using var site = new HandoverSite("10.77.0.101/32");
        using var client = site.Connect();
        site.Move("h1", "h2");
        Assert.Equal("h1", site.QueryServerName(client));

        // A child process outlives the crash and must not keep the parent's rules alive.
        using var program = Process.Start("sleep", "60");
        var crash = Task.Run(site.On("h2").SimulateCrash);
        while (!crash.IsCompleted)
        {
            client.Send("?"u8);
            Thread.Sleep(1);
        }

        site.AssignVip("h1");
        Assert.StartsWith("h1", site.QueryServerName(client), StringComparison.Ordinal);
        Assert.False(program.HasExited);
        Assert.DoesNotContain("10.77.0.101", LabNetwork.DumpHandoverState("h2"), StringComparison.Ordinal);
        program.Kill();
    }

    [Fact]
    public void Next_start_removes_leftovers_of_a_crashed_process()
    {
        using var site = new HandoverSite("10.77.0.101/24", ownsTables: false);
        Assert.NotNull(site.On("h1").KeepAddressesAsync(site.Vip, Lifetime).Result);
        site.Relay("h1");
        Assert.NotEqual(site.InitialKernelState, site.KernelState());

        site.On("h1").StopWithoutCleanup();
        NamespaceThread.Start("h1", () =>
        {
            using var next = new HandoverNetwork("eth0", IPAddress.Parse("10.77.0.11"), NullLogger.Instance);
            next.CountConnectionsAsync(site.Vip).Wait();
        }).Join();

        Assert.Equal(site.InitialKernelState, site.KernelState());
    }

    /// <summary>Samples ARP replies from a third machine for a short time.</summary>
    private sealed class ArpSampler(string address) : IDisposable
    {
        private readonly ArpConflictProbe _watch = ArpConflictProbe.Start("client", "10.77.0.1", [address]);

        public (string Address, TimeSpan Longest) Stop()
        {
            Thread.Sleep(500);
            _watch.RequestStop();
            return _watch.Stop();
        }

        public void Dispose() => _watch.RequestStop();
    }
}
