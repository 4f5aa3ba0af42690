using HaActors.Net.Native.Processes;

namespace HaActors.Net.Tests.Folders;

public sealed class WakeSignalTests
{
    private readonly WakeSignal _signal = new();

    [Fact]
    public void Wait_without_a_signal_times_out() => Assert.False(_signal.Wait(_signal.Count, seconds: 0));

    [Fact]
    public void Signal_just_before_the_wait_is_not_lost()
    {
        var count = _signal.Count;

        _signal.WakeOne();

        Assert.True(_signal.Wait(count, seconds: 0));
    }

    [Fact]
    public async Task Signal_wakes_another_thread()
    {
        var count = _signal.Count;
        var waiting = Task.Run(() => _signal.Wait(count, seconds: 60));
        await Task.Delay(50);

        _signal.WakeOne();

        Assert.True(await waiting);
    }
}
