namespace HaActors.Proxy.Folders;

/// <summary>
/// Limits how fast the <see cref="FileCache"/> takes new entries. A crawler's entries are never used again, and cost the garbage collector
/// more than their lookups. A popular file gets its turn with a later request. Thread-safe, but not exact.
/// </summary>
internal sealed class EntryQuota
{
    public const int PerSecond = 250;

    private long _second;
    private int _taken;

    /// <param name="now">In milliseconds.</param>
    public bool TryTake(long now)
    {
        if (now / 1000 > _second)
        {
            _second = now / 1000;
            _taken = 0;
        }

        return _taken < PerSecond && Interlocked.Increment(ref _taken) <= PerSecond;
    }
}
