using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Invariants;
using HaActors.Lab.Explore.Probes;
using static HaActors.Lab.Tests.Explore.Records;

namespace HaActors.Lab.Tests.Explore;

[Trait("Tier", "Gate")]
public sealed class RoundResultTests
{
    /// <summary>Two owners for two seconds longer than a planned move may take.</summary>
    private static readonly RoundRecord TwoOwners = Empty with { Owners = [.. Owners(10, 12.3, "h1", "h2")] };

    private static readonly LostConnection Loss = new(At(0), At(5), Vip, "h1", "ConnectionReset");

    [Fact]
    public void Test_round_without_invariant_violations_passes_despite_short_machine_stalls() =>
        Assert.Equal(Outcome.Passed, Evaluate(Empty, Stall(1, 1.2, ofProbes: true), Stall(3, 5)).Outcome);

    [Fact]
    public void Test_round_is_inconclusive_if_its_probes_stalled() =>
        Assert.Equal(Outcome.Inconclusive, Evaluate(Empty, Stall(1, 1.6, ofProbes: true)).Outcome);

    [Fact]
    public void Invariant_violation_fails_the_test_round_and_is_reported_with_its_name_and_evidence()
    {
        var result = Evaluate(TwoOwners);
        Assert.Equal(Outcome.Failed, result.Outcome);
        Assert.Equal(
            ["violated: one owner: 10.77.0.101 was owned by h1+h2 from 00:00:10.300 for 2.0 s, while no node was disturbed"],
            result.Details);
    }

    [Fact]
    public void Invariant_violation_that_machine_stalls_can_explain_is_reported_as_inconclusive()
    {
        var result = Evaluate(TwoOwners, Stall(9.5, 10.5), Stall(11, 12.1));
        Assert.Equal(Outcome.Inconclusive, result.Outcome);
        Assert.Contains("the machine stalled for 2100 ms: one owner", Assert.Single(result.Details));
    }

    [Fact]
    public void Violation_fails_the_round_if_the_machine_stall_is_too_short_to_explain_it() =>
        Assert.Equal(Outcome.Failed, Evaluate(TwoOwners, Stall(10, 11)).Outcome);

    [Fact]
    public void Overlapping_machine_stalls_are_counted_once() =>
        Assert.Equal(Outcome.Failed, Evaluate(TwoOwners, Stall(10, 11.5), Stall(10.2, 11.6)).Outcome);

    [Fact]
    public void Machine_stall_at_another_time_does_not_excuse_an_invariant_violation() =>
        Assert.Equal(Outcome.Failed, Evaluate(TwoOwners, Stall(1, 8, ofProbes: true), Stall(13, 19)).Outcome);

    [Theory]
    [InlineData(2.9, true)]
    [InlineData(3.1, false)]
    public void Lost_connection_is_inconclusive_if_the_machine_stalled_for_the_grace_time(double seconds, bool isFailed)
    {
        var round = Empty with { Losses = [Loss], Stalls = [Stall(5 - seconds, 5)] };
        Assert.Equal(isFailed ? Outcome.Failed : Outcome.Inconclusive, RoundResult.Evaluate(round, [new ConnectionsSurvive()]).Outcome);
    }

    [Fact]
    public void Repeated_violations_of_one_invariant_are_summarized_as_a_count()
    {
        var result = RoundResult.Evaluate(Empty with { Losses = [.. Enumerable.Repeat(Loss, 10)] }, [new ConnectionsSurvive()]);
        Assert.Equal(["and 6 more of this kind"], result.Details.Skip(4));
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(40, false)]
    public void Aborted_test_step_counts_as_failed_unless_the_machine_stalled_for_half_of_its_duration(double stalled, bool isFailed) =>
        Assert.Equal(
            isFailed ? Outcome.Failed : Outcome.Inconclusive, RoundResult.FromAbort("timeout", [Stall(0, stalled)], At(60)).Outcome);

    private static RoundResult Evaluate(RoundRecord round, params MachineStall[] stalls) =>
        RoundResult.Evaluate(round with { Stalls = stalls }, [new OneOwner()]);
}
