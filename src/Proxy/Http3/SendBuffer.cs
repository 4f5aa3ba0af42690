using HaActors.Proxy.Core;

namespace HaActors.Proxy.Http3;

/// <summary>
/// A response body in pooled segments. The libraries do not copy it, and read it again after a loss. Each byte therefore stays in place
/// until it is acknowledged.
/// </summary>
internal struct SendBuffer(LoopMemory memory)
{
    public const int SegmentSize = 16 * 1024;

    private PooledBuffer _first;        // owns the chain
    private PooledBuffer _sending;
    private PooledBuffer _last;
    private int _acknowledged, _taken, _end;        // the offsets in these three segments

    /// <summary>The bytes that have not been acknowledged, including <see cref="Unsent"/>.</summary>
    public int Count { get; private set; }

    public int Unsent { get; private set; }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_end == _last.Span.Length)
                AddSegment(Math.Min(Count + bytes.Length, SegmentSize));
            var length = Math.Min(bytes.Length, _last.Span.Length - _end);
            bytes[..length].CopyTo(_last.Span[_end..]);
            bytes = bytes[length..];
            _end += length;
            Count += length;
            Unsent += length;
        }
    }

    /// <summary>Returns unsent bytes of one segment.</summary>
    public ReadOnlySpan<byte> Take(int maxLength)
    {
        var part = _sending.Span.Slice(_taken, Math.Min(Math.Min(Unsent, maxLength), _sending.Span.Length - _taken));
        Unsent -= part.Length;
        _taken += part.Length;
        if (_sending.IsRented && _taken == _sending.Span.Length)
        {
            _sending = _sending.Next;
            _taken = 0;
        }

        return part;
    }

    public void Acknowledge(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, Count - Unsent);
        Count -= count;
        _acknowledged += count;
        if (Count == 0)
            Clear();
        while (_first.IsRented && _acknowledged >= _first.Span.Length)
        {
            _acknowledged -= _first.Span.Length;
            RemoveSegment();
        }
    }

    public void Clear()
    {
        while (_first.IsRented)
            RemoveSegment();
        this = new SendBuffer(memory);
    }

    private void AddSegment(int size)
    {
        var segment = memory.Rent(size);
        if (_last.IsRented)
            _last.Next = segment;
        else
            _first = segment;
        if (!_sending.IsRented)
            _sending = segment;
        _last = segment;
        _end = 0;
    }

    private void RemoveSegment()
    {
        var next = _first.Next;
        _first.Return();
        _first = next;
    }
}
