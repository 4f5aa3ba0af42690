using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using static HaActors.Net.Health.HealthState;

namespace HaActors.Net.Tests.Health;

public sealed class HealthCounterTests
{
    private static readonly CheckSettings Check = new(
        new TcpProbeSettings(),
        Inter: TimeSpan.FromSeconds(2),
        FastInter: TimeSpan.FromSeconds(1),
        DownInter: TimeSpan.FromSeconds(5),
        Timeout: TimeSpan.FromSeconds(1),
        Rise: 2,
        Fall: 3);

    [Theory]
    [InlineData(Starting, 0, true, Up, 0)]
    [InlineData(Starting, 0, false, Down, 0)]
    [InlineData(Up, 0, true, Up, 0)]
    [InlineData(Up, 0, false, GoingDown, 1)]
    [InlineData(GoingDown, 1, true, Up, 0)]
    [InlineData(GoingDown, 1, false, GoingDown, 2)]
    [InlineData(GoingDown, 2, true, Up, 0)]
    [InlineData(GoingDown, 2, false, Down, 0)]
    [InlineData(Down, 0, true, GoingUp, 1)]
    [InlineData(Down, 0, false, Down, 0)]
    [InlineData(GoingUp, 1, true, Up, 0)]
    [InlineData(GoingUp, 1, false, Down, 0)]
    [InlineData(Draining, 0, true, Up, 0)]
    [InlineData(Draining, 0, false, Draining, 1)]
    [InlineData(Draining, 2, false, Down, 0)]
    public void Check_result_leads_to_the_expected_health_state_and_consecutive_count(
        HealthState state, int consecutive, bool success, HealthState next, int nextConsecutive)
    {
        Assert.Equal(new HealthCounter(next, nextConsecutive), new HealthCounter(state, consecutive).AfterCheck(success, Check));
    }

    [Theory]
    [InlineData(Starting, 0, Starting, 1)]
    [InlineData(Starting, 2, Down, 0)]
    [InlineData(Up, 0, GoingDown, 1)]
    [InlineData(GoingUp, 1, Down, 0)]
    public void Single_timeout_does_not_mark_a_starting_server_down(
        HealthState state, int consecutive, HealthState next, int nextConsecutive)
    {
        Assert.Equal(new HealthCounter(next, nextConsecutive), new HealthCounter(state, consecutive).AfterTimeout(Check));
    }

    [Theory]
    [InlineData(Starting, 0, Draining, 0)]
    [InlineData(Up, 0, Draining, 0)]
    [InlineData(GoingDown, 2, Draining, 0)]
    [InlineData(Draining, 2, Draining, 0)]
    public void Successful_check_that_requests_draining_puts_the_server_in_the_draining_state(
        HealthState state, int consecutive, HealthState next, int nextConsecutive)
    {
        Assert.Equal(new HealthCounter(next, nextConsecutive), new HealthCounter(state, consecutive).AfterCheck(true, Check, drains: true));
    }

    [Theory]
    [InlineData(Starting, ProbeCode.L7OKC)]
    [InlineData(Up, ProbeCode.L7OKC)]
    [InlineData(GoingDown, ProbeCode.L7OKC)]
    [InlineData(Draining, ProbeCode.L7OKC)]
    [InlineData(Down, ProbeCode.L7STS)]
    [InlineData(GoingUp, ProbeCode.L7STS)]
    public void Check_result_that_requests_draining_counts_as_a_failure_while_the_server_is_down(HealthState state, ProbeCode code)
    {
        var counter = new HealthCounter(state, 0);

        Assert.Equal(code, counter.Interpret(new ProbeResult(ProbeCode.L7OKC, "", default)).Code);
        Assert.Equal(ProbeCode.L7OK, counter.Interpret(new ProbeResult(ProbeCode.L7OK, "", default)).Code);
    }

    [Theory]
    [InlineData(CheckStatus.AlwaysFail, Down)]
    [InlineData(CheckStatus.AlwaysSuccess, Up)]
    public void Forced_health_state_overrides_check_results_and_traffic_errors(CheckStatus status, HealthState state)
    {
        foreach (var before in Enum.GetValues<HealthState>())
        {
            var counter = new HealthCounter(before, 1);
            Assert.Equal(new HealthCounter(state, 0), counter.AfterCheck(true, Check with { Status = status }));
            Assert.Equal(new HealthCounter(state, 0), counter.AfterCheck(false, Check with { Status = status }));
            Assert.Equal(counter, counter.AfterTrafficError(TrafficErrorAction.MarkDown, Check with { Status = status }));
        }
    }

    [Theory]
    [InlineData(Up, false, Down)]
    [InlineData(Down, true, Up)]
    public void State_changes_after_one_probe_when_rise_and_fall_are_1(HealthState state, bool success, HealthState next)
    {
        var atOnce = Check with { Rise = 1, Fall = 1 };

        Assert.Equal(new HealthCounter(next, 0), new HealthCounter(state, 0).AfterCheck(success, atOnce));
    }

    [Theory]
    [InlineData(Starting, false, 1)]
    [InlineData(Up, true, 2)]
    [InlineData(GoingDown, true, 1)]
    [InlineData(Down, false, 5)]
    [InlineData(GoingUp, false, 1)]
    [InlineData(Draining, true, 2)]
    public void Health_state_determines_whether_the_server_is_usable_and_the_next_check_interval(
        HealthState state, bool usable, int intervalSeconds)
    {
        var counter = new HealthCounter(state, 0);

        Assert.Equal(usable, counter.IsUsable);
        Assert.Equal(TimeSpan.FromSeconds(intervalSeconds), counter.NextInterval(Check));
    }

    [Theory]
    [InlineData(Up, 0, TrafficErrorAction.FastInter, Up, 0)]
    [InlineData(Up, 0, TrafficErrorAction.FailCheck, GoingDown, 1)]
    [InlineData(GoingDown, 2, TrafficErrorAction.FailCheck, Down, 0)]
    [InlineData(Up, 0, TrafficErrorAction.SuddenDeath, GoingDown, 2)]
    [InlineData(Up, 0, TrafficErrorAction.MarkDown, Down, 0)]
    [InlineData(Starting, 0, TrafficErrorAction.MarkDown, Starting, 0)]
    [InlineData(Down, 0, TrafficErrorAction.MarkDown, Down, 0)]
    [InlineData(GoingUp, 1, TrafficErrorAction.FailCheck, GoingUp, 1)]
    [InlineData(Draining, 0, TrafficErrorAction.MarkDown, Draining, 0)]
    public void Traffic_error_changes_the_health_state_according_to_the_on_error_action(
        HealthState state, int consecutive, TrafficErrorAction effect, HealthState next, int nextConsecutive)
    {
        Assert.Equal(new HealthCounter(next, nextConsecutive), new HealthCounter(state, consecutive).AfterTrafficError(effect, Check));
    }

    [Fact]
    public void On_error_action_sudden_death_marks_the_server_down_when_fall_is_1() => Assert.Equal(
        new HealthCounter(Down, 0), new HealthCounter(Up, 0).AfterTrafficError(TrafficErrorAction.SuddenDeath, Check with { Fall = 1 }));
}
