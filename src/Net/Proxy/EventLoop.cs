using System.Collections.Concurrent;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Http;
using HaActors.Net.Proxy.Http.Rules;
using HaActors.Net.Proxy.Http2;

namespace HaActors.Net.Proxy;

/// <summary>What an event belongs to; the low bits of a token.</summary>
internal enum TokenKind
{
    Wake,
    Listener,
    TcpClient,
    HttpClient,
    Server,
}

/// <summary>Something that lets others have their turn.</summary>
internal interface IYielding
{
    /// <summary>The others had their turn.</summary>
    void Resume();
}

/// <summary>
/// One thread with one epoll instance. Everything that it reaches belongs to it alone, so it takes no lock; changes from outside are
/// queued and run between events.
/// </summary>
internal sealed class EventLoop
{
    private const int EventsPerWait = 256;
    private const int KindBits = 3;
    private const int MostLoops = 64;

    // Frames for a client wait for others while there are events, but for no more than these, which take about 10 µs each.
    private const int EventsPerFlush = 32;

    private readonly ConcurrentQueue<Action<EventLoop>> _changes = new();
    private readonly EventFd _wake = new();
    private readonly Thread _thread;
    private readonly SessionRing? _log;
    private readonly int _logSample;
    private readonly int _mostIdle;
    private readonly List<Listener?> _listeners = [];
    private readonly ConcurrentDictionary<string, LoopBackend> _backends = [];
    private List<IYielding> _yielded = [];
    private List<IYielding> _resumed = [];
    private Moderation _all = new(worthwhile: 5);           // more than four requests of one client that waits for their answers
    private Moderation _answers = new(worthwhile: 4);       // while frames wait: one of them has its answer
    private bool _stopping;
    private long _sessions;
    private int _sampled;

    /// <param name="index">Number of the loop, from 0.</param>
    /// <param name="log">Null: ended sessions are not logged.</param>
    /// <param name="bufferSize">As <see cref="LoopMemory.BufferSize"/>.</param>
    public EventLoop(int index, SessionLog? log, DescriptorShares shares, int bufferSize, MemoryBudget budget, ViolationLog violations)
    {
        (Memory, _mostIdle) = (new LoopMemory(shares.Pipes, bufferSize), shares.IdleConnections);
        Messages = new HttpMessages(bufferSize);
        (_log, _logSample) = (log?.Open(), log?.Sample ?? 1);
        Index = index;
        Epoll = new Epoll(EventsPerWait);
        Wheel = new TimerWheel(Now);
        TcpSessions = new SocketTable<TcpSession>(index => new TcpSession(this, index));
        HttpSessions = new SocketTable<HttpSession>(index => new HttpSession(this, index));
        Streams = new LoopStreams(this, budget, violations);
        ServerConnections = new SocketTable<ServerConnection>(index => new ServerConnection(this, index));
        Epoll.Add(_wake.Fd, EpollEvents.In, Token(TokenKind.Wake, 0));
        _thread = new Thread(Run) { Name = $"ha-loop-{index}", IsBackground = true };
    }

    /// <summary>Number among the loops of the data plane, from 0.</summary>
    public int Index { get; }

    public Epoll Epoll { get; }

    public TimerWheel Wheel { get; }

    public LoopMemory Memory { get; }

    public SocketTable<TcpSession> TcpSessions { get; }

    public SocketTable<HttpSession> HttpSessions { get; }

    /// <summary>What sessions of HTTP/2 share.</summary>
    public LoopStreams Streams { get; }

    /// <summary>In use and idle, of both modes.</summary>
    public SocketTable<ServerConnection> ServerConnections { get; }

    /// <summary>Those of <see cref="ServerConnections"/> that are idle.</summary>
    public int IdleConnections { get; set; }

    /// <summary>Whether one more may be: they take descriptors, which clients need more.</summary>
    public bool KeepsIdle => IdleConnections < _mostIdle;

    /// <summary>For the sessions of mode http.</summary>
    public HttpMessages Messages { get; }

    /// <summary>What rules count of clients; the same for all loops.</summary>
    public RateBook Rates { get; init; } = new();

    /// <summary>Milliseconds on the system's coarse monotonic clock, read once per turn.</summary>
    public long Now { get; private set; } = Environment.TickCount64;

    /// <summary>What <see cref="IDataPlane.SetStopping"/> said last.</summary>
    public bool IsNodeStopping { get; set; }

    public static uint Token(TokenKind kind, int index) => ((uint)index << KindBits) | (uint)kind;

    public void Start() => _thread.Start();

    /// <summary>Runs a change on the loop's thread. May be called from any thread.</summary>
    public void Post(Action<EventLoop> change)
    {
        _changes.Enqueue(change);
        _wake.Signal();
    }

    /// <summary>Kills every session, closes every listener and waits for the thread. Nothing may be posted any more.</summary>
    public void Stop()
    {
        Post(static loop => loop._stopping = true);
        _thread.Join();
        _wake.Dispose();
    }

