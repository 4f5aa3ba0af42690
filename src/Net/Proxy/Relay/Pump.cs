using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Compressors;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Relay;

/// <summary>
/// Moves bytes from one connection to another, until the source closes or a message body ends. It reads only as fast as the sink accepts
/// data (backpressure), so it holds at most one buffer or pipe. Small reads are copied through the loop's input buffer. Long runs that need
/// no parsing are spliced through a pipe, or read into a large buffer if the sink uses TLS.
/// </summary>
internal sealed class Pump
{
    // The consecutive reads before yielding to other sessions.
    private const int TurnsBeforeYield = 8;

    // A source counts as a bulk transfer, and is spliced, after this many consecutive reads that fill the buffer. One full read is not
    // enough: it may be a short response, and the two splice calls cost about as much as copying a 16 kB buffer. A long body of known
    // length is spliced from the start.
    private const int BulkAfterFullReads = 2;

    // For fewer than MinSpliceLength bytes, splicing costs more than copying. A splice that moved fewer than MinSpliceResult bytes was not
    // worth its two system calls.
    private const int MinSpliceLength = 2 * NodeSettings.MinBufferSize;
    private const int MinSpliceResult = NodeSettings.MinBufferSize / 2;

    private Connection _source = null!;
    private Connection? _sink;
    private BodyKind _kind;
    private long _remaining;
    private ChunkedBody? _chunked;      // created for the first chunked body
    private PooledBuffer _buffer;              // rented while it holds bytes, which lie between _start and _end
    private int _start, _end;
    private Pipe? _pipe;
    private int _fullReads;
    private int _moved;
    private bool _allRead;
    private bool _promisedMore;         // the sink holds bytes back for the next read

    public PumpState State { get; private set; }

    /// <summary>True if the pump has finished or failed, so it will deliver no more data.</summary>
    public bool IsDone => State >= PumpState.Finished;

    /// <summary>True if the pump holds bytes that the sink has not accepted yet.</summary>
    public bool IsBlocked => _end > _start || _pipe is { Length: > 0 };

    /// <summary>True once the whole body has been read from the source.</summary>
    public bool IsAllRead => _allRead;

    /// <summary>True if the sink is shut down right after this body, in the same loop iteration. Set after <see cref="Begin"/>.</summary>
    public bool IsLast { get; set; }

    /// <summary>Compresses the body; null forwards it unchanged. Set after <see cref="Begin"/>.</summary>
    public BodyEncoder? Encoder { get; set; }

    /// <summary>Records the body, so it can be resent after <see cref="Rewind"/>. Set after <see cref="Begin"/>.</summary>
    public BodyReplay? Replay { get; set; }

    /// <summary>
    /// True if the whole body has been forwarded from one HTTP/2 stream to another, and the source may still send trailers.
    /// </summary>
    public bool AwaitsTrailers => _sink?.Stream is { AwaitsSource: true };

    /// <summary>Returns the number of bytes read since the last call.</summary>
    public int TakeByteCount()
    {
        (var moved, _moved) = (_moved, 0);
        return moved;
    }

    /// <summary>
    /// The offset in the loop's input buffer of any bytes that follow the body. Valid only directly after a call that has read from the
    /// source.
    /// </summary>
    public ushort ExcessStart { get; private set; }

    public ushort ExcessLength { get; private set; }

    /// <summary>Begins a body.</summary>
    /// <param name="length">The length for <see cref="BodyKind.Length"/>.</param>
    /// <param name="decodes">For <see cref="BodyKind.Chunked"/>: true to forward only the content.</param>
    public void Begin(BodyKind kind, long length, Connection source, Connection? sink, bool decodes = false)
    {
        (_kind, _remaining, _source, Replay) = (kind, length, source, null);
        SetSink(sink);
        _allRead = kind == BodyKind.None;
        (State, IsLast, _moved, ExcessLength) = (PumpState.Waiting, false, 0, 0);
        _fullReads = kind == BodyKind.Length ? BulkAfterFullReads : 0;
        if (kind == BodyKind.Chunked)
            (_chunked ??= new ChunkedBody()).Begin(decodes);
    }

    /// <summary>Sets the connection that receives the data from now on.</summary>
    public void SetSink(Connection? sink)
    {
        _sink = sink;
        if (sink?.Stream is { } stream)
            stream.Source = ReferenceEquals(sink, _source) ? null : _source.Stream;
    }

