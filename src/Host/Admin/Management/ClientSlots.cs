namespace HaActors.Host.Admin.Management;

/// <summary>
/// Limits the connections of one listener. When the limit is reached, the client that has been idle longest is evicted. Thread-safe.
/// </summary>
internal sealed class ClientSlots
{
    /// <summary>The limit is enough for all operators and scripts of a typical installation.</summary>
    public const int MaxClients = 32;

    /// <summary>
    /// The maximum number of connections from unprivileged accounts on the socket file. It is below the total limit, so that those accounts
    /// cannot lock root out.
    /// </summary>
    private const int MaxGuests = 24;

    private readonly Lock _lock = new();
    private readonly List<PbmConnection> _clients = [];

    /// <summary>
    /// Adds a client, evicting an idle one if necessary. An unprivileged client (guest) can evict only other guests. Returns false if there
    /// is no room and every client that could be evicted is running a command.
    /// </summary>
    public bool TryAdd(PbmConnection client)
    {
        PbmConnection? evicted = null;
        lock (_lock)
        {
            if (_clients.Count >= MaxClients || (client.IsGuest && _clients.Count(other => other.IsGuest) >= MaxGuests))
            {
                evicted = _clients.Where(other => other.IsIdle && (other.IsGuest || !client.IsGuest)).MinBy(other => other.IdleSince);
                if (evicted is null)
                    return false;
                _clients.Remove(evicted);
            }

            _clients.Add(client);
        }

        evicted?.Close();
        return true;
    }

    public void Remove(PbmConnection client)
    {
        lock (_lock)
            _clients.Remove(client);
    }
}
