using HaActors.Proxy.Core;

namespace HaActors.Proxy;

/// <summary>The event loops of a data plane, as other threads see them. A change receives each loop and its index.</summary>
internal sealed class LoopGroup(EventLoop[] loops)
{
    public static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);

    public EventLoop[] All => loops;

    /// <summary>
    /// Runs a change on every loop and waits until all have applied it. This takes one iteration of each loop, a few microseconds.
    /// </summary>
    public void Run(Action<EventLoop, int> change)
    {
        // The countdown is never disposed, because an event loop may still signal it after the wait has timed out.
        var done = new CountdownEvent(loops.Length);
        Exception? failure = null;
        Post((loop, i) =>
        {
            try
            {
                change(loop, i);
            }
            catch (Exception error)
            {
                failure = error;
                loop.Contain(error);
            }

            done.Signal();
        });
        if (!done.Wait(ChangeTimeout))
            throw new TimeoutException($"an event loop did not apply a change within {ChangeTimeout.TotalSeconds} s");
        if (failure is not null)
            throw new InvalidOperationException($"an event loop could not apply a change: {failure.Message}", failure);
    }

    /// <summary>Like <see cref="Run"/>, without waiting.</summary>
    public void Post(Action<EventLoop, int> change)
    {
        foreach (var each in loops)
            each.Post(loop => change(loop, loop.Index));
    }
}
