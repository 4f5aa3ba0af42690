using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using HaActors.Net.Certificates;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Failures;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Http2.FlowControl;
using HaActors.Net.Proxy.Limits;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Stats;

namespace HaActors.Net.Proxy;

/// <summary>The kind of object that an event belongs to, stored in the low bits of an epoll token.</summary>
internal enum TokenKind
{
    Wake,
    Listener,
    TcpClient,
    HttpClient,
    Server,
}

/// <summary>Work that yields to other sessions and continues later.</summary>
internal interface IResumable
{
    /// <summary>Continues after the other sessions have had their turn.</summary>
    void Resume();
}

/// <summary>
/// One thread with one epoll instance. The loop owns all data that it accesses, so it takes no locks. Changes from other threads are queued
/// and run between events.
/// </summary>
internal sealed class EventLoop
{
    private const int EventsPerWait = 256;
    private const int KindBits = 3;
    private const int MaxLoops = 64;

    // Outgoing HTTP/2 frames for clients are batched while events keep arriving, but are flushed after at most this many events. Each event
    // takes about 10 µs.
    private const int EventsPerFlush = 32;

    private readonly ConcurrentQueue<Action<EventLoop>> _changes = new();
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private readonly SessionLog? _log;
    private readonly Lazy<SessionRing>? _logRing;
    private readonly int _maxIdle;
    private readonly List<Listener?> _listeners = [];
    private readonly ConcurrentDictionary<string, LoopBackend> _backends = [];
    private List<IResumable> _yielded = [];
    private List<IResumable> _resumed = [];
    // Wait for more events only if a batch has at least five events on average. Up to four events may come from a single client, and
    // waiting would only delay that client.
    private EventCoalescer _coalescer = new(minBatchSize: 5);
    // The coalescer that is used while outgoing HTTP/2 frames are held back for batching. Its threshold is one lower than that of
    // _coalescer, because the request whose response is being held back produces no further event.
    private EventCoalescer _responseCoalescer = new(minBatchSize: 4);
    private readonly Lock _stopLock = new();    // never taken by a loop
    private bool _isStopped;
    private bool _stopping;
    private long _sessions;
    private int _sampled;
    private int _eventsSinceFlush;      // events since frames were first held back

    /// <param name="index">The zero-based index of the loop.</param>
    /// <param name="log">Null if ended sessions are not logged.</param>
    /// <param name="bufferSize">See <see cref="LoopMemory.BufferSize"/>.</param>
    public EventLoop(int index, SessionLog? log, DescriptorBudget shares, int bufferSize, MemoryBudget budget, ViolationLog violations)
    {
        (Memory, _maxIdle) = (new LoopMemory(shares.Pipes, bufferSize), shares.IdleConnections);
        Messages = new HttpWorkspace(bufferSize);
        (_log, _logRing) = (log, log?.CreateRing());
        Index = index;
        Epoll = new Epoll(EventsPerWait);
        Wheel = new TimerWheel(Now);
        TcpSessions = new SocketTable<TcpSession>(index => new TcpSession(this, index));
        HttpSessions = new SocketTable<HttpSession>(index => new HttpSession(this, index));
        Streams = new Http2LoopState(this, budget, violations);
        ServerConnections = new SocketTable<ServerConnection>(index => new ServerConnection(this, index));
        Epoll.Add(_wake.Fd, EpollEvents.In, CreateToken(TokenKind.Wake, 0));
        _thread = new Thread(Run) { Name = $"ha-loop-{index}", IsBackground = true };
    }

    /// <summary>The zero-based index of this loop in the data plane.</summary>
    public int Index { get; }

    public Epoll Epoll { get; }

    public TimerWheel Wheel { get; }

    public LoopMemory Memory { get; }

    public SocketTable<TcpSession> TcpSessions { get; }

    public SocketTable<HttpSession> HttpSessions { get; }

    /// <summary>The state shared by this loop's HTTP/2 sessions.</summary>
    public Http2LoopState Streams { get; }

    /// <summary>The active and idle server connections of both modes.</summary>
    public SocketTable<ServerConnection> ServerConnections { get; }

