using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;

namespace HaActors.Proxy.Core;

/// <summary>
/// One thread with one epoll instance. The loop owns all data that it accesses, so it takes no locks. Changes from other threads are queued
/// and run between events. The loop knows no protocol: each layer above it attaches its own state.
/// </summary>
internal sealed class EventLoop
{
    private const int EventsPerWait = 256;
    private const ulong WakeToken = ulong.MaxValue;

    // Output is batched while events keep arriving, but is flushed after at most this many events. Each event takes about 10 µs.
    private const int EventsPerFlush = 32;

    private readonly ConcurrentQueue<Action<EventLoop>> _changes = new();
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private readonly List<IBatchedOutput> _pendingFlush = [];
    private readonly List<IRecycler> _pendingRecycle = [];
    private List<IResumable> _yielded = [];
    private List<IResumable> _resumed = [];
    private readonly Lock _stopLock = new();    // a loop takes it only to wake the requests that wait for its response
    private bool _isStopped;
    private bool _stopping;
    private bool _hasFaulted;           // in this iteration
    private volatile bool _isWaiting;
    private int _eventCount;            // in this iteration
    private long _steps;
    private int _eventsSinceFlush;      // events since output was first held back

    /// <param name="index">The zero-based index of the loop.</param>
    /// <param name="bufferSize">See <see cref="LoopMemory.BufferSize"/>.</param>
    public EventLoop(int index, ResourceBudget budget, int bufferSize)
    {
        Index = index;
        Memory = new LoopMemory(budget, bufferSize);
        Wheel = new TimerWheel(Now);
        Handshakes = new HandshakeTurns(this);
        // Each signal is an edge, so the loop never reads the counter, whose 64 bits do not fill up.
        Epoll.Add(_wake.Fd, EpollEvents.In | EpollEvents.EdgeTriggered, WakeToken);
        _thread = NamedThread.Create($"ha-loop-{index}", Run);
    }

    /// <summary>The zero-based index of this loop in the data plane.</summary>
    public int Index { get; }

    public Epoll Epoll { get; } = new(EventsPerWait);

    public HandlerTable Handlers { get; } = new();

    public TimerWheel Wheel { get; }

    public LoopMemory Memory { get; }

    public HandshakeTurns Handshakes { get; }

    public LayerStates Layers { get; } = new();

    public FaultQueue Faults { get; init; } = new();

    /// <summary>Called between two steps, when no session is running, while clients have to be evicted to free memory.</summary>
    public Action? OnMemoryShort { get; set; }

    /// <summary>The events, timers and changes that the loop has finished. Any thread may read it.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>The number of the current iteration.</summary>
    public long Iteration { get; private set; }

    /// <summary>True while the loop waits for events. Any thread may read it.</summary>
    public bool IsWaiting => _isWaiting;

    /// <summary>True if the current event is the loop's only work, so that it polls again right afterwards.</summary>
    public bool HasSingleEvent => _eventCount == 1 && _yielded.Count == 0;

    /// <summary>The folder of the loop's thread in /proc; null until the thread runs.</summary>
    public string? ThreadFolder { get; private set; }

    /// <summary>Milliseconds on the system's coarse monotonic clock, read once per iteration.</summary>
    public long Now { get; private set; } = Environment.TickCount64;

    /// <summary><see cref="Now"/> in Unix milliseconds.</summary>
    public long UnixNow => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + Now - Environment.TickCount64;

    /// <summary>The source of <see cref="Now"/>. A replacement, such as virtual time, must continue from the current value.</summary>
    public Func<long> Clock { get; set; } = static () => Environment.TickCount64;

    public void Start() => _thread.Start();

    /// <summary>Runs a change on the loop's thread. May be called from any thread.</summary>
    public void Post(Action<EventLoop> change)
    {
        _changes.Enqueue(change);
        _wake.Signal();
    }

    /// <summary>Like <see cref="Post"/>, for a thread that may outlive the loop. Does nothing once the loop has been stopped.</summary>
    public void PostUnlessStopped(Action<EventLoop> change)
    {
        lock (_stopLock)
        {
            if (!_isStopped)
                Post(change);
        }
    }

    /// <summary>Disposes of the state of every layer and waits for the thread. Nothing may be posted any more.</summary>
    public void Stop()
    {
        lock (_stopLock)
            _isStopped = true;
        Post(static loop => loop._stopping = true);
        _thread.Join();
        _wake.Dispose();
    }

