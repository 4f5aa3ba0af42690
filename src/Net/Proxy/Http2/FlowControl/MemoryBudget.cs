namespace HaActors.Net.Proxy.Http2.FlowControl;

/// <summary>
/// The memory that all HTTP/2 streams of the node may use beyond their initial 64 kB, for larger receive windows and for copies of
/// request bodies. Shared by all loops, without a lock.
/// </summary>
/// <param name="limit">In bytes.</param>
/// <param name="loops">The number of event loops.</param>
internal sealed class MemoryBudget(long limit, int loops)
{
    // A stream may hold one eighth of the memory that the other streams leave free. Windows therefore shrink gradually, long before the
    // budget is exhausted.
    private const int Shares = 8;

    private long _reserved;

    /// <summary>In bytes.</summary>
    public long Reserved => Volatile.Read(ref _reserved);

    /// <summary>One loop's part of the limit, in bytes.</summary>
    public long PerLoop { get; } = limit / loops;

    /// <summary>The number of bytes that one stream may hold now, including those that it holds already.</summary>
    public long FairShare(int held) => Math.Max(limit - Reserved + held, 0) / Shares;

    public bool TryReserve(int bytes)
    {
        if (Interlocked.Add(ref _reserved, bytes) <= limit)
            return true;
        Release(bytes);
        return false;
    }

    public void Release(int bytes)
    {
        if (bytes != 0)
            Interlocked.Add(ref _reserved, -bytes);
    }
}
