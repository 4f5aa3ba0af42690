using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Status;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>
/// Two servers that replicate from each other. Each step takes a second. A running server is written as its own position and the one
/// that it has applied of the other, such as <c>5/3</c>. With a backlog, it has received all of them.
/// </summary>
public sealed class ReplicationPairTests : GaleraTest
{
    private readonly Node _node;

    public ReplicationPairTests()
    {
        ServerCount = 2;
        _node = StartUnchecked("h1", new());
        Run(_node, "1/1 1/1", "2/1 1/2");
    }

    [Theory]
    [InlineData("s2", "down 1/2")]
    [InlineData("s2", "3/1 1/2", "down 1/2")]
    [InlineData("s2", "down 1/2", "2/1 2/2", "2/2 2/2")]
    [InlineData("s1", "full 1/2", "full 1/2")]
    [InlineData("s1", "2/1 down", "down down", "2/1 down")]
    [InlineData("s2", "2/1 down", "down down", "down 1/2")]
    [InlineData("", "3/1 1/2/stopped", "down 1/2/stopped")]
    [InlineData("s2", "3/1 1/2/stopped", "3/1 1/3", "down 1/3")]
    [InlineData("s2", "3/1 1/2", "3/1 1/2", "down 1/2")]
    [InlineData("", "3/1 1/2", "3/1 1/2", "3/1 1/2", "down 1/2")]
    [InlineData("s1", "3/1 1/2", "3/1 1/2", "3/1 1/2", "down 1/2", "3/1 1/2")]
    [InlineData("s2", "3/1 1/2", "3/1 1/2", "3/1 1/2", "3/1 1/3", "down 1/3")]
    [InlineData("s2", "3/1 1/2", "3/1 1/2", "3/1 1/2", "down 1/2", "down 1/3")]
    [InlineData("s2", "2/1 5/2", "2/1 5/2", "2/1 5/2", "down 5/2")]
    [InlineData("s1", "3/1 1/2/backlog", "down 1/2/backlog", "3/1 1/2/backlog")]
    [InlineData("", "full down", "down down", "down 1/2")]
    [InlineData("", "2/1 down", "3/1 down", "3/1 down", "3/1 1/2", "down 1/2", "down down", "down 1/2/stopped")]
    [InlineData("", "down 1/2", "down 2/2", "down 2/2", "down 2/2", "down down", "2/1 down")]
    [InlineData("s2", "down 1/2", "down 2/2", "down 2/2", "down 2/2", "2/1 down", "2/1 2/2/stopped")]
    [InlineData("s1", "down 1/2", "down 2/2", "2/1 2/2", "2/2 2/2", "2/2 down")]
    public void Writer_stays_until_it_fails_and_only_a_server_that_has_its_data_follows(string writer, params string[] steps)
    {
        Run(_node, steps);

        Assert.Equal(writer, _node.Writer);
    }

    [Theory]
    [InlineData(9, "s2")]
    [InlineData(12, "")]
    public void Max_loss_lengthens_the_time_whose_writes_may_be_lost(int seconds, string writer)
    {
        MaxLoss = 10 * Second;
        var node = StartUnchecked("h2", new());

        Run(node, ["2/1 1/2", .. Enumerable.Range(3, seconds).Select(position => $"{position}/1 1/2"), "down 1/2"]);

        Assert.Equal(writer, node.Writer);
    }

    [Theory]
    [InlineData("cannot fail over to s2", 3, "3/1 1/2")]
    [InlineData("more than 30 s behind", 31, "3/1 1/2/backlog")]
    public void Status_warns_and_a_drain_expects_no_successor_until_the_spare_has_caught_up(string text, int seconds, string step)
    {
        Run(_node, [.. Enumerable.Repeat(step, seconds)]);
        Assert.Contains(text, Assert.Single(Services.Problems.Current).Text);
        Assert.Equal(CheckMarks.None, _node.Report!.Servers[1].Marks);

        Run(_node, "3/1 1/3");
        Assert.Empty(Services.Problems.Current);
        Assert.Equal(CheckMarks.Spare, _node.Report!.Servers[1].Marks);
    }

