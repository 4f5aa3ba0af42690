using System.Collections.Concurrent;
using System.Net;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>Engines on one LAN, with a client that pings their address every millisecond.</summary>
[Collection(LabCollection.Name)]
public sealed class EngineTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Tier", "Timed")]
    public void Link_failure_causes_a_failover_and_no_ping_is_lost_during_the_failback()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        using var b = On("b").Open(100);
        a.AwaitState(VipState.Master);
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        Assert.Equal("a", Holders("a", "b"));

        var probe = Ping();
        LabNetwork.SetCable("a", plugged: false);
        b.AwaitState(VipState.Master);
        a.AwaitState(VipState.Initialize);
        Assert.Equal("b", Holders("a", "b"));
        Assert.Equal("masterNoResponse: its machine is dead", b.Transitions.Last().Cause);
        Thread.Sleep(100);
        TimeLimits.CheckOutage(Report("link cut", probe).Longest, 250);

        probe = Ping();
        LabNetwork.SetCable("a", plugged: true);
        a.AwaitState(VipState.Master);
        b.AwaitState(VipState.Backup);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Thread.Sleep(100);
        Assert.Equal(0, Report("link back", probe).Lost);
        Assert.Equal("a", Holders("a", "b"));
    }

    [Fact]
    public void Priority_change_moves_the_vip_without_packet_loss()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100);
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        var probe = Ping();
        for (var i = 0; i < 5; i++)
        {
            a.Engine.SetPriority("web", 50, "plan");
            b.AwaitState(VipState.Master);
            a.AwaitState(VipState.Backup);
            Assert.Equal("preempted", b.Transitions.Last().Cause);
            AwaitTwoAdverts(a);
            a.Engine.SetPriority("web", 200, "plan");
            a.AwaitState(VipState.Master);
            b.AwaitState(VipState.Backup);
            Assert.Equal("preempted: plan", a.Transitions.Last().Cause);
            AwaitTwoAdverts(b);
        }

        Thread.Sleep(100);
        Assert.Equal(0, Report("ten planned moves", probe).Lost);
    }

    /// <summary>
    /// After two adverts, the previous Master's last advert has arrived. If it arrived later, it would outrank the Master whose priority
    /// the next move lowers.
    /// </summary>
    private static void AwaitTwoAdverts(EngineUnderTest backup)
    {
        var received = backup.Engine.Counters.AdvertsReceived;
        Await(() => backup.Engine.Counters.AdvertsReceived > received + 1, () => "adverts");
    }

    [Fact]
    public void Vip_stopped_on_the_master_is_handed_over_without_packet_loss()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        using var b = On("b").Open(150);
        a.AwaitState(VipState.Master);
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        var probe = Ping();
        a.Engine.Close("web", "stop");
        b.AwaitState(VipState.Master);
        Assert.Equal("preempted", b.Transitions.Last().Cause);
        a.AwaitState(VipState.Initialize);
        Assert.Equal("closed: stop", a.Transitions.Last().Cause);
        Thread.Sleep(100);
        Assert.Equal(0, Report("closed", probe).Lost);
    }

    [Fact]
    [Trait("Tier", "Timed")]
    public void Vip_stopped_on_the_master_is_taken_over_even_by_a_backup_with_preempt_off()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(150, Settings(preempt: false));
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        var probe = Ping();
        a.Engine.Close("web", "stop");
        b.AwaitState(VipState.Master);
        Assert.Equal("priority", b.Transitions.Last().Cause);
        Thread.Sleep(100);
        TimeLimits.CheckOutage(Report("released", probe).Longest, 100);
    }

    [Fact]
    public void Interface_that_goes_down_and_up_is_used_again()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "link", "set", "eth0", "down");
        a.AwaitState(VipState.Initialize);
        Assert.Equal("link down", a.Transitions.Last().Cause);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "link", "set", "eth0", "up");
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100);
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts of the mended interface");
        Assert.Equal(VipState.Backup, b.State);
        b.Engine.SetPriority("web", 250, "test");
        a.AwaitState(VipState.Backup);
    }

    [Fact]
    public void Recreated_interface_is_used_again()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "link", "delete", "eth0");
        a.AwaitState(VipState.Initialize);
        LabNetwork.Connect("a", "eth0", "10.77.0.11/24");
        a.AwaitState(VipState.Master);
        Assert.Equal("a", Holders("a"));
        using var b = On("b").Open(250);
        b.AwaitState(VipState.Master);
        a.AwaitState(VipState.Backup);
    }

    [Fact]
    public void Vip_left_by_a_previous_run_is_removed_and_other_addresses_stay()
    {
        using var hosts = Hosts();
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("b"), "addr", "add", $"{Vip}/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("b"), "addr", "add", "10.77.0.77/24", "dev", "eth0");
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        using var b = On("b").Open(100);
        b.AwaitState(VipState.Backup);
        Assert.Equal("a", Holders("a", "b"));
        Assert.Contains("10.77.0.77", LabNetwork.ReadAddresses("b"));
    }

    [Fact]
    public void Node_whose_vip_is_rejected_by_the_kernel_reports_the_error_and_does_not_replace_the_current_master()
    {
        using var hosts = Hosts();
        using var b = On("b").Open(100);
        b.AwaitState(VipState.Master);
        var notices = new ConcurrentQueue<string>();
        using var a = On("a", notices.Enqueue)
            .Open(200, Settings() with { Addresses = [Settings().Addresses[0], new IpPrefix(IPAddress.Parse(VipV6), 129)] });
        Await(() => a.Transitions.Any(transition => transition.To == VipState.Master), () => "attempt");
        a.AwaitState(VipState.Initialize);
        Assert.Equal("address refused by the system", a.Transitions.Last().Cause);
        Assert.Contains(notices, notice => notice.Contains("RTM_NEWADDR", StringComparison.Ordinal));
        Assert.Equal(VipState.Master, b.State);
    }

    [Fact]
    public void Master_restores_a_vip_that_was_removed_from_its_interface()
    {
        using var hosts = Hosts();
        using var a = On("a").Open(200);
        a.AwaitState(VipState.Master);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "del", $"{Vip}/32", "dev", "eth0");
        Await(() => Holders("a") == "a", () => "address back");
    }

    private static IDisposable Hosts() =>
        LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));

    private static PingProbe Ping()
    {
        var probe = PingProbe.Start("client", [Vip]);
        Thread.Sleep(100);
        return probe;
    }

    private Gap Report(string what, PingProbe probe)
    {
        var gap = probe.Stop()[0];
        output.WriteLine($"{what}: {gap}");
        return gap;
    }
}
