using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Verifies the lab's own measurement tools.</summary>
[Collection(LabCollection.Name)]
public sealed class MeasureTests
{
    private const string Address = "10.77.0.101";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Ping_probe_reports_no_loss_for_a_reachable_address()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{Address}/24", "dev", "eth0");
        var probe = PingProbe.Start("client", [Address]);
        AwaitPings(probe);
        var gap = Assert.Single(probe.Stop());
        Assert.True(gap.Sent > 100, $"sent {gap.Sent}");
        Assert.Equal(0, gap.Lost);
        Assert.Equal(TimeSpan.Zero, gap.Longest);
    }

    [Fact]
    public void Ping_probe_measures_the_length_of_an_outage()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("client", "10.77.0.1/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{Address}/24", "dev", "eth0");
        var probe = PingProbe.Start("client", [Address]);
        AwaitPings(probe);
        LabNetwork.SetCable("a", plugged: false);
        Thread.Sleep(400);
        LabNetwork.SetCable("a", plugged: true);
        Thread.Sleep(500);
        var gap = Assert.Single(probe.Stop());
        Assert.True(gap.Longest >= TimeSpan.FromMilliseconds(380), $"{gap}");
        Assert.True(gap.Lost > 0, $"{gap}");
    }

    [Fact]
    public void Arp_monitor_detects_two_hosts_with_the_same_address()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("watcher", "10.77.0.2/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{Address}/24", "dev", "eth0");
        var watch = ArpConflictProbe.Start("watcher", "10.77.0.2", [Address]);
        Thread.Sleep(300);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("b"), "addr", "add", $"{Address}/24", "dev", "eth0");
        // The measurement restarts whenever the watcher itself is stalled.
        Poll.Until(() => watch.LongestConflict.Longest >= TimeSpan.FromMilliseconds(300), WaitTimeout, "both answer for a while");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "del", $"{Address}/24", "dev", "eth0");
        Thread.Sleep(300);
        var (address, longest) = watch.Stop();
        Assert.Equal(Address, address);
        Assert.InRange(longest, TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void Arp_watch_reports_no_overlap_for_a_clean_move()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("watcher", "10.77.0.2/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{Address}/24", "dev", "eth0");
        var watch = ArpConflictProbe.Start("watcher", "10.77.0.2", [Address]);
        Thread.Sleep(300);
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "del", $"{Address}/24", "dev", "eth0");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("b"), "addr", "add", $"{Address}/24", "dev", "eth0");
        Thread.Sleep(300);
        Assert.Equal(TimeSpan.Zero, watch.Stop().Longest);
    }

    [Fact]
    public void Allowed_duration_of_duplicate_ARP_replies_grows_while_higher_priority_adverts_are_lost()
    {
        var table = new ArpReplyTracker(["a", "b"], [(Address, 51)]);
        table.OnAdvertSent(51, from: 0, rank: 200, At(0));
        table.OnAdvertSent(51, from: 1, rank: 100, At(0));
        for (var ms = 0; ms <= 500; ms += 10)
        {
            table.OnReply(0, 0);
            table.OnReply(0, 1);
            table.EndRound(At(ms), (_, _) => false);
            if (ms == 100)
            {
                table.OnAdvertLost(51, from: 0, to: 1, rank: 200, At(ms));
                table.OnAdvertLost(52, from: 0, to: 1, rank: 200, At(300));     // another router's
            }

            table.OnAdvertLost(51, from: 1, to: 0, rank: 100, At(ms));          // would have changed nothing
        }

        table.EndRound(At(510), (_, _) => false);
        var seen = Assert.Single(table.DrainConflicts());
        Assert.Equal((500, 1, 100), (seen.Duration.TotalMilliseconds, seen.LostAdverts, seen.AdvertLossDuration.TotalMilliseconds));
        Assert.Equal(
            100 + (4 * 50) + 7, seen.MaxAllowedDuration(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(7)).TotalMilliseconds);
    }

    [Theory]
    [InlineData("a", 50, 200)]
    [InlineData("a", 400, 550)]
    [InlineData("c", 400, 200)]
    public void Allowed_duration_of_duplicate_ARP_replies_grows_while_an_involved_external_router_is_stalled(
        string externalRouter, int advertEvery, int bound)
    {
        var table = new ArpReplyTracker(["a", "b", "c"], [(Address, 51)], externalRouter);
        for (var ms = 1000; ms <= 1500; ms += 10)
        {
            table.OnReply(0, 0);
            table.OnReply(0, 1);
            table.EndRound(At(ms), (_, _) => false);
            if ((ms - 1000) % advertEvery == 0)
                table.OnAdvertSent(51, from: 0, rank: 200, At(ms));
        }

        Assert.Equal(
            bound,
            Assert.Single(table.DrainConflicts()).MaxAllowedDuration(TimeSpan.FromMilliseconds(50), TimeSpan.Zero).TotalMilliseconds);
    }

    [Fact]
    public void Carp_advert_from_the_lower_address_wins_if_the_intervals_are_equal()
    {
        Assert.True(Rank(0x0a4d000b, 0) > Rank(0x0a4d000c, 0));
        Assert.True(Rank(0x0a4d000c, 0) > Rank(0x0a4d000b, 20));

        static long Rank(uint source, byte skew)
        {
            var frame = new byte[CarpAdvert.FrameSize];
            CarpAdvert.Write(frame, AdvertPath.ToGroup(default, source), 51, 1, skew, 7, new CarpKey("lab", 51, [0x0a4d0065]));
            Assert.True(ParsedAdvert.TryRead(frame, out var advert));
            return advert.Rank;
        }
    }

    private static long At(int milliseconds) => milliseconds * System.Diagnostics.Stopwatch.Frequency / 1000;

    private static void AwaitPings(PingProbe probe) => Poll.Until(() => probe.Sent > 200, WaitTimeout, "it pings");
}
