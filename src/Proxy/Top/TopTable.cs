using HaActors.Net.Traffic;

namespace HaActors.Proxy.Top;

/// <summary>
/// Counts the heaviest keys of a stream in fixed memory. A key can occupy one of four slots. If all are taken, its weight is subtracted
/// from the lightest one, which it replaces once that has no weight left (a variant of Misra-Gries). The counts of a key cover the time
/// since it got its slot, so they are never too high. Adding allocates nothing. Not thread-safe.
/// </summary>
internal sealed class TopTable
{
    public const int Capacity = 512;

    private const int Ways = 4;

    // The keys are separate, so that a search reads few cache lines.
    private readonly Slot[] _slots = new Slot[Capacity];
    private readonly TopKey[] _keys = new TopKey[Capacity];

    public void Add(in TopKey key, in TopCounts counts)
    {
        // HashCode has a random seed, so a client cannot aim at the slots of another key.
        var hasher = new HashCode();
        hasher.AddBytes(key.Bytes);
        var hash = hasher.ToHashCode();
        var first = (hash & ((Capacity / Ways) - 1)) * Ways;
        var lightest = first;
        for (var i = first; i < first + Ways; i++)
        {
            ref var slot = ref _slots[i];
            if (slot.Hash == hash && slot.Weight > 0 && _keys[i].Matches(key))
            {
                slot.Weight += counts.Weight;
                slot.Counts = slot.Counts.Plus(counts);
                return;
            }

            if (slot.Weight < _slots[lightest].Weight)
                lightest = i;
        }

        _slots[lightest].Weight -= counts.Weight;
        if (_slots[lightest].Weight > 0)
            return;
        _slots[lightest] = new Slot { Hash = hash, Weight = counts.Weight, Counts = counts };
        _keys[lightest] = key;
    }

    /// <summary>Enumerates the keys and empties their slots.</summary>
    public IEnumerable<(TopKey Key, TopCounts Counts)> Drain()
    {
        for (var i = 0; i < Capacity; i++)
        {
            if (_slots[i].Weight > 0)
                yield return (_keys[i], _slots[i].Counts);
            _slots[i] = default;
        }
    }

    private struct Slot
    {
        public int Hash;
        public long Weight;     // 0 for a free slot
        public TopCounts Counts;
    }
}
