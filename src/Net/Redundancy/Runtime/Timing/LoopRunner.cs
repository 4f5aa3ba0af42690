using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;

namespace HaActors.Net.Redundancy.Runtime.Timing;

/// <summary>Runs a <see cref="RedundancyLoop"/> in real time: waits in epoll for a wake-up, an interface change or a timeout.</summary>
internal sealed class LoopRunner : IDisposable
{
    // Bit flags for the wake-up reasons other than a timeout.
    private const ulong Signal = 1;
    private const ulong Notice = 2;

    private static readonly long NanosecondsPerTick = 1_000_000_000 / Ticks.PerSecond;

    private readonly EventFd _wake = new();
    private readonly LinkWatcher _watcher = new();
    private readonly Epoll _epoll = new(2);

    public LoopRunner()
    {
        _epoll.Add(_wake.Fd, EpollEvents.In, Signal);
        _epoll.Add(_watcher.Fd, EpollEvents.In, Notice);
    }

    /// <summary>Thread-safe and non-blocking.</summary>
    public void Wake() => _wake.Signal();

    /// <summary>The body of the redundancy thread. Returns when the loop has stopped.</summary>
    public void Run(RedundancyLoop loop)
    {
        // The body is a separate method, because the JIT compiler never recompiles a method with optimizations if it never returns.
        while (!loop.HasStopped)
            RunOnce(loop);
    }

    public void Dispose()
    {
        _wake.Dispose();
        _watcher.Dispose();
        _epoll.Dispose();
    }

    private void RunOnce(RedundancyLoop loop)
    {
        var next = loop.NextTimeout;
        var timeout = next == TimerTable.Never ? -1 : Math.Max(0, next - TimeProvider.System.GetTimestamp()) * NanosecondsPerTick;
        var ready = 0ul;
        for (var i = _epoll.WaitNanoseconds(timeout) - 1; i >= 0; i--)
            ready |= _epoll.TokenAt(i);

        if ((ready & Signal) != 0)
            _wake.Drain();
        if (ready == 0)
            loop.OnTimeout();
        else
            loop.ProcessPending((ready & Notice) != 0 ? _watcher : null);
    }
}
