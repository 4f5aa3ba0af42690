namespace HaActors.Proxy.Core;

/// <summary>A queue of bytes in pooled segments. An empty queue holds no memory. Used by the loop's thread.</summary>
internal struct SegmentQueue(LoopMemory memory)
{
    private const int MaxSegmentSize = 16 * 1024;

    private PooledBuffer _first;
    private PooledBuffer _last;     // a copy; the segment belongs to the chain that starts at _first
    private int _start;     // offset in the first segment
    private int _end;       // offset in the last segment

    public int Count { get; private set; }

    public void Enqueue(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_end == _last.Span.Length)
                AddSegment(Math.Min(Count + bytes.Length, MaxSegmentSize));
            var room = _last.Span[_end..];
            var part = Math.Min(bytes.Length, room.Length);
            bytes[..part].CopyTo(room);
            bytes = bytes[part..];
            _end += part;
            Count += part;
        }
    }

    /// <param name="target">Is filled completely, so it must not be longer than <see cref="Count"/>.</param>
    public void Dequeue(Span<byte> target)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(target.Length, Count);
        while (!target.IsEmpty)
        {
            var rest = _first.Span[_start..];
            var part = Math.Min(target.Length, rest.Length);
            rest[..part].CopyTo(target);
            target = target[part..];
            _start += part;
            Count -= part;
            if (part == rest.Length || Count == 0)
                RemoveSegment();
        }
    }

    public void Clear()
    {
        while (_first.IsRented)
            RemoveSegment();
        Count = 0;
    }

    private void AddSegment(int size)
    {
        var segment = memory.Rent(size);
        if (_last.IsRented)
            _last.Next = segment;
        else
            _first = segment;
        _last = segment;
        _end = 0;
    }

    private void RemoveSegment()
    {
        var next = _first.Next;
        _first.Return();
        _first = next;
        _start = 0;
        if (next.IsRented)
            return;
        _last = default;
        _end = 0;
    }
}
