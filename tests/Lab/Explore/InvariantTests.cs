using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Explore.Invariants;
using HaActors.Lab.Explore.Probes;
using static HaActors.Lab.Tests.Explore.Records;

namespace HaActors.Lab.Tests.Explore;

/// <summary>Tests each invariant on both sides of its threshold.</summary>
[Trait("Tier", "Gate")]
public sealed class InvariantTests
{
    [Fact]
    public void Every_invariant_is_registered() => Assert.Empty(typeof(Invariant).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(Invariant))).Except(Invariant.All.Select(invariant => invariant.GetType())));

    [Theory]
    [InlineData(11.0, "h1 h2", false)]
    [InlineData(11.2, "h1 h2", true)]
    [InlineData(11.0, "", false)]
    [InlineData(11.2, "", true)]
    public void Vip_must_have_exactly_one_owner_one_second_after_a_fault_ends(double until, string owners, bool isViolated)
    {
        var wrong = Owners(5, until, owners.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Expect(isViolated, new OneOwner(), H1Disturbed with { Owners = [.. Owners(0, 5, "h1"), .. wrong, .. Owners(until, 20, "h2")] });
    }

    [Theory]
    [InlineData(3.3, false)]
    [InlineData(3.5, true)]
    public void Vip_may_have_two_owners_only_briefly_during_a_planned_move(double until, bool isViolated) =>
        Expect(
            isViolated,
            new OneOwner(),
            Empty with { Owners = [.. Owners(0, 3, "h1"), .. Owners(3, until, "h1", "h2"), .. Owners(until, 9, "h2")] });

    [Theory]
    [InlineData(0, 2, false)]
    [InlineData(0, 3, true)]
    [InlineData(5, 5, false)]
    public void Vip_may_move_at_most_twice_per_test_step_while_no_node_has_a_fault(int start, int moves, bool isViolated)
    {
        var owners = Enumerable.Range(start, moves + 1).SelectMany(second => Owners(second, second + 1, second % 2 == 0 ? "h1" : "h2"));
        Expect(isViolated, new StableOwners(), H1Disturbed with { Owners = [.. owners] });
    }

    [Theory]
    [InlineData(true, "maint", "maint", false)]
    [InlineData(true, "ready", "ready", true)]
    [InlineData(true, "maint", "ready", true)]
    [InlineData(true, "maint", null, true)]
    [InlineData(true, null, null, true)]
    [InlineData(false, "maint", "maint", false)]
    [InlineData(false, "ready", "ready", false)]
    [InlineData(false, "maint", "ready", true)]
    [InlineData(false, "drain", "drain", true)]
    public void Only_an_acknowledged_command_is_required_to_take_effect(
        bool acknowledged, string? onH1, string? onH2, bool isViolated)
    {
        var ledger = new CommandLedger();
        ledger.Record(new ServerState("app", "s2"), "maint", acknowledged, "the command");
        Expect(
            isViolated, new CommandsPersist(), Empty with { Settings = ledger.Read(Empty.Nodes, (_, node) => node == "h1" ? onH1 : onH2) });
    }

    [Fact]
    public void Loss_of_an_acknowledged_command_is_a_violation_even_if_a_later_command_failed()
    {
        var ledger = new CommandLedger();
        ledger.Record(new Pin("v1"), "h1", acknowledged: true, "the first command");
        ledger.Record(new Pin("v1"), "h2", acknowledged: false, "the second command");

        var violation = Assert.Single(new CommandsPersist().Check(Empty with { Settings = ledger.Read(Empty.Nodes, (_, _) => "none") }));
        Assert.Equal("pin of v1: expected h1 or h2 [the first command], found none on h1, none on h2", violation.Evidence);
    }

    [Fact]
    public void Unacknowledged_command_must_not_take_effect_in_a_later_test_round()
    {
        var ledger = new CommandLedger();
        ledger.Record(new Drain("h1"), "yes", acknowledged: false, "the command");
        ledger.AdoptReadings(ledger.Read(Empty.Nodes, (_, _) => "no"));

        Expect(isViolated: true, new CommandsPersist(), Empty with { Settings = ledger.Read(Empty.Nodes, (_, _) => "yes") });
    }

    [Theory]
    [InlineData("h1", "Ended", 0, 6, false)]
    [InlineData("h1", "Ended", 0, 4, true)]             // lost before the fault
    [InlineData("h1", "Ended", 12, 13, true)]           // opened after the fault
    [InlineData("h2", "Ended", 0, 6, true)]
    [InlineData("h1", "Unreachable", 0, 7.9, true)]     // within the grace time
    [InlineData("h1", "Unreachable", 0, 8.1, false)]
    [InlineData("h1", "Unreachable", 12, 13, true)]
    [InlineData("h2", "Unreachable", 6, 11, true)]      // opened on the successor, and reset when h1 returns
    [InlineData("h1", "Degraded", 0, 9, true)]
    public void Connection_may_be_lost_only_with_its_node(string node, string impact, double opened, double lost, bool isViolated) =>
        Expect(isViolated, new ConnectionsSurvive(), Empty with
        {
            Disturbances = [new Disturbance("h1", At(5), At(10), Enum.Parse<Impact>(impact))],
            Losses = [new LostConnection(At(opened), At(lost), Vip, node, "ConnectionReset")],
        });

    [Theory]
    [InlineData(6.5, false)]
    [InlineData(7.5, true)]
    public void Short_faults_exceed_the_grace_time_only_if_they_overlap(double second, bool isViolated) =>
        Expect(isViolated, new ConnectionsSurvive(), Empty with
        {
            Disturbances = [new Disturbance("h1", At(5), At(7)), new Disturbance("h1", At(second), At(second + 2))],
            Losses = [new LostConnection(At(0), At(12), Vip, "h1", "ConnectionReset")],
        });

    [Theory]
    [InlineData(2.0, true)]
    [InlineData(4.6, false)]
    [InlineData(10.8, false)]
    [InlineData(11.2, true)]
    public void Request_may_fail_only_while_a_node_has_an_injected_fault(double time, bool isViolated) =>
        Expect(
            isViolated,
            new ClientsServed(),
            H1Disturbed with { Requests = [.. Requests(0, time, null), .. Requests(time, time + 0.2, "refused")] });

    [Theory]
    [InlineData("h2", 6.2, 9.0, false)]     // good only in the first second
    [InlineData("h2", 6.6, 9.0, true)]
    [InlineData("h2", 9.0, 6.2, false)]     // the client fails for only a second
    [InlineData("h1", 9.0, 9.0, false)]     // the disturbed node is not checked
    public void Status_must_not_be_healthy_once_requests_have_failed_for_a_second(
        string node, double goodUntil, double failingUntil, bool isViolated) =>
        Expect(isViolated, new StatusShowsOutage(), H1Disturbed with
        {
            Requests = [.. Requests(0, 5, null), .. Requests(5, failingUntil, "refused"), .. Requests(failingUntil, 20, null)],
            Status = [.. Status(node, 0, goodUntil, isGood: true), .. Status(node, goodUntil, 20, isGood: false)],
        });

    [Theory]
    [InlineData(15, false)]
    [InlineData(18, true)]
    [InlineData(20, true)]
    public void Status_must_become_healthy_and_stay_healthy_after_the_faults_end(double goodFrom, bool isViolated) =>
        Expect(isViolated, new Recovery(), Empty with
        {
            Status =
            [
                .. Status("h1", 0, 20, true), .. Status("h2", 0, 14, true), .. Status("h2", 14, goodFrom, false),
                .. Status("h2", goodFrom, 20, true),
            ],
        });

    [Fact]
    public void Healthy_status_from_before_the_fault_ended_does_not_count_as_recovery() =>
        Expect(isViolated: true, new Recovery(), Empty with { Status = [.. Status("h1", 0, 20, true), .. Status("h2", 0, 10, true)] });

    private static void Expect(bool isViolated, Invariant invariant, RoundRecord round) =>
        Assert.Equal(isViolated ? 1 : 0, invariant.Check(round).Count());
}
