using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Messages;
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

    /// <summary>How the body arrives, and how its end is recognized.</summary>
    private enum Input : byte
    {
        None,
        Length,

        /// <summary>In chunked coding, which is forwarded as it is unless a filter or the sink needs the plain content.</summary>
        Chunks,

        /// <summary>As plain content, until the source's protocol reports the end.</summary>
        Frames,
        UntilClose,

        /// <summary>From memory instead of a connection.</summary>
        Content,
    }

    private Connection _source = null!;
    private Connection? _sink;
    private Input _input;
    private bool _isOutputChunked;
    private long _remaining;            // the rest of a known length, or of the limit for an unknown one
    private BodyFilterChain? _filters;
    private ReadOnlyMemory<byte> _content;
    private IContentSource? _moreContent;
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

    /// <summary>Records the body, so it can be resent after <see cref="Rewind"/>. Set after <see cref="Begin"/>.</summary>
    public BodyReplay? Replay { get; set; }

    /// <summary>True if all data has been forwarded, and the sink waits for the source's trailers or end.</summary>
    public bool AwaitsTrailers => _allRead && _sink?.Protocol is { UsesChunkedCoding: false, AwaitsEnd: true };

    /// <summary>True if the pump needs the next part from its <see cref="IContentSource"/>.</summary>
    public bool AwaitsContent => _moreContent is { IsComplete: false } && _content.IsEmpty;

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
    public void Begin(BodyKind kind, long length, Connection source, Connection? sink)
    {
        _input = kind switch
        {
            BodyKind.None => Input.None,
            BodyKind.Length => Input.Length,
            BodyKind.Chunked => source.Protocol.UsesChunkedCoding ? Input.Chunks : Input.Frames,
            _ => Input.UntilClose,
        };
        _source = source;
        _sink = sink;
        _remaining = kind == BodyKind.Length ? length : long.MaxValue;
        _isOutputChunked = kind == BodyKind.Chunked;
        _allRead = kind == BodyKind.None;
        _fullReads = kind == BodyKind.Length ? BulkAfterFullReads : 0;
        _moved = ExcessLength = 0;
        _promisedMore = false;
        Replay = null;
        State = PumpState.Waiting;
        IsLast = false;
        if (_input == Input.Chunks)
            (_chunked ??= new ChunkedBody()).Begin(decodes: sink?.Protocol.UsesChunkedCoding == false);
    }

    /// <summary>Begins a body that is in memory. It may be larger than a buffer.</summary>
    /// <param name="more">Supplies the rest of the body.</param>
    public void BeginContent(ReadOnlyMemory<byte> content, Connection sink, IContentSource? more = null)
    {
        Begin(BodyKind.None, 0, sink, sink);
        _input = Input.Content;
        _content = content;
        _moreContent = more;
        _allRead = IsContentComplete;
    }

    /// <summary>Passes the body through filters, or changes its framing. Call it before any input is consumed.</summary>
    /// <param name="kind">The framing that the forwarded head declares.</param>
    public void SetOutput(BodyKind kind, BodyFilterChain filters)
    {
        _isOutputChunked = kind == BodyKind.Chunked;
        _filters = filters.IsEmpty ? null : filters;
        if (_input == Input.Chunks && (_filters is not null || !_isOutputChunked))
            _chunked!.Filter.Decodes = true;
    }

    /// <summary>Limits the content of a chunked body. Call it before the first <see cref="Run"/>.</summary>
    public void Limit(long maxLength)
    {
        if (_input is not (Input.Chunks or Input.Frames))
            return;
        _remaining = maxLength;
        CheckLimit();
    }

    /// <summary>Sets the sink of a body that began without one.</summary>
    /// <param name="consumed">The output of <see cref="ConsumeInput"/> so far. It is converted in place if the sink requires that.</param>
    /// <returns>Its new length.</returns>
    public int SetSink(Connection sink, Span<byte> consumed)
    {
        _sink = sink;
        return ForwardsChunks && !sink.Protocol.UsesChunkedCoding ? _chunked!.StartDecoding(consumed) : consumed.Length;
    }

    /// <summary>Prepares to send the body to another sink. What was read so far must be in <see cref="Replay"/>.</summary>
    public void Rewind()
    {
        Release();
        (State, _sink) = (PumpState.Waiting, null);
        _promisedMore = false;
        Replay?.Rewind();
    }

    /// <summary>Processes body bytes that are already in the loop's input buffer.</summary>
    /// <param name="at">Their offset in <see cref="LoopMemory.InputWithMargin"/>.</param>
    /// <param name="count">
    /// Their length. Bytes after the end of the body are not forwarded, and are reported in <c>ExcessStart</c> and <c>ExcessLength</c>.
    /// </param>
    /// <returns>The bytes to forward, in the same buffer.</returns>
    public ReadOnlySpan<byte> ConsumeInput(int at, int count)
    {
        (var consumed, var start, var length) = (0, at, 0);
        switch (_input)
        {
            case Input.UntilClose:
                consumed = length = count;
                break;
            case Input.Length:
                consumed = length = (int)Math.Min(count, _remaining);
                _remaining -= consumed;
                _allRead = _remaining == 0;
                break;
            case Input.Frames:
                consumed = length = count;
                _remaining -= consumed;
                _allRead = SourceEnd == MessageEnd.Complete;
                CheckLimit();
                break;
            case Input.Chunks:
                consumed = _chunked!.Filter.Process(Memory.InputWithMargin, at, count, out start, out length);
                _allRead = _chunked.Filter.IsComplete;
                CheckLimit();
                if (_chunked.Filter.IsMalformed)
                    State = PumpState.Malformed;
                break;
        }

        _moved += consumed;
        (ExcessStart, ExcessLength) = ((ushort)(at + consumed), (ushort)(count - consumed));
        return Memory.InputWithMargin.Slice(start, length);
    }

    /// <summary>Sends the next part of the message, or buffers it until the sink is writable.</summary>
    /// <param name="head">The message's head, with its first part.</param>
    public void Deliver(ReadOnlySpan<byte> data, ReadOnlySpan<byte> head = default)
    {
        var isLastData = _allRead && Replay is not { HasUnsent: true };
        var protocol = _sink!.Protocol;
        // Chunked coding cannot add an end later, so it does not wait for trailers after a body of known length.
        var isEnd = isLastData && (protocol.UsesChunkedCoding || SourceEnd == MessageEnd.Complete);
        var part = new MessagePart
        {
            Head = head,
            Data = _filters is null ? data : _filters.Transform(data, isLastData),
            Trailers = isEnd ? Trailers : default,
            IsEnd = isEnd,
            NeedsFraming = _isOutputChunked && !ForwardsChunks,
        };
        Write(protocol.Encode(part, _source.Loop), IsLast && isLastData);
    }

    /// <summary>Sends the next part of a body that began with <see cref="BeginContent"/>. Call <see cref="Run"/> afterwards.</summary>
    /// <param name="head">The message's head, with its first part.</param>
    public void DeliverContent(ReadOnlySpan<byte> head = default)
    {
        var data = _content.Span[..Math.Min(_content.Length, Memory.BufferSize)];
        _content = _content[data.Length..];
        _allRead = IsContentComplete;
        _moved += data.Length;
        _promisedMore = !_content.IsEmpty && _filters is null;
        Deliver(data, head);
    }

    /// <param name="isLast">See <see cref="Connection.Send"/>.</param>
    private void Write(ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (bytes.IsEmpty)
            return;
        var sent = _sink!.Writable ? _sink.Send(bytes, isLast, _promisedMore) : 0;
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
                State = ForwardEnd();
                break;
            }

            if (!_source.Readable && _input != Input.Content)
                return State = PumpState.Waiting;
            if (turn >= TurnsBeforeYield)
                return State = PumpState.Yielded;
            if (AwaitsContent && !TryTakeContent())
                break;
            var isBulk = _fullReads >= BulkAfterFullReads && SpliceableBytes >= MinSpliceLength && _source.IsPlain && IsVerbatim;
            if (_input == Input.Content)
                SendContent();
            else if (isBulk && _sink!.IsPlain && (_pipe ??= Memory.RentPipe()) is { } pipe)
                OnBulkRead(pipe.Fill(_source.Fd, (int)Math.Min(SpliceableBytes, LoopMemory.PipeSize)));
            else if (isBulk && _sink!.Encrypts && Memory.CanRentBulkBuffer)
                ReadIntoBulkBuffer();
            else
                Copy();
        }

        if (IsDone)
            Release();
        return State;
    }

    /// <summary>Releases the buffer and the pipe.</summary>
    public void Release()
    {
        ReleaseBuffer();
        _filters = null;
        _content = default;
        _moreContent = null;
        ReleasePipe();
    }

    private LoopMemory Memory => _source.Loop.Memory;

    private bool IsContentComplete => _content.IsEmpty && _moreContent is not { IsComplete: false };

    private bool ForwardsChunks => _input == Input.Chunks && !_chunked!.Filter.Decodes;

    /// <summary>True if content reaches the sink without being filtered or framed.</summary>
    private bool IsVerbatim => _filters is null && (!_isOutputChunked || ForwardsChunks);

    private MessageEnd SourceEnd => HasSeparateEnd ? _source.Protocol.InputEnd : MessageEnd.Complete;

    private bool HasSeparateEnd => _input != Input.Content && !_source.Protocol.UsesChunkedCoding;

    private ReadOnlySpan<byte> Trailers => _input switch
    {
        Input.Chunks => _chunked!.Trailers[..^2],
        _ => HasSeparateEnd ? _source.Protocol.InputTrailers : default,
    };

    /// <summary>The number of bytes that can be forwarded without parsing.</summary>
    private long SpliceableBytes => _input == Input.Chunks ? _chunked!.Filter.DataRemaining : _remaining;

    private void CheckLimit()
    {
        if (_remaining < (_input == Input.Chunks ? _chunked!.Filter.ContentLength : 0))
            State = PumpState.TooLarge;
    }

    private PumpState ForwardEnd()
    {
        if (!AwaitsTrailers)
            return PumpState.Finished;
        if (SourceEnd != MessageEnd.Complete)
            return SourceEnd == MessageEnd.Pending ? PumpState.Waiting : PumpState.SourceBroken;
        _sink!.Protocol.WriteEnd(Trailers);
        return PumpState.Finished;
    }

    private bool TryTakeContent()
    {
        _content = _moreContent!.TakeNext();
        State = _moreContent.HasFailed ? PumpState.SourceBroken : PumpState.Waiting;
        if (!_content.IsEmpty)
            _sink!.LastActive = _source.Loop.Now;
        return !_content.IsEmpty;
    }

    /// <summary>Content that needs no encoding is sent with one call. A full socket leaves at most one buffer to copy.</summary>
    private void SendContent()
    {
        if (_content.Length > Memory.BufferSize && IsVerbatim && _sink is { IsPlain: true, Writable: true })
        {
            _promisedMore = _moreContent is { IsComplete: false };
            var sent = Math.Max(_sink.Send(_content.Span, more: _promisedMore), 0);
            _content = _content[sent..];
            _allRead = IsContentComplete;
            _moved += sent;
            if (_content.IsEmpty)
                return;
        }

        DeliverContent();
    }

    private void Copy()
    {
        // Request one byte more than the body has. A short read then proves that nothing follows, which saves a system call before the next
        // message.
        var max = _input == Input.Length ? (int)Math.Min(_remaining + 1, Memory.BufferSize) : Memory.BufferSize;
        var received = _source.Receive(Memory.Input[..max]);
        if (received <= 0)
        {
            OnEmptyRead(received);
            return;
        }

        _fullReads = received == Memory.BufferSize ? _fullReads + 1 : 0;
        var data = ConsumeInput(LoopMemory.BufferMargin, received);
        if (IsDone)
            return;
        Replay?.Record(data);
        // After a read that filled the buffer, more data usually follows. Sending with MSG_MORE lets the kernel build segments of up to 64
        // kB instead of 16 kB.
        if (!data.IsEmpty)
            _promisedMore = _fullReads > 0 && !_allRead && _filters is null;
        // After the source has hung up, only end of stream can follow a short read, so the FIN is sent together with these bytes.
        if (_input == Input.UntilClose && IsVerbatim)
            Write(data, IsLast && _source.HungUp && received < max && _source.IsPlain);
        else
            Deliver(data);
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
        if (_input == Input.Length)
            _allRead = (_remaining -= received) == 0;
        else if (_input == Input.Chunks)
            _chunked!.Filter.SkipData(received);
    }

    private void OnEmptyRead(int received)
    {
        if (received < 0 && Connection.WouldBlock())
        {
            State = PumpState.Waiting;
            _sink!.Uncork();
        }
        else if (received == 0 && _input is Input.UntilClose or Input.Frames)
        {
            _allRead = true;
            if (!IsVerbatim)
                Deliver(default);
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
