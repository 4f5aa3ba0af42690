using System.Net;

namespace HaActors.Host.Peers;

/// <summary>
/// Tracks connections to the cluster port that have not sent a frame yet. Each address may have a few such connections. When the total
/// limit is reached, a new connection evicts the oldest. A real peer sends a frame immediately, so attackers cannot lock it out, from one
/// address or from many. Thread-safe.
/// </summary>
/// <typeparam name="T">A connection.</typeparam>
internal sealed class PendingHandshakes<T>
    where T : class
{
    /// <summary>
    /// The limit on pending connections per address. A real node stays far below it: even while it looks for a cluster on a busy machine,
    /// it briefly has only two or three.
    /// </summary>
    public const int MaxPerAddress = 16;

    public const int MaxTotal = 128;

    private readonly Lock _lock = new();

    /// <summary>Oldest first.</summary>
    private readonly List<(IPAddress Address, T Connection)> _pending = [];

    /// <returns>Whether the connection is admitted, and the evicted connection, if any, which the caller must close.</returns>
    public (bool IsIn, (IPAddress Address, T Connection)? Instead) Admit(IPAddress address, T connection)
    {
        lock (_lock)
        {
            // At the per-address limit, reject the new connection instead of evicting an old one. Each new connection causes Akka and TLS
            // work, and an evicted client would reconnect immediately.
            if (_pending.Count(entry => entry.Address.Equals(address)) >= MaxPerAddress)
                return (false, null);

            (IPAddress, T)? oldest = _pending.Count < MaxTotal ? null : _pending[0];
            if (oldest is not null)
                _pending.RemoveAt(0);
            _pending.Add((address, connection));
            return (true, oldest);
        }
    }

    /// <summary>Call when the connection has sent a frame or closed.</summary>
    public void Remove(T connection)
    {
        lock (_lock)
            _pending.RemoveAll(entry => entry.Connection.Equals(connection));
    }
}
