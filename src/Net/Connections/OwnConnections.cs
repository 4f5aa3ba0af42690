namespace HaActors.Net.Connections;

/// <summary>The connections that this node has published. One thread at a time updates them; any thread may read the buckets.</summary>
internal sealed class OwnConnections
{
    private readonly long _process = Random.Shared.NextInt64();
    private readonly ConnectionBucket?[] _buckets = new ConnectionBucket[ConnectionBucket.Count];
    private HashSet<ClientConnection> _published = [];
    private long _version;

    /// <summary>Includes emptied buckets, which replace the copies of a peer that was away.</summary>
    public IEnumerable<ConnectionBucket> Buckets => _buckets.OfType<ConnectionBucket>();

    /// <summary>Returns the buckets that changed.</summary>
    /// <param name="max">Above this count, connections that can continue elsewhere are preferred, and then the older ones.</param>
    public List<ConnectionBucket> Update(string node, List<ClientConnection> open, int max)
    {
        var next = open.Count <= max
            ? open.ToHashSet()
            : open.OrderByDescending(each => each.CanContinueElsewhere).ThenByDescending(_published.Contains).Take(max).ToHashSet();
        _published.SymmetricExceptWith(next);
        var numbers = _published.Select(NumberOf).ToHashSet();
        _published = next;
        // Even a node without connections publishes once, so that its peers notice a restart.
        if (_version++ == 0)
            numbers.Add(0);

        var members = next.Where(connection => numbers.Contains(NumberOf(connection))).ToLookup(NumberOf);
        var changed = new List<ConnectionBucket>();
        foreach (var number in numbers)
        {
            var bucket = new ConnectionBucket(node, _process, number, _version, ConnectionBucket.Encode(members[number]));
            Volatile.Write(ref _buckets[number], bucket);
            changed.Add(bucket);
        }

        return changed;
    }

    // HashCode has a random seed, so clients cannot choose their bucket.
    private static int NumberOf(ClientConnection connection) =>
        HashCode.Combine(connection.Client.Address, connection.Client.Port, connection.Vip) & (ConnectionBucket.Count - 1);
}