    /// <summary>
    /// The backend of a name, made on first use: a frontend may be opened before its pool is known. May be called from any thread; what it
    /// returns is the loop's.
    /// </summary>
    public LoopBackend Backend(string name) => _backends.GetOrAdd(name, static (name, loop) => new LoopBackend(loop, name), this);

    public void Listen(LoopFrontend frontend, int fd)
    {
        var index = _listeners.IndexOf(null);
        if (index < 0)
        {
            index = _listeners.Count;
            _listeners.Add(null);
        }

        var listener = new Listener(this, frontend, fd, Token(TokenKind.Listener, index));
        _listeners[index] = listener;
        frontend.Listeners.Add(listener);
        listener.Start();
    }

    public void Unlisten(LoopFrontend frontend, int fd)
    {
        if (frontend.Listeners.Find(each => each.Fd == fd) is not { } listener)
            return;
        frontend.Listeners.Remove(listener);
        _listeners[_listeners.IndexOf(listener)] = null;
        listener.Close();
        EndIdleIfClosed(frontend);
    }

    /// <summary>Gives a listening socket to another frontend.</summary>
    public void MoveListener(LoopFrontend from, LoopFrontend to, int fd)
    {
        if (from.Listeners.Find(each => each.Fd == fd) is not { } listener)
            return;
        from.Listeners.Remove(listener);
        to.Listeners.Add(listener);
        listener.MoveTo(to);
        EndIdleIfClosed(from);
    }

    private void EndIdleIfClosed(LoopFrontend frontend)
    {
        if (!frontend.IsClosed)
            return;
        foreach (var session in HttpSessions.All)
            session.EndIdle(frontend);
    }

    /// <summary>A number that no other session of the process has.</summary>
    public long NextSession() => (_sessions++ * MostLoops) + Index + 1;

    /// <summary>Ends the sessions that are meant.</summary>
    /// <returns>How many there were.</returns>
    public int Kill(SessionFilter which, SessionOutcome outcome)
    {
        var killed = 0;
        foreach (var session in Sessions.Where(session => session.Matches(which)))
        {
            session.Kill(outcome);
            killed++;
        }

        return killed;
    }

    /// <summary>Adds the sessions that are meant to a list.</summary>
    public void List(SessionFilter which, int most, ConcurrentBag<SessionInfo> into)
    {
        foreach (var session in Sessions.Where(session => session.Matches(which)).Take(most))
            into.Add(session.Describe(Now));
    }

    /// <summary>Whether anybody wants to know what ends.</summary>
    public bool HasLog => _log is not null;

    /// <summary>Whether what has just ended is to be logged: all that did not end well, and a sample of the rest.</summary>
    public bool Logs(bool well)
    {
        if (_log is null)
            return false;
        if (!well)
            return true;
        if (++_sampled < _logSample)
            return false;
        _sampled = 0;
        return true;
    }

    /// <summary>Logs an ended session or request, after <see cref="Logs"/>.</summary>
    public void Log(in SessionRecord record, ReadOnlySpan<byte> text) => _log!.Add(record, text);

    /// <summary>Has somebody go on after the others had their turn.</summary>
    public void RunAgain(IYielding each) => _yielded.Add(each);

    private IEnumerable<Session> Sessions => TcpSessions.All.Concat<Session>(HttpSessions.All).Concat(Streams.Sessions.All);

    private void Run()
    {
        var dealt = 0;      // events since frames began to wait
        while (!_stopping)
        {
            var count = TakeEvents();
            Now = Environment.TickCount64;
            for (var i = 0; i < count; i++)
                Dispatch(Epoll.TokenAt(i), Epoll.EventsAt(i));
            Resume();
            Wheel.Advance(Now);
            dealt = Streams.HoldsBack ? dealt + count : count;
            Streams.Flush(mayHoldBack: count > 0 && dealt < EventsPerFlush);
            TcpSessions.Recycle();
            HttpSessions.Recycle();
            Streams.Sessions.Recycle();
            ServerConnections.Recycle();
        }

        CloseAll();
    }

    /// <summary>Waits until there is something to do.</summary>
    /// <returns>How many events there are.</returns>
    private int TakeEvents()
    {
        if (_yielded.Count > 0)
            return Epoll.Wait(0);
        // How much comes while frames wait says nothing of the rest of the time.
        var holdsBack = Streams.HoldsBack;
        ref var moderation = ref holdsBack ? ref _answers : ref _all;
        var count = moderation.Gathers ? Epoll.Gather() : Epoll.Wait(holdsBack ? 0 : Wheel.TimeoutMilliseconds(Now));
        moderation.Take(count);
        return count;
    }

    private void Dispatch(ulong token, EpollEvents events)
    {
        var index = (int)(token >> KindBits);
        switch ((TokenKind)(token & ((1 << KindBits) - 1)))
        {
            case TokenKind.TcpClient:
                TcpSessions[index].OnClient(events);
                break;
            case TokenKind.HttpClient:
                HttpSessions[index].OnClient(events);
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

    private void Resume()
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
