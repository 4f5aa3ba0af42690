using HaActors.Actors.Messages;
using HaActors.Lab.Explore;
using HaActors.Net.Status;
using HaActors.Sim.Invariants;
using HaActors.Sim.Model;
using HaActors.Sim.Time;

namespace HaActors.Sim.Tests;

/// <summary>Where the VIPs go when a node returns, with the default <c>down-after</c>.</summary>
public sealed class ReturnTests
{
    private Site _site = null!;
    private FaultInjector _faults = null!;
    private ReturnDecidedOnce _rules = null!;

    private Machine Owner => _site.Machines.Single(machine => machine.Owns(_site.Vips[0]));

    [Theory]
    [InlineData("pull the cable of X", 3, "", true)]
    [InlineData("partition X off", 2, "", true)]
    [InlineData("pull the cable of X", 10, "", false)]
    [InlineData("pull the cable of X", 4, "ha.vips.v1.fast-takeover = off", false)]
    [InlineData("pull the cable of X", 3.4, "ha.vips.v1.drain-timeout = 0s", false)]
    [InlineData("pull the cable of X", 3, "ha.vips.v1.preempt = false", false)]
    [InlineData("kill X", 1, "", false)]
    [InlineData("kill X", 1, "ha.placement.return-home = on", true)]
    public void Vip_goes_back_only_to_its_connections_or_its_home(string fault, double seconds, string settings, bool goesBack)
    {
        foreach (var node in new[] { "h1", "h2" })
        {
            Start(nodes: 2, vips: 1, $"ha.vips.v1.home = {node}\n{settings}");
            var former = Owner;

            RunOutage(fault.Replace("X", former.Name), seconds, pause: 12);

            Assert.Equal(goesBack, Owner == former);
        }
    }

    [Fact]
    public void Vip_stays_with_a_successor_that_has_more_connections_and_status_names_the_others()
    {
        Start(nodes: 2, vips: 1, "ha.vips.v1.home = h1");
        _site.Clients.Connections.ForEach(open => open.Count = 5);

        RunOutage("pull the cable of h1", 3, pause: 10);

        Assert.Equal("h2", Owner.Name);
        var kept = Assert.Single(ListProblems("h2"));
        Assert.Matches("h1 still serves [56] connections to v1", kept.Text);
        Assert.True(kept.IsExpected);
    }

    [Theory]
    [InlineData(2, "h1", 12)]
    [InlineData(2, "h2", 12)]
    [InlineData(2, "h1", 75)]
    [InlineData(2, "h2", 75)]
    [InlineData(3, "h2", 75)]
    public void Vip_returns_to_its_connections_after_a_switch_outage(int nodes, string owner, double seconds)
    {
        Start(nodes, vips: 1, $"ha.vips.v1.home = {owner}");
        _site.Clients.Connections.ForEach(open => open.Count = 10_000);

        foreach (var machine in _site.Machines)
            Begin($"pull the cable of {machine.Name}", machine.Name == owner ? seconds + 2 : seconds);
        Run(seconds + 30);

        Assert.Equal(owner, Owner.Name);
    }

    [Theory]
    [InlineData(2, "h1", "pull the cable of X", 5)]
    [InlineData(2, "h2", "partition X off", 5)]
    [InlineData(2, "h1", "freeze X", 5)]
    [InlineData(2, "h1", "kill X", 1)]
    [InlineData(3, "h2", "pull the cable of X", 1)]
    [InlineData(4, "h1", "pull the cable of X", 5)]
    [InlineData(4, "h4", "pull the cable of X", 5)]
    public void Flapping_node_gets_no_vip_back_until_it_is_stable_and_status_blames_no_other(
        int nodes, string node, string fault, double seconds)
    {
        Start(nodes, vips: nodes);

        for (var outage = 1; outage <= 5; outage++)
        {
            RunOutage(fault.Replace("X", node), seconds, pause: 9);
            Assert.Equal(outage < 3 ? 1 : 0, _site.Vips.Count(_site[node].Owns));
        }

        Assert.All(_site.Machines, machine => Assert.Equal([node], ListFlapping(machine.Name)));
        Run(100);
        Assert.Empty(ListFlapping(node));
        Assert.Single(_site.Vips, _site[node].Owns);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Outages_of_all_nodes_in_turn_leave_the_spread_even(int seed)
    {
        const string Further = """
            ha.vips.v6 { id = 56, addresses = ["10.77.0.106/24"] }
            ha.vips.v7 { id = 57, addresses = ["10.77.0.107/24"] }
            """;
        Start(nodes: 4, vips: 7, Further, seed);
        var peak = 0;
        _site.Simulation.Every(Clients.Interval, () => peak = Math.Max(peak, _site.Machines.Max(each => _site.Vips.Count(each.Owns))));

        foreach (var machine in _site.Machines)
        {
            RunOutage($"pull the cable of {machine.Name}", 3.5, pause: 7);
            Assert.Equal([1, 2, 2, 2], _site.Machines.Select(each => _site.Vips.Count(each.Owns)).Order());
        }

        Assert.Equal(3, peak);
        Assert.Empty(ListFlapping("h1"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void Previews_move_no_vip_to_a_lost_node(double seconds)
    {
        Start(nodes: 2, vips: 1, "ha.vips.v1.home = h1");

        Begin("pause the machine of h1", 60);
        Run(seconds);

        Assert.Empty(Ask<AdminMessages.WhatIfTable>("h2", new AdminMessages.WhatIf("", "")).Rows);
        Assert.Equal("", Assert.Single(Ask<AdminMessages.WhatIfTable>("h2", new AdminMessages.WhatIf("lose", "h2")).Rows).To);
    }

    private void Start(int nodes, int vips, string settings = "", int seed = 0)
    {
        _site = new Site(new Simulation(seed), nodes, hasSpread: false, $"ha.cluster.down-after = 30s\n{settings}", vips);
        Array.ForEach(_site.Machines, machine => machine.Start());
        _site.Clients.Start();
        Run(20);
        _faults = new FaultInjector(_site);
        _rules = new ReturnDecidedOnce(_site, _faults);
        _site.Simulation.Every(Clients.Interval, _rules.Observe);
    }

    private void Begin(string fault, double seconds)
    {
        var schedule = ScheduleFile.Parse("test", $"format 1, {_site.Machines.Length} nodes, timing 0\nround\nat 0 s {fault} for 1 s");
        _faults.Begin(schedule.Rounds[0].Steps[0] with { Duration = seconds });
    }

    private void RunOutage(string fault, double seconds, double pause)
    {
        Begin(fault, seconds);
        Run(seconds + pause);
        _rules.OnRecovered();
        Assert.Null(_rules.Violation);
    }

    private void Run(double seconds) => _site.Simulation.RunFor(TimeSpan.FromSeconds(seconds));

    private IEnumerable<string> ListFlapping(string node) =>
        ListProblems(node).Where(problem => problem.Kind == ProblemKind.Flapping).SelectMany(problem => problem.Nodes);

    private List<StatusMessages.ProblemRow> ListProblems(string node) =>
        [.. Ask<StatusMessages.ProblemTable>(node, StatusMessages.GetProblems.Instance).Rows];

    private T Ask<T>(string node, object query)
        where T : class
    {
        T? reply = null;
        _site[node].Process!.Actors.Ask<T>(query, received => reply = received);
        Run(0.1);
        return reply!;
    }
}
