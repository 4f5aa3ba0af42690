using System.Runtime.InteropServices;
using HaActors.Net.Model;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// What the HTTP/2 connections of a loop share: where frames are received, where heads become text, and blocks for what streams have not read yet.
/// Outside of the garbage collector's heap. Used by one thread.
/// </summary>
internal sealed unsafe class StreamMemory(MemoryBudget budget) : IDisposable
{
    /// <summary>The flow-control window that every stream begins with, RFC 9113 section 6.9.2.</summary>
    public const int Window = 65_535;

    /// <summary>Holds a header block, trailers, or received frames that cannot be processed yet.</summary>
    public const int BlockSize = 128 * 1024;

    /// <summary>The unit of memory for the unread bytes of a stream.</summary>
    public const int SegmentSize = 16 * 1024;

    /// <summary>Most bytes of one read; several frames fit, and so does what was read as HTTP/1.</summary>
    public const int InputSize = 64 * 1024;

    /// <summary>Room for a head, and for what it grows by as text.</summary>
    public const int TextSize = NodeSettings.MostBufferSize + (4 * 1024);

    private const int KeptBlocks = 64;
    private const int KeptSegments = 256;

    private readonly Stack<nint> _blocks = new(KeptBlocks);
    private readonly Stack<nint> _segments = new(KeptSegments);

    public MemoryBudget Budget => budget;

    /// <summary>Where every read goes first.</summary>
    public byte* Input { get; private set; } = (byte*)NativeMemory.Alloc(InputSize);

    /// <summary>Where a head is written for its reader.</summary>
    public byte* Text { get; private set; } = (byte*)NativeMemory.Alloc(TextSize);

    /// <summary>Blocks that connections hold now.</summary>
    public int HeldBlocks { get; private set; }

    /// <summary>Segments that streams hold now.</summary>
    public int HeldSegments { get; private set; }

    /// <summary>The unread bytes of all streams exceed this loop's part of the budget.</summary>
    public bool IsOverBudget => (long)HeldSegments * SegmentSize > budget.PerLoop;

    public byte* RentSegment()
    {
        HeldSegments++;
        return _segments.TryPop(out var segment) ? (byte*)segment : (byte*)NativeMemory.Alloc(SegmentSize);
    }

    public void ReturnSegment(byte* segment)
    {
        HeldSegments--;
        if (_segments.Count < KeptSegments)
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
        if (_blocks.Count < KeptBlocks)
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
