using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class SlotMonitorTests
{
    private readonly NodeProblems _problems = new(TimeProvider.System);

    /// <param name="seconds">w if clients have waited in that second, a dot if none has, and x if the frontend is gone.</param>
    [Theory]
    [InlineData("wwww", false)]
    [InlineData("wwwww", true)]
    [InlineData("ww.ww.w..", true)]
    [InlineData("wwww...wwww", false)]
    [InlineData("wwwww...", false)]
    [InlineData("wwwwwxxx", false)]
    public void Status_is_bad_while_clients_keep_waiting(string seconds, bool isBad)
    {
        Run(seconds, slots: 50_000);
        Assert.Equal(isBad, _problems.Current is [{ Kind: ProblemKind.NoSlots, Subject: "www", Severity: ProblemSeverity.Bad }]);
    }

    [Theory]
    [InlineData(50_000, "Set a higher ha.frontends.www.maxconn")]
    [InlineData(7000, "Raise LimitNOFILE")]
    public void Text_names_the_limit_to_raise(int slots, string advice)
    {
        Run("wwwww", slots);
        Assert.Contains(advice, Assert.Single(_problems.Current).Text);
    }

    private void Run(string seconds, int slots)
    {
        var monitor = new SlotMonitor(_problems);
        var frontend = new FrontendCounters("www", Math.Min(slots, 10_000), 0, 0, 0, 0) { MaxConnections = 10_000 };
        foreach (var second in seconds)
        {
            if (second == 'w')
                frontend = frontend with { SlotWaits = frontend.SlotWaits + 100 };
            monitor.Check(new(second == 'x' ? [] : [frontend], []) { Places = slots, Resources = new() { MaxSockets = 2 * slots } });
        }
    }
}
