using HaActors.Actors.Alerts;
using HaActors.Host.Admin.Alerts;
using HaActors.Host.State;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Alerts;

/// <summary>Two nodes in virtual time, with the default delay of 30 s.</summary>
public sealed class IncidentTrackerTests
{
    private static readonly AlertCause Server = new("server a", false, "a is down", "") { Timing = CauseTiming.Strict };
    private static readonly AlertCause Node = new("node h3", false, "h3 is down", "");

    private readonly ManualClock _clock = new();
    private readonly SortedDictionary<string, (IncidentTracker Tracker, AlertTable Table)> _nodes = [];
    private readonly List<Alert> _sent = [];
    private string? _blindNode;

    public IncidentTrackerTests()
    {
        StartNode("h1");
        StartNode("h2");
    }

    private IEnumerable<string> Sent => _sent.Select(alert => $"{alert.Node} {alert.Title}");

    [Theory]
    [InlineData(null, "h1")]
    [InlineData("h1", "h2")]
    public void Incident_is_one_alert_and_one_recovery_from_the_first_node_that_sees_it(string? blind, string sender)
    {
        _blindNode = blind;
        Run(3600, Server);
        Run(3600);

        Assert.Equal([$"{sender} WARNING: a is down", $"{sender} RESOLVED: a is down"], Sent);
    }

    [Fact]
    public void Survivor_ends_the_incident_of_a_lost_sender()
    {
        Run(60, Server);
        _nodes.Remove("h1");
        Run(60, Server);
        Run(60);

        Assert.Equal(["h1 WARNING: a is down", "h2 RESOLVED: a is down"], Sent);
    }

    [Fact]
    public void Node_whose_network_returns_has_time_to_rejoin()
    {
        _nodes.Remove("h2");
        _nodes["h1"].Tracker.Update(new([Node], ["h1"]) { IsCutOff = true }, TimeSpan.FromSeconds(30));

        Run(120, Node);
        Assert.Empty(Sent);
        Run(60, Node);
        Assert.Single(Sent);
    }

    [Fact]
    public void Restart_repeats_nothing()
    {
        Run(60, Server);
        var stored = new AlertFormat().Encode([.. _nodes["h1"].Table.Read().Values]);
        _nodes.Clear();
        StartNode("h1").Merge(new AlertFormat().Decode(stored));
        Run(9);
        Run(600, Server);

        Assert.Single(Sent);
    }

    [Fact]
    public void Failover_and_its_lost_node_are_one_message()
    {
        _nodes["h2"].Table.AddFailover("h2", "h2 took over", "");
        Run(6);
        Run(600, Node);
        Run(60);

        Assert.Equal(["h1 WARNING: h3 is down (and 1 more)", "h1 RESOLVED: h3 is down"], Sent);
    }

    [Theory]
    [InlineData(1, 1, "took over")]
    [InlineData(10, 4, "(10 takeovers in short succession)")]
    public void Failovers_that_leave_no_problem_are_reported_and_summarized(int failovers, int messages, string last)
    {
        for (var i = 0; i < failovers; i++)
        {
            _nodes["h2"].Table.AddFailover("h2", "h2 took over", "");
            Run(60);
        }

        Run(600);

        Assert.Equal(messages, _sent.Count);
        Assert.EndsWith(last, Sent.Last());
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(60, 6)]
    public void Flapping_is_summarized(int seconds, int messages)
    {
        for (var i = 0; i < 100; i++)
        {
            Run(seconds, Server);
            Run(seconds);
        }

        Run(700);

        Assert.Equal(messages, _sent.Count);
        Assert.Contains("WARNING: flapping", _sent[^2].Title);
        Assert.Equal(AlertEvent.Recovery, _sent[^1].Event);
    }

    [Fact]
    public void Short_restarts_are_a_warning_that_does_not_hide_the_next_outage()
    {
        for (var i = 0; i < 3; i++)
        {
            Run(6, Server with { IsBad = true });
            Run(12);
        }

        Run(60, Server with { IsBad = true });

        Assert.Equal(["h2 WARNING: flapping, 3 times so far: a is down", "h1 CRITICAL: a is down"], Sent);
    }

    [Fact]
    public void Passing_states_of_planned_work_send_nothing()
    {
        for (var i = 0; i < 10; i++)
        {
            Run(60, Node with { Timing = CauseTiming.Slow });
            Run(21, Node);
            Run(120, new AlertCause("config-differs", false, "", "") { Timing = CauseTiming.Slow });
        }

        Assert.Empty(Sent);
    }

    [Fact]
    public void Open_warning_hides_neither_another_cause_nor_its_own_escalation()
    {
        Run(60, Node);
        Run(60, Node, Server);
        Run(60, Node, Server with { IsBad = true });

        Assert.Equal(["h1 WARNING: h3 is down", "h1 WARNING: a is down", "h1 CRITICAL: a is down"], Sent);
        Assert.Contains("Still open: h3 is down", _sent[^1].Message);
    }

    private AlertTable StartNode(string name)
    {
        var table = new AlertTable(_clock);
        table.Changed += entries => _nodes.Values.ToList().ForEach(peer => peer.Table.Merge(entries));
        _nodes[name] = (new IncidentTracker(name, table, _clock), table);
        return table;
    }

    private void Run(int seconds, params AlertCause[] causes)
    {
        for (; seconds > 0; seconds -= 3)
        {
            _clock.Advance(TimeSpan.FromSeconds(3));
            foreach (var (name, (tracker, table)) in _nodes.Reverse())
            {
                if (tracker.Update(new(name == _blindNode ? [] : causes, [.. _nodes.Keys]), TimeSpan.FromSeconds(30)) is not { } alert)
                    continue;
                table.Write(alert.Entries);
                _sent.Add(alert);
            }
        }
    }
}
