using System.Collections.Immutable;
using HaActors.Actors.Mailboxes;
using HaActors.Actors.Model;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Mailboxes;

public sealed class PlacementRulesTests
{
    private static readonly MailboxRules Pair = MailboxRules.Shared("a", "b");
    private static readonly MailboxPlacement Start = PlacementOrder.Settled(Pair).Placement;
    private static readonly HostObservation[] BothUp = [new("a", true, false), new("b", true, false)];

    [Fact]
    public void Drain_of_the_last_host_in_service_moves_nobody()
    {
        var first = Start with { Hosts = PlacementRules.ChooseHosts(Start, Pair, [[Up("a") with { IsDrained = true }, Up("b")]]) };

        var hosts = PlacementRules.ChooseHosts(first, Pair, [[Up("a") with { IsDrained = true }, Up("b") with { IsDrained = true }]]);

        Assert.Equal([(true, true), (true, false)], hosts.Select(host => (host.IsDrained, host.IsOut)));
    }

    [Fact]
    public void New_host_enters_when_all_nodes_have_it()
    {
        var three = MailboxRules.Shared("a", "b", "c");
        ImmutableArray<HostView> old = [Up("a"), Up("b")];

        Assert.Equal(2, PlacementRules.ChooseHosts(Start, three, [old, old.Add(Up("c"))]).Length);
        Assert.Equal(3, PlacementRules.ChooseHosts(Start, three, [old.Add(Up("c")), old.Add(Up("c"))]).Length);
    }

    [Fact]
    public void With_to_nodes_a_host_leaves_when_no_node_lists_it()
    {
        var nodes = MailboxRules.Shared();

        Assert.Equal(["a", "b"], PlacementRules.ChooseHosts(Start, nodes, [[Up("a")], [Up("b"), Up("a")]]).Select(host => host.Name));
        Assert.Equal(["a"], PlacementRules.ChooseHosts(Start, nodes, [[Up("a")], [Up("a")]]).Select(host => host.Name));
    }

    [Fact]
    public void Newest_rules_stay_while_their_node_is_away_until_it_is_forgotten()
    {
        var last = Start with { Rules = new RulesOffer("new", Stamp: 9, "lb2") };
        var own = new RulesOffer("old", Stamp: 5, "lb1");

        Assert.Equal("new", PlacementRules.ChooseRules(last, [own], forgotten: []).Digest);
        Assert.Equal("old", PlacementRules.ChooseRules(last, [own], forgotten: ["lb2"]).Digest);
        Assert.Equal("newer", PlacementRules.ChooseRules(last, [new("newer", Stamp: 10, "lb1")], forgotten: []).Digest);
    }

    [Fact]
    public void New_node_with_other_rules_does_not_displace_those_of_the_cluster()
    {
        var last = Start with { Rules = new RulesOffer("cluster", Stamp: 0, "lb2") };

        Assert.Equal("cluster", PlacementRules.ChooseRules(last, [new("other", Stamp: 0, "lb1"), last.Rules], forgotten: []).Digest);
    }

    [Fact]
    public void Node_that_finds_no_cluster_decides_alone_after_20_s()
    {
        var agent = new PlacementAgent("lb1", StoredMailboxes.None);
        agent.Configure(Pair, nowUnixMs: 0);

        agent.Step(new PlacementInput(TimeSpan.FromSeconds(100), Peers: null, BothUp));
        agent.Step(new PlacementInput(TimeSpan.FromSeconds(119), Peers: null, BothUp));
        Assert.Null(agent.Order);
        agent.Step(new PlacementInput(TimeSpan.FromSeconds(120), Peers: null, BothUp));
        Assert.NotNull(agent.Order);
    }

    [Fact]
    public void Problems_name_a_peer_without_the_key_and_one_that_has_not_confirmed()
    {
        var agent = new PlacementAgent("lb1", StoredMailboxes.None);
        agent.Configure(Pair, nowUnixMs: 0);

        agent.Step(new PlacementInput(TimeSpan.Zero, [new("lb2", Report: null), new("lb3", MailboxReport.Starting)], BothUp));

        var problems = PlacementTexts.FindProblems(agent, "lb1");
        Assert.Contains("missing on lb2", problems["outsiders"]);
        Assert.Contains("lb3 has not confirmed", problems["waiting"]);
    }

    [Theory]
    [InlineData(HostHealth.Up, "accepted", "the hash of the name")]
    [InlineData(HostHealth.Down, "refused", "the hash of the name; a is down")]
    public void User_of_a_host_that_is_down_is_shown_as_refused(HostHealth health, string logins, string reason)
    {
        var users = UserDirectory.Empty.With(PlacementOrder.Settled(MailboxRules.Shared("a")));

        var row = PlacementTexts.Locate(users, [new("a", health, IsDrained: false)], "alice")!;

        Assert.Equal(("a", logins, reason), (row.Server, row.Logins, row.Reason));
    }

    [Fact]
    public void Preview_of_a_change_to_the_nodes_has_their_addresses_as_hosts()
    {
        var agent = new PlacementAgent("lb1", StoredMailboxes.None);
        agent.Configure(Pair, nowUnixMs: 0);
        agent.Step(new PlacementInput(TimeSpan.Zero, Peers: [], BothUp));

        var order = agent.Predict(new(MailboxRules.Shared(), [], ""), ["10.0.0.11", "10.0.0.12"])!;

        Assert.Equal(["10.0.0.11", "10.0.0.12"], order.Placement.Hosts.Select(host => host.Name));
    }

    private static HostView Up(string host) => new(host, HostHealth.Up, IsDrained: false);
}
