using HaActors.Net.Native;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Relay;

/// <summary>The bytes that a <see cref="Pump"/> has read and its sink has not accepted yet, in either a buffer or a pipe.</summary>
internal struct Backlog
{
    private PooledBuffer _buffer;       // rented while it holds bytes, which lie between _start and _end
    private int _start, _end;
    private Pipe? _pipe;

    public readonly bool IsEmpty => _end == _start && !IsInPipe;

    public readonly bool IsInPipe => _pipe is { Length: > 0 };

    /// <summary>Copies bytes into the empty backlog.</summary>
    public void Store(LoopMemory memory, ReadOnlySpan<byte> bytes)
    {
        if (_buffer.IsRented)
            throw new InvalidOperationException("The pump still holds earlier bytes.");
        _buffer = memory.Rent(bytes.Length);
        _end = bytes.Length;
        bytes.CopyTo(_buffer.Span);
    }

    /// <summary>Returns false if the loop has no pipe to spare.</summary>
    public bool TryRentPipe(LoopMemory memory) => (_pipe ??= memory.RentPipe()) is not null;

    /// <summary>Puts a rented pipe with content into the released backlog.</summary>
    public void Adopt(Pipe pipe) => _pipe = pipe;

    /// <summary>Splices from a socket into the empty pipe. Returns the result of the read.</summary>
    public readonly int FillPipe(Connection source, long maxLength) =>
        _pipe!.Fill(source.Fd, (int)Math.Min(maxLength, LoopMemory.PipeSize));

    /// <summary>Reads into a bulk buffer. Returns the result of the read.</summary>
    public int FillBulkBuffer(Connection source, long maxLength)
    {
        _buffer = source.Loop.Memory.RentBulkBuffer();
        return _end = source.Receive(_buffer.Span[..(int)Math.Min(maxLength, LoopMemory.BulkBufferSize)]);
    }

    /// <summary>Makes one attempt to send the bytes. Returns the result of the write.</summary>
    /// <param name="more">See <see cref="Connection.Send"/>.</param>
    public int SendTo(Connection sink, bool more)
    {
        if (IsInPipe)
            return sink.SendPipe(_pipe!);
        var sent = sink.Send(_buffer.Span[_start.._end], more: more);
        if (sent > 0 && (_start += sent) == _end)
            ReleaseBuffer();
        return sent;
    }

    /// <summary>Returns the buffer and the pipe, and discards any bytes in them.</summary>
    /// <param name="source">The connection that was read; null if the pump never began.</param>
    public void Release(Connection? source)
    {
        ReleaseBuffer();
        if (_pipe is not { } pipe)
            return;
        _pipe = null;
        source!.Loop.Memory.Return(pipe);
    }

    private void ReleaseBuffer()
    {
        _buffer.Return();
        _start = _end = 0;
    }
}
