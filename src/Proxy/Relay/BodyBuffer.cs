using HaActors.Proxy.Core;

namespace HaActors.Proxy.Relay;

/// <summary>
/// The content that a <see cref="Pump"/> has read before it had a sink, or while its sink was full. Memory is charged as bytes arrive,
/// never for a declared length, and is released as they are sent. Used by the loop's thread.
/// </summary>
internal sealed class BodyBuffer(EventLoop loop)
{
    private SegmentQueue _content = new(loop.Memory);
    private BodyFile? _file;

    /// <summary>Called when the pump need no longer wait for the disk.</summary>
    public required Action Resume { get; set; }

    public SpoolUse Use { get; set; }

    /// <summary>True for a response, which continues at the pace of its sink once the buffer is full.</summary>
    public bool ReadsAhead => Use == SpoolUse.Response;

    /// <summary>The largest content that fits into memory, in bytes. The read that exceeds it is still stored.</summary>
    public int Capacity { get; set; }

    /// <summary>Like <see cref="Capacity"/>, together with a temporary file; 0 to use no file.</summary>
    public long FileCapacity { get; set; }

    public long Count => _content.Count + (_file?.Count ?? 0);

    public int BytesInMemory => _content.Count;

    public bool IsFull => FileCapacity == 0 ? IsMemoryFull : Count > FileCapacity || (IsMemoryFull && _file is { IsFull: true });

    /// <summary>True if content has been lost.</summary>
    public bool HasFailed => _file is { HasFailed: true };

    /// <summary>While memory is short, a body gets only the one buffer that it could hold if it were streamed.</summary>
    private bool IsMemoryFull => _content.Count > (_file is null ? Capacity : BodyFile.ChunkSize)
        || (_content.Count >= loop.Memory.BufferSize && loop.Memory.Budget.Pressure != MemoryPressure.None);

    /// <summary>Call it before each read, unless <see cref="IsFull"/>. Returns false if the pump must wait for the disk.</summary>
    public bool TryMakeRoom()
    {
        if (FileCapacity == 0 || !IsMemoryFull)
            return true;
        if (_content.Count > 0)
            (_file ??= new BodyFile(loop, Use, OnDiskReady)).Store(ref _content);
        return _content.Count == 0 || !IsMemoryFull;
    }

    public void Add(ReadOnlySpan<byte> data) => _content.Enqueue(data);

    /// <summary>Moves the next part into the loop's input buffer. It is empty if the pump must wait for the disk.</summary>
    public ReadOnlySpan<byte> Take()
    {
        var part = loop.Memory.Input[..(int)Math.Min(Count, loop.Memory.BufferSize)];
        if (_file is { Count: > 0 })
            return part[.._file.Take(part)];
        _content.Dequeue(part);
        return part;
    }

    public void Clear()
    {
        _content.Clear();
        _file?.Release();
        _file = null;
    }

    private void OnDiskReady() => Resume();
}
