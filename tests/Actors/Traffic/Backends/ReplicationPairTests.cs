using HaActors.Actors.Health;
using HaActors.Net.Health;
using HaActors.Net.Status;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>
/// Two servers that replicate from each other. Each step takes a second. A running server is written as its own position and the one
/// that it has applied of the other, such as <c>5/3</c>.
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
    [InlineData("", "2/1 down", "3/1 down", "3/1 1/2", "down 1/2", "down down", "down 1/2/stopped")]
    [InlineData("", "down 1/2", "down 2/2", "down down", "2/1 down")]
    [InlineData("s2", "down 1/2", "down 2/2", "2/1 down", "2/1 2/2/stopped")]
    [InlineData("s1", "down 1/2", "down 2/2", "2/1 2/2", "2/2 2/2", "2/2 down")]
    public void Writer_stays_until_it_fails_and_only_a_server_that_has_its_data_follows(string writer, params string[] steps)
    {
        Run(_node, steps);

        Assert.Equal(writer, _node.Writer);
    }

    [Fact]
    public void Server_that_falls_far_behind_is_barred()
    {
        Run(_node, [.. Enumerable.Range(3, 33).Select(position => $"{position}/1 1/2"), "down 1/2"]);

        Assert.Equal("", _node.Writer);
    }

    [Fact]
    public void Drain_closes_the_sessions_and_holds_new_ones_until_the_successor_has_all_writes()
    {
        Run(_node, "3/1 1/2");
        SetState(_node, "s1", "drain");
        Assert.True(_node.HasClosed("s1"));
        Assert.True(_node.Plane.Pools["app"].IsPaused);

        Run(_node, "3/1 1/2");
        Assert.Equal(("", true), (_node.Writer, Services.Problems.Current.Single().Severity == ProblemSeverity.Bad));
        Run(_node, "3/1 1/3");
        Assert.Equal(("s2", false), (_node.Writer, _node.Plane.Pools["app"].IsPaused));
    }

    [Fact]
    public void Drained_writer_keeps_its_sessions_while_the_other_server_is_barred()
    {
        Run(_node, "3/1 1/2/stopped");
        SetState(_node, "s1", "drain");

        Assert.Equal(("", false), (_node.Writer, _node.HasClosed("s1")));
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
        var states = new HealthStateStore();
        if (change == "upgrade")
            states.Import(_node.Services.HealthStates.Export());
        if (change == "restart")
            states.Restore(Assert.Single(_node.Services.HealthStates.StalePrimaries));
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

    private static (HealthState State, ProbeResult Last) Describe(int id, string[] found) => found switch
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
            },
        }),
    };
}
