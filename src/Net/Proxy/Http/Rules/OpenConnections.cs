namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>
/// How many connections each client has open, on all loops together (HAProxy <c>stick-table … store conn_cur</c>). Counting takes no lock and allocates
/// nothing. A client for whom there is no place is not counted.
/// </summary>
/// <param name="clients">That are counted at a time; 8 bytes each.</param>
internal sealed class OpenConnections(int clients = RateTable.Clients)
{
    private const int Ways = 8;

    private readonly ulong _seed = (ulong)Random.Shared.NextInt64();     // or strangers could choose addresses that share a place
    private readonly long[] _cells = new long[(clients + Ways - 1) / Ways * Ways];    // the upper half says who, the lower how many; whoever has none leaves the place

    public int Slots => _cells.Length;

    /// <summary>Counts one more; false: there is no place.</summary>
    public bool Enter(ReadOnlySpan<byte> address) => Enter(StableHash.Of(address, _seed));

    /// <summary>Counts one less, after <see cref="Enter(ReadOnlySpan{byte})"/> has counted it.</summary>
    public void Leave(ReadOnlySpan<byte> address) => Leave(StableHash.Of(address, _seed));

    public long Of(ReadOnlySpan<byte> address) => Of(StableHash.Of(address, _seed));

    /// <param name="key">Who it is, as a hash that strangers cannot foresee.</param>
    public bool Enter(ulong key)
    {
        var (first, mark) = PlaceOf(key);
        while (true)
        {
            var at = Find(first, mark);
            if (at < 0)
                at = FindFree(first);
            if (at < 0)
                return false;
            var known = Volatile.Read(ref _cells[at]);
            var isFree = (uint)known == 0;
            if ((isFree || known >> 32 == mark) && Interlocked.CompareExchange(ref _cells[at], (isFree ? mark << 32 : known) + 1, known) == known)
                return true;
        }
    }

    public void Leave(ulong key)
    {
        var (first, mark) = PlaceOf(key);
        if (Find(first, mark) is >= 0 and var at)
            Interlocked.Decrement(ref _cells[at]);
    }

    public long Of(ulong key)
    {
        var (first, mark) = PlaceOf(key);
        return Find(first, mark) is >= 0 and var at ? (uint)Volatile.Read(ref _cells[at]) : 0;
    }

    /// <summary>The slot of a client with open connections; -1 if it has none.</summary>
    public int SlotOf(ulong key)
    {
        var (first, mark) = PlaceOf(key);
        return Find(first, mark);
    }

    private (int First, long Mark) PlaceOf(ulong key) => ((int)(key % (ulong)(_cells.Length / Ways)) * Ways, (long)(key >> 33));

    private int Find(int first, long mark)
    {
        for (var i = first; i < first + Ways; i++)
        {
            var cell = Volatile.Read(ref _cells[i]);
            if (cell >> 32 == mark && (uint)cell > 0)
                return i;
        }

        return -1;
    }

    private int FindFree(int first)
    {
        for (var i = first; i < first + Ways; i++)
        {
            if ((uint)Volatile.Read(ref _cells[i]) == 0)
                return i;
        }

        return -1;
    }
}
