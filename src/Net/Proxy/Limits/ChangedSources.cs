using System.Numerics;

namespace HaActors.Net.Proxy.Limits;

/// <summary>
/// Records the source in each slot of a counter table, and which slots have changed. Loops write without locks or allocation; one reader
/// collects the changes. There is a flag per slot, so no rate of changes can overflow it.
/// </summary>
internal sealed class ChangedSources(int slots)
{
    private const int WordBits = 64;

    private readonly UInt128[] _sources = new UInt128[slots];
    private readonly ulong[] _changed = new ulong[(slots + WordBits - 1) / WordBits];

    /// <summary>The source in a slot. The read is not atomic; a concurrent writer marks the slot again afterwards.</summary>
    public UInt128 this[int slot] => _sources[slot];

    /// <summary>Call it after the count has changed.</summary>
    public void Mark(int slot, UInt128 source)
    {
        ref var word = ref _changed[slot / WordBits];
        var bit = 1UL << (slot % WordBits);
        if (_sources[slot] != source)
            _sources[slot] = source;
        else if ((Volatile.Read(ref word) & bit) != 0)
            return;
        Interlocked.Or(ref word, bit);
    }

    /// <summary>Enumerates and clears the marked slots.</summary>
    public IEnumerable<int> TakeChangedSlots()
    {
        for (var word = 0; word < _changed.Length; word++)
        {
            if (Volatile.Read(ref _changed[word]) == 0)
                continue;
            for (var bits = Interlocked.Exchange(ref _changed[word], 0); bits != 0; bits &= bits - 1)
                yield return (word * WordBits) + BitOperations.TrailingZeroCount(bits);
        }
    }
}
