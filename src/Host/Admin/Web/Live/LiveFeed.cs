using System.Globalization;
using System.Runtime.CompilerServices;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// Polls the cluster state for one audience of the live page, and only while it has viewers. It polls once a second, or less often if
/// polls are slow. Thread-safe.
/// </summary>
/// <param name="console">Returns null while the node is not in service.</param>
internal sealed class LiveFeed(Func<NodeConsole?> console, TrafficHistory history, TimeProvider time)
{
    /// <summary>The number of viewers is limited because each viewer may hold a connection all day.</summary>
    public const int MaxViewers = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A frame is sent at least once per this many ticks, even without changes, so that the page can treat silence as a sign that the node
    /// is down.
    /// </summary>
    private const int KeepAliveTicks = 5;

    // Polling takes about 4% of a processor at most, until the interval reaches that of the keep-alive frames.
    private const int IntervalPerCost = 25;

    private readonly Lock _lock = new();
    private TaskCompletionSource _framePublished = NewSignal();
    private LiveFrame? _frame;
    private bool _isPolling;

    public int Viewers { get; private set; }

    /// <summary>Streams the full state, then the changes. A viewer that falls behind receives the full state again.</summary>
    /// <returns>An empty sequence if there are too many viewers.</returns>
    public async IAsyncEnumerable<(string Event, byte[] Json)> FollowAsync([EnumeratorCancellation] CancellationToken stop)
    {
        if (!TryAddViewer())
            yield break;
        try
        {
            LiveFrame? seen = null;
            while (true)
            {
                var frame = await NextFrameAsync(seen, stop);
                yield return frame.After(seen);
                seen = frame;
            }
        }
        finally
        {
            lock (_lock)
                Viewers--;
        }
    }

    private bool TryAddViewer()
    {
        lock (_lock)
        {
            if (Viewers >= MaxViewers)
                return false;
            Viewers++;
            if (_isPolling)
                return true;
            // Discard the last frame, which is from when the page last had viewers and is stale.
            (_isPolling, _frame) = (true, null);
        }

        _ = Task.Run(PollAsync);
        return true;
    }

    private async Task<LiveFrame> NextFrameAsync(LiveFrame? seen, CancellationToken stop)
    {
        while (true)
        {
            Task published;
            lock (_lock)
            {
                if (_frame is { } frame && frame != seen)
                    return frame;
                published = _framePublished.Task;
            }

            await published.WaitAsync(stop);
        }
    }

    private async Task PollAsync()
    {
        using var timer = new PeriodicTimer(Interval, time);
        var (state, revision, unchangedTicks) = (LiveState.None, 0L, 0);
        var previousCost = TimeSpan.Zero;
        do
        {
            var started = time.GetTimestamp();
            var next = await LiveState.ReadAsync(console(), history.Lines, state);
            var now = time.GetUtcNow();
            var changes = next.ToJson(revision == 0 ? null : state, now);
            state = next;
            unchangedTicks += (int)(timer.Period / Interval);
            var cost = time.GetElapsedTime(started);
            Pace(timer, cost < previousCost ? cost : previousCost);
            previousCost = cost;
            if (changes is null && unchangedTicks < KeepAliveTicks)
                continue;
            unchangedTicks = 0;
            changes ??= System.Text.Encoding.UTF8.GetBytes(
                string.Create(CultureInfo.InvariantCulture, $"{{\"now\":{now.ToUnixTimeMilliseconds()}}}"));
            Publish(new LiveFrame(++revision, state, changes, now));
        }
        while (await timer.WaitForNextTickAsync() && TryContinuePolling());
    }

    private static void Pace(PeriodicTimer timer, TimeSpan cost)
    {
        var period = Math.Clamp(Math.Ceiling(IntervalPerCost * cost / Interval), 1, KeepAliveTicks) * Interval;
        if (period != timer.Period)
            timer.Period = period;
    }

    private void Publish(LiveFrame frame)
    {
        TaskCompletionSource published;
        lock (_lock)
            (_frame, published, _framePublished) = (frame, _framePublished, NewSignal());
        published.SetResult();
    }

    private bool TryContinuePolling()
    {
        lock (_lock)
            return _isPolling = Viewers > 0;
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
