using HaActors.Net.Providers;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Providers;

public sealed class CallBudgetTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Calls_per_hour_never_exceed_the_limit()
    {
        var (budget, calls) = (new CallBudget(100, _clock), 0);
        for (; _clock.Elapsed.TotalSeconds < 3600; _clock.AdvanceSeconds(1))
            calls += SpendAll(budget, isUrgent: true);
        Assert.InRange(calls, 99, 100);
    }

    [Fact]
    public void Routine_calls_leave_part_of_the_budget_for_urgent_calls()
    {
        var budget = new CallBudget(100, _clock);
        Assert.Equal((25, 25), (SpendAll(budget, isUrgent: false), SpendAll(budget, isUrgent: true)));
    }

    private static int SpendAll(CallBudget budget, bool isUrgent) => Enumerable.Range(0, 200).Count(_ => budget.TryAcquire(isUrgent));
}
