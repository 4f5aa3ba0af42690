using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Forwarding;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Tests.Link;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Net.Tests.Forwarding;

/// <summary>Tests how kernel forwarding applies, restores and removes its state in a network namespace.</summary>
public sealed class KernelForwardingTests
{
    private const string IpForward = "net/ipv4/ip_forward";
    private const string Forwarding = "net/ipv4/conf/eth0/forwarding";
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Kernel_state_deleted_by_another_program_is_restored_and_then_removed_on_dispose(bool ownsTables) => Run(nft =>
    {
        var losses = new ConcurrentQueue<string>();
        var driftEvents = new KernelDriftEvents();
        driftEvents.Lost += loss => losses.Enqueue(loss.Description);
        using (var forwarding = new KernelForwarding(driftEvents, NullLogger.Instance, ownsTables))
        {
            forwarding.ReplacePool(
                new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", IPEndPoint.Parse("10.0.0.5:80"), 1)]));
            forwarding.Open(Frontend("10.0.0.1:80"));
            Assert.Contains("dnat ip to 10.0.0.5:80", Rules(nft), StringComparison.Ordinal);
            Assert.Equal(1, SystemSettings.Read(Forwarding));

            Assert.True(nft.TryRun("flush ruleset", out _));
            SystemSettings.Write(Forwarding, 0);
            Poll.Until(
                () => Rules(nft).Contains("dnat ip to 10.0.0.5:80", StringComparison.Ordinal) && SystemSettings.Read(Forwarding) == 1,
                TestTimeout);
            // Owned tables cannot be flushed. Other tables are restored before the loss is reported.
            Assert.True(ownsTables || Poll.TryUntil(HasLostTable, TestTimeout));
            Assert.Equal(!ownsTables, HasLostTable());
        }

        Assert.Equal(0, SystemSettings.Read(Forwarding));
        Assert.True(nft.TryRun("list tables", out var tables));
        Assert.Equal("", tables);

        bool HasLostTable() => losses.Contains($"nftables table {ForwardScript.Table}");
    });

    [Theory]
    [InlineData(BalanceAlgorithm.Source, 1)]
    [InlineData(BalanceAlgorithm.RoundRobin, 0)]
    public Task Conntrack_tcp_be_liberal_is_set_only_while_connections_can_move_between_nodes(BalanceAlgorithm balance, int expected) =>
        Run(nft =>
    {
        const string liberal = "net/netfilter/nf_conntrack_tcp_be_liberal";
        using (var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance))
        {
            forwarding.ReplacePool(
                new ServerPool("app", balance, [new PoolServer("s1", IPEndPoint.Parse("10.0.0.5:80"), 1)])
                {
                    Balancing = new() { SourceClient = true },
                });
            forwarding.Open(Frontend("10.0.0.1:80"));
            Assert.Equal(expected, SystemSettings.Read(liberal));
            Assert.Equal(expected == 1, Rules(nft).Contains("ct state invalid drop", StringComparison.Ordinal));
        }

        Assert.Equal(0, SystemSettings.Read(liberal));
        Assert.True(nft.TryRun("list tables", out var tables));
        Assert.Equal("", tables);
    });

    /// <summary>Draining a node waits for a poll that finds no connections.</summary>
    [Theory]
    [InlineData(0, 100)]
    [InlineData(50, 1_000)]
    [InlineData(30_000, 10_000)]
    public void Pause_between_polls_grows_with_the_poll_duration_up_to_10_seconds(long took, long pause) =>
        Assert.Equal(pause, KernelForwarding.NextPollDelay(took));

