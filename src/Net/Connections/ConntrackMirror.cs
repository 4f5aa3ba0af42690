using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>
/// Keeps a conntrack entry for each replicated connection on every node, like pfsync. Both directions of such a connection are addressed
/// to the VIP, so its owner carries it and sees it end. The entries of the other nodes are replicas.
/// </summary>
internal sealed class ConntrackMirror(IConnectionKernel kernel, TickleQueue tickles, TimeProvider time)
{
    /// <summary>During a move, the previous owner's removal of a connection can arrive before the new owner's addition.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    // The value is the time at which a peer last listed the connection.
    private Dictionary<ClientConnection, long> _replicas = [];
    private HashSet<ClientConnection> _previouslyListed = [];

    /// <summary>Updates the kernel, and returns the connections that this node must publish.</summary>
    /// <param name="local">The replicated connections that are open in this kernel.</param>
    /// <param name="listed">The replicated connections that the peers have published.</param>
    public List<ClientConnection> Reconcile(
        IEnumerable<ClientConnection> local, HashSet<ClientConnection> listed, IReadOnlySet<WireAddress> owned)
    {
        var carried = new List<ClientConnection>();
        var ended = new List<ClientConnection>();
        var replicas = new Dictionary<ClientConnection, long>();
        var inUse = new HashSet<ClientConnection>();
        var now = time.GetTimestamp();
        foreach (var connection in local)
        {
            inUse.Add(connection.WithoutTranslation);
            var isReplica = _replicas.TryGetValue(connection, out var lastListed);
            if (owned.Contains(connection.Vip.Address))
            {
                carried.Add(connection);
                // The connection may have ended just before the takeover. The client's reset then closes the entry.
                if (isReplica)
                    tickles.Add(connection);
            }
            else if (listed.Contains(connection))
            {
                replicas[connection] = now;
            }
            else if (!isReplica)
            {
                // The connection began here just before a move, and the new owner does not list it yet.
                carried.Add(connection);
            }
            else if (time.GetElapsedTime(lastListed) < Linger)
            {
                replicas[connection] = lastListed;
            }
            else
            {
                ended.Add(connection);
            }
        }

        var missing = listed.Where(each => !inUse.Contains(each.WithoutTranslation) && NeedsEntry(each, owned)).ToList();
        foreach (var connection in missing)
            replicas[connection] = now;
        _replicas = replicas;
        _previouslyListed = listed;
        kernel.Delete(ended);
        kernel.Insert(missing);
        return carried;
    }

    private bool NeedsEntry(ClientConnection connection, IReadOnlySet<WireAddress> owned)
    {
        // A replica on the server's own machine would translate its replies before they reach the owner.
        if (owned.Contains(connection.Server.Address))
            return false;

        // A dead node still lists the connections that the owner has since seen end.
        return !owned.Contains(connection.Vip.Address) || !_previouslyListed.Contains(connection);
    }
}
