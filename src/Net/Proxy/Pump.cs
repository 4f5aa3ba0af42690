using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Http;

namespace HaActors.Net.Proxy;

/// <summary>
/// Carries bytes from one connection to the other, and knows where they end: with the source, or with the body of a message. It reads only while
/// the sink takes what was read (backpressure), so at most one buffer or one pipe of bytes is between the two. Small reads are copied through
/// the loop's input; a long run of bytes that need no look is spliced through a pipe.
/// </summary>
internal sealed unsafe class Pump
{
    // Reads in one go before other sessions get their turn.
    private const int TurnsBeforeYield = 8;

    // Full reads in a row after which a source counts as bulk. Two splices cost about what copying one buffer of 16 kB does, so a single full
    // buffer could still be a short answer. A body of known length that is long enough is bulk from its first byte on.
    private const int BulkAfterFullReads = 2;

    // Below the first a splice costs more than copies; one that finds less than the second was not worth its two calls.
    private const int LeastSplice = 2 * NodeSettings.LeastBufferSize;
    private const int LeastBurst = NodeSettings.LeastBufferSize / 2;

    private Connection _source = null!;
    private Connection? _sink;
    private BodyKind _kind;
    private long _left;
    private ChunkedBody? _chunked;      // made for the first one
    private byte* _buffer;              // rented while it holds bytes, from the first to the second
    private int _start, _end;
    private Pipe? _pipe;
    private int _fullReads;
    private int _moved;
    private bool _allRead;

    public PumpState State { get; private set; }

    /// <summary>Whether no more will be delivered.</summary>
    public bool IsOver => State >= PumpState.Finished;

    /// <summary>Whether bytes wait for the sink.</summary>
    public bool IsBlocked => _end > _start || _pipe is { Length: > 0 };

    /// <summary>Whether the source has given all.</summary>
    public bool IsAllRead => _allRead;

    /// <summary>The sink is told the end of sending behind these bytes, in the same turn. Set after <see cref="Begin"/>.</summary>
    public bool IsLast { get; set; }

    /// <summary>Compresses what passes; null: it passes as it is. Set after <see cref="Begin"/>.</summary>
    public BodyEncoder? Encoder { get; set; }

    /// <summary>Records what passes, and has what must pass again after <see cref="Rewind"/>. Set after <see cref="Begin"/>.</summary>
    public BodyReplay? Replay { get; set; }

    /// <summary>The whole body has passed between two HTTP/2 streams, and the source may still send trailers.</summary>
    public bool AwaitsTrailers => _sink?.Stream is { AwaitsSource: true };

    /// <summary>Bytes that were read since the last call.</summary>
    public int TakeMoved()
    {
        (var moved, _moved) = (_moved, 0);
        return moved;
    }

    /// <summary>Bytes in the loop's input, behind the body's end; valid right after a call that read.</summary>
    public ushort ExcessStart { get; private set; }

    public ushort ExcessLength { get; private set; }

    /// <summary>Begins a body.</summary>
    /// <param name="length">With <see cref="BodyKind.Length"/>.</param>
    /// <param name="decodes">With <see cref="BodyKind.Chunked"/>: passes the content only.</param>
    public void Begin(BodyKind kind, long length, Connection source, Connection? sink, bool decodes = false)
    {
        (_kind, _left, _source, Replay) = (kind, length, source, null);
        SendTo(sink);
        _allRead = kind == BodyKind.None;
        (State, IsLast, _moved, ExcessLength) = (PumpState.Waiting, false, 0, 0);
        _fullReads = kind == BodyKind.Length ? BulkAfterFullReads : 0;
        if (kind == BodyKind.Chunked)
            (_chunked ??= new ChunkedBody()).Begin(decodes);
    }

    /// <summary>Sets who gets what is read from now on.</summary>
    public void SendTo(Connection? sink)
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

    /// <summary>Takes bytes of the body that are in the loop's input already.</summary>
    /// <param name="at">Where they begin in <see cref="LoopMemory.Room"/>.</param>
    /// <param name="count">How many there are; those behind the body's end become the excess.</param>
    /// <param name="start">Where what is to be passed on begins in the room.</param>
    /// <param name="length">How much of it there is.</param>
    public void Take(int at, int count, out int start, out int length)
    {
        (var taken, start, length) = (0, at, 0);
        switch (_kind)
        {
            case BodyKind.UntilClose:
                taken = length = count;
                break;
            case BodyKind.Length:
                taken = length = (int)Math.Min(count, _left);
                _left -= taken;
                _allRead = _left == 0;
                break;
            case BodyKind.Chunked:
                taken = _chunked!.Filter.Run(Memory.Room, at, count, out start, out length);
                _allRead = _chunked!.Filter.IsOver;
                if (_chunked!.Filter.IsBad)
                    State = PumpState.Malformed;
                break;
        }

        if (length == 0)
            start = at;
        _moved += taken;
        (ExcessStart, ExcessLength) = ((ushort)(at + taken), (ushort)(count - taken));
    }

