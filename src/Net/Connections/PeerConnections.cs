namespace HaActors.Net.Connections;

/// <summary>This node's copy of the other nodes' connections. Thread-safe.</summary>
internal sealed class PeerConnections(TimeProvider time)
{
    /// <summary>The cluster may remove a silent node long before its grace time ends, so its connections are kept for longer.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Peer> _peers = [];
    private HashSet<string> _members = [];
    private List<ConnectionBucket> _orphaned = [];

    public void Merge(ConnectionBucket bucket)
    {
        lock (_lock)
        {
            var peer = _peers.GetValueOrDefault(bucket.Node);
            if (peer?.PreviousProcess == bucket.Process)
                return;
            if (peer is null || peer.Process != bucket.Process)
            {
                // A node that restarts within the grace time never leaves the list.
                OnNodeLeft(bucket.Node);
                peer = new Peer(bucket.Process, peer?.Process) { LastSeen = time.GetTimestamp() };
                _peers[bucket.Node] = peer;
            }

            if (!peer.Buckets.TryGetValue(bucket.Number, out var known) || known.Version < bucket.Version)
                peer.Buckets[bucket.Number] = bucket;
        }
    }

    /// <summary>Marks the node's connections as orphaned. The copy stays, because a node that returns sends only its changes.</summary>
    /// <param name="node">Null for all former members.</param>
    public void OnNodeLeft(string? node)
    {
        lock (_lock)
        {
            var left = _peers.Where(peer => node is null ? !_members.Contains(peer.Key) : peer.Key == node);
            _orphaned.AddRange(left.SelectMany(peer => peer.Value.Buckets.Values));
        }
    }

    public void SetMembers(IEnumerable<string> nodes)
    {
        lock (_lock)
            _members = [.. nodes];
    }

    /// <summary>Returns the connections that were orphaned since the last call.</summary>
    public IEnumerable<ClientConnection> TakeOrphans()
    {
        lock (_lock)
        {
            var orphaned = _orphaned;
            _orphaned = [];
            return orphaned.SelectMany(bucket => bucket.Decode());
        }
    }

    public IEnumerable<ClientConnection> ReadAll()
    {
        lock (_lock)
            return _peers.Values.SelectMany(peer => peer.Buckets.Values).ToList().SelectMany(bucket => bucket.Decode());
    }

    public void ExpireFormerMembers()
    {
        lock (_lock)
        {
            foreach (var (node, peer) in _peers)
            {
                if (_members.Contains(node))
                    peer.LastSeen = time.GetTimestamp();
                else if (time.GetElapsedTime(peer.LastSeen) > Retention)
                    _peers.Remove(node);
            }
        }
    }

    private sealed record Peer(long Process, long? PreviousProcess)
    {
        public Dictionary<int, ConnectionBucket> Buckets { get; } = [];

        public long LastSeen { get; set; }
    }
}
