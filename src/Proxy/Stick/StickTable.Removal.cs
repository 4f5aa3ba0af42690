namespace HaActors.Proxy.Stick;

internal sealed partial class StickTable
{
    /// <summary>Deletes entries on this node. As in HAProxy, peers keep theirs.</summary>
    /// <param name="text">A key as <see cref="Read"/> returns it; null for all entries.</param>
    public void Remove(string? text)
    {
        var key = new byte[_keyLength];
        if (text is not null && !StickKeyCodec.TryRead(text, Settings, key))
            return;
        var (first, end) = text is null ? (0, _buckets) : (BucketOf(key), BucketOf(key) + 1);
        for (var bucket = first; bucket < end; bucket++)
        {
            while (!TryLock(bucket))
                Thread.Yield();
            if (text is null)
                Array.Clear(_slots, bucket * Ways, Ways);
            else if (FindSlot(bucket, key) is >= 0 and var slot)
                _slots[slot] = default;
            Unlock(bucket);
        }
    }
}
