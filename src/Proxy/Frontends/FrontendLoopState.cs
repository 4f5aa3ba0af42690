using System.Collections.Concurrent;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Frontends;

/// <summary>The listeners and sessions of one loop, and what they share. Used by one thread.</summary>
/// <param name="log">Null if ended sessions are not logged.</param>
internal sealed class FrontendLoopState(EventLoop loop, SessionLog? log) : IDisposable
{
    private const int MaxLoops = 64;

    private readonly Lazy<SessionRing>? _logRing = log?.CreateRing();
    private readonly Dictionary<int, Listener> _listeners = [];
    private long _sessions;
    private int _sampled;

    public required LoopPool<Session> TcpSessions { get; init; }

    public required LoopPool<Session> HttpSessions { get; init; }

    /// <summary>The requests of clients that multiplex them on one connection.</summary>
    public required LoopPool<Session> StreamSessions { get; init; }

    public required LoopPool<Session> LmtpSessions { get; init; }

    public LoadShedder Shedder => field ??= new LoadShedder(loop, Pools);

    public BanSweep Bans => field ??= new BanSweep(loop);

    public required IdleClients Idle { get; init; }

    public QuicListeners Quic { get; } = new();

    /// <summary>The requests that have failed since the failures were last collected.</summary>
    public FailureRecorder Failures { get; set; } = new();

    /// <summary>True while the node is draining or stopping.</summary>
    public bool IsNodeStopping { get; set; }

    /// <summary>The addresses that have moved to another node. Shared by the loops, and never modified.</summary>
    public HashSet<WireAddress> DrainingAddresses { get; set; } = [];

    public RetiredSettings Retired => field ??= new RetiredSettings(loop);

    public IEnumerable<Listener> Listeners => _listeners.Values;

    /// <summary>Includes the objects that are not in use.</summary>
    public IEnumerable<Session> Sessions => Pools.SelectMany(pool => pool.All);

    private List<LoopPool<Session>> Pools => field ??= [TcpSessions, HttpSessions, StreamSessions, LmtpSessions];

    /// <summary>The pool for the connections that a frontend accepts.</summary>
    public LoopPool<Session> PoolFor(LoopFrontend frontend)
    {
        if (frontend.Http is not null)
            return HttpSessions;
        return frontend.Settings.Login is { Protocol: LoginProtocol.Lmtp } ? LmtpSessions : TcpSessions;
    }

    /// <summary>Creates the pool for another kind of session, which can then be listed, killed and evicted.</summary>
    public LoopPool<Session> AddPool(int size, Func<Session> create)
    {
        Pools.Add(new LoopPool<Session>(loop, size, create));
        return Pools[^1];
    }

    /// <summary>Returns null unless the frontend listens.</summary>
    public LoopFrontend? FindOpen(string name)
    {
        foreach (var listener in _listeners.Values)
        {
            if (listener.Frontend.Name == name)
                return listener.Frontend;
        }

        return null;
    }

    /// <summary>Returns the frontend that accepts from a listening socket, or null.</summary>
    public LoopFrontend? FindByListener(int fd) => _listeners.GetValueOrDefault(fd)?.Frontend;

    /// <summary>Makes the frontend accept the connections of a listening socket, which another frontend may have had.</summary>
    public void SetListener(LoopFrontend frontend, int fd)
    {
        if (!_listeners.TryGetValue(fd, out var listener))
        {
            frontend.Listeners.Add(listener = _listeners[fd] = new Listener(loop, frontend, fd));
            listener.Start();
        }
        else if (listener.Frontend is var former && former != frontend)
        {
            former.Listeners.Remove(listener);
            frontend.Listeners.Add(listener);
            listener.MoveTo(frontend);
            CloseIdleClientsIfClosed(former);
        }
    }

    /// <summary>Closes a listening socket, even if no frontend has accepted from it yet.</summary>
    public void RemoveListener(int fd)
    {
        if (!_listeners.Remove(fd, out var listener))
        {
            _ = FileDescriptor.Close(fd);
            return;
        }

        listener.Frontend.Listeners.Remove(listener);
        listener.Close();
        CloseIdleClientsIfClosed(listener.Frontend);
    }

    private void CloseIdleClientsIfClosed(LoopFrontend frontend)
    {
        if (!frontend.IsClosed)
            return;
        foreach (var session in HttpSessions.All.Where(each => each.CurrentPhase is not null && each.Frontend.Runtime == frontend.Runtime))
            session.CloseWhenIdle();
    }

    /// <summary>Returns a session ID that is unique within the process.</summary>
    public long NextSessionId() => (_sessions++ * MaxLoops) + loop.Index + 1;

    /// <summary>Ends the sessions that match the filter.</summary>
    /// <returns>The number of sessions ended.</returns>
    public int KillSessions(SessionFilter filter, SessionOutcome outcome)
    {
        var killed = 0;
        foreach (var session in Sessions.Where(session => session.Matches(filter)))
        {
            session.Kill(outcome, filter.Server);
            killed++;
        }

        return killed;
    }

    public void CloseIdleStreams()
    {
        foreach (var session in Sessions)
            session.CloseIfIdleStream();
    }

    /// <summary>Adds the sessions that match the filter to a collection.</summary>
    public void ListSessions(SessionFilter filter, int max, ConcurrentBag<SessionInfo> into)
    {
        foreach (var session in Sessions.Where(session => session.Matches(filter)).Take(max))
            into.Add(session.Describe(loop.Now));
    }

    /// <summary>True if a session log is configured.</summary>
    public bool HasLog => log is { IsEnabled: true };

    /// <summary>
    /// Decides whether to log a session or request that has just ended. All failures are logged, and a sample of the rest.
    /// </summary>
    public bool SampleForLog(bool succeeded)
    {
        if (!HasLog)
            return false;
        if (!succeeded)
            return true;
        if (++_sampled < log!.Sample)
            return false;
        _sampled = 0;
        return true;
    }

    /// <summary>Logs an ended session or request, after <see cref="SampleForLog"/>.</summary>
    public void Log(in SessionRecord record, ReadOnlySpan<byte> text) => _logRing!.Value.Add(record, text);

    /// <summary>Kills every session and closes every listener.</summary>
    public void Dispose()
    {
        foreach (var session in Sessions)
            session.Kill(SessionOutcome.Killed);
        FileDescriptor.CloseAll(_listeners.Keys);
        Quic.Dispose();
    }
}

internal static class FrontendLoopExtensions
{
    extension(EventLoop loop)
    {
        public FrontendLoopState Frontends => loop.Layers.Get<FrontendLoopState>();
    }
}
