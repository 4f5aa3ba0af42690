using HaActors.Proxy.Worker;
using HaActors.Tests.Fakes;

namespace HaActors.Proxy.Tests.Supervision;

public sealed class HeapTrimmerTests
{
    [Fact]
    public void Constant_changes_do_not_postpone_the_trims_which_end_after_the_last_change()
    {
        var clock = new ManualClock();
        var trims = 0;
        using var trimmer = new HeapTrimmer(clock, () => trims++);

        for (var second = 0; second < 50; second++)
        {
            trimmer.OnChange();
            clock.AdvanceSeconds(1);
        }

        Assert.Equal(3, trims);
        for (var minute = 0; minute < 10; minute++)
            clock.AdvanceSeconds(60);
        Assert.Equal(5, trims);
    }
}
