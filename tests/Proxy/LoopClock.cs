using HaActors.Proxy.Core;
using HaActors.Tests.Fakes;

namespace HaActors.Proxy.Tests;

/// <summary>Puts the loops of a proxy on a <see cref="ManualClock"/>, and lets them work between its ticks.</summary>
internal sealed class LoopClock : IResumable
{
    public const int TickMilliseconds = 20;

    // Loopback delivers at once, so these iterations are enough to accept a client, connect to a server and forward a message.
    private const int IterationsPerTick = 4;

    private readonly ManualClock _time = new();
    private readonly DataPlane _plane;
    private readonly EventLoop _loop;
    private TaskCompletionSource _done = new();
    private Action? _onTick;
    private long _iterationsLeft;

    public LoopClock(ProxyFixture proxy)
        : this(proxy.Plane)
    {
    }

    public LoopClock(DataPlane plane)
    {
        _plane = plane;
        _loop = plane.Loops[0];
        // Stop all loops before choosing their common time, so that none of them goes back.
        plane.RunOnEveryLoop((loop, _) => loop.Clock = () => loop.Now);
        var start = plane.Loops.Max(loop => loop.Now);
        plane.RunOnEveryLoop((loop, _) => loop.Clock = () => start + Now);
    }

    /// <summary>The virtual milliseconds since the clock was created.</summary>
    public long Now => (long)_time.Elapsed.TotalMilliseconds;

    /// <param name="onTick">Runs on the first loop's thread, and must not block.</param>
    public void Advance(long milliseconds, Action? onTick = null)
    {
        _done = new();
        _onTick = onTick;
        _iterationsLeft = milliseconds / TickMilliseconds * IterationsPerTick;
        _loop.Post(loop => loop.ScheduleResume(this));
        _done.Task.WaitAsync(4 * ProxyFixture.TestTimeout).GetAwaiter().GetResult();
        // Wakes the other loops, which wait for their timers in real time.
        _plane.RunOnEveryLoop((_, _) => { });
    }

    public void Advance(TimeSpan time) => Advance((long)time.TotalMilliseconds);

    /// <summary>Advances to the first tick after the timeout.</summary>
    public void Exceed(TimeSpan timeout) => Advance((long)timeout.TotalMilliseconds + TickMilliseconds);

    public void Resume()
    {
        if (_iterationsLeft-- == 0)
        {
            _done.SetResult();
            return;
        }

        try
        {
            if (_iterationsLeft % IterationsPerTick == 0)
            {
                _time.Elapsed += TimeSpan.FromMilliseconds(TickMilliseconds);
                _onTick?.Invoke();
            }

            _loop.ScheduleResume(this);
        }
        catch (Exception error)
        {
            _done.SetException(error);
        }
    }

    public void OnFault() => _done.TrySetCanceled();
}
