using System.Runtime.InteropServices;
using HaActors.Net.Native;

namespace HaActors.Net.Proxy;

/// <summary>One listening socket of one loop. Level-triggered: what it leaves in the queue is reported again.</summary>
internal sealed class Listener(EventLoop loop, LoopFrontend frontend, int fd, ulong token) : WheelTimer
{
    // New connections must not starve the open ones (HAProxy has tune.maxaccept for it); 64, with their connects, take one or two milliseconds.
    private const int AcceptsPerTurn = 64;

    // How soon a loop notices that a session on another loop has made room. Its own sessions resume it at once.
    private const long LimitPauseMilliseconds = 10;

    // Descriptors and kernel memory come back when sessions end; asking all the time would only burn the CPU.
    private const long ResourcePauseMilliseconds = 100;

    private bool _isWatched;
    private bool _paused;
    private bool _atLimit;

    public int Fd => fd;

    /// <summary>Begins to take connections, or as soon as the kernel has room for one more watch (fs.epoll.max_user_watches).</summary>
    public void Start()
    {
        _isWatched = loop.Epoll.TryAdd(fd, EpollEvents.In, token);
        if (!_isWatched)
            PauseForResources(FrontendCounter.AcceptPauses);
    }

    /// <summary>Takes connections from the queue, until it is empty, the frontend is full or other work is due.</summary>
    public void Accept(int most = AcceptsPerTurn)
    {
        for (var i = 0; i < most && !_paused; i++)
        {
            if (frontend.Newcomers.InTheWay(frontend.Settings.MaxConnections, loop.Now) is { } slowest && Sockets.AcceptQueue(fd).Waiting > 0)
                slowest.Kill(SessionOutcome.GaveWay);
            if (!frontend.TryEnter())
            {
                PauseAtLimit();
                return;
            }

            var client = Sockets.Accept(fd, out var source);
            if (client < 0)
            {
                var error = Marshal.GetLastSystemError();
                frontend.Leave();
                if (error == Errno.Again)
                    return;
                // Any other error is about the connection that was next in the queue, and has taken it out (accept(2), error handling).
                if (Errno.IsShortage(error))
                    PauseForResources(FrontendCounter.AcceptPauses);
                continue;
            }

            frontend.Counters.Add(FrontendCounter.Accepted, 1);
            if (frontend.Http is null)
                loop.TcpSessions.Rent().Start(frontend, client, source);
            else
                loop.HttpSessions.Rent().Start(frontend, client, source);
        }
    }

    /// <summary>Takes what is queued and not over the limit, then closes: a connection whose handshake is complete is served, not reset.</summary>
    public void Close()
    {
        _paused = false;
        Accept(int.MaxValue);
        loop.Wheel.Cancel(this);
        _ = FileDescriptor.Close(fd);
    }

    /// <summary>Accepts for another frontend from now on.</summary>
    public void MoveTo(LoopFrontend next)
    {
        frontend = next;
        ResumeAtLimit();
    }

    public void ResumeAtLimit()
    {
        if (_atLimit)
            Expire();
    }

    public override void Expire()
    {
        loop.Wheel.Cancel(this);
        _paused = _atLimit = false;
        if (_isWatched)
            loop.Epoll.Modify(fd, EpollEvents.In, token);
        else
            Start();
    }

    private void PauseAtLimit()
    {
        if (frontend.IsNodeFull)
            PauseForResources(FrontendCounter.FullPauses);
        else
            Pause(LimitPauseMilliseconds);
        _atLimit = true;
    }

    private void PauseForResources(int counter)
    {
        frontend.Counters.Add(counter, 1);
        Pause(ResourcePauseMilliseconds);
    }

    private void Pause(long milliseconds)
    {
        if (!_paused && _isWatched)
            loop.Epoll.Modify(fd, EpollEvents.None, token);
        _paused = true;
        loop.Wheel.Set(this, loop.Now + milliseconds);
    }
}
