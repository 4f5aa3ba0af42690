using HaActors.Proxy.Core;

namespace HaActors.Proxy.Relay;

/// <summary>The result of trying to receive more of a message head.</summary>
internal enum ReceiveResult
{
    /// <summary>There is new data to parse.</summary>
    Bytes,

    Nothing,

    /// <summary>The peer has closed the connection.</summary>
    Closed,

    /// <summary>The connection has failed.</summary>
    Failed,
}

/// <summary>
/// Received bytes that cannot be used yet: an incomplete head, or the data after a head. A buffer is rented only while there are any. The
/// bytes are copied from the loop's input buffer and copied back for parsing. Used only on the loop's thread.
/// </summary>
internal struct PendingInput(EventLoop loop)
{
    private PooledBuffer _bytes;
    private bool _isUnread;

    public int Count { get; private set; }

    /// <summary>Copies the stored bytes to the loop's input buffer and appends newly received data. The bytes remain stored.</summary>
    /// <param name="available">The number of bytes in the input buffer, if there is new data.</param>
    public ReceiveResult Receive(Connection connection, out int available)
    {
        available = Count;
        if (Count > 0)
            _bytes.Span[..Count].CopyTo(loop.Memory.Input);
        // These bytes have not been parsed yet, so they may already contain a complete head.
        if (_isUnread)
        {
            _isUnread = false;
            return ReceiveResult.Bytes;
        }

        if (!connection.Readable)
            return ReceiveResult.Nothing;
        var received = connection.Receive(loop.Memory.Input[available..]);
        available += received;
        return received > 0
            ? ReceiveResult.Bytes
            : received == 0 ? ReceiveResult.Closed : Connection.WouldBlock() ? ReceiveResult.Nothing : ReceiveResult.Failed;
    }

    /// <summary>Stores a range of the loop's input buffer, replacing the previous content.</summary>
    /// <param name="isUnread">True if the range has not been parsed.</param>
    public void Store(int at, int count, bool isUnread)
    {
        if (count == 0)
        {
            Clear();
            return;
        }

        loop.Memory.EnsureSize(ref _bytes, count);
        loop.Memory.Input.Slice(at, count).CopyTo(_bytes.Span);
        (Count, _isUnread) = (count, isUnread);
    }

    /// <summary>Passes the stored bytes to a pump unchanged and clears them.</summary>
    public void MoveTo(Pump pump)
    {
        if (Count > 0)
            pump.Deliver(_bytes.Span[..Count]);
        Clear();
    }

    public void Clear()
    {
        _bytes.Return();
        (Count, _isUnread) = (0, false);
    }
}
