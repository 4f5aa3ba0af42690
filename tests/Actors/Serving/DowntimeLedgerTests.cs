using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class DowntimeLedgerTests
{
    [Theory]
    [InlineData("a", true)]
    [InlineData("b", true)]
    [InlineData("c", false)]
    public void Unknown_time_of_a_path_ends_with_a_success_of_its_own_site(string succeeding, bool hasEnded)
    {
        var map = ServiceMap.Of(SampleSites.Settings with { Sites = [new(["a.test"], false, [new("/api", "b"), new("", "a")])] });
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var ledger = new DowntimeLedger(clock);
        ledger.OnReports([new("h1", "b", RequestVerdict.Failing, clock.Start)], map);
        ledger.OnReports([], map);
        clock.AdvanceSeconds(90);

        ledger.OnSuccess(succeeding);
        ledger.OnReports([], map);

        Assert.Equal(hasEnded, ledger.Find("b")!.RecoveredAt > 0);
    }
}
