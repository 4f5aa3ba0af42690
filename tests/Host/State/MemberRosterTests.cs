using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.State;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.State;

/// <summary>The node is 10.77.0.11. Nodes are written as the last byte of their address.</summary>
public sealed class MemberRosterTests : CommandTest
{
    [Fact]
    public void Members_that_are_not_seeds_are_expected_after_a_restart()
    {
        Run([12], roster => roster.Observe(Members(11, 12, 13), failed: Members(14), []));

        Assert.Equal([11, 12, 13, 14], NodesOf(Run([12])));
    }

    [Fact]
    public void Complete_seeds_keep_their_order_and_need_no_file()
    {
        Assert.Equal([12, 11], NodesOf(Run([12, 11], roster => roster.Observe(Members(11, 12), [], []))));
        Assert.Empty(Directory.GetFiles(Files.Folder));
    }

    [Fact]
    public void Forgotten_seed_is_contacted_but_does_not_count_until_it_returns()
    {
        Run([12], roster => roster.Observe(Members(11, 12, 13, 14), [], []));
        Run([12], roster => roster.Observe(Members(11, 13), [], forgotten: ["10.77.0.12:4053", "10.77.0.14:4053"]));

        Assert.Equal([11, 13], NodesOf(Run([12])));
        Assert.Contains(new HostPort("10.77.0.12", 4053), Run([12]).Contacts);
        Assert.Equal([11, 12, 13], NodesOf(Run([12], roster => roster.Observe(Members(11, 12), [], []))));
    }

    [Fact]
    public void Name_at_a_new_address_replaces_the_old_address()
    {
        Run([11, 12], roster => roster.Observe([.. Members(11), new("h12", "10.77.0.15:4053")], failed: Members(12), []));

        Assert.Equal([11, 15], NodesOf(Run([11, 12])));
    }

    [Fact]
    public void Other_machine_with_the_name_of_this_node_does_not_replace_it() =>
        Assert.Equal([11], NodesOf(Run([11], roster => roster.Observe([new("h11", "10.77.0.15:4053")], failed: Members(11), []))));

    [Fact]
    public void Node_that_is_deleted_from_the_seeds_stays_only_if_it_runs()
    {
        Run([11, 12, 13], roster =>
        {
            roster.Observe(Members(11, 12, 13), [], []);
            roster.OnReloaded(Read([11]));
            roster.Observe(Members(11, 12), [], []);
        });

        Assert.Equal([11, 12], NodesOf(Run([11])));
    }

    [Theory]
    [InlineData("ha.cluster.name = other")]
    [InlineData("ha.cluster.port = 4054")]
    public void List_of_another_cluster_or_machine_is_ignored(string change)
    {
        Run([12], roster => roster.Observe(Members(11, 12, 13), [], []));

        Assert.Equal([12], NodesOf(new MemberRoster(Read([12], change), StoredState.ReadMembers(Files.Folder))));
    }

    [Fact]
    public void Oldest_absent_members_are_evicted_at_the_limit()
    {
        var full = Run([11], roster => Enumerable.Range(100, 100).ToList().ForEach(each => roster.Observe(Members(11, each), [], [])));

        Assert.Equal([11, .. Enumerable.Range(201 - MemberList.MaxMembers, MemberList.MaxMembers - 1)], NodesOf(full));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"version":2,"cluster":"ha","seeds":[],"members":[],"removed":[]}""")]
    [InlineData("""{"version":1,"cluster":"ha","seeds":[],"members":[{"name":"a","endpoint":"x"}],"removed":[]}""")]
    public void Unreadable_file_is_set_aside_and_the_seeds_apply(string content)
    {
        var file = Files.Write("members.json", content);

        Assert.Equal([12], NodesOf(Run([12])));
        Assert.Single(RejectedFiles.List(file));
    }

    private static KnownMember[] Members(params int[] nodes) => [.. nodes.Select(at => new KnownMember($"h{at}", $"10.77.0.{at}:4053"))];

    private static IEnumerable<int> NodesOf(MemberRoster roster) =>
        roster.Nodes.Select(node => (int)System.Net.IPAddress.Parse(node.Host).GetAddressBytes()[3]);

    private static HostSettings Read(int[] seeds, string more = "") =>
        TestConfig.ReadValid($"{TestConfig.Node}ha.cluster.seeds = [{string.Join(',', seeds.Select(at => $"10.77.0.{at}"))}]\n{more}");

    private MemberRoster Run(int[] seeds, Action<MemberRoster>? events = null)
    {
        using var state = new StoredState(Files.Folder, new NodeProblems(TimeProvider.System), NullLogger.Instance);
        var roster = new MemberRoster(Read(seeds), StoredState.ReadMembers(Files.Folder));
        state.Attach(roster);
        events?.Invoke(roster);
        // A later write would race with the removal of the folder.
        roster.Attach(store: null, roster.Current);
        return roster;
    }
}
