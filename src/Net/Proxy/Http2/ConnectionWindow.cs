namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// What both sides of a connection may send in all streams together, RFC 9113 section 5.2. Each stream has a window of its own beside it, so that a slow one
/// holds up no other. Used by the loop's thread.
/// </summary>
internal struct ConnectionWindow
{
    // Consumed bytes are returned to the peer in steps of this size.
    private const int MinUpdate = 512 * 1024;

    // What slow streams may leave unread beyond their enlarged windows while memory is short.
    private const int MaxUnread = 1024 * 1024;

    private int _receivable;
    private int _credit;        // received, and not given back
    private int _unread;

    /// <summary>What we may send.</summary>
    public int Sendable { get; private set; }

    /// <summary>The number of bytes that <see cref="Resize"/> has added.</summary>
    public int Extra { get; private set; }

    /// <param name="size">Bytes that the peer may send before the first update.</param>
    public void Begin(int size) => (Sendable, _receivable, _credit, _unread, Extra) = (StreamMemory.Window, size, 0, 0, 0);

    /// <summary>Changes the size of the receive window with the next update.</summary>
    public void Resize(int change) => (Extra, _credit) = (Extra + change, _credit + change);

    /// <summary>Sends bytes.</summary>
    public void Send(int count) => Sendable -= count;

    /// <summary>The peer lets us send more; false: that is more than there can be.</summary>
    public bool Widen(int more)
    {
        if (more > int.MaxValue - Sendable)
            return false;
        Sendable += more;
        return true;
    }

    /// <summary>Receives bytes; false: the peer was not allowed to send them.</summary>
    public bool Receive(int count)
    {
        _credit += count;
        return (_receivable -= count) >= 0;
    }

    /// <summary>A stream keeps bytes or, if negative, keeps them no more.</summary>
    public void Keep(int count) => _unread += count;

    /// <summary>What the peer is to be given, in few updates; 0: nothing now.</summary>
    /// <param name="limitsUnread">Withholds the update while the streams hold many unread bytes. This stalls all of them.</param>
    public int TakeCredit(bool limitsUnread)
    {
        if (_credit < MinUpdate || (limitsUnread && _unread > MaxUnread + Extra))
            return 0;
        var credit = _credit;
        _receivable += credit;
        _credit = 0;
        return credit;
    }
}
