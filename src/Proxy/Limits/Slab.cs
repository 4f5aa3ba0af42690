namespace HaActors.Proxy.Limits;

/// <summary>An item of a singly linked list in a <see cref="Slab{T}"/>.</summary>
internal interface ISlabItem
{
    /// <summary>The slot of the next item, or 0.</summary>
    int Next { get; set; }
}

/// <summary>
/// Stores items in numbered slots, from 1. It grows in small chunks, so its memory follows the number of items, and no item ever moves.
/// </summary>
internal sealed class Slab<T>
    where T : struct, ISlabItem
{
    private const int ChunkBits = 5;
    private const int ChunkSize = 1 << ChunkBits;

    private readonly List<T[]> _chunks = [];
    private int _firstFree;

    public int Count { get; private set; }

    /// <summary>The highest slot that was ever used.</summary>
    public int Last { get; private set; }

    public ref T this[int slot] => ref _chunks[slot >> ChunkBits][slot & (ChunkSize - 1)];

    /// <summary>Returns the item's slot.</summary>
    public int Add(in T item)
    {
        var slot = _firstFree == 0 ? ++Last : _firstFree;
        if (slot >> ChunkBits == _chunks.Count)
            _chunks.Add(new T[ChunkSize]);
        _firstFree = this[slot].Next;
        this[slot] = item;
        Count++;
        return slot;
    }

    /// <summary>Removes the item that a link refers to, and makes the link refer to the next one.</summary>
    public void Remove(ref int link)
    {
        var slot = link;
        link = this[slot].Next;
        this[slot] = new T { Next = _firstFree };
        _firstFree = slot;
        Count--;
    }
}
