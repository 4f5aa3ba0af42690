using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Model.Vips;

namespace HaActors.Lab.Tests.Redundancy;

[Collection(LabCollection.Name)]
public sealed class CrashGuardTests
{
    private const int Fifo = 1;     // SCHED_FIFO, linux/sched.h

    private static readonly int[] Ignored = [1, 2, 3, LabNative.SigTerm];   // SIGHUP, SIGINT, SIGQUIT, SIGTERM

    [Fact]
    public void Guard_ignores_termination_signals_and_exits_without_cleanup_when_disposed()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", $"{EngineUnderTest.Vip}/24", "dev", "eth0");
        var guard = StartGuard();
        guard.SetCleanupItems([$"{EngineUnderTest.Vip}/24@eth0"]);
        using var child = Process.GetProcessById(guard.ChildId);
        EngineUnderTest.Await(() => Ignored.All(signal => (IgnoredSignalMask(child) >> (signal - 1) & 1) == 1), () => "traps");
        foreach (var signal in Ignored)
            LabNative.Signal(child.Id, signal);
        Assert.False(child.WaitForExit(200));
        guard.Dispose();
        Assert.True(child.WaitForExit(5000));
        Assert.Contains(EngineUnderTest.Vip, LabNetwork.ReadAddresses("a"));
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Guard_removes_only_the_addresses_in_the_latest_list()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        string[] vips = ["10.77.0.101/32", "10.77.0.102/32", "10.77.0.103/32"];
        foreach (var vip in vips)
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf("a"), "addr", "add", vip, "dev", "eth0");
        var guard = StartGuard();
        guard.SetCleanupItems([$"{vips[0]}@eth0", $"{vips[1]}@eth0"]);
        guard.SetCleanupItems([$"{vips[1]}@eth0"]);
        guard.SetCleanupItems([$"{vips[1]}@eth0", $"{vips[2]}@eth0"]);
        guard.SimulateCrash();
        Assert.Equal(
            ["10.77.0.101"], LabNetwork.ReadAddresses("a").Where(address => address.StartsWith("10.77.0.10", StringComparison.Ordinal)));
    }

    [Fact]
    [Trait("Tier", "Gate")]
    public void Guard_removes_the_routes_and_rules_of_vips_and_keeps_those_of_the_machine()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        Ip("route add default via 10.77.0.1");
        Ip("rule add from all priority 9 table 7");
        var before = ReadTables();
        string[] entries =
        [
            "route default via 10.77.0.1", "route default via 10.77.0.1 src 10.77.0.11", "route blackhole ::/0 table 7",
            "rule from all priority 9 table 7", "rule from ::/0 fwmark 0x1 priority 9 prohibit",
        ];
        foreach (var entry in entries.Select(RoutingEntry.Parse))
            Ip($"{(entry.IsV6 ? "-6" : "-4")} {entry.Kind} {(entry is VipRoute ? "prepend" : "add")} {entry.Text} protocol 112");
        var guard = StartGuard();
        guard.SetCleanupItems(entries.Select(RoutingEntry.Parse).Select(CrashGuard.RoutingItem));

        guard.SimulateCrash();

        Assert.Equal(before, ReadTables());

        static string Ip(string arguments) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf("a"), .. arguments.Split(' ')]);

        static string ReadTables() => Ip("route") + Ip("rule") + Ip("-6 rule") + Ip("-6 route show table all type blackhole");
    }

    /// <summary>Full lists would total 700 kB, more than can be buffered for the guard.</summary>
    [Fact]
    public void Guard_receives_deltas_instead_of_full_lists()
    {
        Assert.SkipUnless(File.Exists("/proc/self/io"), "needs a kernel that counts what processes read");
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        using var guard = StartGuard();
        for (var vips = 1; vips <= 250; vips++)
            guard.SetCleanupItems(Enumerable.Range(1, vips).Select(i => $"10.77.1.{i}/32@eth0"));

        Assert.InRange(long.Parse(File.ReadLines($"/proc/{guard.ChildId}/io").First()["rchar:".Length..]), 0, 100_000);
    }

    [Fact]
    public void Guard_runs_with_real_time_priority()
    {
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"));
        using var running = StartGuard();
        EngineUnderTest.Await(() => PolicyOf(running.ChildId) == Fifo, () => "SCHED_FIFO");
    }

    private static CrashGuard StartGuard()
    {
        CrashGuard? guard = null;
        NamespaceThread.Start("a", () => guard = CrashGuard.TryStart(out _)).Join();
        Assert.NotNull(guard);
        return guard;
    }

    // proc_pid_stat(5): field 41 is the policy. Field 2, the name in parentheses, may contain spaces.
    private static int PolicyOf(int process)
    {
        var stat = File.ReadAllText($"/proc/{process}/stat");
        return int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[41 - 3]);
    }

    private static ulong IgnoredSignalMask(Process process) => Convert.ToUInt64(
        File.ReadLines($"/proc/{process.Id}/status").First(line => line.StartsWith("SigIgn:", StringComparison.Ordinal))[7..].Trim(), 16);
}
