using System.Diagnostics;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Net.Redundancy;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>When a process is killed or suspended, its address must be removed and another node must take it over.</summary>
[Collection(LabCollection.Name)]
public sealed class CrashTests(ITestOutputHelper output)
{
    private const int SigStop = 19;     // asm-generic/signal.h
    private const int SigContinue = 18;

    [Theory]
    [InlineData(true, 500, 500)]        // removed by the guard
    [InlineData(false, 2000, 3000)]     // removed only by address expiry; the kernel tracks IPv6 lifetimes in whole seconds
    [Trait("Tier", "Timed")]
    public void Vips_of_a_killed_process_are_removed_from_the_interface(bool guard, int limit, int limitV6)
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("watcher", "10.77.0.2/24"));
        using var a = EngineProgram.Start("a", 200, guard);
        Await(() => Holders("a") == "a", () => "address of the process");
        using var b = On("b").Open(100, DualStackSettings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");
        var watch = ArpConflictProbe.Start("watcher", "10.77.0.2", [Vip]);
        Thread.Sleep(100);

        var since = Stopwatch.StartNew();
        LabNative.Signal(a.Id, LabNative.SigKill);
        Await(() => Holders("a") == "", () => "address gone");
        output.WriteLine($"guard {guard}: address gone {since.ElapsedMilliseconds} ms after SIGKILL");
        TimeLimits.Check(since.Elapsed, limit);
        Await(() => HoldersV6("a") == "", () => "IPv6 address gone");
        output.WriteLine($"guard {guard}: IPv6 address gone {since.ElapsedMilliseconds} ms after SIGKILL");
        TimeLimits.Check(since.Elapsed, limitV6);
        b.AwaitState(VipState.Master);
        Thread.Sleep(300);
        var both = watch.Stop().Longest;
        output.WriteLine($"guard {guard}: two nodes answered for {both.TotalMilliseconds:f0} ms");
        if (guard)
            TimeLimits.Check(both, 250);
        Assert.Equal("b", Holders("a", "b"));
    }

    /// <summary>
    /// The kernel needs about 20 ms to close each packet socket. A busy machine may count them too late, so one of several attempts must
    /// succeed.
    /// </summary>
    [Fact]
    public void Death_of_a_killed_process_is_detectable_before_its_packet_sockets_are_closed()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        Assert.Contains(Enumerable.Range(0, 10), _ => PacketSocketsAfterDeath() > 1);

        static int PacketSocketsAfterDeath()
        {
            using var a = EngineProgram.Start("a", 200, guard: true);
            Await(() => Holders("a") == "a", () => "address of the process");
            var left = 0;
            NamespaceThread.Start("a", () =>
            {
                LabNative.Signal(a.Id, LabNative.SigKill);
                a.StandardOutput.ReadToEnd();
                left = File.ReadAllLines("/proc/thread-self/net/packet").Length - 1;
            }).Join();
            a.WaitForExit();
            Await(() => Holders("a") == "", () => "address gone");
            return left;
        }
    }

    [Fact]
    [Trait("Tier", "Timed")]
    public void Suspended_master_loses_its_address_and_regains_it_when_resumed()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"));
        using var a = EngineProgram.Start("a", 200, guard: true);
        Await(() => Holders("a") == "a", () => "address of the process");
        using var b = On("b").Open(100, DualStackSettings());
        Await(() => b.Engine.Counters.AdvertsReceived > 3, () => "adverts");

        var since = Stopwatch.StartNew();
        LabNative.Signal(a.Id, SigStop);
        b.AwaitState(VipState.Master);
        Await(() => Holders("a") == "", () => "address gone");
        output.WriteLine($"address gone {since.ElapsedMilliseconds} ms after SIGSTOP");
        TimeLimits.Check(since.Elapsed, 2000);

        LabNative.Signal(a.Id, SigContinue);
        b.AwaitState(VipState.Backup);
        Await(() => Holders("a", "b") == "a", () => "one owner, the better one");
    }

    [Fact]
    public void Clean_exit_removes_the_vip_and_stops_the_crash_guard_process()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        using var a = EngineProgram.Start("a", 200, guard: true);
        Await(() => Holders("a") == "a", () => "address of the process");
        Assert.Equal(2, Processes());
        a.StandardInput.Close();
        Assert.True(a.WaitForExit(TimeSpan.FromSeconds(15)));
        Assert.Equal(0, a.ExitCode);
        Assert.Equal(("", ""), (Holders("a"), HoldersV6("a")));
        Assert.Equal(0, Processes());
    }

    [Fact]
    public void Process_without_optional_capabilities_warns_and_runs()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        var warnings = EngineProgram.RunUnprivileged("a");
        Assert.Contains("Grant the process CAP_SYS_NICE", warnings, StringComparison.Ordinal);
        Assert.Contains("Grant the process CAP_IPC_LOCK", warnings, StringComparison.Ordinal);
    }

    private static int Processes() =>
        Shell.Run("ip", "netns", "pids", LabNetwork.NamespaceOf("a")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;
}
