using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>A Master suspended by SIGSTOP loses its address to another node and has stale state when it resumes.</summary>
[Collection(LabCollection.Name)]
public sealed class StaleMasterTests(ITestOutputHelper output)
{
    private const int SigStop = 19;     // asm-generic/signal.h
    private const int SigContinue = 18;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);      // EngineUnderTest.Mixed

    /// <summary>An address that is not renewed expires after 1-1.25 s. The rest is slack for a busy machine.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(2);

    [Theory]
    [InlineData(false)]     // resumes while its address is still assigned
    [InlineData(true)]      // resumes after its address has expired
    public void Suspended_master_does_not_reply_to_ARP_for_a_vip_that_another_node_has_taken_over(bool addressExpired)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        using var network = FaultInjectingSwitch.Start(["a", "b"], [(Vip, 51)], seed: 1);
        using var a = EngineProgram.Start("a", 100, guard: true);
        Await(() => Holders("a") == "a" && HoldersV6("a") == "a", () => "addresses of the process");
        LabNative.Signal(a.Id, SigStop);
        using var b = On("b").Open(200, DualStackSettings());
        b.AwaitState(VipState.Master);
        if (addressExpired)
            Await(() => Holders("a") + HoldersV6("a") == "", () => "addresses gone");
        var (stopped, _) = network.TakeConflicts();
        Assert.All(stopped, seen => Assert.True(seen.Duration < Lifetime, $"{seen}"));

        var log = Path.Combine(LabNetwork.StateFolder, "monitor");
        using var monitor = Shell.Start(log, "ip", "-o", "-n", LabNetwork.NamespaceOf("a"), "monitor", "address");
        AwaitMonitor(log);
        var received = b.Engine.Counters.AdvertsReceived;
        LabNative.Signal(a.Id, SigContinue);
        Await(() => b.Engine.Counters.AdvertsReceived > received, () => "what a says as it yields");
        Await(() => Holders("a") + HoldersV6("a") == "", () => "a has yielded");
        Thread.Sleep(300);      // it would renew its addresses every 250 ms
        var (doubles, rounds) = network.TakeConflicts();
        LabNative.Signal(monitor.Id, LabNative.SigTerm);
        monitor.WaitForExit();
        output.WriteLine($"stopped: {string.Join(", ", stopped)}; gone on: {string.Join(", ", doubles)}, rounds {rounds}");
        Assert.All(doubles, seen => Assert.True(seen.Duration <= seen.MaxAllowedDuration(Interval, TimeSpan.Zero), $"{seen}"));
        Assert.Equal(VipState.Master, b.State);
        var added = File.ReadLines(log)
            .Where(line =>
                !line.StartsWith("Deleted", StringComparison.Ordinal)
                && (line.Contains(Vip, StringComparison.Ordinal) || line.Contains(VipV6, StringComparison.Ordinal)));
        Assert.Empty(added);
        if (addressExpired)
            Assert.Equal(0, rounds.More);
    }

    /// <summary>Changes an unrelated address until the monitor logs it.</summary>
    private static void AwaitMonitor(string log) => Await(
        () =>
        {
            Shell.Try(
                "ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "replace", "10.99.0.1/32", "dev", "lo", "valid_lft", "600",
                "preferred_lft", "600");
            return File.Exists(log) && new FileInfo(log).Length > 0;
        },
        () => "the monitor");
}
