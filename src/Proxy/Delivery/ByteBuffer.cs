using HaActors.Proxy.Core;

namespace HaActors.Proxy.Delivery;

/// <summary>Contiguous bytes in a pooled buffer. It holds no memory while it is empty. The caller bounds its length.</summary>
internal sealed class ByteBuffer(LoopMemory memory)
{
    private PooledBuffer _bytes;
    private int _start;

    public int Length { get; private set; }

    public bool IsEmpty => Length == 0;

    /// <summary>Valid until the next change.</summary>
    public ReadOnlySpan<byte> Content => _bytes.Span.Slice(_start, Length);

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_start + Length + bytes.Length > _bytes.Span.Length)
        {
            Content.CopyTo(_bytes.Span);
            _start = 0;
            memory.EnsureSize(ref _bytes, Length + bytes.Length, keep: Length);
        }

        bytes.CopyTo(_bytes.Span[(_start + Length)..]);
        Length += bytes.Length;
    }

    public void RemoveFirst(int count)
    {
        _start += count;
        Truncate(Length - count);
    }

    public void Truncate(int length)
    {
        Length = length;
        if (length > 0)
            return;
        _start = 0;
        _bytes.Return();
    }

    public void Clear() => Truncate(0);

    /// <summary>Reads once. Returns the number of bytes, 0 if none have arrived, or -1 if the connection has ended.</summary>
    public int Receive(Connection source)
    {
        var received = source.Readable ? source.Receive(memory.Input) : (int?)null;
        if (received is not > 0)
            return received is null || (received < 0 && Connection.WouldBlock()) ? 0 : -1;
        Append(memory.Input[..received.Value]);
        return received.Value;
    }

    /// <summary>Sends as much as the connection accepts. Returns false if it has failed.</summary>
    public bool TryFlush(Connection target)
    {
        if (IsEmpty || !target.Writable)
            return true;
        var sent = target.Send(Content);
        if (sent < 0 && !Connection.WouldBlock())
            return false;
        RemoveFirst(Math.Max(sent, 0));
        if (!IsEmpty)
            target.WaitForWritable();
        return true;
    }
}
