using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Content;

namespace HaActors.Proxy.Cache;

/// <summary>
/// Remembers the URLs whose last response was of no use to other requests, so that their requests do not wait for each other. The table
/// has a fixed size and no lock. A forgotten URL costs one wait, and a collision one uncollapsed request.
/// </summary>
internal sealed class UnsharedUrls
{
    private const int SlotBits = 12;

    // The low byte of a slot holds the reason, and the next bit marks it as used.
    private const int ReasonMask = 0xFF, Used = 0x100;

    private readonly int[] _slots = new int[1 << SlotBits];

    /// <summary>Returns null if the URL is not listed, and None if its response can be stored but is too slow or never fresh.</summary>
    public NotStoredReason? Find(CacheRequest request)
    {
        var slot = GetSlot(request, out var tag);
        return (slot & ~ReasonMask) == tag ? (NotStoredReason)(slot & ReasonMask) : null;
    }

    public void Add(CacheRequest request, NotStoredReason reason)
    {
        ref var slot = ref GetSlot(request, out var tag);
        slot = tag | (int)reason;
    }

    public void Remove(CacheRequest request)
    {
        ref var slot = ref GetSlot(request, out var tag);
        if ((slot & ~ReasonMask) == tag)
            slot = 0;
    }

    // A page that is private for users who are logged in may still be shared by all others.
    private ref int GetSlot(CacheRequest request, out int tag)
    {
        var hash = HashCode.Combine(ByteKeys.Instance.GetHashCode(request.Url), request.Audience);
        tag = (hash & ~ReasonMask) | Used;
        return ref _slots[hash & (_slots.Length - 1)];
    }
}
