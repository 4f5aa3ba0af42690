namespace HaActors.Proxy.Backends.Balance;

/// <summary>The part of a server's state that a <see cref="Balancer"/> uses.</summary>
internal abstract class BalancedServer
{
    /// <summary>The server's weight, 0-256. With 0, the server gets only sessions that are bound to it.</summary>
    public int Weight { get; protected set; }

    /// <summary>The server's current score in the smooth weighted round robin algorithm.</summary>
    public int Score { get; set; }

    /// <summary>For <see cref="LeastBusy"/>: true if the server has taken the turn of another since its own.</summary>
    public bool HasSubstituted { get; set; }

    /// <summary>The slots in use, across all loops.</summary>
    public abstract long OpenSessions { get; }

    /// <summary>Those of the <see cref="OpenSessions"/> that wait for the server, in this worker.</summary>
    public virtual long ActiveRequests => OpenSessions;

    /// <summary>Those of the <see cref="ActiveRequests"/> that are for pages, and so are not long polls.</summary>
    public virtual long ActivePages => 0;

    public abstract bool HasFreeSlot { get; }

    /// <summary>False if the server may have few requests only because it fails them quickly.</summary>
    public virtual bool MayTakeOtherTurns => true;
}
