using HaActors.Net.Common;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Frontends;

/// <summary>Resets the open sessions of banned clients on one loop.</summary>
internal sealed class BanSweep(EventLoop loop) : WheelTimer
{
    // A sweep visits every session, and a flood causes thousands of bans a second.
    private const long MinInterval = 100;

    private ClientGuard _guard = null!;
    private long _dueAt;

    /// <summary>Sweeps now, or shortly after the previous sweep.</summary>
    public void OnBansChanged(ClientGuard guard)
    {
        _guard = guard;
        if (loop.Now < _dueAt)
            loop.Wheel.Set(this, _dueAt);
        else
            Expire();
    }

    public override void Expire()
    {
        _dueAt = loop.Now + MinInterval;
        foreach (var session in loop.Frontends.Sessions.Where(IsBanned))
            session.Kill(SessionOutcome.Killed);
    }

    private bool IsBanned(Session session)
    {
        // A trusted proxy would take a reset before the response for a failure of this node, and repeat the request.
        if (session.CurrentPhase is null || (session.Visitor is not null && session.CurrentPhase != SessionPhase.Data))
            return false;
        var source = session.Source;
        return session.Endpoints.IsResolved && _guard.Disconnects(source.AddressBytes, session.Frontend.Name);
    }
}
