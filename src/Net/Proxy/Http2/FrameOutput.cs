using System.Buffers.Binary;
using System.Runtime.InteropServices;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Proxy.Http2;

/// <summary>
/// Frames that wait to be sent on one connection. They leave together, so that many streams share a call and a packet. There is a buffer only while there
/// are any. Used by the loop's thread.
/// </summary>
internal sealed unsafe class FrameOutput(LoopMemory memory)
{
    // A whole frame fits beside a few small ones; what is behind is for the frames that answer the peer's, which never wait.
    private const int Margin = 512;

    // Answers to frames, and what streams say when they end and read on, fit into what is left: 13 bytes each.
    private const int MostReplies = 1024;

    private byte* _bytes;
    private int _size;
    private int _start, _end;

    public bool IsEmpty => _start == _end;

    /// <summary>The peer does not take our answers to its frames: no more of them may be read.</summary>
    public bool IsCrowded => _end - _start > Limit + MostReplies;

    /// <summary>Bytes that fit of what may wait, with the headers of its frames.</summary>
    public int Room => Limit - (_end - _start);

    private int Limit => memory.BufferSize + Margin;

    // Of a buffer of the loop's.
    private int UsualSize => memory.BufferSize + LoopMemory.BufferMargin;

    /// <summary>Where the next frames go; <see cref="Add(int)"/> says how much was written.</summary>
    /// <param name="count">At least so many bytes.</param>
    public Span<byte> Next(int count)
    {
        if (_bytes == null)
        {
            _bytes = memory.RentBuffer();
            _size = UsualSize;
        }

        if (_size - _end < count)
        {
            Buffer.MemoryCopy(_bytes + _start, _bytes, _size, _end - _start);
            (_start, _end) = (0, _end - _start);
        }

        if (_size - _end < count)
            Grow(count);
        return new Span<byte>(_bytes + _end, _size - _end);
    }

    public void Add(int count) => _end += count;

    /// <summary>Adds a frame with four or eight bytes, or none.</summary>
    public void Add(FrameType type, int stream, uint first = 0, uint second = 0, int length = 4, FrameFlags flags = FrameFlags.None)
    {
        var room = Next(FrameHeader.Size + length);
        new FrameHeader(length, type, flags, stream).Write(room);
        if (length >= 4)
            BinaryPrimitives.WriteUInt32BigEndian(room[FrameHeader.Size..], first);
        if (length >= 8)
            BinaryPrimitives.WriteUInt32BigEndian(room[(FrameHeader.Size + 4)..], second);
        Add(FrameHeader.Size + length);
    }

    /// <summary>Returns room for a header block, to be followed by <see cref="AddHeaders"/>.</summary>
    public Span<byte> NextHeaderBlock(int maxLength) =>
        Next(maxLength + (FrameHeader.Size * (1 + (maxLength / FrameHeader.LeastMaxLength)))).Slice(FrameHeader.Size, maxLength);

    /// <summary>Frames the block in <see cref="NextHeaderBlock"/> as HEADERS and, if it is too long for one frame, CONTINUATION.</summary>
    public void AddHeaders(int stream, int length, bool isEnd)
    {
        const int Max = FrameHeader.LeastMaxLength;
        var room = new Span<byte>(_bytes + _end, _size - _end);
        var last = Math.Max(length - 1, 0) / Max;
        // Backwards, because each fragment moves to make room for the frame headers before it.
        for (var i = last; i >= 0; i--)
        {
            var fragment = room.Slice(FrameHeader.Size + (i * Max), Math.Min(length - (i * Max), Max));
            var frame = room[(i * (FrameHeader.Size + Max))..];
            if (i > 0)
                fragment.CopyTo(frame[FrameHeader.Size..]);
            var flags = (i == last ? FrameFlags.EndHeaders : 0) | (i == 0 && isEnd ? FrameFlags.EndStream : 0);
            new FrameHeader(fragment.Length, i == 0 ? FrameType.Headers : FrameType.Continuation, flags, stream).Write(frame);
        }

        Add(length + ((last + 1) * FrameHeader.Size));
    }

    /// <summary>Sends what the socket takes; false: it is broken.</summary>
    public bool Flush(Connection socket)
    {
        while (!IsEmpty && socket.Writable)
        {
            var sent = socket.Send(_bytes + _start, _end - _start);
            if (sent < 0 && !Connection.WouldBlock())
                return false;
            _start += Math.Max(sent, 0);
            if (!IsEmpty)
                socket.AwaitRoom();
        }

        if (IsEmpty)
            Drop();
        return true;
    }

    /// <summary>Forgets all.</summary>
    public void Drop()
    {
        Free();
        _bytes = null;
        _start = _end = 0;
    }

    // Thousands of streams may end in one turn, or while the peer takes nothing, and each has a few bytes to say of it.
    private void Grow(int count)
    {
        var size = Math.Max(2 * _size, _end + count);
        var bytes = (byte*)NativeMemory.Alloc((nuint)size);
        Buffer.MemoryCopy(_bytes, bytes, size, _end);
        Free();
        _bytes = bytes;
        _size = size;
    }

    private void Free()
    {
        if (_bytes != null && _size == UsualSize)
            memory.Return(_bytes);
        else
            NativeMemory.Free(_bytes);
    }
}
