namespace HaActors.Proxy.Waiting;

/// <summary>What the waiting room knows about one request. The default stands for a request that never gets the page.</summary>
internal struct WaitingVisit
{
    /// <summary>As the client has sent it, until the request is sent to a backend. From then on, an invalid one is the default.</summary>
    public WaitingPass Pass;

    /// <summary>Like <see cref="Pass"/>, for the target of the redirect that has followed a form.</summary>
    public WaitingPass RedirectPass;

    /// <summary>The room of the request's servers, once it is sent to them; otherwise null.</summary>
    public WaitingRoom? Room;

    /// <summary>True if the pass is valid and not overused.</summary>
    public bool UsesPass;

    /// <summary>True if a pass of either kind or <c>waiting-room-admit</c> sets its position in the queue.</summary>
    public bool HasPriority;

    /// <summary>True for a browser's navigation at a site or path with <c>waiting-room</c>.</summary>
    public bool MayGetPage;

    /// <summary>The loop time at which it has asked for a server.</summary>
    public long ArrivedAt;

    /// <summary>The loop time at which to examine its position in the queue again; 0 before the first time.</summary>
    public long ReviewAt;
}
