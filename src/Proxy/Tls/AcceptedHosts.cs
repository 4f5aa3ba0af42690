namespace HaActors.Proxy.Tls;

/// <summary>
/// Remembers the host names that a server has served, and decides whether a failed handshake is the fault of the name or of the server. All
/// loops share it without a lock. It has a fixed size, and a name that another has displaced returns with its next request.
/// </summary>
/// <remarks>
/// The name is at fault if the server has never served it, or has served another name since it first refused this one. Until there is such
/// proof, an explicit refusal counts against the name for a short time, provided that the server has a name that it has not refused.
/// </remarks>
internal sealed class AcceptedHosts
{
    private const int Size = 4096;
    private const long MaxDoubtMilliseconds = 10_000;

    private Entry[]? _entries;      // created for the first name
    private long _doubtEnds;        // 0 if no name was refused after the last success
    private int _round = 1;         // advances with the first success after a refusal

    /// <summary>True if the server has served the name, and has not refused it since.</summary>
    public bool Contains(RequestHost host) => _entries?[host.Hash & (Size - 1)] == new Entry(host.Hash | 1, 0);

    /// <summary>Records a request that has reached the server. Usually writes nothing.</summary>
    public void Add(RequestHost host)
    {
        if (_doubtEnds != 0 && Interlocked.Exchange(ref _doubtEnds, 0) != 0)
            Interlocked.Increment(ref _round);
        if (!Contains(host))
            LazyInitializer.EnsureInitialized(ref _entries, static () => new Entry[Size])[host.Hash & (Size - 1)] = new(host.Hash | 1, 0);
    }

    /// <summary>Records a failed handshake. Returns true if the name is at fault.</summary>
    /// <param name="isExplicit">False if the connection has just ended, as it also does while a server restarts.</param>
    /// <param name="now">Loop time in milliseconds.</param>
    public bool TryBlame(RequestHost host, bool isExplicit, long now)
    {
        if (_entries is not { } entries)
            return true;
        ref var entry = ref entries[host.Hash & (Size - 1)];
        var round = _round;
        if (entry.Hash != (host.Hash | 1) || (entry.RefusedIn != 0 && entry.RefusedIn != round))
            return true;
        entry = entry with { RefusedIn = round };
        Interlocked.CompareExchange(ref _doubtEnds, now + MaxDoubtMilliseconds, 0);
        return isExplicit && now < _doubtEnds && Array.Exists(entries, static other => other is { Hash: not 0, RefusedIn: 0 });
    }

    /// <param name="RefusedIn">The round of the first refusal since the name was last served, or 0.</param>
    private readonly record struct Entry(int Hash, int RefusedIn);
}
