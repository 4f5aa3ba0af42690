using HaActors.Net.Model;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Counts each client's open connections across all loops (HAProxy <c>stick-table … store conn_cur</c>). Lock-free and allocation-free. A
/// client is not counted if its bucket is full.
/// </summary>
/// <param name="clients">The capacity; each client takes 8 bytes.</param>
internal sealed class OpenConnections(int clients = LimitSettings.DefaultSize)
{
    private const int Ways = 8;

    private readonly ulong _seed = (ulong)Random.Shared.NextInt64();     // random, so attackers cannot choose colliding addresses
    // The upper 32 bits of a cell identify the client, and the lower 32 hold its count. A count of 0 marks a free slot.
    private readonly long[] _cells = new long[SlotsFor(clients)];

    public static int SlotsFor(int clients) => (clients + Ways - 1) / Ways * Ways;

    /// <summary>Counts a connection. Returns false if there is no free slot.</summary>
    public bool TryIncrement(UInt128 key)
    {
        var (first, tag) = BucketOf(key);
        while (true)
        {
            var at = Find(first, tag);
            if (at < 0)
                at = FindFree(first);
            if (at < 0)
                return false;
            var known = Volatile.Read(ref _cells[at]);
            var isFree = (uint)known == 0;
            if ((isFree || known >> 32 == tag)
                && Interlocked.CompareExchange(ref _cells[at], (isFree ? tag << 32 : known) + 1, known) == known)
            {
                return true;
            }
        }
    }

    public void Decrement(UInt128 key)
    {
        var (first, tag) = BucketOf(key);
        if (Find(first, tag) is >= 0 and var at)
            Interlocked.Decrement(ref _cells[at]);
    }

    public long GetCount(UInt128 key)
    {
        var (first, tag) = BucketOf(key);
        return Find(first, tag) is >= 0 and var at ? (uint)Volatile.Read(ref _cells[at]) : 0;
    }

    /// <summary>The slot of a client with open connections; -1 if it has none.</summary>
    public int SlotOf(UInt128 key)
    {
        var (first, tag) = BucketOf(key);
        return Find(first, tag);
    }

    private (int First, long Mark) BucketOf(UInt128 key)
    {
        var hash = KeyIndex.Hash(key, _seed);
        return ((int)(hash % (ulong)(_cells.Length / Ways)) * Ways, (long)(hash >> 33));
    }

    private int Find(int first, long tag)
    {
        for (var i = first; i < first + Ways; i++)
        {
            var cell = Volatile.Read(ref _cells[i]);
            if (cell >> 32 == tag && (uint)cell > 0)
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
