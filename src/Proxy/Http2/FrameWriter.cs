using System.Buffers.Binary;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Http2;

/// <summary>
/// Buffers a connection's outgoing frames, so that many streams share one system call and packet. A buffer is rented only while frames are
/// pending. Used only on the loop's thread.
/// </summary>
internal sealed class FrameWriter(LoopMemory memory)
{
    // Extra buffer space, so that a full-size frame fits together with a few small ones. Buffer space beyond this margin is reserved for
    // replies to the peer's frames (such as acknowledgements), because those replies are never delayed.
    private const int Margin = 512;

    // The space reserved for control frames: replies to the peer's frames, and RST_STREAM and WINDOW_UPDATE frames, which take 13 bytes
    // each.
    private const int MaxControlBytes = 1024;

    private PooledBuffer _bytes;
    private int _start, _end;
    private bool _isBulk;

    public bool IsEmpty => _start == _end;

    /// <summary>True if the peer is not reading the replies to its frames. No more frames may be read from it.</summary>
    public bool IsBackedUp => _end - _start > Limit + MaxControlBytes;

    /// <summary>The buffer space, including frame headers, that is still available for frames that may be delayed, such as DATA.</summary>
    public int Available => Limit - (_end - _start);

    private int Limit => _isBulk ? LoopMemory.BulkBufferSize : memory.BufferSize + Margin;

    /// <summary>Returns space for the next frames. Call <see cref="Advance(int)"/> with the number of bytes written.</summary>
    /// <param name="count">The minimum size.</param>
    public Span<byte> GetSpan(int count)
    {
        if (!_bytes.IsRented)
            _bytes = memory.RentBuffer();
        if (_bytes.Span.Length - _end < count)
            MakeRoom(count);
        return _bytes.Span[_end..];
    }

    /// <summary>Moves the pending frames to a bulk buffer if one is available, so that a large body takes fewer packets.</summary>
    public void Enlarge()
    {
        if (_isBulk || IsEmpty || IsBackedUp || !memory.CanRentBulkBuffer)
            return;
        var bulk = memory.RentBulkBuffer();
        var length = _end - _start;
        _bytes.Span[_start.._end].CopyTo(bulk.Span);
        Clear();
        _bytes = bulk;
        _end = length;
        _isBulk = true;
    }

    public void Advance(int count) => _end += count;

    /// <summary>Adds a frame with a payload of 0, 4 or 8 bytes.</summary>
    public void AddFrame(FrameType type, int stream, uint first = 0, uint second = 0, int length = 4, FrameFlags flags = FrameFlags.None)
    {
        var buffer = GetSpan(FrameHeader.Size + length);
        new FrameHeader(length, type, flags, stream).Write(buffer);
        if (length >= 4)
            BinaryPrimitives.WriteUInt32BigEndian(buffer[FrameHeader.Size..], first);
        if (length >= 8)
            BinaryPrimitives.WriteUInt32BigEndian(buffer[(FrameHeader.Size + 4)..], second);
        Advance(FrameHeader.Size + length);
    }

    /// <summary>Returns buffer space in which to write a header block. Call <see cref="AddHeaders"/> afterwards.</summary>
    public Span<byte> GetHeaderBlockSpan(int maxLength) =>
        GetSpan(maxLength + (FrameHeader.Size * (1 + (maxLength / FrameHeader.DefaultMaxFrameSize)))).Slice(FrameHeader.Size, maxLength);

    /// <summary>
    /// Wraps the header block that was written to <see cref="GetHeaderBlockSpan"/> in a HEADERS frame, followed by CONTINUATION frames if
    /// the block is too long for one frame.
    /// </summary>
    public void AddHeaders(int stream, int length, bool isEnd)
    {
        const int Max = FrameHeader.DefaultMaxFrameSize;
        var buffer = _bytes.Span[_end..];
        var last = Math.Max(length - 1, 0) / Max;
        // Work from the last fragment to the first, because each fragment is moved to make room for the frame headers before it.
        for (var i = last; i >= 0; i--)
        {
            var fragment = buffer.Slice(FrameHeader.Size + (i * Max), Math.Min(length - (i * Max), Max));
            var frame = buffer[(i * (FrameHeader.Size + Max))..];
            if (i > 0)
                fragment.CopyTo(frame[FrameHeader.Size..]);
            var flags = (i == last ? FrameFlags.EndHeaders : 0) | (i == 0 && isEnd ? FrameFlags.EndStream : 0);
            new FrameHeader(fragment.Length, i == 0 ? FrameType.Headers : FrameType.Continuation, flags, stream).Write(frame);
        }

        Advance(length + ((last + 1) * FrameHeader.Size));
    }

    /// <summary>Sends as much as the socket accepts. Returns false if the socket has failed.</summary>
    /// <param name="more">True if another flush follows soon, whose frames may share a packet with these.</param>
    public bool Flush(Connection socket, bool more)
    {
        while (!IsEmpty && socket.Writable)
        {
            var sent = socket.Send(_bytes.Span[_start.._end], more: more);
            if (sent < 0 && !Connection.WouldBlock())
                return false;
            _start += Math.Max(sent, 0);
            if (!IsEmpty)
                socket.WaitForWritable();
        }

        if (!more)
            socket.Uncork();
        if (IsEmpty)
            Clear();
        return true;
    }

    /// <summary>Discards all pending frames.</summary>
    public void Clear()
    {
        _bytes.Return();
        _start = _end = 0;
        _isBulk = false;
    }

    // The buffer may have to grow, because thousands of streams may end in one iteration, or while the peer is not reading, and each adds a
    // small frame.
    private void MakeRoom(int count)
    {
        _bytes.Span[_start.._end].CopyTo(_bytes.Span);
        _end -= _start;
        _start = 0;
        memory.EnsureSize(ref _bytes, _end + count, keep: _end);
    }
}