    /// <summary>Schedules work to continue after the other sessions have had their turn.</summary>
    public void ScheduleResume(IResumable each) => _yielded.Add(each);

    /// <summary>Schedules a flush for the end of this iteration, or shortly after.</summary>
    public void ScheduleFlush(IBatchedOutput output) => _pendingFlush.Add(output);

    public void ScheduleRecycle(IRecycler pool) => _pendingRecycle.Add(pool);

    /// <summary>
    /// Handles an unexpected exception. The loop calls it for each of its steps. Code that runs one session on behalf of another, or of a
    /// shared connection, must call it too, so that the exception ends only the session that caused it.
    /// </summary>
    /// <param name="scope">The work to end; null if the caller is already ending it.</param>
    public void Contain(Exception error, IFaultScope? scope = null)
    {
        _hasFaulted = true;
        Faults.Add(error);
        try
        {
            scope?.OnFault();
        }
        catch (Exception second)
        {
            Faults.Add(second);
        }
    }

    private void Run()
    {
        // Request a short scheduler time slice. Otherwise a request waits while the JIT compiler or an actor finishes its slice on the same
        // processor.
        TimeSlice.TryShorten();
        ThreadFolder = ThreadActivity.FolderOfCurrentThread();
        while (!_stopping)
            RunIteration();
        Layers.Dispose();
        Memory.Dispose();
        Epoll.Dispose();
    }

    // A method of its own, because the runtime optimizes precompiled code only for later calls, and Run never returns.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void RunIteration()
    {
        _isWaiting = true;
        var count = _eventCount = WaitForEvents();
        _isWaiting = false;
        Now = Clock();
        Iteration++;
        for (var i = 0; i < count; i++)
            Dispatch(Epoll.TokenAt(i), Epoll.EventsAt(i));
        ResumeYielded();
        while (Wheel.TakeDue(Now) is { } timer)
            RunStep(timer, static timer => timer.Expire());
        _eventsSinceFlush = _pendingFlush.Count > 0 ? _eventsSinceFlush + count : count;
        Flush(mayHoldBack: count > 0 && _eventsSinceFlush < EventsPerFlush && !Handshakes.HasWaiters);
        foreach (var pool in _pendingRecycle)
            pool.Recycle(discard: _hasFaulted);
        _pendingRecycle.Clear();
        _hasFaulted = false;
    }

    /// <summary>Waits until there is work, and returns the number of events.</summary>
    private int WaitForEvents() => Epoll.Wait(_yielded.Count + _pendingFlush.Count > 0 ? 0 : Wheel.TimeoutMilliseconds(Now));

    private void Dispatch(ulong token, EpollEvents events)
    {
        if (token == WakeToken)
        {
            ApplyChanges();
            return;
        }

        if (!Handlers.TryFind(token, out var target))
            return;
        try
        {
            target.OnEvent(events);
        }
        catch (Exception error)
        {
            Contain(error, target.Handler);
        }

        FinishStep();
    }

    private void RunStep<T>(T work, Action<T> step)
    {
        try
        {
            step(work);
        }
        catch (Exception error)
        {
            Contain(error, work as IFaultScope);
        }

        FinishStep();
    }

    private void FinishStep()
    {
        Volatile.Write(ref _steps, _steps + 1);
        if (Memory.Budget.Pressure >= MemoryPressure.Evicting)
            FreeMemory();
    }

    private void FreeMemory()
    {
        try
        {
            OnMemoryShort?.Invoke();
        }
        catch (Exception error)
        {
            Contain(error);
        }
    }

    private void ApplyChanges()
    {
        while (_changes.TryDequeue(out var change))
            RunStep(this, change);
    }

    private void ResumeYielded()
    {
        if (_yielded.Count == 0)
            return;
        (_yielded, _resumed) = (_resumed, _yielded);
        foreach (var each in _resumed)
            RunStep(each, static each => each.Resume());
        _resumed.Clear();
    }

    /// <param name="mayHoldBack">True if another iteration follows immediately, for which output that expects more may wait.</param>
    private void Flush(bool mayHoldBack)
    {
        var held = 0;
        // The list may grow during the loop, because a flush wakes writers that were blocked.
        for (var i = 0; i < _pendingFlush.Count; i++)
        {
            var output = _pendingFlush[i];
            if (mayHoldBack && output.ExpectsMore)
                _pendingFlush[held++] = output;
            else
                RunStep(output, static output => output.Flush());
        }

        _pendingFlush.RemoveRange(held, _pendingFlush.Count - held);
    }
}
