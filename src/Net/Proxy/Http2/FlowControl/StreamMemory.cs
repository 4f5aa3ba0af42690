using System.Runtime.InteropServices;
using HaActors.Net.Model;

namespace HaActors.Net.Proxy.Http2.FlowControl;

/// <summary>
/// Unmanaged memory that a loop's HTTP/2 connections share: the receive buffer, the buffer for converted heads, and pools for unread stream
/// data. Used by one thread.
/// </summary>
internal sealed unsafe class StreamMemory(MemoryBudget budget) : IDisposable
{
    /// <summary>The flow-control window that every stream begins with, RFC 9113 section 6.9.2.</summary>
    public const int InitialWindow = 65_535;

    /// <summary>Holds a header block, trailers, or received frames that cannot be processed yet.</summary>
    public const int BlockSize = 128 * 1024;

    /// <summary>The unit of memory for the unread bytes of a stream.</summary>
    public const int SegmentSize = 16 * 1024;

    /// <summary>
    /// The maximum size of one read. It is large enough for several frames, and for the bytes that were read before the connection was
    /// recognized as HTTP/2.
    /// </summary>
    public const int InputSize = 64 * 1024;

    /// <summary>Space for a head, including its growth when converted to text.</summary>
    public const int TextSize = NodeSettings.MaxBufferSize + (4 * 1024);

    private const int MaxPooledBlocks = 64;
    private const int MaxPooledSegments = 256;

    private readonly Stack<nint> _blocks = new(MaxPooledBlocks);
    private readonly Stack<nint> _segments = new(MaxPooledSegments);

    public MemoryBudget Budget => budget;

    /// <summary>The buffer that receives every read.</summary>
    public byte* Input { get; private set; } = (byte*)NativeMemory.Alloc(InputSize);

    /// <summary>The buffer for a head converted to HTTP/1 text.</summary>
    public byte* Text { get; private set; } = (byte*)NativeMemory.Alloc(TextSize);

    /// <summary>Blocks that connections hold now.</summary>
    public int HeldBlocks { get; private set; }

    /// <summary>Segments that streams hold now.</summary>
    public int HeldSegments { get; private set; }

    /// <summary>True if the unread bytes of this loop's streams exceed the loop's share of the memory budget.</summary>
    public bool IsOverBudget => (long)HeldSegments * SegmentSize > budget.PerLoop;

    public byte* RentSegment()
    {
        HeldSegments++;
        return _segments.TryPop(out var segment) ? (byte*)segment : (byte*)NativeMemory.Alloc(SegmentSize);
    }

    public void ReturnSegment(byte* segment)
    {
        HeldSegments--;
        if (_segments.Count < MaxPooledSegments)
            _segments.Push((nint)segment);
        else
            NativeMemory.Free(segment);
    }

    public byte* Rent()
    {
        HeldBlocks++;
        return _blocks.TryPop(out var block) ? (byte*)block : (byte*)NativeMemory.Alloc(BlockSize);
    }

    public void Return(byte* block)
    {
        HeldBlocks--;
        if (_blocks.Count < MaxPooledBlocks)
            _blocks.Push((nint)block);
        else
            NativeMemory.Free(block);
    }

    public void Dispose()
    {
        foreach (var block in _blocks.Concat(_segments))
            NativeMemory.Free((void*)block);
        _blocks.Clear();
        _segments.Clear();
        NativeMemory.Free(Input);
        NativeMemory.Free(Text);
        Input = Text = null;
    }
}
