using HaActors.Actors.Health;
using HaActors.Actors.Health.Databases;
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
    [InlineData("", "down primary", "primary primary", "primary down")]
    [InlineData("b", "down primary", "primary primary", "primary down", "primary primary")]
    [InlineData("a", "down primary", "primary primary", "replica primary", "primary down")]
    [InlineData("a", "down primary", "primary replica")]
    [InlineData("a", "down primary", "primary maint", "primary primary")]
    [InlineData("b", "primary replica", "primary primary", "failing primary", "primary primary")]
    [InlineData("", "unchecked primary")]
    [InlineData("a", "unchecked primary", "primary primary")]
    [InlineData("b", "primary senior")]
    [InlineData("b", "down primary", "unchecked primary")]
    [InlineData("ab", "galera galera")]
    public void One_primary_is_usable_and_stays_until_it_is_out_of_service(string usable, params string[] steps) =>
        Assert.Equal(usable, steps.Select(Step).ToList()[^1]);

    [Theory]
    [InlineData("b", "senior replica", "senior primary", "senior primary")]
    [InlineData("b", "primary replica", "primary interrupted", "primary primary")]
    [InlineData("a", "primary replica", "primary restarted", "primary restarted")]
    [InlineData("a", "primary replica", "primary down", "primary primary")]
    [InlineData("a", "primary replica", "primary maint", "primary primary")]
    [InlineData("a", "primary replica", "primary restarted", "failing restarted", "primary restarted")]
    [InlineData("", "primary replica", "down restarted")]
    [InlineData("b", "primary replica", "down restarted", "maint restarted")]
    [InlineData("b", "primary replica", "replica restarted")]
    [InlineData("", "primary replica", "primary primary", "primary down")]
    [InlineData("", "primary replica", "down primary", "down down", "primary down")]
    [InlineData("", "primary replica", "full full", "full rising", "full primary", "full down", "primary down")]
    [InlineData("b", "primary replica", "primary full", "primary rising", "primary primary")]
    [InlineData("a", "primary replica", "primary full", "primary rising", "primary restarted")]
    [InlineData("a", "primary replica", "primary full", "primary down", "primary rising", "primary primary")]
    [InlineData("", "primary senior", "primary down")]
    [InlineData("b", "primary replica", "primary primary", "primary down", "primary primary")]
    [InlineData("a", "primary replica", "primary primary", "primary maint", "primary primary")]
    [InlineData("a", "primary replica", "primary primary", "replica primary", "primary primary")]
    [InlineData("", "primary replica", "primary primary", "primary replica")]
    [InlineData("a", "primary replica", "replica replica", "replica primary", "primary primary", "primary replica")]
    [InlineData("a", "senior replica", "senior primary", "primary primary", "senior replica")]
    [InlineData("a", "primary replica", "down primary", "streaming following")]
    [InlineData("", "primary replica", "down primary", "streaming replica")]
    [InlineData("", "primary replica", "down primary", "primary following")]
    [InlineData("", "primary replica down", "down primary down", "streaming following down")]
    public void Observed_promotion_is_followed_and_the_replaced_primary_stays_unused(string usable, params string[] steps) =>
        Assert.Equal(usable, steps.Select(Step).ToList()[^1]);

    [Theory]
    [InlineData("")]
    [InlineData("", "streaming primary down")]
    [InlineData("a", "streaming replica following")]
    [InlineData("a", "streaming maint following")]
    [InlineData("a", "streaming down following", "streaming primary following")]
    [InlineData("b", "replica primary following")]
    [InlineData("b", "maint primary following")]
    [InlineData("b", "failing primary following")]
    [InlineData("b", "primary streaming following")]
    public void Promotion_beside_a_primary_that_feeds_a_replica_stops_the_writes(string usable, params string[] steps)
    {
        Step("streaming following following");

        Assert.Equal(usable, steps.Prepend("streaming primary following").Select(Step).ToList()[^1]);
    }

    [Theory]
    [InlineData("streaming following following", "down following following", "streaming following following")]
    [InlineData("streaming following following", "failing following following", "failing primary following")]
    public void Promotion_after_a_failure_needs_no_operator(params string[] steps) =>
        Assert.Equal("b", steps.Append("streaming primary following").Select(Step).ToList()[^1]);

    [Theory]
    [InlineData("streaming primary following", "streaming primary following")]
    [InlineData("streaming restarted following", "down primary following")]
    public void Restarted_node_knows_a_contested_or_rejected_primary(string step, string afterRestart)
    {
        Step("streaming following following");
        Step(step);
        var stale = Assert.Single(_choice.ListStale("db"));

        foreach (var start in new[] { PrimaryChoice.None.With(stale), PrimaryChoice.None with { PeerFailovers = [stale] } })
        {
            _choice = start;
            Assert.Equal("", Step(afterRestart));
        }
    }

    [Theory]
    [InlineData("a", "confirmed replica", "confirmed denied")]
    [InlineData("b", "confirmed replica", "confirmed denied", "confirmed confirmed", "confirmed confirmed")]
    [InlineData("b", "confirmed replica", "failing confirmed")]
    [InlineData("a", "confirmed replica", "confirmed denied", "primary primary")]
    [InlineData("b", "confirmed replica", "denied confirmed", "primary primary")]
    [InlineData("a", "confirmed replica", "denied confirmed", "confirmed down")]
    [InlineData("", "confirmed replica", "primary primary", "primary primary")]
    [InlineData("a", "confirmed replica", "primary primary", "primary maint")]
    [InlineData("a", "confirmed replica", "primary down")]
    [InlineData("", "confirmed replica", "doubted down")]
    [InlineData("b", "replica unavailable")]
    [InlineData("", "down unavailable")]
    [InlineData("a", "unavailable down")]
    public void Failover_manager_overrules_peers_and_its_last_decision_outlasts_it(string usable, params string[] steps)
    {
        _choice = _choice with { PeerVotes = [new("a", 0, IsSuccessor: false), new("a", 0, IsSuccessor: false)] };

        Assert.Equal(usable, steps.Select(Step).ToList()[^1]);
        Assert.Empty(_choice.ListStale("db"));
    }

    [Theory]
    [InlineData("", "unavailable down")]
    [InlineData("b", "unavailable doubted")]
    [InlineData("a", "confirmed denied")]
    public void Node_without_its_manager_follows_a_peer_that_has_a_confirmation(string usable, string step)
    {
        Step("confirmed replica");
        _choice = _choice with { PeerVotes = [new("b", 0, IsSuccessor: false) { IsConfirmed = true }] };

        Assert.Equal(usable, Step(step));
    }

    [Theory]
    [InlineData("", "primary down")]
    [InlineData("", "primary unchecked")]
    [InlineData("b", "senior primary")]
    [InlineData("", "primary primary", "primary down")]
    [InlineData("", "primary primary", "primary replica")]
    [InlineData("a", "primary unchecked", "primary replica")]
    [InlineData("a", "primary down", "primary maint")]
    [InlineData("a", "confirmed down")]
    [InlineData("a", "replica primary", "primary down", "primary down", "primary primary")]
    public void Restarted_node_knows_a_stale_primary_from_its_file_or_from_a_peer(string usable, params string[] steps)
    {
        Step("primary replica");
        Step("down primary");
        var stale = Assert.Single(_choice.ListStale("db"));

        foreach (var start in new[] { PrimaryChoice.None.With(stale), PrimaryChoice.None with { PeerFailovers = [stale] } })
        {
            _choice = start;
            Step("unchecked unchecked");
            Assert.Equal(usable, steps.Select(Step).ToList()[^1]);
        }
    }

    [Theory]
    [InlineData("a", "primary replica")]
    [InlineData("a", "confirmed down")]
    [InlineData("", "primary down")]
    [InlineData("", "primary primary")]
    public void First_choice_waits_for_the_peers_only_if_another_server_may_have_taken_over(string usable, string step)
    {
        _choice = _choice with { AwaitsPeers = true };
        Assert.Equal(usable, Step(step));
        _choice = _choice with { AwaitsPeers = false };
        Assert.Equal("a", Step(step));
    }

    [Fact]
    public void Failover_is_still_passed_on_after_an_outage_of_the_successor()
    {
        Step("primary replica");
        Step("down primary");
        var stale = Assert.Single(_choice.ListStale("db"));
        Step("primary down");
        Step("primary primary");

        Assert.Equal([stale], _choice.ListStale("db"));
    }

    [Theory]
    [InlineData("", 0, "primary down")]
    [InlineData("a", 1, "primary down")]
    [InlineData("a", 0, "primary replica")]
    [InlineData("a", 0, "replica primary", "primary replica", "primary down")]
    public void Failover_from_a_peer_ends_a_choice_unless_it_is_outdated_or_outnumbered(string usable, int votes, params string[] steps)
    {
        Assert.Equal("a", steps.Select(Step).ToList()[^1]);
        _choice = _choice with
        {
            PeerFailovers = [new("db", "a", "b", 1, IsObserved: true)],
            PeerVotes = [.. Enumerable.Repeat(new PrimaryVote("a", 0, IsSuccessor: false), votes)],
        };

        Assert.Equal(usable, Step(steps[^1]));
    }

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
        Assert.Equal("", Step("primary down"));
    }

    [Fact]
    public void Restarted_node_follows_the_older_choice_of_its_peer()
    {
        Assert.Equal("a", Step("primary primary"));
        _choice = _choice with { PeerVotes = [new("b", 0, IsSuccessor: false)] };
        Assert.Equal("b", Step("primary primary"));
        Assert.Equal("a", Assert.Single(_choice.Rivals));
    }

    [Theory]
    [InlineData(false, "senior primary")]
    [InlineData(true, "replica primary", "primary primary")]
    public void Peer_that_knows_more_brings_a_stale_server_back(bool sawLaterFailover, params string[] steps)
    {
        Assert.Equal("a", steps.Select(Step).ToList()[^1]);
        _choice = _choice with { PeerVotes = [new("b", sawLaterFailover ? _now.ToUnixTimeMilliseconds() + 1 : 0, sawLaterFailover)] };
        Assert.Equal("b", Step(steps[^1]));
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
        Assert.Equal("b", Step("primary primary"));
        _now = _now.AddSeconds(10);
        Assert.Equal("a", Step("primary primary"));
    }

    private static PrimaryCandidate Candidate(string found, int index)
    {
        var server = new ServerSettings($"{(char)('a' + index)}", "127.0.0.1", 1, 100, false);
        var (state, code) = found switch
        {
            "down" => (HealthState.Down, ProbeCode.L4CON),
            "full" => (HealthState.Down, ProbeCode.L7STS),
            "rising" => (HealthState.GoingUp, ProbeCode.L7OK),
            "failing" => (HealthState.GoingDown, ProbeCode.L7TOUT),
            "slow" => (HealthState.Starting, ProbeCode.L7TOUT),
            "interrupted" => (HealthState.Standby, ProbeCode.L7RSP),
            "replica" or "following" or "denied" => (HealthState.Standby, ProbeCode.L7ROLE),
            _ => (HealthState.Up, ProbeCode.L7OK),
        };
        var claim = new PrimaryClaim(found == "senior" ? 2 : 1, DateTimeOffset.UnixEpoch.AddHours(index));
        var last = new ProbeResult(code, "", default)
        {
            Primary = code == ProbeCode.L7OK && found != "galera" ? claim with { HasRestarted = found == "restarted" } : null,
            Refusal = found == "full" ? new LoginRefusal(RefusalKind.Full, "too many clients", HidesRole: true) : null,
            ReplicationSource = found is "streaming" or "following" ? "" : null,
            Manager = Enum.TryParse<ManagerOpinion>(found, ignoreCase: true, out var opinion) ? opinion : ManagerOpinion.None,
        };
        var result = new HealthMessages.ServerChecked("db", server.Name, state, last, claim.StartedAt);
        return new PrimaryCandidate(server, found == "unchecked" ? null : result, IsExcluded: found == "maint");
    }

    private string Step(string findings)
    {
        var servers = findings.Split(' ').Select(Candidate).ToList();
        var isManaged = _choice.IsManaged || servers.Exists(each => each.Manager != ManagerOpinion.None);
        servers = servers.ConvertAll(each => each with { IsManaged = isManaged });
        _now = _now.AddSeconds(1);
        _choice = _choice.Next(servers, _now);
        var usable = servers.Where(each => each.Check is not null && _choice.Apply(each.Check).State.IsUsable());
        return string.Concat(usable.Select(each => each.Server.Name));
    }
}
