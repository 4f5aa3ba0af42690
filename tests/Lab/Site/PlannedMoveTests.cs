using HaActors.Lab.Network;
using HaActors.Lab.Story;

namespace HaActors.Lab.Tests.Site;

/// <summary>Planned moves of real nodes, with connections through them.</summary>
[Collection(LabCollection.Name)]
public sealed class PlannedMoveTests
{
    [SkippableFact]
    public void Moved_address_keeps_its_connections_and_leaves_nothing()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        var (from, to) = site.StartPair();
        var crowd = LabSite.Crowd([site.Lab.Addresses[0]], 4, life: null);
        site.Await("connections are open", () => crowd.Opened == 4);

        site.Move(to);
        site.Await($"{from.Name} keeps them", () => LabNetwork.Traces(from.Name).Contains(site.Lab.Addresses[0], StringComparison.Ordinal));
        site.Await("both served", () => Line(from, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);
        site.AwaitTidy();
    }

    /// <summary>A program for each address, one after the other, would be too late for the connections of a large site.</summary>
    [SkippableFact]
    public void Moves_start_no_program()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 10, isPatient: true);
        var (from, to) = site.StartPair();
        var crowd = LabSite.Crowd(site.Lab.Addresses, 10, life: null);
        site.Await("connections are open", () => crowd.Opened == 10);
        var before = site.Lab.Nodes.Select(FaultsOfEndedChildren).ToList();

        Assert.Equal(0, from.Pbm("node", "drain", "-node", from.Name).Status);
        site.Await($"{to.Name} has all", () => site.Lab.IsEvenAmong([to]));
        site.Await("both serve", () => Line(from, "connections stay here"));

        Assert.Empty(crowd.Stop().Errors);
        Assert.Equal(before, site.Lab.Nodes.Select(FaultsOfEndedChildren));

        // cminflt of proc_pid_stat(5): no program runs without page faults, however little time it takes.
        static string FaultsOfEndedChildren(LabNode node) => File.ReadAllText($"/proc/{node.ProcessId}/stat").Split(") ")[1].Split(' ')[8];
    }

    [SkippableFact]
    public void Moved_address_keeps_connections_that_linux_passes_on()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        site.Lab.Configure("ha.frontends.www { mode = kernel, bind = [\"*:80\"] }");
        var (from, to) = site.StartPair();
        var crowd = LabSite.Crowd([site.Lab.Addresses[0]], 8, life: null);
        site.Await("connections are open", () => crowd.Opened == 8);

        site.Move(to);
        site.Await("both serve", () => Line(from, "connections stay here"));
        var after = crowd.Answers;
        site.Await("all go on", () => crowd.Answers > after + 80);
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(8, result.Opened);
        site.AwaitTidy();
    }

    [SkippableFact]
    public void Moved_connections_outlive_a_stall_of_the_new_owner()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        var (from, to) = site.StartPair();
        var crowd = LabSite.Crowd([site.Lab.Addresses[0]], 12, life: null);
        site.Await("connections are open", () => crowd.Opened == 12);
        site.Move(to);
        site.Await("both serve", () => Line(from, "connections stay here"));

        // Longer than it takes to be replaced, and shorter than the kernel keeps its addresses.
        to.Pause(TimeSpan.FromMilliseconds(700));
        var after = crowd.Answers;
        site.Await("all go on", () => crowd.Answers > after + 120);
        var result = crowd.Stop();
        Assert.DoesNotContain(result.Errors, error => error.Contains("long", StringComparison.Ordinal));
        Assert.Equal(12, result.Opened);
    }

    [SkippableFact]
    public void Move_with_a_preempt_delay_and_a_reload_behind_it_keeps_its_connections()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        site.Lab.Configure("ha.vip-defaults.preempt-delay = 6s");
        var (from, to) = site.StartPair();
        var crowd = LabSite.Crowd([site.Lab.Addresses[0]], 4, life: null);
        site.Await("connections are open", () => crowd.Opened == 4);

        site.Move(to);
        site.Await("both serve", () => Line(from, "connections stay here"));
        site.Lab.Configure("ha.vip-defaults.preempt-delay = 6s, ha.backends.app.servers.s1a.weight = 50");
        foreach (var node in site.Lab.Nodes)
            Assert.Equal(0, node.Pbm("config", "reload").Status);

        var after = crowd.Answers;
        site.Await("all go on", () => crowd.Answers > after + 40);
        var result = crowd.Stop();
        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);
        site.AwaitTidy();
    }

    [SkippableFact]
    public void Node_that_starts_with_a_delay_takes_its_address_back_unbroken()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        var (owner, other) = site.StartPair();
        // Longer than it takes to be planned for and then, if the move was prepared before its time, until the preparation ends (NodeTimings.HandoverMoveLimit).
        site.Lab.Configure("ha.vip-defaults.startup-delay = 12s");
        owner.Stop();
        site.Await($"{other.Name} has both", () => site.Lab.IsEvenAmong([other]));
        var crowd = LabSite.Crowd(site.Lab.Addresses, 8, life: null);
        site.Await("connections are open", () => crowd.Opened == 8);

        owner.Start();
        site.Await("one even cluster", () => site.Lab.IsEven([.. site.Lab.Nodes]));
        site.Await("both serve", () => Line(other, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(8, result.Opened);
    }

    [SkippableFact]
    public void Node_whose_cable_was_out_for_a_moment_takes_its_address_back_unbroken()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        var (owner, other) = site.StartPair();
        var address = site.Lab.Addresses[0];
        LabNetwork.SetCable(owner.Name, plugged: false);
        Await(other);
        var crowd = LabSite.Crowd([address], 4, life: null);
        site.Await("connections are open", () => crowd.Opened == 4);
        LabNetwork.SetCable(owner.Name, plugged: true);
        Await(owner);
        site.Await("both serve", () => Line(other, "connections stay here"));
        var result = crowd.Stop();

        Assert.Empty(result.Errors);
        Assert.Equal(4, result.Opened);

        void Await(LabNode holder) => site.Await($"{holder.Name} holds it", () => site.Lab.Holders().GetValueOrDefault(address) == holder.Name);
    }

    [SkippableFact]
    public void Without_nftables_a_move_says_so_and_makes_before_it_breaks()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, isPatient: true);
        // A library that cannot be loaded, in a file system of the node's own.
        var (from, to) = site.StartPair("unshare", "-m", "sh", "-c", "mount --bind /dev/null /usr/lib/*/libnftables.so.1 && exec \"$@\"", "sh");

        var pings = LabSite.Ping([site.Lab.Addresses[0]]);
        site.Move(to);

        Assert.Equal(0, pings.Stop().Single().Lost);
        Assert.True(Line(from, "Planned moves break the TCP connections"));
        site.Await("it is served", () => LabSite.Fetch(site.Lab.Addresses[0]) is not null);
        site.AwaitTidy();
    }

    private static bool Line(LabNode node, string part) => File.ReadLines(node.Log).Any(line => line.Contains(part, StringComparison.Ordinal));
}
