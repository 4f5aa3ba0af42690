namespace HaActors.Proxy.Log;

/// <summary>
/// A bounded queue of records from one loop to the log's thread. When it is full, records are dropped and counted, so logging never stalls
/// a loop. One thread writes and one reads.
/// </summary>
/// <param name="capacity">The number of records.</param>
/// <param name="textCapacity">The bytes of text for those records.</param>
internal sealed class SessionRing(int capacity, int textCapacity = 1)
{
    private readonly SessionRecord[] _records = new SessionRecord[capacity];
    private readonly TextRing _text = new(textCapacity);
    private long _written;
    private long _read;
    private long _dropped;

    /// <summary>Records dropped because the ring was full.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    public bool IsEmpty => Volatile.Read(ref _read) == Volatile.Read(ref _written);

    /// <summary>Called on the writer's thread after each record, and after a full memory barrier.</summary>
    public Action? OnAdded { get; init; }

    /// <param name="text">Must have the length that the record specifies.</param>
    public void Add(in SessionRecord record, ReadOnlySpan<byte> text = default)
    {
        if (_written - Volatile.Read(ref _read) == _records.Length || !_text.HasRoom(text.Length))
        {
            Volatile.Write(ref _dropped, _dropped + 1);
            return;
        }

        _text.Add(text);
        _records[_written % _records.Length] = record;
        Interlocked.Increment(ref _written);
        OnAdded?.Invoke();
    }

    /// <param name="text">Gets the text of the record.</param>
    public bool TryTake(out SessionRecord record, Span<byte> text = default)
    {
        if (_read == Volatile.Read(ref _written))
        {
            record = default;
            return false;
        }

        record = _records[_read % _records.Length];
        _records[_read % _records.Length] = default;
        _text.Dequeue(text[..record.Http.TextLength]);
        Volatile.Write(ref _read, _read + 1);
        return true;
    }
}
