using HaActors.Proxy.Core;

namespace HaActors.Proxy.Messages;

/// <summary>Keeps a copy of a body, and does not change it.</summary>
internal interface IBodyCopy : IBodyFilter
{
    /// <summary>True while the body is wanted.</summary>
    bool IsReceiving { get; }
}

/// <summary>
/// Lets a copy receive a body at the pace of its source, by queueing what the sink has not accepted yet. It is the first filter of the
/// body. The queue grows only while the copy wants more and memory is plentiful. Used only on the loop's thread.
/// </summary>
internal sealed class ReadAhead(LoopMemory memory, IBodyCopy copy) : IBodyFilter
{
    private SegmentQueue _queue = new(memory);
    private bool _isNextCopied;     // the next call of Transform has data from the queue

    public bool ChangesLength => false;

    public bool IsCopying => copy.IsReceiving;

    public bool IsWanted => IsCopying && memory.Budget.Pressure == MemoryPressure.None;

    /// <summary>True until all that was added has been taken, including an end without data.</summary>
    public bool HasUnsent { get; private set; }

    public void Add(ReadOnlySpan<byte> data, bool isEnd)
    {
        if (data.IsEmpty && !isEnd)
            return;
        copy.Transform(data, isEnd);
        _queue.Enqueue(data);
        HasUnsent = true;
    }

    /// <summary>Returns the next part, which must pass the filters next.</summary>
    public ReadOnlySpan<byte> Take(Span<byte> buffer)
    {
        var part = buffer[..Math.Min(buffer.Length, _queue.Count)];
        _queue.Dequeue(part);
        HasUnsent = _queue.Count > 0;
        _isNextCopied = true;
        return part;
    }

    public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd)
    {
        if (!_isNextCopied)
            copy.Transform(data, isEnd);
        _isNextCopied = false;
        return data;
    }

    // The copy has its own owner, and may outlive the sink.
    public void Release() => _queue.Clear();
}
