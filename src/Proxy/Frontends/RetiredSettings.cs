using HaActors.Net.Common;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// The frontends and backends of one loop that a reload has replaced. Each is released once no session can still be routed by it, so a
/// WebSocket does not keep the rules and lists of its configuration. Used only on the loop's thread.
/// </summary>
internal sealed class RetiredSettings(EventLoop loop) : WheelTimer
{
    private const long IntervalMilliseconds = 1000;

    private readonly HashSet<LoopFrontend> _frontends = [];
    private readonly HashSet<LoopBackend> _backends = [];

    public void Add(LoopFrontend frontend) => _frontends.Add(frontend);

    public void Add(LoopBackend backend) => _backends.Add(backend);

    /// <summary>Moves the open connections to the active configuration, and releases what is left unused.</summary>
    public void Sweep()
    {
        if (_frontends.Count + _backends.Count == 0)
            return;
        loop.Wheel.Set(this, loop.Now + IntervalMilliseconds);
        HashSet<LoopFrontend> needed = [.. loop.Frontends.Listeners.Select(listener => listener.Frontend)];
        foreach (var session in loop.Frontends.Sessions.Where(session => session.CurrentPhase is not null))
            session.FollowReload(needed);

        needed.IntersectWith(_frontends);
        foreach (var frontend in _frontends.Except(needed))
            frontend.Release();
        foreach (var backend in _backends.Except(needed.SelectMany(frontend => frontend.Backends)))
            backend.Release();
        _frontends.IntersectWith(needed);
        _backends.RemoveWhere(backend => backend.IsReleased);
    }

    public override void Expire() => Sweep();
}