    /// <summary>Sends bytes, or keeps them until the sink has room.</summary>
    /// <param name="isEnd">Nothing is behind them, though the source has not said so.</param>
    public void Deliver(byte* bytes, int count, bool isEnd = false)
    {
        Encoder?.Encode(ref bytes, ref count, _allRead, _allRead && _kind == BodyKind.Chunked ? _chunked!.Trailers : "\r\n"u8);
        var sent = _sink!.Writable ? _sink.Send(bytes, count, IsLast && (isEnd || _allRead)) : 0;
        if (sent < 0)
        {
            if (!Connection.WouldBlock())
            {
                State = PumpState.SinkBroken;
                return;
            }

            sent = 0;
        }

        if (sent == count)
            return;
        _buffer = Memory.RentBuffer();
        _start = sent;
        _end = count;
        Buffer.MemoryCopy(bytes + sent, _buffer + sent, count - sent, count - sent);
        if (_sink.Writable)
            _sink.AwaitRoom();
    }

    /// <summary>Moves what can be moved now.</summary>
    public PumpState Run()
    {
        ExcessLength = 0;
        for (var turn = 0; !IsOver; turn++)
        {
            if (IsBlocked && !Flush())
                break;
            if (IsBlocked || Replay?.TryReplay(this) == true)
                continue;
            if (_allRead)
            {
                _sink?.Stream?.RelayEnd();
                State = !AwaitsTrailers ? PumpState.Finished : _source.Stream!.IsTruncated ? PumpState.SourceBroken : PumpState.Waiting;
                break;
            }

            if (!_source.Readable)
                return State = PumpState.Waiting;
            if (turn >= TurnsBeforeYield)
                return State = PumpState.Yielded;
            if (_fullReads >= BulkAfterFullReads && Unseen >= LeastSplice && _source.IsPlain && _sink!.IsPlain && Encoder is null
                && (_pipe ??= Memory.RentPipe()) is { } pipe)
            {
                Splice(pipe);
            }
            else
            {
                Copy();
            }
        }

        if (IsOver)
            Release();
        return State;
    }

    /// <summary>Gives back what it holds.</summary>
    public void Release()
    {
        if (_buffer != null)
            Memory.Return(_buffer);
        _buffer = null;
        _start = _end = 0;
        Encoder?.End();
        Encoder = null;
        ReleasePipe();
    }

    private LoopMemory Memory => _source.Loop.Memory;

    /// <summary>Bytes that may pass without being looked at.</summary>
    private long Unseen => _kind switch
    {
        BodyKind.Length => _left,
        BodyKind.Chunked => _chunked!.Filter.DataLeft,
        _ => long.MaxValue,
    };

    private void Copy()
    {
        var input = Memory.Input;
        // One byte more than the body has: a short read then says that there is nothing behind it, which spares the next reader a call.
        var most = _kind == BodyKind.Length ? (int)Math.Min(_left + 1, Memory.BufferSize) : Memory.BufferSize;
        var got = _source.Receive(input, most);
        if (got <= 0)
        {
            EndOfRead(got);
            return;
        }

        _fullReads = got == Memory.BufferSize ? _fullReads + 1 : 0;
        Take(LoopMemory.BufferMargin, got, out var start, out var length);
        // A source that has ended gives nothing behind a short read but its end, which then leaves together with these bytes.
        var isEnd = _kind == BodyKind.UntilClose && _source.HungUp && got < most && _source.IsPlain;
        if (length > 0)
            Replay?.Record(input - LoopMemory.BufferMargin + start, length);
        if ((length > 0 || (_allRead && Encoder is not null)) && !IsOver)
            Deliver(input - LoopMemory.BufferMargin + start, length, isEnd);
    }

    private void Splice(Pipe pipe)
    {
        var got = pipe.Fill(_source.Fd, (int)Math.Min(Unseen, LoopMemory.PipeSize));
        if (got <= 0)
        {
            EndOfRead(got);
            return;
        }

        if (got < LeastBurst)
            _fullReads = 0;
        _source.LastActive = _source.Loop.Now;
        _moved += got;
        if (_kind == BodyKind.Length)
            _allRead = (_left -= got) == 0;
        else if (_kind == BodyKind.Chunked)
            _chunked!.Filter.SkipData(got);
    }

    private void EndOfRead(int got)
    {
        if (got < 0 && Connection.WouldBlock())
        {
            State = PumpState.Waiting;
            _sink!.SendHeld();
        }
        else if (got == 0 && _kind == BodyKind.UntilClose)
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

    /// <summary>Sends what waits; false if some still waits or the sink broke.</summary>
    private bool Flush()
    {
        State = PumpState.Waiting;
        if (!_sink!.Writable)
            return false;
        var left = _pipe is { Length: > 0 } ? _pipe.Length : _end - _start;
        var sent = _pipe is { Length: > 0 } ? _pipe.Empty(_sink.Fd) : _sink.Send(_buffer + _start, left);
        if (sent < 0)
        {
            if (Connection.WouldBlock())
                _sink.AwaitRoom();
            else
                State = PumpState.SinkBroken;
            return false;
        }

        _sink.LastActive = _source.Loop.Now;
        if (_buffer != null && (_start += sent) == _end)
        {
            Memory.Return(_buffer);
            _buffer = null;
            _start = _end = 0;
        }

        // The source could not go on before.
        if (!IsBlocked)
            _source.LastActive = _source.Loop.Now;

        // A short send means that the socket is full; a short splice may only mean that one more call is needed.
        if (sent == left || _pipe is { Length: > 0 })
            return true;
        _sink.AwaitRoom();
        return false;
    }

    private void ReleasePipe()
    {
        if (_pipe is not { } pipe)
            return;
        _pipe = null;
        Memory.Return(pipe);
    }
}
