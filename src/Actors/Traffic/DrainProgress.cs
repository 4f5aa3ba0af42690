using Akka.Actor;

namespace HaActors.Actors.Traffic;

/// <summary>
/// The state of the drain at shutdown. It waits for the backends and for all client connections, because a client has no backend during its
/// TLS handshake or before its request is complete.
/// </summary>
/// <param name="PendingBackends">The number of backends that have not drained.</param>
internal sealed record DrainProgress(IActorRef Requester, int PendingBackends)
{
    /// <summary>The client connections at the last reading; null before the first.</summary>
    public long? Clients { get; init; }

    public bool HasTimedOut { get; init; }

    public bool IsComplete => PendingBackends == 0 && (Clients == 0 || HasTimedOut);

    /// <summary>The number of sessions that did not finish. A reading may include those that the backends then killed.</summary>
    public long Unfinished => Math.Max(Killed, Clients ?? 0);

    private long Killed { get; init; }

    public DrainProgress OnBackendDrained(long killed) => this with { PendingBackends = PendingBackends - 1, Killed = Killed + killed };
}
