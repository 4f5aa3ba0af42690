using System.Buffers.Binary;
using HaActors.Net.Proxy.Http2.FlowControl;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// A compressed header block from a HEADERS frame and any CONTINUATION frames. A buffer is rented only while it spans several frames. Used
/// only on the loop's thread.
/// </summary>
internal sealed unsafe class HeaderBlock(StreamMemory memory)
{
    // A block may have this many frames, plus one for every MinFrameSize bytes. More and smaller frames are treated as a flood.
    private const int FreeFrames = 32;
    private const int MinFrameSize = 128;

    private byte* _bytes;       // points into the frame or to a rented buffer
    private int _count;
    private int _frames;
    private bool _isRented;

    /// <summary>The stream of an unfinished block; 0 if there is none.</summary>
    public int Stream { get; private set; }

    /// <summary>True if the block ends its stream.</summary>
    public bool IsEnd { get; private set; }

    /// <summary>True if the priority fields make the stream depend on itself, which RFC 7540 section 5.3.1 forbids.</summary>
    public bool DependsOnItself { get; private set; }

    /// <summary>Adds a frame.</summary>
    /// <param name="payload">Must be in pinned memory.</param>
    public Http2Violation? Add(in FrameHeader header, ReadOnlySpan<byte> payload)
    {
        if (header.Type == FrameType.Headers)
        {
            (IsEnd, _frames, _count) = (header.Has(FrameFlags.EndStream), 0, 0);
            if (!TryStripPadding(header, ref payload))
                return Http2Violation.InvalidPadding;
        }

        fixed (byte* bytes = payload)
        {
            if (_frames++ == 0 && header.Has(FrameFlags.EndHeaders))
                SetBytes(bytes, payload.Length);
            else if (!TryAppend(bytes, payload.Length))
                return Http2Violation.HeaderBlockTooLarge;
            else if (_frames > FreeFrames + (_count / MinFrameSize))
                return Http2Violation.ContinuationFlood;
        }

        Stream = header.Has(FrameFlags.EndHeaders) ? 0 : header.Stream;
        return null;
    }

    /// <summary>The complete block, valid until the next frame is added.</summary>
    public ReadOnlySpan<byte> Bytes => new(_bytes, _count);

    public void Clear()
    {
        if (_isRented)
            memory.Return(_bytes);
        SetBytes(null, 0);
        (_isRented, Stream) = (false, 0);
    }

    private void SetBytes(byte* bytes, int count)
    {
        _bytes = bytes;
        _count = count;
    }

    private bool TryAppend(byte* bytes, int count)
    {
        if (!_isRented)
            _bytes = memory.Rent();
        _isRented = true;
        // The buffer is larger than the longest allowed head, so an oversized head can usually still be decoded. It then fails only its own
        // stream, not the connection.
        var room = StreamMemory.BlockSize - _count;
        if (count > room)
            return false;
        Buffer.MemoryCopy(bytes, _bytes + _count, room, count);
        _count += count;
        return true;
    }

    /// <summary>Removes the padding and priority fields.</summary>
    private bool TryStripPadding(in FrameHeader header, ref ReadOnlySpan<byte> payload)
    {
        var before = (header.Has(FrameFlags.Padded) ? 1 : 0) + (header.Has(FrameFlags.Priority) ? 5 : 0);
        if (payload.Length < before)
            return false;
        var padding = header.Has(FrameFlags.Padded) ? payload[0] : 0;
        if (payload.Length < before + padding)
            return false;
        DependsOnItself = header.Has(FrameFlags.Priority)
            && (BinaryPrimitives.ReadInt32BigEndian(payload[(before - 5)..]) & int.MaxValue) == header.Stream;
        payload = payload[before..^padding];
        return true;
    }
}
