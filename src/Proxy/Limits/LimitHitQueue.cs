using HaActors.Net.Native.Network;

namespace HaActors.Proxy.Limits;

/// <summary>
/// A lock-free ring buffer through which the loops report clients that exceed limits. Only one thread may read at a time. If the buffer is
/// full, the report is dropped; the client is reported later, because it is still over its limit. Writers allocate nothing.
/// </summary>
internal sealed class LimitHitQueue
{
    private const int Capacity = 1024;

    private readonly Slot[] _slots = new Slot[Capacity];
    private long _written;
    private long _read;

    public LimitHitQueue()
    {
        for (var i = 0; i < Capacity; i++)
            _slots[i].Sequence = i;
    }

    /// <summary>Returns false if the queue is full.</summary>
    public bool TryAdd(LimitTable table, in LimitSource source, in SocketName client)
    {
        while (true)
        {
            var at = Volatile.Read(ref _written);
            ref var slot = ref _slots[at % Capacity];
            var sequence = Volatile.Read(ref slot.Sequence);
            if (sequence < at)
                return false;
            if (sequence > at || Interlocked.CompareExchange(ref _written, at + 1, at) != at)
                continue;
            (slot.Table, slot.Source, slot.Client) = (table, source, client);
            Volatile.Write(ref slot.Sequence, at + 1);
            return true;
        }
    }

    /// <summary>Removes the oldest entry; returns false if there is none. Must not be called concurrently.</summary>
    public bool TryTake(out LimitTable table, out LimitSource source, out SocketName client)
    {
        ref var slot = ref _slots[_read % Capacity];
        (table, source, client) = (slot.Table!, slot.Source, slot.Client);
        if (Volatile.Read(ref slot.Sequence) != _read + 1)
            return false;
        (table, source, client) = (slot.Table!, slot.Source, slot.Client);
        Volatile.Write(ref slot.Sequence, _read + Capacity);
        _read++;
        return true;
    }

    private struct Slot
    {
        public long Sequence;       // the position that may be written next, or that position + 1 once it may be read
        public LimitTable? Table;
        public LimitSource Source;
        public SocketName Client;
    }
}
