using HaActors.Actors.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Model;

public sealed class ServerHistoryTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Downtime_accumulates_over_all_outages()
    {
        var history = ServerHistory.CreateNext(null, true, _clock);
        Assert.Equal((0, TimeSpan.Zero), (history.Downs, history.DownTime(_clock)));

        history = After(history, seconds: 10, serves: false);
        history = After(history, seconds: 3, serves: false);
        Assert.Equal((1, TimeSpan.FromSeconds(3)), (history.Downs, history.DownTime(_clock)));

        history = After(history, seconds: 1, serves: true);
        history = After(history, seconds: 100, serves: false);
        _clock.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(
            (2, TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(5)),
            (history.Downs, history.DownTime(_clock), _clock.GetElapsedTime(history.Changed)));
    }

    [Fact]
    public void Initial_down_state_is_not_counted_as_a_transition()
    {
        var history = ServerHistory.CreateNext(null, false, _clock);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal((0, TimeSpan.FromSeconds(2)), (history.Downs, history.DownTime(_clock)));
    }

    private ServerHistory After(ServerHistory history, int seconds, bool serves)
    {
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        return ServerHistory.CreateNext(history, serves, _clock);
    }
}
