using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Handover;
using HaActors.Net.Model;

namespace HaActors.Lab.Tests.Handover;

/// <summary>What planned moves ask of Linux, with real packets: connections that outlive moves, and nothing left afterwards.</summary>
public sealed class HandoverNetworkTests
{
    /// <summary>The kernel hands ports out from 32768 on (ip_local_port_range), so that no other client has it.</summary>
    private const int ClientPort = 20_000;

    private static readonly TimeSpan Lifetime = HandoverSite.Lifetime;

    [SkippableTheory]
    [InlineData("10.77.0.101/24")]
    [InlineData("fd77::101/64")]
    public void Connections_outlive_two_moves_and_the_way_back_and_nothing_is_left(string address)
    {
        using var site = new HandoverSite(address);
        using var first = site.Connect();
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Move("h2", "h3");
        using var third = site.Connect();
        Assert.Equal(["h1", "h2", "h3"], new[] { first, second, third }.Select(site.AskWho));

        // Back to the first, which still has a connection of its own from before.
        site.Move("h3", "h1");
        site.On("h2").DirectAsync(site.Vip).Wait();
        using var fourth = site.Connect();
        Assert.Equal(["h1", "h2", "h3", "h1"], new[] { first, second, third, fourth }.Select(site.AskWho));
        Assert.Equal(1, site.On("h2").CountAsync(site.Vip).Result);

        site.RemoveTraces();
        Assert.Equal(site.Before, site.Traces());
    }

    [SkippableFact]
    public void Vips_of_one_id_and_both_families_are_sent_on_apart()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        var v6 = site.Vip with { Name = "web6", Addresses = [new IpPrefix(IPAddress.Parse("fd77::101"), 64)] };
        var taker = site.On("h2");
        Assert.True(taker.RedirectAsync(site.Vip, new Neighbour(IPAddress.Parse("10.77.0.11"), null), Lifetime, isOwner: false).Result);
        Assert.True(taker.RedirectAsync(v6, new Neighbour(null, IPAddress.Parse("fe80::11")), Lifetime, isOwner: false).Result);
        Assert.Equal((true, true), Rules());

        taker.DirectAsync(site.Vip).Wait();
        Assert.Equal((false, true), Rules());

