namespace HaActors.Net.Proxy.Http2.FlowControl;

/// <summary>A queue of bytes in pooled segments. An empty queue holds no memory. Used by the loop's thread.</summary>
internal unsafe struct SegmentQueue(StreamMemory memory)
{
    // A segment begins with the address of the next one.
    private const int DataStart = sizeof(long);

    private byte* _first;
    private byte* _last;
    private int _start;     // offset in the first segment
    private int _end;       // offset in the last segment

    public int Count { get; private set; }

    public void Enqueue(byte* bytes, int count)
    {
        Count += count;
        while (count > 0)
        {
            if (_last == null || _end == StreamMemory.SegmentSize)
                AddSegment();
            var part = Math.Min(count, StreamMemory.SegmentSize - _end);
            Buffer.MemoryCopy(bytes, _last + _end, part, part);
            _end += part;
            bytes += part;
            count -= part;
        }
    }

    /// <param name="count">At most <see cref="Count"/>.</param>
    public void Dequeue(byte* target, int count)
    {
        Count -= count;
        while (count > 0)
        {
            var end = _first == _last ? _end : StreamMemory.SegmentSize;
            var part = Math.Min(count, end - _start);
            Buffer.MemoryCopy(_first + _start, target, part, part);
            target += part;
            count -= part;
            if ((_start += part) == end)
                RemoveSegment();
        }
    }

    public void Clear()
    {
        while (_first != null)
            RemoveSegment();
        Count = 0;
    }

    private void AddSegment()
    {
        var segment = memory.RentSegment();
        *(byte**)segment = null;
        if (_last == null)
        {
            _first = segment;
            _start = DataStart;
        }
        else
        {
            *(byte**)_last = segment;
        }

        _last = segment;
        _end = DataStart;
    }

    private void RemoveSegment()
    {
        var next = *(byte**)_first;
        memory.ReturnSegment(_first);
        _first = next;
        _start = DataStart;
        if (next == null)
            _last = null;
    }
}
