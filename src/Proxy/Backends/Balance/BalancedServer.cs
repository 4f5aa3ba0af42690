namespace HaActors.Proxy.Backends.Balance;

/// <summary>The part of a server's state that a <see cref="Balancer"/> uses.</summary>
internal abstract class BalancedServer
{
    /// <summary>The server's weight, 0-256. With 0, the server gets only sessions that are bound to it.</summary>
    public int Weight { get; protected set; }

    /// <summary>The server's current score in the smooth weighted round robin algorithm.</summary>
    public int Score { get; set; }

    /// <summary>The slots in use, across all loops.</summary>
    public abstract long OpenSessions { get; }

    public abstract bool HasFreeSlot { get; }
}
