using System.Runtime.InteropServices;
using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Frontends;

/// <summary>One listening socket of one loop. It is level-triggered, so connections left in the queue are reported again.</summary>
internal sealed class Listener(EventLoop loop, LoopFrontend frontend, int fd) : WheelTimer, IEventHandler
{
    // The limit keeps new connections from starving open ones (HAProxy: tune.maxaccept). Accepting 64 clients and starting their server
    // connections takes one or two milliseconds.
    private const int AcceptsPerTurn = 64;

    // How often a listener that is paused at maxconn checks for a slot freed by another loop. When the listener's own loop frees a slot,
    // the listener resumes immediately.
    private const long LimitPauseMilliseconds = 10;

    // How long to stop accepting after descriptors or kernel memory have run out. They are freed only when sessions end, so retrying
    // continuously would waste CPU.
    private const long ResourcePauseMilliseconds = 100;

    private ulong _token;
    private bool _isRegistered;
    private bool _paused;
    private bool _atLimit;

    public LoopFrontend Frontend => frontend;

    // A client needs a second socket for its server.
    private bool IsOutOfSockets => loop.Memory.Budget.FreeSockets < 2;

    // Each listener still accepts one client per turn, so that a crowd at one port does not lock out the others.
    private bool AwaitsHandshakes => frontend.Tls is not null && loop.Handshakes.IsBacklogged;

    /// <summary>Starts accepting connections. Retries later if epoll cannot register the socket (fs.epoll.max_user_watches).</summary>
    public void Start()
    {
        _token = loop.Handlers.Add(new EventTarget(this));
        Register();
    }

    // An accept on an empty queue creates and frees a socket. A loop without other work learns of more clients from its next poll instead.
    public void OnEvent(EpollEvents events) => Accept(loop.HasSingleEvent || AwaitsHandshakes ? 1 : AcceptsPerTurn);

    public void OnFault() => PauseForResources(FrontendCounter.AcceptPauses);

    /// <summary>Accepts connections until the queue is empty, the frontend is full or other work is due.</summary>
    public void Accept(int max = AcceptsPerTurn)
    {
        loop.Frontends.Idle.MakeRoom(frontend);
        for (var i = 0; i < max && !_paused; i++)
        {
            if (frontend.Pending.EvictionCandidate(frontend.MaxConnections, loop.Now) is { } slowest
                && Sockets.AcceptQueue(fd).Waiting > 0)
            {
                slowest.Kill(SessionOutcome.Evicted);
            }

            if (!loop.Frontends.Shedder.TryAdmitClient(frontend))
            {
                Pause(LimitPauseMilliseconds);
                return;
            }

            if (IsOutOfSockets || !frontend.TryAcquireSlot())
            {
                PauseAtLimit();
                return;
            }

            var client = Sockets.Accept(fd, out var source);
            if (client < 0)
            {
                var error = Marshal.GetLastSystemError();
                frontend.ReleaseSlot();
                if (error == Errno.Again)
                    return;
                // Pause only if resources have run out. Any other error concerns a single queued connection, which the kernel has already
                // removed from the queue (accept(2), error handling).
                if (Errno.IsOutOfResources(error))
                    PauseForResources(FrontendCounter.AcceptPauses);
                continue;
            }

            frontend.Counters.Add(FrontendCounter.Accepted, 1);
            StartSession(client, source);
        }
    }

    /// <summary>
    /// Accepts the queued connections up to the limit, then closes the socket. Established connections are thus served rather than reset.
    /// </summary>
    public void Close()
    {
        _paused = false;
        Accept(int.MaxValue);
        loop.Wheel.Cancel(this);
        loop.Handlers.Remove(_token);
        // Closing alone would not end the events while another process has the socket too.
        if (_isRegistered)
            loop.Epoll.Remove(fd);
        _ = FileDescriptor.Close(fd);
    }

    /// <summary>Assigns this listener to another frontend, which receives all connections accepted from now on.</summary>
    public void MoveTo(LoopFrontend next)
    {
        frontend = next;
        ResumeIfPausedAtLimit();
    }

    public void ResumeIfPausedAtLimit()
    {
        if (_atLimit)
            Expire();
    }

    public override void Expire()
    {
        loop.Wheel.Cancel(this);
        _paused = _atLimit = false;
        if (_isRegistered)
            loop.Epoll.Modify(fd, EpollEvents.In, _token);
        else
            Register();
    }

    private void StartSession(int client, in SocketName source)
    {
        var session = loop.Frontends.PoolFor(frontend).Rent();
        try
        {
            session.Start(frontend, client, source);
        }
        catch (Exception error)
        {
            loop.Contain(error, session);
        }
    }

    private void Register()
    {
        _isRegistered = loop.Epoll.TryAdd(fd, EpollEvents.In, _token);
        if (!_isRegistered)
            PauseForResources(FrontendCounter.AcceptPauses);
    }

    private void PauseAtLimit()
    {
        _atLimit = true;
        var waiting = Sockets.AcceptQueue(fd).Waiting;
        if (waiting > 0)
            frontend.CountSlotWait();
        if (!frontend.IsNodeFull && !IsOutOfSockets)
        {
            Pause(LimitPauseMilliseconds);
            return;
        }

        loop.Frontends.Shedder.OnNodeFull(waiting);
        PauseForResources(FrontendCounter.FullPauses);
    }

    private void PauseForResources(int counter)
    {
        frontend.Counters.Add(counter, 1);
        Pause(ResourcePauseMilliseconds);
    }

    private void Pause(long milliseconds)
    {
        if (!_paused && _isRegistered)
            loop.Epoll.Modify(fd, EpollEvents.None, _token);
        _paused = true;
        loop.Wheel.Set(this, loop.Now + milliseconds);
    }
}