    [Fact]
    public void Reload_keeps_the_positions_of_the_writer()
    {
        Run(_node, "3/1 1/2", "3/1 1/2", "3/1 1/2", "down 1/2");
        Sys.Stop(_node.Actor);
        var next = StartUnchecked("h1", _node.Services.HealthStates);

        Run(next, "down 1/3");

        Assert.Equal("s2", next.Writer);
    }

    [Fact]
    public void Drain_closes_the_sessions_and_holds_new_ones_until_the_successor_has_all_writes()
    {
        Run(_node, "3/1 1/2");
        SetState(_node, "s1", "drain");
        Assert.True(_node.HasClosed("s1"));
        Assert.Equal(("", true, false), (_node.Writer, _node.Plane.Pools["app"].IsPaused, _node.Report!.Failed));

        Run(_node, "4/1 1/3", "4/1 1/3", "4/1 1/3");
        Assert.Equal(("", true), (_node.Writer, Services.Problems.Current.Single().Severity == ProblemSeverity.Bad));
        Run(_node, "4/1 1/4");
        Assert.Equal(("s2", false), (_node.Writer, _node.Plane.Pools["app"].IsPaused));
    }

    [Fact]
    public void Drain_ends_the_writes_while_the_other_server_is_barred()
    {
        Run(_node, "3/1 1/2/stopped");
        SetState(_node, "s1", "drain");

        Assert.Equal(("", true), (_node.Writer, _node.HasClosed("s1")));
    }

    [Fact]
    public void End_of_a_maintenance_gives_up_no_writes()
    {
        SetState(_node, "s2", "maint");
        Run(_node, "3/1 down", "3/1 down", "3/1 down", "3/1 1/2");
        SetState(_node, "s2", "ready");

        Run(_node, "down 1/2");

        Assert.Equal("", _node.Writer);
    }

    [Fact]
    public void Operator_gives_up_only_the_writes_before_the_command()
    {
        Run(_node, "3/1 1/2", "3/1 1/2", "3/1 1/2");
        SetState(_node, "s2", "ready");

        Run(_node, "4/1 1/2", "4/1 1/2", "4/1 1/2", "down 1/2");

        Assert.Equal("", _node.Writer);
    }

    [Theory]
    [InlineData("s1", "2/1 1/2")]
    [InlineData("s1", "2/1 down")]
    [InlineData("", "down 1/2")]
    [InlineData("s2", "2/1 7/2")]
    [InlineData("s2", "3/1 7/2")]
    [InlineData("s2", "3/1 7/2/stopped")]
    [InlineData("s1", "9/7 7/2")]
    [InlineData("s1", "9/1 7/2", "2/1 7/2", "2/1 7/2", "2/1 7/2", "2/1 7/2")]
    [InlineData("", "9/1 7/2", "9/1 1/2", "9/1 1/2", "9/1 1/2")]
    [InlineData("s2", "5/1 7/2", "3/1 1/2", "down 1/2", "down 7/2")]
    [InlineData("s2", "5/1/stopped 7/2/stopped", "3/1 1/2", "down 1/2", "down 7/2", "5/1/stopped 7/2/stopped")]
    [InlineData("", "9/4 7/2", "down 1/2", "down 7/2")]
    public void Lone_node_resumes_its_writer_unless_that_lacks_later_writes(string writer, string afterStart, params string[] before)
    {
        Run(_node, before);
        var next = StartUnchecked("h1", ReadStoredState());

        Run(next, afterStart, afterStart);

        Assert.Equal(writer, next.Writer);
    }

    [Theory]
    [InlineData("s2", "down 1/2")]
    [InlineData("s1", "9/1 7/2", "9/1 1/2", "9/1 1/2", "9/1 1/2")]
    [InlineData("s2", "9/1 7/2", "9/1 1/2", "9/1 1/2", "9/1 1/2")]
    public void Operator_chooses_the_writer_for_a_node_without_proof(string server, string afterStart, params string[] before)
    {
        Run(_node, before);
        Sys.Stop(_node.Actor);
        var next = StartUnchecked("h1", ReadStoredState());
        Run(next, afterStart);
        Assert.Contains($"lb set-server app {server} --state ready", Assert.Single(Services.Problems.Current).Text);

        SetState(next, server, "ready");

        Assert.Equal(server, next.Writer);
    }