    /// <summary>The number of idle <see cref="ServerConnections"/>.</summary>
    public int IdleConnections { get; set; }

    /// <summary>
    /// True if another idle connection may be kept. Their number is limited so that they do not use up the file descriptors that clients
    /// need.
    /// </summary>
    public bool CanKeepIdle => IdleConnections < _maxIdle;

    /// <summary>The requests that have failed since the failures were last collected.</summary>
    public FailureRecorder Failures { get; set; } = new();

    /// <summary>The parsers and pools shared by this loop's HTTP sessions.</summary>
    public HttpWorkspace Messages { get; }

    /// <summary>The per-client rates that rules track. Shared by all loops.</summary>
    public RateTableRegistry Rates { get; init; } = new();

    /// <summary>The renewed or ACME-issued certificates that have replaced configured ones. Shared by all loops.</summary>
    public LiveCertificates Certificates { get; init; } = new();

    /// <summary>Milliseconds on the system's coarse monotonic clock, read once per iteration.</summary>
    public long Now { get; private set; } = Environment.TickCount64;

    /// <summary>The last value passed to <see cref="IDataPlane.SetStopping"/>.</summary>
    public bool IsNodeStopping { get; set; }

    public static uint CreateToken(TokenKind kind, int index) => ((uint)index << KindBits) | (uint)kind;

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

    /// <summary>Kills every session, closes every listener and waits for the thread. Nothing may be posted any more.</summary>
    public void Stop()
    {
        lock (_stopLock)
            _isStopped = true;
        Post(static loop => loop._stopping = true);
        _thread.Join();
        _wake.Dispose();
    }

    /// <summary>
    /// Returns the named backend and creates it on first use, because a frontend may open before its pool is known. Callable from any
    /// thread, but the returned object may be used only on the loop's thread.
    /// </summary>
    public LoopBackend GetBackend(string name) => _backends.GetOrAdd(name, static (name, loop) => new LoopBackend(loop, name), this);

    public void AddListener(LoopFrontend frontend, int fd)
    {
        var index = _listeners.IndexOf(null);
        if (index < 0)
        {
            index = _listeners.Count;
            _listeners.Add(null);
        }

        var listener = new Listener(this, frontend, fd, CreateToken(TokenKind.Listener, index));
        _listeners[index] = listener;
        frontend.Listeners.Add(listener);
        listener.Start();
    }

    public void RemoveListener(LoopFrontend frontend, int fd)
    {
        if (frontend.Listeners.Find(each => each.Fd == fd) is not { } listener)
            return;
        frontend.Listeners.Remove(listener);
        _listeners[_listeners.IndexOf(listener)] = null;
        listener.Close();
        CloseIdleClientsIfClosed(frontend);
    }

    /// <summary>Gives a listening socket to another frontend.</summary>
    public void MoveListener(LoopFrontend from, LoopFrontend to, int fd)
    {
        if (from.Listeners.Find(each => each.Fd == fd) is not { } listener)
            return;
        from.Listeners.Remove(listener);
        to.Listeners.Add(listener);
        listener.MoveTo(to);
        CloseIdleClientsIfClosed(from);
    }

    private void CloseIdleClientsIfClosed(LoopFrontend frontend)
    {
        if (!frontend.IsClosed)
            return;
        foreach (var session in HttpSessions.All)
            session.CloseWhenIdle(frontend);
    }

    /// <summary>Returns a session ID that is unique within the process.</summary>
    public long NextSessionId() => (_sessions++ * MaxLoops) + Index + 1;

    /// <summary>Ends the sessions that match the filter.</summary>
    /// <returns>The number of sessions ended.</returns>
    public int KillSessions(SessionFilter filter, SessionOutcome outcome)
    {
        var killed = 0;
        foreach (var session in Sessions.Where(session => session.Matches(filter)))
        {
            session.Kill(outcome);
            killed++;
        }

        return killed;
    }

    /// <summary>Adds the sessions that match the filter to a collection.</summary>
    public void ListSessions(SessionFilter filter, int max, ConcurrentBag<SessionInfo> into)
    {
        foreach (var session in Sessions.Where(session => session.Matches(filter)).Take(max))
            into.Add(session.Describe(Now));
    }