    /// <summary>Prepares to send the body to another sink. What was read so far must be in <see cref="Replay"/>.</summary>
    public void Rewind()
    {
        Release();
        (State, _sink) = (PumpState.Waiting, null);
        Replay?.Rewind();
    }

    /// <summary>Processes body bytes that are already in the loop's input buffer.</summary>
    /// <param name="at">Their offset in <see cref="LoopMemory.InputWithMargin"/>.</param>
    /// <param name="count">
    /// Their length. Bytes after the end of the body are not forwarded, and are reported in <c>ExcessStart</c> and <c>ExcessLength</c>.
    /// </param>
    /// <param name="start">The offset of the bytes to forward, in the same buffer.</param>
    /// <param name="length">The length of the bytes to forward.</param>
    public void ConsumeInput(int at, int count, out int start, out int length)
    {
        (var consumed, start, length) = (0, at, 0);
        switch (_kind)
        {
            case BodyKind.UntilClose:
                consumed = length = count;
                break;
            case BodyKind.Length:
                consumed = length = (int)Math.Min(count, _remaining);
                _remaining -= consumed;
                _allRead = _remaining == 0;
                break;
            case BodyKind.Chunked:
                consumed = _chunked!.Filter.Process(Memory.InputWithMargin, at, count, out start, out length);
                _allRead = _chunked!.Filter.IsComplete;
                if (_chunked!.Filter.IsMalformed)
                    State = PumpState.Malformed;
                break;
        }

        if (length == 0)
            start = at;
        _moved += consumed;
        (ExcessStart, ExcessLength) = ((ushort)(at + consumed), (ushort)(count - consumed));
    }

    /// <summary>Sends bytes, or buffers them until the sink is writable.</summary>
    /// <param name="isEnd">True if these are the last bytes, although end of stream has not been read yet.</param>
    /// <param name="more">See <see cref="Connection.Send"/>.</param>
    public void Deliver(ReadOnlySpan<byte> bytes, bool isEnd = false, bool more = false)
    {
        Encoder?.Encode(ref bytes, _allRead, _allRead && _kind == BodyKind.Chunked ? _chunked!.Trailers : "\r\n"u8);
        var sent = _sink!.Writable ? _sink.Send(bytes, IsLast && (isEnd || _allRead), more) : 0;
        if (sent < 0)
        {
            if (!Connection.WouldBlock())
            {
                State = PumpState.SinkBroken;
                return;
            }

            sent = 0;
        }

        if (sent == bytes.Length)
            return;
        if (_buffer.IsRented)
            throw new InvalidOperationException("The pump still holds earlier bytes.");
        _buffer = Memory.Rent(bytes.Length - sent);
        _end = bytes.Length - sent;
        bytes[sent..].CopyTo(_buffer.Span);
        if (_sink.Writable)
            _sink.WaitForWritable();
    }

    /// <summary>Moves as much data as possible.</summary>
    public PumpState Run()
    {
        var state = TransferData();
        if (_promisedMore && state != PumpState.Yielded)
        {
            _promisedMore = false;
            _sink?.Uncork();
        }

        return state;
    }

    private PumpState TransferData()
    {
        ExcessLength = 0;
        for (var turn = 0; !IsDone; turn++)
        {
            if (IsBlocked && !Flush())
                break;
            if (IsBlocked || Replay?.TryReplay(this) == true)
                continue;
            if (_allRead)
            {
                _sink?.Stream?.ForwardEndOfStream();
                State = !AwaitsTrailers ? PumpState.Finished : _source.Stream!.IsTruncated ? PumpState.SourceBroken : PumpState.Waiting;
                break;
            }

            if (!_source.Readable)
                return State = PumpState.Waiting;
            if (turn >= TurnsBeforeYield)
                return State = PumpState.Yielded;
            var isBulk = _fullReads >= BulkAfterFullReads && SpliceableBytes >= MinSpliceLength && _source.IsPlain && Encoder is null;
            if (isBulk && _sink!.IsPlain && (_pipe ??= Memory.RentPipe()) is { } pipe)
                OnBulkRead(pipe.Fill(_source.Fd, (int)Math.Min(SpliceableBytes, LoopMemory.PipeSize)));
            else if (isBulk && _sink is { IsSecure: true, IsStream: false } && Memory.CanRentBulkBuffer)
                ReadIntoBulkBuffer();
            else
                Copy();
        }

        if (IsDone)
            Release();
        return State;
    }

    /// <summary>Releases the buffer, pipe and encoder.</summary>
    public void Release()
    {
        ReleaseBuffer();
        Encoder?.End();
        Encoder = null;
        ReleasePipe();
    }

