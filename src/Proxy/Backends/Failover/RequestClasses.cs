namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Remembers which kinds of request succeed, so that servers are compared on the same work. The table has a fixed size, and a class
/// that is evicted is unknown again. Loops write it without a lock: a lost update only delays what is learned.
/// </summary>
internal sealed class RequestClasses
{
    private const int Size = 256;
    private const int MaxHashedLength = 160;

    private const long WorksMilliseconds = 30_000;
    private const long BrokenMilliseconds = 30_000;

    // Created on first use, because a node may have thousands of backends without traffic.
    private Entry[] Entries => field ??= new Entry[Size];

    /// <summary>
    /// Hashes the method, the path and the names of the query's parameters. Path segments with a digit count as equal, because they are
    /// usually identifiers. Never returns 0.
    /// </summary>
    public static uint Classify(int method, ReadOnlySpan<byte> path, ReadOnlySpan<byte> query)
    {
        var hash = Mix(2166136261, (byte)method);
        var atSegment = hash;
        var isSkipping = false;
        foreach (var character in path[..Math.Min(path.Length, MaxHashedLength)])
        {
            if (character == '/')
            {
                hash = atSegment = Mix(hash, character);
                isSkipping = false;
            }
            else if (char.IsAsciiDigit((char)character))
            {
                hash = Mix(atSegment, (byte)'0');
                isSkipping = true;
            }
            else if (!isSkipping)
            {
                hash = Mix(hash, character);
            }
        }

        isSkipping = false;
        foreach (var character in query[..Math.Min(query.Length, MaxHashedLength)])
        {
            isSkipping = character == '=' || (isSkipping && character != '&');
            if (!isSkipping)
                hash = Mix(hash, character);
        }

        return hash | 0x8000_0000;
    }

    /// <summary>True if a request of the class has recently failed on two servers.</summary>
    public bool IsBroken(uint tag, long now) => now < Find(tag).BrokenUntil;

    /// <summary>True if the class has recently succeeded and is not broken, so that a failure says something about the server.</summary>
    public bool Works(uint tag, long now) => now < Find(tag).WorksUntil && !IsBroken(tag, now);

    public bool HasSucceededSince(uint tag, long time) => Find(tag).SucceededAt >= time;

    public void OnSuccess(uint tag, long now)
    {
        ref var entry = ref Claim(tag);
        // Writing only on a change keeps the entry in the caches of all processors.
        if (entry.SucceededAt != now)
            entry.SucceededAt = now;
        if (entry.WorksUntil < now + WorksMilliseconds - 1000)
            entry.WorksUntil = now + WorksMilliseconds;
    }

    public void OnFailedTwice(uint tag, long now) => Claim(tag).BrokenUntil = now + BrokenMilliseconds;

    private static uint Mix(uint hash, byte next) => (hash ^ next) * 16777619;

    private static int IndexOf(uint tag) => (int)((tag ^ (tag >> 16)) % Size);

    private Entry Find(uint tag) => Entries[IndexOf(tag)] is var entry && entry.Tag == tag ? entry : default;

    private ref Entry Claim(uint tag)
    {
        ref var entry = ref Entries[IndexOf(tag)];
        if (entry.Tag != tag)
            entry = new Entry { Tag = tag };
        return ref entry;
    }

    private struct Entry
    {
        public uint Tag;
        public long SucceededAt;
        public long WorksUntil;
        public long BrokenUntil;
    }
}
