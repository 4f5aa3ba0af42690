using System.Numerics;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Records which client (source) each slot of a counter table belongs to, and which slots have changed. Loops write without locks or
/// allocation; one reader collects the changes. Changes are recorded as one flag per slot, so none is lost however fast they occur.
/// </summary>
internal sealed class ChangedSources(int slots)
{
    private const int WordBits = 64;

    private readonly UInt128[] _sources = new UInt128[slots];
    private readonly ulong[] _changed = new ulong[(slots + WordBits - 1) / WordBits];

    /// <summary>
    /// The client (source) that a slot belongs to. The read is not atomic. A torn read is corrected later, because the concurrent writer
    /// marks the slot as changed again.
    /// </summary>
    public UInt128 this[int slot] => _sources[slot];

    /// <summary>Marks a slot as changed and records its client. Call this after the slot's count has been updated.</summary>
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
