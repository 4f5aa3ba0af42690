using System.Runtime.InteropServices;
using HaActors.Net.Proxy.Http2.FlowControl;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// A copy of the request body that has been sent to an HTTP/2 server. If the server refuses the request without processing it, as it does
/// with an orderly GOAWAY, the copy is sent again (RFC 9113 section 8.7). The copy keeps the boundaries of the original writes, because the
/// HTTP/2 converter cannot parse a chunk-size line that is split across writes. Used by the loop's thread.
/// </summary>
internal sealed unsafe class BodyReplay(MemoryBudget budget)
{
    // The bytes that can be copied without a reservation in the memory budget: a stream's default window plus one blocked write.
    private const int FreeBytes = 96 * 1024;

    // The maximum size of the copy. A server receives at most its initial window before it processes a request, and in Go and Kestrel that
    // window is at most 1 MB.
    private const int MaxBytes = 2 * 1024 * 1024;

    private Chunk* _first;
    private Chunk* _last;
    private Chunk* _next;       // the next chunk to replay
    private int _size;
    private int _reserved;

    /// <summary>True if the copy contains everything that has been sent so far.</summary>
    public bool IsComplete { get; private set; }

    public void Begin() => IsComplete = true;

    /// <summary>Copies the next part of the body, or gives up the copy if it gets too large.</summary>
    public void Record(byte* bytes, int count)
    {
        if (!IsComplete)
            return;
        var size = _size + sizeof(Chunk) + count;
        var needed = Math.Max(size - FreeBytes, 0) - _reserved;
        if (needed > 0 && (size > MaxBytes || _reserved + needed > budget.FairShare(_reserved) || !budget.TryReserve(needed)))
        {
            Clear();
            return;
        }

        (_size, _reserved) = (size, _reserved + needed);
        var chunk = (Chunk*)NativeMemory.Alloc((nuint)(sizeof(Chunk) + count));
        *chunk = new Chunk { Length = count };
        Buffer.MemoryCopy(bytes, chunk + 1, count, count);
        if (_last == null)
            _first = chunk;
        else
            _last->Next = chunk;
        _last = chunk;
    }

    /// <summary>Makes <see cref="TryReplay"/> start with the first part.</summary>
    public void Rewind() => _next = _first;

    /// <summary>Delivers the next part that has to be sent again.</summary>
    /// <returns>False if there is none.</returns>
    public bool TryReplay(Pump pump)
    {
        var chunk = _next;
        if (chunk == null)
            return false;
        _next = chunk->Next;
        pump.Deliver((byte*)(chunk + 1), chunk->Length);
        if (!IsComplete)
            StopRecording();
        return true;
    }

    /// <summary>Called when the request can no longer be refused. A replay in progress is finished before the copy is freed.</summary>
    public void StopRecording()
    {
        IsComplete = false;
        if (_next == null)
            Clear();
    }

    public void Clear()
    {
        while (_first != null)
        {
            var next = _first->Next;
            NativeMemory.Free(_first);
            _first = next;
        }

        _last = _next = null;
        budget.Release(_reserved);
        (_size, _reserved, IsComplete) = (0, 0, false);
    }

    /// <summary>The header of one recorded write. The data follows it in memory.</summary>
    private struct Chunk
    {
        public Chunk* Next;
        public int Length;
    }
}
