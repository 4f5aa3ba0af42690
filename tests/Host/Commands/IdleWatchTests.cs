using HaActors.Actors.Barrier;
using HaActors.Host.Commands;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Commands;

public sealed class IdleWatchTests
{
    private readonly ManualClock _clock = new(DelayMode.Jump);
    private BarrierMessages.Settled _settled = new();
    private int _barriers;

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(true, false, 3)]
    [InlineData(false, true, 3)]
    public async Task Idle_reading_after_a_barrier_ends_the_wait_unless_it_may_lag(bool peerLags, bool commandLags, int seconds)
    {
        _settled = new() { MayLag = peerLags };
        var watch = new IdleWatch(SettleAsync, _clock) { MayLag = commandLags };

        for (var i = 0; i < 100 && !watch.Confirm(isIdle: true); i++)
            await watch.WaitAsync(default);

        Assert.NotEqual(0, _barriers);
        Assert.Equal(seconds, _clock.Elapsed.TotalSeconds);
    }

    [Fact]
    public async Task Barrier_that_finds_sessions_does_not_confirm_a_later_reading()
    {
        var watch = new IdleWatch(SettleAsync, _clock);

        foreach (var isIdle in new[] { true, false, false, true })
        {
            Assert.False(watch.Confirm(isIdle));
            await watch.WaitAsync(default);
        }

        Assert.True(watch.Confirm(isIdle: true));
        Assert.Equal(2, _barriers);
    }

    [Fact]
    public async Task Node_stays_unconfirmed_until_it_passes_a_barrier()
    {
        _settled = new() { Unconfirmed = ["h2"] };
        var watch = new IdleWatch(SettleAsync, _clock);
        foreach (var isIdle in new[] { true, false })
        {
            watch.Confirm(isIdle);
            await watch.WaitAsync(default);
            Assert.Equal("h2", Assert.Single(watch.Unconfirmed));
        }

        _settled = new();
        await watch.WaitAsync(default);

        Assert.Empty(watch.Unconfirmed);
    }

    private Task<BarrierMessages.Settled> SettleAsync()
    {
        _barriers++;
        return Task.FromResult(_settled);
    }
}
