namespace HaActors.Proxy.Http2.FlowControl;

/// <summary>
/// The connection-level flow-control windows of both directions (RFC 9113 section 5.2). Each stream also has its own window, so a slow
/// stream does not block the others. Used only on the loop's thread.
/// </summary>
internal struct ConnectionWindow
{
    // WINDOW_UPDATE frames are batched: the peer's window is replenished in steps of this many bytes.
    private const int MinUpdate = 512 * 1024;

    // While memory is low, the connection sends no window updates if its streams hold too many unread bytes. The threshold is this value
    // plus the amount by which the streams' windows have grown.
    private const int MaxUnread = 1024 * 1024;

    private int _receivable;
    private int _credit;        // bytes received but not yet granted again by WINDOW_UPDATE
    private int _unread;

    /// <summary>The remaining send window.</summary>
    public int Sendable { get; private set; }

    /// <summary>The number of bytes that <see cref="Resize"/> has added.</summary>
    public int Extra { get; private set; }

    /// <param name="size">Bytes that the peer may send before the first update.</param>
    public void Begin(int size) => (Sendable, _receivable, _credit, _unread, Extra) = (StreamMemory.InitialWindow, size, 0, 0, 0);

    /// <summary>Changes the size of the receive window. The change takes effect with the next WINDOW_UPDATE.</summary>
    public void Resize(int change) => (Extra, _credit) = (Extra + change, _credit + change);

    /// <summary>Deducts sent bytes from the send window.</summary>
    public void DeductSent(int count) => Sendable -= count;

    /// <summary>Applies the peer's WINDOW_UPDATE. Returns false if the window would overflow.</summary>
    public bool TryIncrease(int more)
    {
        if (more > int.MaxValue - Sendable)
            return false;
        Sendable += more;
        return true;
    }

    /// <summary>Deducts received bytes. Returns false if the peer exceeded the window.</summary>
    public bool TryReceive(int count)
    {
        _credit += count;
        return (_receivable -= count) >= 0;
    }

    /// <summary>Counts bytes that a stream has buffered or, if negative, released.</summary>
    public void AddUnread(int count) => _unread += count;

    /// <summary>Returns the increment for a batched WINDOW_UPDATE, or 0 if none is due.</summary>
    /// <param name="limitsUnread">
    /// True to withhold the update while the streams hold many unread bytes. Withholding it stalls all streams of the connection.
    /// </param>
    public int TakeWindowIncrement(bool limitsUnread)
    {
        if (_credit < MinUpdate || (limitsUnread && _unread > MaxUnread + Extra))
            return 0;
        var credit = _credit;
        _receivable += credit;
        _credit = 0;
        return credit;
    }
}