    [Fact]
    public void Starting_node_follows_a_serving_peer_instead_of_its_stored_writer()
    {
        var stored = ReadStoredState();
        Run(_node, "down 1/2", "down 2/2");
        var next = Launch("h2", stored);
        Run(next, "3/2 2/2");
        Assert.Equal("", next.Writer);

        Connect(_node, next);

        Assert.Equal("s2", next.Writer);
    }

    [Fact]
    public void Successor_of_a_crashed_writer_first_applies_its_relay_log()
    {
        Run(_node, "3/1 1/2/backlog", "down 1/2/backlog");
        Assert.Equal("", _node.Writer);

        Run(_node, "down 1/3");
        Assert.Equal("s2", _node.Writer);
    }

    [Fact]
    public void Only_a_later_command_returns_a_barred_server()
    {
        SetState(_node, "s2", "ready");
        Run(_node, "2/1 1/2", "3/1 1/2/stopped", "down 1/2/stopped");
        Assert.Equal("", _node.Writer);
        Assert.Contains("lb set-server app s2 --state ready", Assert.Single(Services.Problems.Current).Text);

        SetState(_node, "s2", "ready");
        Assert.Equal("s2", _node.Writer);
    }

    [Theory]
    [InlineData("upgrade")]
    [InlineData("restart")]
    [InlineData("peer")]
    public void Bar_outlasts_the_process_and_reaches_a_new_node(string change)
    {
        Run(_node, "down 1/2", "down 2/2", "down down");
        var states = change == "restart" ? ReadStoredState() : new HealthStateStore();
        if (change == "upgrade")
            states.Import(_node.Services.HealthStates.Export());
        var next = StartUnchecked("h2", states);
        Run(next, "down down");
        if (change == "peer")
            Connect(_node, next);

        Run(next, "2/1 down");
        Assert.Equal("", next.Writer);
        Run(next, "2/1 2/2");
        Assert.Equal("s2", next.Writer);
    }

    [Theory]
    [InlineData("s2", "2/1 replica", "down replica", "down 1/1")]
    [InlineData("s2", "replica 1/2")]
    [InlineData("", "3/1 1/2/stopped", "replica 1/2/stopped")]
    public void Read_only_server_ends_the_pair(string writer, params string[] steps)
    {
        Run(_node, steps);

        Assert.Equal(writer, _node.Writer);
    }

    private HealthStateStore ReadStoredState()
    {
        var states = new HealthStateStore();
        foreach (var entry in _node.Services.HealthStates.StalePrimaries)
            states.Restore(entry);
        return states;
    }

    private void Run(Node node, params string[] steps)
    {
        foreach (var step in steps)
        {
            foreach (var (index, found) in step.Split(' ').Index())
            {
                var (state, last) = Describe(index + 1, found.Split('/'));
                Report(node, index, state, last);
            }

            Advance(Second + Tick);
        }
    }

    private (HealthState State, ProbeResult Last) Describe(int id, string[] found) => found switch
    {
        ["down"] => (HealthState.Down, new(ProbeCode.L4CON, "", default) { IsPortClosed = true }),
        ["full"] => (HealthState.Down, new(ProbeCode.L7STS, "", default) { Refusal = new(RefusalKind.Full, "", HidesRole: true) }),
        ["replica"] => (HealthState.Standby, new(ProbeCode.L7ROLE, "", default)),
        _ => (HealthState.Up, new(ProbeCode.L7OK, "", default)
        {
            Primary = new PrimaryClaim(0, default),
            Pair = new PairState($"{id}")
            {
                IsApplying = !found.Contains("stopped"),
                HasReplicated = true,
                HasBacklog = found.Contains("backlog"),
                Written = $"0-{id}={found[0]}",
                Applied = $"0-{3 - id}={found[1]}",
                Received = found.Contains("backlog") ? $"0-{3 - id}=99" : "",
                SeenAt = Clock.GetTimestamp(),
            },
        }),
    };
}
