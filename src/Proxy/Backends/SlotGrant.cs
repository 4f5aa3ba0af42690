using HaActors.Proxy.Core;

namespace HaActors.Proxy.Backends;

/// <summary>Hands a slot of a server to the first waiter on that server's loop. It is reused, so a handover allocates nothing.</summary>
/// <param name="isReserved">See <see cref="SlotDispatcher.Grant"/>.</param>
internal sealed class SlotGrant(LoopServer server, bool isReserved) : IResumable
{
    private Action<EventLoop> Callback => field ??= _ => Resume();

    /// <summary>Never grants immediately, because the session that releases the slot has not finished closing.</summary>
    /// <param name="caller">The loop of that session.</param>
    public void Schedule(EventLoop caller)
    {
        if (caller == server.Backend.Loop)
            caller.ScheduleResume(this);
        else
            server.Backend.Loop.Post(Callback);
    }

    public void Resume() => server.Backend.Slots.Grant(server, isReserved);

    public void OnFault()
    {
        // The waiter's exchange ends its own session after an exception.
    }
}
