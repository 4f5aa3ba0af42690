using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;

namespace HaActors.Lab.Tests;

/// <summary>Verifies the fault injection and the measurements of the switch that the chaos tests use.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class FaultInjectingSwitchTests
{
    private const string Address = "10.77.0.101";

    [Fact]
    public void Switch_forwards_frames_by_default_and_drops_all_frames_in_a_blocked_direction()
    {
        using var hosts = Hosts();
        using var network = FaultInjectingSwitch.Start(["a", "b", "client"], [], seed: 1);
        Assert.Equal(0, Pings("10.77.0.11").Lost);
        network.SetFaults((from, to) => (from, to) == ("a", "client") ? LinkFault.Cut : LinkFault.None);
        var cut = Pings("10.77.0.11");
        Assert.Equal(cut.Sent, cut.Lost);
        Assert.Equal(0, Pings("10.77.0.12").Lost);
    }

    [Fact]
    public void Configured_share_of_frames_is_dropped_and_delayed_frames_arrive()
    {
        using var hosts = Hosts();
        using var network = FaultInjectingSwitch.Start(["a", "b", "client"], [], seed: 2);
        Pings("10.77.0.11");
        network.SetFaults((from, to) => (from, to) == ("a", "client") ? new LinkFault(0.3) : LinkFault.None);
        var lossy = Pings("10.77.0.11");
        Assert.InRange((double)lossy.Lost / lossy.Sent, 0.2, 0.4);
        network.SetFaults((_, _) => new LinkFault(0, TimeSpan.FromMilliseconds(50)));
        Assert.InRange(Pings("10.77.0.11").Lost, 0, 150);       // pings of the last 300 ms may still be in flight
    }

    [Fact]
    public void Duplicate_address_is_detected_but_a_move_without_overlap_is_not_reported()
    {
        using var hosts = Hosts();
        using var network = FaultInjectingSwitch.Start(["a", "b", "client"], [(Address, 51)], seed: 3);
        SetAddress("a", "add");
        Thread.Sleep(200);
        SetAddress("a", "del");
        SetAddress("b", "add");
        Thread.Sleep(200);
        var (doubles, rounds) = network.TakeConflicts();
        Assert.Empty(doubles);
        Assert.True(rounds.One > 20, $"{rounds}");

        SetAddress("a", "add");
        Thread.Sleep(400);
        SetAddress("a", "del");
        Thread.Sleep(100);
        var seen = Assert.Single(network.TakeConflicts().Doubles);
        Assert.Equal(("a", "b"), seen.Hosts);
        Assert.InRange(seen.Duration, TimeSpan.FromMilliseconds(380), TimeSpan.FromSeconds(5));
        Assert.True(seen.Duration > seen.MaxAllowedDuration(TimeSpan.FromMilliseconds(50), TimeSpan.Zero), $"{seen}");
    }

    [Fact]
    public void Duplicate_address_is_ignored_while_the_hosts_are_partitioned()
    {
        using var hosts = Hosts();
        using var network = FaultInjectingSwitch.Start(["a", "b", "client"], [(Address, 51)], seed: 4);
        network.SetFaults((from, to) => from == "b" || to == "b" ? LinkFault.Cut : LinkFault.None);
        SetAddress("a", "add");
        SetAddress("b", "add");
        Thread.Sleep(200);
        Assert.Empty(network.TakeConflicts().Doubles);
        network.SetFaults((_, _) => LinkFault.None);
        Thread.Sleep(200);
        Assert.InRange(
            Assert.Single(network.TakeConflicts().Doubles).Duration, TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(1000));
    }

    private static void SetAddress(string host, string verb) =>
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "addr", verb, $"{Address}/24", "dev", "eth0");

    private static Gap Pings(string address)
    {
        var probe = PingProbe.Start("client", [address]);
        Thread.Sleep(400);
        return probe.Stop()[0];
    }

    private static IDisposable Hosts() => LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));
}