    private LoopMemory Memory => _source.Loop.Memory;

    /// <summary>The number of bytes that can be forwarded without parsing.</summary>
    private long SpliceableBytes => _kind switch
    {
        BodyKind.Length => _remaining,
        BodyKind.Chunked => _chunked!.Filter.DataRemaining,
        _ => long.MaxValue,
    };

    private void Copy()
    {
        // Request one byte more than the body has. A short read then proves that nothing follows, which saves a system call before the next
        // message.
        var max = _kind == BodyKind.Length ? (int)Math.Min(_remaining + 1, Memory.BufferSize) : Memory.BufferSize;
        var received = _source.Receive(Memory.Input[..max]);
        if (received <= 0)
        {
            OnEmptyRead(received);
            return;
        }

        _fullReads = received == Memory.BufferSize ? _fullReads + 1 : 0;
        ConsumeInput(LoopMemory.BufferMargin, received, out var start, out var length);
        // After the source has hung up, only end of stream can follow a short read, so the FIN is sent together with these bytes.
        var isEnd = _kind == BodyKind.UntilClose && _source.HungUp && received < max && _source.IsPlain;
        if (length > 0)
            Replay?.Record(Memory.InputWithMargin.Slice(start, length));
        if ((length == 0 && !(_allRead && Encoder is not null)) || IsDone)
            return;
        // After a read that filled the buffer, more data usually follows. Sending with MSG_MORE lets the kernel build segments of up to 64
        // kB instead of 16 kB.
        _promisedMore = _fullReads > 0 && !_allRead && Encoder is null;
        Deliver(Memory.InputWithMargin.Slice(start, length), isEnd, _promisedMore);
    }

    // Each read may send a window update to the source, so large reads save packets as well as system calls.
    private void ReadIntoBulkBuffer()
    {
        _buffer = Memory.RentBulkBuffer();
        _end = _source.Receive(_buffer.Span[..(int)Math.Min(SpliceableBytes, LoopMemory.BulkBufferSize)]);
        OnBulkRead(_end);
        if (_end > 0)
            _promisedMore = !_allRead;
        else
            ReleaseBuffer();
    }

    private void OnBulkRead(int received)
    {
        if (received <= 0)
        {
            OnEmptyRead(received);
            return;
        }

        if (received < MinSpliceResult)
            _fullReads = 0;
        _source.LastActive = _source.Loop.Now;
        _moved += received;
        if (_kind == BodyKind.Length)
            _allRead = (_remaining -= received) == 0;
        else if (_kind == BodyKind.Chunked)
            _chunked!.Filter.SkipData(received);
    }

    private void OnEmptyRead(int received)
    {
        if (received < 0 && Connection.WouldBlock())
        {
            State = PumpState.Waiting;
            _sink!.Uncork();
        }
        else if (received == 0 && _kind == BodyKind.UntilClose)
        {
            _allRead = true;
        }
        else
        {
            State = PumpState.SourceBroken;
        }

        _source.Readable = false;
        ReleasePipe();
    }

    /// <summary>Sends the buffered bytes. Returns false if the sink is full or has failed.</summary>
    private bool Flush()
    {
        State = PumpState.Waiting;
        if (!_sink!.Writable)
            return false;
        var left = _pipe is { Length: > 0 } ? _pipe.Length : _end - _start;
        var sent = _pipe is { Length: > 0 } ? _pipe.Drain(_sink.Fd) : _sink.Send(_buffer.Span[_start.._end], more: _promisedMore);
        if (sent < 0)
        {
            if (Connection.WouldBlock())
                _sink.WaitForWritable();
            else
                State = PumpState.SinkBroken;
            return false;
        }

        _sink.LastActive = _source.Loop.Now;
        if (_buffer.IsRented && (_start += sent) == _end)
            ReleaseBuffer();

        // The proxy did not read from the source while the sink was full, so restart the source's timeout now.
        if (!IsBlocked)
            _source.LastActive = _source.Loop.Now;

        // A short send means that the socket is full; a short splice may only mean that one more call is needed.
        if (sent == left || _pipe is { Length: > 0 })
            return true;
        _sink.WaitForWritable();
        return false;
    }

    private void ReleaseBuffer()
    {
        _buffer.Return();
        _start = _end = 0;
    }

    private void ReleasePipe()
    {
        if (_pipe is not { } pipe)
            return;
        _pipe = null;
        Memory.Return(pipe);
    }
}
