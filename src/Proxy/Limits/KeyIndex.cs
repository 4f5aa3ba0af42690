using System.Collections;
using HaActors.Net.Common;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Maps keys to the heads of their lists, in about 30 bytes each. A dictionary takes up to 72, and copies all entries when it grows.
/// </summary>
/// <param name="seed">See <see cref="Hash"/>.</param>
internal sealed class KeyIndex(ulong seed)
{
    private readonly Slab<Entry> _entries = new();
    private readonly BitArray _changed = new(0);
    private int[] _buckets = new int[4];

    public int Count => _entries.Count;

    /// <inheritdoc cref="Slab{T}.Last"/>
    public int Last => _entries.Last;

    public bool HasChanges => _changed.HasAnySet();

    /// <param name="seed">Secret, so that clients cannot choose keys that collide.</param>
    public static ulong Hash(UInt128 key, ulong seed) => StableHash.Mix((ulong)key ^ StableHash.Mix((ulong)(key >> 64) ^ seed));

    public UInt128 KeyAt(int slot) => new(_entries[slot].High, _entries[slot].Low);

    /// <summary>It is 0 in a free slot, so the caller must set it or remove the key.</summary>
    public ref int HeadAt(int slot) => ref _entries[slot].Head;

    /// <summary>Returns the key's slot, or 0.</summary>
    public int Find(UInt128 key) => FindLink(key);

    /// <summary>Adds a missing key, and returns its slot.</summary>
    public int Add(UInt128 key)
    {
        if (Count == _buckets.Length)
            Grow();
        ref var first = ref BucketOf(key);
        first = _entries.Add(new Entry { High = (ulong)(key >> 64), Low = (ulong)key, Next = first });
        if (first >= _changed.Length)
            _changed.Length = 2 * first;
        return first;
    }

    public void Remove(int slot)
    {
        _changed[slot] = false;
        _entries.Remove(ref FindLink(KeyAt(slot)));
    }

    public void MarkChanged(int slot) => _changed[slot] = true;

    /// <summary>Returns true once after <see cref="MarkChanged"/>.</summary>
    public bool TakeChange(int slot)
    {
        var isChanged = _changed[slot];
        _changed[slot] = false;
        return isChanged;
    }

    private ref int BucketOf(UInt128 key) => ref _buckets[(int)Hash(key, seed) & (_buckets.Length - 1)];

    private ref int FindLink(UInt128 key)
    {
        ref var link = ref BucketOf(key);
        while (link != 0 && KeyAt(link) != key)
            link = ref _entries[link].Next;
        return ref link;
    }

    private void Grow()
    {
        _buckets = new int[2 * _buckets.Length];
        // The number of keys has never been higher, so no slot is free.
        for (var slot = 1; slot <= Last; slot++)
        {
            ref var first = ref BucketOf(KeyAt(slot));
            _entries[slot].Next = first;
            first = slot;
        }
    }

    private struct Entry : ISlabItem
    {
        public ulong High;
        public ulong Low;
        public int Head;
        public int Next;

        int ISlabItem.Next { readonly get => Next; set => Next = value; }
    }
}
