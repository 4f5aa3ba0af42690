using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Health;

/// <summary>Each step lists what the checks of the servers a and b found. Server a has been running longer.</summary>
public sealed class PrimaryChoiceTests
{
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch.AddDays(1);
    private PrimaryChoice _choice = PrimaryChoice.None;

    [Theory]
    [InlineData("b", "primary replica", "down primary", "primary primary")]
    [InlineData("b", "down primary", "primary failing")]
    [InlineData("a", "down primary", "primary primary", "primary down", "primary primary")]
    [InlineData("a", "down primary", "primary replica")]
    [InlineData("a", "down primary", "primary maint", "primary primary")]
    [InlineData("a", "primary replica", "primary senior", "primary senior")]
    [InlineData("b", "primary replica", "primary primary", "failing primary", "primary primary")]
    [InlineData("", "unchecked primary")]
    [InlineData("a", "unchecked primary", "primary primary")]
    [InlineData("b", "primary senior")]
    [InlineData("b", "down primary", "unchecked primary")]
    [InlineData("ab", "galera galera")]
    public void One_primary_is_usable_and_stays_until_it_is_out_of_service(string usable, params string[] steps) =>
        Assert.Equal(usable, steps.Select(Step).ToList()[^1]);

    [Fact]
    public void Choice_after_a_failover_survives_an_upgrade()
    {
        Step("primary replica");
        Step("down primary");
        var (before, after) = (new HealthStateStore(), new HealthStateStore());
        before.Primaries["db"] = _choice;

        after.Import(before.Export());
        _choice = after.Primaries["db"];

        Assert.Equal("b", Step("primary primary"));
    }

    [Theory]
    [InlineData("b", "b", "unchecked unchecked", "primary unchecked", "primary primary")]
    [InlineData("b", "b", "primary slow", "primary primary")]
    [InlineData("b", "a", "primary slow", "primary down")]
    [InlineData("a", "b", "primary senior")]
    [InlineData("b", "a", "primary replica", "primary primary")]
    public void Server_that_the_previous_program_used_last_decides_only_a_tie(string preferred, string usable, params string[] steps)
    {
        _choice = _choice with { Preferred = preferred };

        Assert.Equal(usable, steps.Select(Step).ToList()[^1]);
    }

    [Fact]
    public void Restarted_node_follows_the_older_choice_of_its_peer()
    {
        Assert.Equal("a", Step("primary primary"));
        _choice = _choice with { PeerVotes = [new("b", 0, IsSuccessor: false)] };
        Assert.Equal("b", Step("primary primary"));
        Assert.Equal("a", Assert.Single(_choice.Rivals));
    }

    [Fact]
    public void Node_that_alone_cannot_reach_the_primary_does_not_use_the_second_one()
    {
        _choice = _choice with { PeerVotes = [new("b", 0, IsSuccessor: false)] };
        Assert.Equal("", Step("primary down"));
        Assert.Equal("a", Step("primary replica"));
    }

    [Fact]
    public void After_a_partition_the_side_that_saw_a_failover_wins_unless_it_is_outnumbered()
    {
        Step("primary replica");
        Step("down primary");
        var stale = new PrimaryVote("a", 0, IsSuccessor: false);
        _choice = _choice with { PeerVotes = [stale] };
        Assert.Equal("b", Step("primary primary"));
        _choice = _choice with { PeerVotes = [stale, stale] };
        Assert.Equal("a", Step("primary primary"));
    }

    private static PrimaryCandidate Candidate(string found, int index)
    {
        var server = new ServerSettings(index == 0 ? "a" : "b", "127.0.0.1", 1, 100, false);
        var (state, code) = found switch
        {
            "down" => (HealthState.Down, ProbeCode.L4CON),
            "failing" => (HealthState.GoingDown, ProbeCode.L7TOUT),
            "slow" => (HealthState.Starting, ProbeCode.L7TOUT),
            "replica" => (HealthState.Standby, ProbeCode.L7ROLE),
            _ => (HealthState.Up, ProbeCode.L7OK),
        };
        var claim = new PrimaryClaim(found == "senior" ? 2 : 1, DateTimeOffset.UnixEpoch.AddHours(index));
        var last = new ProbeResult(code, "", default) { Primary = found is "primary" or "senior" or "maint" ? claim : null };
        var result = new HealthMessages.ServerChecked("db", server.Name, state, last, default);
        return new PrimaryCandidate(server, found == "unchecked" ? null : result, IsExcluded: found == "maint");
    }

    private string Step(string findings)
    {
        var servers = findings.Split(' ').Select(Candidate).ToList();
        _now = _now.AddSeconds(1);
        _choice = _choice.Next(servers, _now);
        var usable = servers.Where(each => each.Check is not null && _choice.Apply(each.Check).State.IsUsable());
        return string.Concat(usable.Select(each => each.Server.Name));
    }
}