    /// <summary>True if a session log is configured.</summary>
    public bool HasLog => _log is { IsEnabled: true };

    /// <summary>
    /// Decides whether to log a session or request that has just ended. All failures are logged, and a sample of the rest.
    /// </summary>
    public bool SampleForLog(bool succeeded)
    {
        if (!HasLog)
            return false;
        if (!succeeded)
            return true;
        if (++_sampled < _log!.Sample)
            return false;
        _sampled = 0;
        return true;
    }

    /// <summary>Logs an ended session or request, after <see cref="SampleForLog"/>.</summary>
    public void Log(in SessionRecord record, ReadOnlySpan<byte> text) => _logRing!.Value.Add(record, text);

    /// <summary>Schedules work to continue after the other sessions have had their turn.</summary>
    public void ScheduleResume(IResumable each) => _yielded.Add(each);

    private IEnumerable<Session> Sessions => TcpSessions.All.Concat<Session>(HttpSessions.All).Concat(Streams.Sessions.All);

    private void Run()
    {
        // Request a short scheduler time slice. Otherwise a request waits while the JIT compiler or an actor finishes its slice on the same
        // processor.
        TimeSlice.TryShorten();
        while (!_stopping)
            RunIteration();
        CloseAll();
    }

    // A method of its own, because the runtime optimizes precompiled code only for later calls, and Run never returns.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void RunIteration()
    {
        var count = WaitForEvents();
        Now = Environment.TickCount64;
        for (var i = 0; i < count; i++)
            Dispatch(Epoll.TokenAt(i), Epoll.EventsAt(i));
        ResumeYielded();
        Wheel.Advance(Now);
        _eventsSinceFlush = Streams.HasPendingFlush ? _eventsSinceFlush + count : count;
        Streams.Flush(mayHoldBack: count > 0 && _eventsSinceFlush < EventsPerFlush);
        TcpSessions.Recycle();
        HttpSessions.Recycle();
        Streams.Sessions.Recycle();
        ServerConnections.Recycle();
    }

    /// <summary>Waits until there is work.</summary>
    /// <returns>The number of events.</returns>
    private int WaitForEvents()
    {
        if (_yielded.Count > 0)
            return Epoll.Wait(0);
        // Use a separate coalescer while outgoing HTTP/2 frames are held back, because the event rate then differs from the rate at other
        // times.
        var holdsBack = Streams.HasPendingFlush;
        ref var coalescer = ref holdsBack ? ref _responseCoalescer : ref _coalescer;
        var count = coalescer.IsCoalescing ? Epoll.PollAfterDelay() : Epoll.Wait(holdsBack ? 0 : Wheel.TimeoutMilliseconds(Now));
        coalescer.RecordBatch(count);
        return count;
    }

    private void Dispatch(ulong token, EpollEvents events)
    {
        var index = (int)(token >> KindBits);
        switch ((TokenKind)(token & ((1 << KindBits) - 1)))
        {
            case TokenKind.TcpClient:
                TcpSessions[index].OnClientEvent(events);
                break;
            case TokenKind.HttpClient:
                HttpSessions[index].OnClientEvent(events);
                break;
            case TokenKind.Server:
                ServerConnections[index].OnEvent(events);
                break;
            case TokenKind.Listener:
                _listeners[index]?.Accept();
                break;
            case TokenKind.Wake:
                _wake.Drain();
                while (_changes.TryDequeue(out var change))
                    change(this);
                break;
        }
    }

    private void ResumeYielded()
    {
        if (_yielded.Count == 0)
            return;
        (_yielded, _resumed) = (_resumed, _yielded);
        foreach (var each in _resumed)
            each.Resume();
        _resumed.Clear();
    }

    private void CloseAll()
    {
        foreach (var session in Sessions)
            session.Kill(SessionOutcome.Killed);
        foreach (var connection in ServerConnections.All)
            connection.Close();
        foreach (var listener in _listeners)
        {
            if (listener is not null)
                _ = FileDescriptor.Close(listener.Fd);
        }

        Memory.Dispose();
        Messages.Dispose();
        Streams.Dispose();
        Epoll.Dispose();
    }
}
