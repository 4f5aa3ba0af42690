using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Relay;

/// <summary>
/// A copy of the request body that has been sent to an HTTP/2 server. If the server refuses the request without processing it, as it does
/// with an orderly GOAWAY, the copy is sent again (RFC 9113 section 8.7). Used by the loop's thread.
/// </summary>
internal sealed class BodyReplay(StreamMemory memory)
{
    // The bytes that can be copied without a reservation in the memory budget: a stream's default window plus one blocked write.
    private const int FreeBytes = 96 * 1024;

    // The maximum size of the copy. A server receives at most its initial window before it processes a request, and in Go and Kestrel that
    // window is at most 1 MB.
    private const int MaxBytes = 2 * 1024 * 1024;

    private PooledBuffer _bytes;
    private int _unsent;            // the bytes at the end that still have to be replayed
    private int _size;
    private int _reserved;

    /// <summary>True if the copy contains everything that has been sent so far.</summary>
    public bool IsComplete { get; private set; }

    public bool HasUnsent => _unsent > 0;

    public void Begin() => IsComplete = true;

    /// <summary>Copies the next part of the body, or gives up the copy if it gets too large.</summary>
    public void Record(ReadOnlySpan<byte> bytes)
    {
        if (!IsComplete)
            return;
        var budget = memory.Budget;
        var size = _size + bytes.Length;
        var needed = Math.Max(size - FreeBytes, 0) - _reserved;
        if (needed > 0 && (size > MaxBytes || _reserved + needed > budget.FairShare(_reserved) || !budget.TryReserve(needed)))
        {
            Clear();
            return;
        }

        _reserved += needed;
        memory.Buffers.EnsureSize(ref _bytes, size, keep: _size);
        bytes.CopyTo(_bytes.Span[_size..]);
        _size = size;
    }

    /// <summary>Makes <see cref="TryReplay"/> start with the first part.</summary>
    public void Rewind() => _unsent = _size;

    /// <summary>Delivers the next part that has to be sent again.</summary>
    /// <returns>False if there is none.</returns>
    public bool TryReplay(Pump pump)
    {
        if (_unsent == 0)
            return false;
        var rest = _bytes.Span[(_size - _unsent).._size];
        var length = Math.Min(rest.Length, memory.Buffers.BufferSize);
        _unsent -= length;
        pump.Deliver(rest[..length]);
        if (!IsComplete)
            StopRecording();
        return true;
    }

    /// <summary>Called when the request can no longer be refused. A replay in progress is finished before the copy is freed.</summary>
    public void StopRecording()
    {
        IsComplete = false;
        if (_unsent == 0)
            Clear();
    }

    public void Clear()
    {
        _bytes.Return();
        memory.Budget.Release(_reserved);
        _size = _unsent = _reserved = 0;
        IsComplete = false;
    }
}