        (bool, bool) Rules()
        {
            var rules = Shell.Run("ip", "netns", "exec", LabNetwork.Namespace("h2"), "nft", "list", "ruleset");
            return (rules.Contains("fwd ip to 10.77.0.11", StringComparison.Ordinal), rules.Contains("fwd ip6 to fe80::11", StringComparison.Ordinal));
        }
    }

    [SkippableFact]
    public void Connection_that_is_used_stays_known_beyond_the_lifetime()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        // Longer than a busy machine holds the client up.
        var lifetime = TimeSpan.FromSeconds(5);
        site.Move("h1", "h2", lifetime);
        using var client = site.Connect();
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < 2 * lifetime; Thread.Sleep(100))
            Assert.Equal("h2", site.AskWho(client));
    }

    /// <summary>Clients use their ports again, behind an address translator within seconds.</summary>
    [SkippableTheory]
    [InlineData("10.77.0.101/24")]
    [InlineData("fd77::101/64")]
    public void Slots_that_return_bring_no_connection_back_that_has_ended(string address)
    {
        using var site = new HandoverSite(address);
        var (h1, h2) = (site.Seat("h1"), site.Seat("h2"));
        site.Spread("h1", h2, SlotRules.Here, generation: 1);
        using (var ended = site.Connect(ClientPort))
            Assert.Equal("h1", site.AskWho(ended));

        site.Spread("h2", h1, SlotRules.Here, generation: 1);
        site.Spread("h1", h2, holder: 0, generation: 1);
        using var client = site.Connect(ClientPort);
        site.Spread("h1", h2, SlotRules.Here, generation: 2);
        using var next = site.Connect();

        Assert.Equal(["h2", "h1"], new[] { client, next }.Select(site.AskWho));
    }

    /// <summary>It may only have been late, and then keeps its connections.</summary>
    [SkippableFact]
    public void Heir_of_a_silent_node_serves_its_new_clients()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        var (h1, h2) = (site.Seat("h1"), site.Seat("h2"));
        site.Spread("h2", h1, SlotRules.Here, generation: 1);
        site.Spread("h1", h2, holder: 0, generation: 1);
        using var client = site.Connect();
        Assert.Equal("h2", site.AskWho(client));

        site.On("h1").Relieve([h2.Address!]);
        site.On("h1").CountAsync(site.Vip).Wait();
        using var next = site.Connect();

        Assert.Equal(["h2", "h1"], new[] { client, next }.Select(site.AskWho));
    }

    /// <summary>A node that still sends on what it does not know takes the address back.</summary>
    [SkippableFact]
    public void Address_that_returns_brings_no_connection_back_that_has_ended()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        using var first = site.Connect();
        site.Move("h1", "h2");
        using var second = site.Connect();
        site.Connect(ClientPort).Dispose();
        site.Move("h2", "h3");
        using var third = site.Connect(ClientPort);
        site.Move("h3", "h2");

        Assert.Equal(["h2", "h3"], new[] { second, third }.Select(site.AskWho));
    }

    [SkippableFact]
    public void Kept_address_is_not_announced()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        Assert.NotNull(site.On("h1").KeepAsync(site.Vip, Lifetime).Result);
        Shell.Run("ip", "-n", LabNetwork.Namespace("h1"), "addr", "del", "10.77.0.101/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.Namespace("h2"), "addr", "add", "10.77.0.101/24", "dev", "eth0");
        using var arp = new Probers("10.77.0.101");
        Assert.Equal(TimeSpan.Zero, arp.Stop().Longest);
    }

    [SkippableFact]
    public void Time_that_is_over_resets_what_is_left()
    {
        using var site = new HandoverSite("10.77.0.101/24");
        using var client = site.Connect();
        site.Move("h1", "h2");
        site.On("h1").ForgetAsync(site.Vip, abort: true).Wait();
        client.ReceiveTimeout = 60_000;
        var reset = Assert.Throws<SocketException>(() => client.Receive(new byte[1]));
        Assert.Equal(SocketError.ConnectionReset, reset.SocketErrorCode);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_other_programs_remove_comes_back_and_is_told(bool ownsTables)
    {
        using var site = new HandoverSite("10.77.0.101/24", ownsTables);
        using var client = site.Connect();
        site.Move("h1", "h2");
        string[] traces = [LabNetwork.Traces("h1"), LabNetwork.Traces("h2")];
        foreach (var host in (string[])["h1", "h2"])
            Shell.Run("ip", "netns", "exec", LabNetwork.Namespace(host), "nft", "flush", "ruleset");
        if (ownsTables)
            Assert.Equal("h1", site.AskWho(client));    // not even for a moment
        Shell.Run("ip", "-n", LabNetwork.Namespace("h1"), "addr", "del", "10.77.0.101/32", "dev", "lo");
        Shell.Run("ip", "netns", "exec", LabNetwork.Namespace("h1"), "sysctl", "-w", "net.ipv4.conf.eth0.arp_ignore=0");
        EngineUnderTest.Await(
            () => Tables("h2") == 1 && Tables("h1") == 1 && LabNetwork.Traces("h1").Contains("10.77.0.101", StringComparison.Ordinal)
                && LabNetwork.Traces("h1").EndsWith("1\n2\n", StringComparison.Ordinal),
            () => $"{string.Join('\n', traces)}\nnow\n{LabNetwork.Traces("h1")}\n{LabNetwork.Traces("h2")}");
        Assert.Equal("h1", site.AskWho(client));
        Assert.Equal(ownsTables ? 3 : 4, site.Losses.Count(loss => loss.Refusal is null));

        int Tables(string host) => Shell.Run("ip", "netns", "exec", LabNetwork.Namespace(host), "nft", "list", "tables").Split("haactors_").Length - 1;
    }

    [SkippableFact]
    public void Owner_that_is_killed_resets_no_connection_that_another_has()
    {
        using var site = new HandoverSite("10.77.0.101/32");
        using var client = site.Connect();
        site.Move("h1", "h2");
        Assert.Equal("h1", site.AskWho(client));

        // What the process has started lives on, and must not hold its rules.
        using var program = Process.Start("sleep", "60");
        var crash = Task.Run(site.On("h2").Crash);
        while (!crash.IsCompleted)
        {
            client.Send("?"u8);
            Thread.Sleep(1);
        }

        site.Give("h1");
        Assert.StartsWith("h1", site.AskWho(client), StringComparison.Ordinal);
        Assert.False(program.HasExited);
        Assert.DoesNotContain("10.77.0.101", LabNetwork.Traces("h2"), StringComparison.Ordinal);
        program.Kill();
    }

    [SkippableFact]
    public void Next_run_removes_what_one_that_vanished_has_left()
    {
        using var site = new HandoverSite("10.77.0.101/24", ownsTables: false);
        Assert.NotNull(site.On("h1").KeepAsync(site.Vip, Lifetime).Result);
        Assert.True(site.On("h1").RedirectAsync(site.Vip, new Neighbour(IPAddress.Parse("10.77.0.12"), null), Lifetime, isOwner: false).Result);
        Assert.NotEqual(site.Before, site.Traces());

        site.On("h1").Abandon();
        NamespaceThread.Start("h1", () =>
        {
            using var next = new HandoverNetwork("eth0", IPAddress.Parse("10.77.0.11"), _ => { });
            next.ResetAsync().Wait();
        }).Join();

        Assert.Equal(site.Before, site.Traces());
    }

    /// <summary>Answers to ARP from a third machine for a second.</summary>
    private sealed class Probers(string address) : IDisposable
    {
        private readonly ArpWatch _watch = ArpWatch.Start("client", "10.77.0.1", [address]);

        public (string Address, TimeSpan Longest) Stop()
        {
            Thread.Sleep(500);
            _watch.RequestStop();
            return _watch.Stop();
        }

        public void Dispose() => _watch.RequestStop();
    }
}
