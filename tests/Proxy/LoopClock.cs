using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tests;

/// <summary>Puts the only loop of a proxy on virtual time, which stands still except in <see cref="Advance"/>.</summary>
internal sealed class LoopClock : IResumable
{
    public const int TickMilliseconds = 20;

    // Loopback delivers at once, so these iterations are enough to accept a client, connect to a server and forward a message.
    private const int IterationsPerTick = 4;

    private readonly EventLoop _loop;
    private TaskCompletionSource _done = new();
    private Action? _onTick;
    private long _iterationsLeft;
    private long _elapsed;

    public LoopClock(ProxyFixture proxy)
    {
        _loop = proxy.Plane.Loops.Single();
        proxy.Plane.RunOnEveryLoop((loop, _) =>
        {
            var start = loop.Now;
            loop.Clock = () => start + _elapsed;
        });
    }

    /// <summary>The virtual milliseconds since the clock was created.</summary>
    public long Now => _elapsed;

    /// <param name="onTick">Runs on the loop's thread, and must not block.</param>
    public void Advance(long milliseconds, Action? onTick = null)
    {
        _done = new();
        _onTick = onTick;
        _iterationsLeft = milliseconds / TickMilliseconds * IterationsPerTick;
        _loop.Post(loop => loop.ScheduleResume(this));
        _done.Task.WaitAsync(4 * ProxyFixture.TestTimeout).GetAwaiter().GetResult();
    }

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
                _elapsed += TickMilliseconds;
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
