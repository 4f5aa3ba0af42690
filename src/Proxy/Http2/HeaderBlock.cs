using System.Buffers.Binary;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Http2;

/// <summary>
/// A compressed header block from a HEADERS frame and any CONTINUATION frames. A buffer is rented only while it spans several frames. Used
/// only on the loop's thread.
/// </summary>
internal sealed class HeaderBlock(StreamMemory memory)
{
    // A block may have this many frames, plus one for every MinFrameSize bytes. More and smaller frames are treated as a flood.
    private const int FreeFrames = 32;
    private const int MinFrameSize = 128;

    private ReadOnlyMemory<byte> _onlyFrame;
    private PooledBuffer _joined;
    private int _count;
    private int _frames;

    /// <summary>The stream of an unfinished block; 0 if there is none.</summary>
    public int Stream { get; private set; }

    /// <summary>True if the block ends its stream.</summary>
    public bool IsEnd { get; private set; }

    /// <summary>True if the priority fields make the stream depend on itself, which RFC 7540 section 5.3.1 forbids.</summary>
    public bool DependsOnItself { get; private set; }

    /// <summary>Adds a frame.</summary>
    public Http2Violation? Add(in FrameHeader header, ReadOnlyMemory<byte> payload)
    {
        if (header.Type == FrameType.Headers)
        {
            (IsEnd, _frames, _count) = (header.Has(FrameFlags.EndStream), 0, 0);
            if (!TryStripPadding(header, ref payload))
                return Http2Violation.InvalidPadding;
        }

        if (_frames++ == 0 && header.Has(FrameFlags.EndHeaders))
            _onlyFrame = payload;
        else if (!TryAppend(payload.Span))
            return Http2Violation.HeaderBlockTooLarge;
        else if (_frames > FreeFrames + (_count / MinFrameSize))
            return Http2Violation.ContinuationFlood;

        Stream = header.Has(FrameFlags.EndHeaders) ? 0 : header.Stream;
        return null;
    }

    /// <summary>The complete block, valid until the next frame is added.</summary>
    public ReadOnlySpan<byte> Bytes => _joined.IsRented ? _joined.Span[.._count] : _onlyFrame.Span;

    public void Clear()
    {
        _joined.Return();
        _onlyFrame = default;
        _count = Stream = 0;
    }

    private bool TryAppend(ReadOnlySpan<byte> bytes)
    {
        // The limit is larger than the longest allowed head, so an oversized head can usually still be decoded. It then fails only its own
        // stream, not the connection.
        if (bytes.Length > StreamMemory.BlockSize - _count)
            return false;
        memory.Buffers.EnsureSize(ref _joined, _count + bytes.Length, keep: _count);
        bytes.CopyTo(_joined.Span[_count..]);
        _count += bytes.Length;
        return true;
    }

    /// <summary>Removes the padding and priority fields.</summary>
    private bool TryStripPadding(in FrameHeader header, ref ReadOnlyMemory<byte> payload)
    {
        var before = (header.Has(FrameFlags.Padded) ? 1 : 0) + (header.Has(FrameFlags.Priority) ? 5 : 0);
        if (payload.Length < before)
            return false;
        var padding = header.Has(FrameFlags.Padded) ? payload.Span[0] : 0;
        if (payload.Length < before + padding)
            return false;
        DependsOnItself = header.Has(FrameFlags.Priority)
            && (BinaryPrimitives.ReadInt32BigEndian(payload.Span[(before - 5)..]) & int.MaxValue) == header.Stream;
        payload = payload[before..^padding];
        return true;
    }
}
