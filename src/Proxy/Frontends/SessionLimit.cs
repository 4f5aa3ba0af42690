namespace HaActors.Proxy.Frontends;

/// <summary>
/// Counts a frontend's sessions across all loops. One atomic operation per session keeps maxconn exact for the node. A per-loop share would
/// refuse connections while another loop had capacity, because the kernel distributes them by hash.
/// </summary>
/// <param name="all">The node-wide limit that also applies; null if this object is itself the node-wide limit.</param>
internal sealed class SessionLimit(SessionLimit? all = null)
{
    private long _open;
    private long _peak;
    private long _pending;
    private long _old;

    public long Open => Volatile.Read(ref _open);

    /// <summary>The open sessions of all frontends.</summary>
    public long OpenOfAll => all?.Open ?? Open;

    /// <summary>The maximum number of open sessions. For the node-wide limit, it follows from the available descriptors.</summary>
    public int MaxSessions { get; set; } = int.MaxValue;

    /// <summary>True if the node-wide limit is reached, regardless of this frontend's limit.</summary>
    public bool IsNodeFull => all is not null && all.Open >= all.MaxSessions;

    /// <summary>True if at least half of the node's slots are in use.</summary>
    public bool IsNodeHalfFull => all is not null && all.Open >= all.MaxSessions / 2;

    /// <summary>The peak number of open sessions.</summary>
    public long Peak => Volatile.Read(ref _peak);

    /// <summary>See <see cref="GetSurplus"/>.</summary>
    public long NodeSurplus => all?.GetSurplus(all.MaxSessions) ?? 0;

    /// <summary>Once only a sixteenth of the slots is free, returns the sessions to end so that an eighth is. Otherwise 0.</summary>
    public long GetSurplus(int max) => Open is var open && open >= max - (max / 16) ? open - (max - (max / 8)) + 1 : 0;

    /// <summary>Resets the peak to the current value. Callable from any thread.</summary>
    public void ResetPeak() => Volatile.Write(ref _peak, Open);

    /// <summary>True if <see cref="PendingConnections"/> hold more than half of the frontend's or the node's slots.</summary>
    /// <param name="max">The frontend's session limit.</param>
    public bool HasManyPending(int max) => Volatile.Read(ref _pending) * 2 > max || all?.HasManyPending(all.MaxSessions) == true;

    public void AddPending()
    {
        Interlocked.Increment(ref _pending);
        all?.AddPending();
    }

    public void RemovePending()
    {
        Interlocked.Decrement(ref _pending);
        all?.RemovePending();
    }

    /// <summary>Counts the sessions of old workers as open. They use no descriptors here, so the node-wide limit ignores them.</summary>
    public void SetOldSessions(long sessions) => Interlocked.Add(ref _open, sessions - Interlocked.Exchange(ref _old, sessions));

    public bool TryAcquire(int max)
    {
        var open = Interlocked.Increment(ref _open);
        if (open <= max && (all is null || all.TryAcquire(all.MaxSessions)))
        {
            // Two loops may overwrite each other's peak. It is only informational, and off by at most one.
            if (open > _peak)
                Volatile.Write(ref _peak, open);
            return true;
        }

        Interlocked.Decrement(ref _open);
        return false;
    }

    public void Release()
    {
        Interlocked.Decrement(ref _open);
        all?.Release();
    }
}
