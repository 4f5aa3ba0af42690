using HaActors.Host.Lifecycle;

namespace HaActors.Host.Tests;

public sealed class ProgressWaitTests
{
    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(0, 1, true)]
    [InlineData(0, 0, false)]
    [InlineData(600, 0, false)]
    public async Task Work_outlasts_its_timeout_only_while_the_node_or_its_worker_is_busy(int cpuSeconds, int steps, bool isAwaited)
    {
        var work = new TaskCompletionSource();
        var cpuTime = TimeSpan.Zero;
        var timeouts = 0;
        var wait = new ProgressWait(() => cpuTime += TimeSpan.FromSeconds(cpuSeconds), () => steps, TimeProvider.System);

        var hasEnded = await wait.WaitAsync(work.Task, TimeSpan.FromMilliseconds(1), () => _ = ++timeouts == 5 && work.TrySetResult());

        Assert.Equal(isAwaited, hasEnded);
    }
}