    [Fact]
    public Task Frontend_that_fails_to_open_leaves_no_nftables_table_or_sysctl_change() => Run(nft =>
    {
        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);

        var refusal = Assert.Throws<ListenException>(() => forwarding.Open(Frontend("[2001:db8::1]:80")));

        Assert.Contains("net.ipv6.conf.all.forwarding is 0", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, SystemSettings.Read(Forwarding));
        Assert.True(nft.TryRun("list tables", out var tables));
        Assert.Equal("", tables);
    });

    /// <summary>This host will never see these connections close.</summary>
    [Fact]
    public Task Connections_to_a_removed_address_are_not_counted() => Run(_ =>
    {
        TestNetworkNamespace.Ip("link set lo up");
        TestNetworkNamespace.Ip("addr add 10.0.0.5/32 dev lo");
        TestNetworkNamespace.Ip("addr add 10.0.0.1/32 dev lo");
        using var server = new TcpListener(IPEndPoint.Parse("10.0.0.5:80"));
        server.Start();
        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);
        forwarding.ReplacePool(
            new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", IPEndPoint.Parse("10.0.0.5:80"), 1)]));
        forwarding.Open(Frontend("10.0.0.1:80"));
        using var client = new TcpClient("10.0.0.1", 80);
        Poll.Until(() => forwarding.Read().Sessions == 1, TestTimeout);

        TestNetworkNamespace.Ip("addr del 10.0.0.1/32 dev lo");

        Poll.Until(() => forwarding.Read().Sessions == 0, TestTimeout);
    });

    [Fact]
    public Task Next_start_removes_kernel_state_left_by_a_crash() => Run(nft =>
    {
        Assert.True(nft.TryRun($"add table inet {ForwardScript.Table}", out _));
        using (var crashed = new Nft())
            Assert.Null(new InterfaceForwarding(crashed).Enable());
        Assert.Equal(1, SystemSettings.Read(Forwarding));

        new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance, ownsTables: false).Dispose();

        Assert.Equal(0, SystemSettings.Read(Forwarding));
        Assert.True(nft.TryRun("list tables", out var tables));
        Assert.Equal("", tables);
    });

    [Fact]
    public Task Tables_of_a_rule_set_from_an_earlier_boot_neither_revert_settings_nor_block_the_start() => Run(nft =>
    {
        SystemSettings.Write(Forwarding, 1);
        var saved = $"table inet {InterfaceForwarding.Table} {{\nchain boot_0 {{\n}}\nchain if_65746830 {{\n}}\n}}\n";
        Assert.True(nft.TryRun($"{saved}add table inet {ForwardScript.Table}", out var output), output);

        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);

        Assert.Equal(1, SystemSettings.Read(Forwarding));
        forwarding.Open(Frontend("10.0.0.1:80"));
    });

    /// <summary>Docker and libvirt turn forwarding on only if they find it off.</summary>
    [Fact]
    public Task Shutdown_leaves_ip_forwarding_on_if_another_program_enabled_it_after_startup() => Run(nft =>
    {
        using (var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance))
        {
            forwarding.Open(Frontend("10.0.0.1:80"));
            Assert.Equal(0, SystemSettings.Read(IpForward));
            SystemSettings.Write(IpForward, 1);
        }

        Assert.Equal((1, 1), (SystemSettings.Read(IpForward), SystemSettings.Read(Forwarding)));
        Assert.True(nft.TryRun("list tables", out var tables));
        Assert.Equal("", tables);
    });

    [Fact]
    public Task Shutdown_disables_ip_forwarding_only_on_interfaces_where_this_node_enabled_it() => Run(_ =>
    {
        const string later = "net/ipv4/conf/eth2/forwarding";
        var driftEvents = new KernelDriftEvents();
        var losses = new ConcurrentQueue<KernelDriftEvents.Drift>();
        driftEvents.Lost += losses.Enqueue;
        SystemSettings.Write(Forwarding, 1);
        using (var forwarding = new KernelForwarding(driftEvents, NullLogger.Instance))
        {
            forwarding.Open(Frontend("10.0.0.1:80"));
            TestNetworkNamespace.Ip("link add eth2 type veth peer name eth3");
            Poll.Until(() => SystemSettings.Read(later) == 1, TestTimeout);
        }

        Assert.Equal((1, 0), (SystemSettings.Read(Forwarding), SystemSettings.Read(later)));
        Assert.Empty(losses);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public Task Cleanup_after_a_crash_leaves_ip_forwarding_on_if_another_program_enabled_it_after_startup(int global) => Run(_ =>
    {
        using var nft = new Nft();
        var forwarding = new InterfaceForwarding(nft);
        Assert.Null(forwarding.Enable());
        var guard = CrashGuard.TryStart(out var missing);
        Assert.SkipWhen(guard is null, $"{missing}");
        guard.SetCleanupItems(forwarding.GuardItems);
        SystemSettings.Write(IpForward, global);

        guard.SimulateCrash();

        Assert.Equal(global, SystemSettings.Read(Forwarding));
    });

    [Fact]
    public Task Replicated_connection_is_killed_only_by_the_owner_of_its_address() => Run(_ =>
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/conntrack"), "needs conntrack: Debian package conntrack");
        using var forwarding = new KernelForwarding(new KernelDriftEvents(), NullLogger.Instance);
        forwarding.ReplacePool(
            new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", IPEndPoint.Parse("10.0.0.5:80"), 1)]));
        forwarding.Open(Frontend("10.0.0.99:80") with { Kernel = new KernelSettings([]) { ReplicatesConnections = true } });
        using var insert = Process.Start(
            "/usr/sbin/conntrack",
            "-I -p tcp -t 300 --state ESTABLISHED -s 10.0.0.3 -d 10.0.0.99 --sport 4000 --dport 80 "
            + "-r 10.0.0.5 -q 10.0.0.99 --reply-port-src 80 --reply-port-dst 4000");
        Assert.True(insert.WaitForExit(TestTimeout));

        Assert.Equal(0, forwarding.KillConnections(new SessionFilter(Frontend: "web")));
        TestNetworkNamespace.Ip("address add 10.0.0.99/32 dev eth0");
        Assert.Equal(1, forwarding.KillConnections(new SessionFilter(Frontend: "web")));
    });

    private static Task Run(Action<NftLibrary> test) => TestNetworkNamespace.Run(() =>
    {
        Assert.SkipUnless(NftLibrary.IsInstalled, "needs libnftables: Debian package libnftables1");
        using var nft = new NftLibrary();
        SystemSettings.Write(IpForward, 0);
        test(nft);
    });

    private static FrontendSettings Frontend(string bind) =>
        new("web", [IPEndPoint.Parse(bind)], "app", 1, new TrafficTimeouts(default, default, default)) { Kernel = new KernelSettings([]) };

    private static string Rules(NftLibrary nft) => nft.TryRun($"list table inet {ForwardScript.Table}", out var rules) ? rules : "";
}
