using HaActors.Actors.Traffic.Failures;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Failures;

public sealed class WaitingRequestsTests
{
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(1, 1, true)]
    [InlineData(1, 0, false)]
    public void Requests_are_listed_with_their_current_number_while_none_gets_a_response(int ended, int abandoned, bool isListed)
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var waiting = new WaitingRequests(clock);
        var table = new FailureTable("h1", clock);

        for (var second = 1; second <= 12; second++, clock.AdvanceSeconds(1))
        {
            var read = new ExchangeCounters { WaitingVisits = second, Visits = ended * second, AbandonedVisits = abandoned * second };
            waiting.Find([new BackendCounters("app", 0) { Exchanges = read }]).ForEach(failures => table.Add(failures));
        }

        Assert.Equal(isListed ? ["app waiting 12"] : [], table.Read().Select(each => $"{each.Key.Backend} {each.Key.Cause} {each.Count}"));
    }
}
