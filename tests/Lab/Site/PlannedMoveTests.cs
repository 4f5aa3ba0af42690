using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Planned moves of real nodes, with connections through them.</summary>
[RunsInPairs, StartsFirst]
public sealed class PlannedMoveTests
{
    [Fact]
    [Trait("Tier", "Gate")]
    public void Vip_move_keeps_existing_connections_and_leaves_no_kernel_state()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0]], 4, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 4);

        site.Move(to);
        site.Await(
            $"{from.Name} keeps them",
            () => LabNetwork.DumpHandoverState(from.Name).Contains(site.Lab.Addresses[0], StringComparison.Ordinal));
        site.Await("both served", () => LogContains(from, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);
        site.AwaitKernelStateRestored();
    }

    /// <summary>Starting one process per address, sequentially, would be too slow for the connections of a large site.</summary>
    [Fact]
    public void Vip_move_starts_no_child_process()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 10);
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad(site.Lab.Addresses, 10, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 10);
        var before = site.Lab.Nodes.Select(ChildPageFaults).ToList();

        Assert.Equal(0, from.Pbm("node", "drain", "-node", from.Name).Status);
        site.Await($"{to.Name} has all", () => site.Lab.IsBalancedAmong([to]));
        site.Await("both serve", () => LogContains(from, "connections stay here"));

        Assert.Empty(crowd.Stop().Errors);
        Assert.Equal(before, site.Lab.Nodes.Select(ChildPageFaults));

        // cminflt in proc_pid_stat(5). Every child process causes page faults, however briefly it runs.
        static string ChildPageFaults(LabNode node) => File.ReadAllText($"/proc/{node.ProcessId}/stat").Split(") ")[1].Split(' ')[8];
    }

    [Fact]
    public void Vip_move_keeps_existing_kernel_mode_connections()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure("ha.frontends.www { mode = kernel, bind = [\"*:80\"] }");
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0]], 8, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 8);

        site.Move(to);
        site.Await("both serve", () => LogContains(from, "connections stay here"));
        var after = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > after + 80);
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(8, result.Opened);
        site.AwaitKernelStateRestored();
    }

    [Fact]
    public void Connections_survive_a_stall_of_the_new_owner_after_a_vip_move()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure("ha.vip-defaults.advert-interval = 100ms");
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0]], 12, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 12);
        site.Move(to);
        site.Await("both serve", () => LogContains(from, "connections stay here"));

        // Long enough to trigger a takeover, but shorter than the lifetime of the addresses in the kernel.
        to.Pause(TimeSpan.FromMilliseconds(700));
        var after = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > after + 120);
        var result = crowd.Stop();
        Assert.DoesNotContain(result.Errors, error => error.Contains("long", StringComparison.Ordinal));
        Assert.Equal(12, result.Opened);
    }

    [Fact]
    public void Move_with_a_preempt_delay_followed_by_a_reload_keeps_connections()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure("ha.vip-defaults.preempt-delay = 6s");
        var (from, to) = site.StartAndPickPair();
        var crowd = LabSite.StartLoad([site.Lab.Addresses[0]], 4, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 4);

        site.Move(to);
        site.Await("both serve", () => LogContains(from, "connections stay here"));
        site.Lab.Configure("ha.vip-defaults.preempt-delay = 6s, ha.backends.app.servers.s1a.weight = 50");
        foreach (var node in site.Lab.Nodes)
            Assert.Equal(0, node.Pbm("config", "reload").Status);

        var after = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > after + 40);
        var result = crowd.Stop();
        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);
        site.AwaitKernelStateRestored();
    }

    [Fact]
    public void Failback_after_a_startup_delay_keeps_connections()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        var (owner, other) = site.StartAndPickPair();
        // Longer than the time to be included in a plan plus the timeout of a move that was prepared too early (see the node's handover
        // timings).
        site.Lab.Configure("ha.vip-defaults.startup-delay = 12s");
        owner.Stop();
        site.Await($"{other.Name} has both", () => site.Lab.IsBalancedAmong([other]));
        var crowd = LabSite.StartLoad(site.Lab.Addresses, 8, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 8);

        owner.Start();
        site.Await("one even cluster", () => site.Lab.IsBalanced([.. site.Lab.Nodes]));
        site.Await("both serve", () => LogContains(other, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(8, result.Opened);
    }

    [Fact]
    public void Failback_after_a_short_link_failure_keeps_connections()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        var (owner, other) = site.StartAndPickPair();
        var address = site.Lab.Addresses[0];
        LabNetwork.SetCable(owner.Name, plugged: false);
        Await(other);
        var crowd = LabSite.StartLoad([address], 4, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 4);
        LabNetwork.SetCable(owner.Name, plugged: true);
        Await(owner);
        site.Await("both serve", () => LogContains(other, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);

        void Await(LabNode holder) =>
            site.Await($"{holder.Name} holds it", () => site.Lab.ReadHolders().GetValueOrDefault(address) == holder.Name);
    }

    [Fact]
    public void Move_without_nftables_logs_a_warning_and_loses_no_ping()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        // Make libnftables unloadable in the node's own mount namespace.
        var (from, to) =
            site.StartAndPickPair("unshare", "-m", "sh", "-c", "mount --bind /dev/null /usr/lib/*/libnftables.so.1 && exec \"$@\"", "sh");

        var pings = LabSite.StartPing([site.Lab.Addresses[0]]);
        site.Move(to);

        Assert.Equal(0, pings.Stop().Single().Lost);
        Assert.True(LogContains(from, "Planned moves break the TCP connections"));
        site.Await("it is served", () => LabSite.Fetch(site.Lab.Addresses[0]) is not null);
        site.AwaitKernelStateRestored();
    }

    private static bool LogContains(LabNode node, string part) =>
        File.ReadLines(node.Log).Any(line => line.Contains(part, StringComparison.Ordinal));
}
