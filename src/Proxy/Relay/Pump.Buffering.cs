using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Relay;

// Reads a body into a BodyBuffer while there is no sink or the sink is full, and sends it from there.
internal sealed partial class Pump
{
    /// <summary>Prepares for <see cref="FillBuffer"/>.</summary>
    /// <param name="consumed">The output of <see cref="ConsumeInput"/> so far. It is converted to plain content in place.</param>
    /// <returns>Its new length.</returns>
    public int BeginBuffering(BodyBuffer buffer, Span<byte> consumed)
    {
        Buffer = buffer;
        return _input.DecodeChunks(consumed);
    }

    /// <summary>Reads while there is no sink. Returns true if the body has ended or failed, or the buffer is full.</summary>
    public bool FillBuffer()
    {
        ExcessLength = 0;
        for (var turn = 0; !IsDone && !IsAllRead && !Buffer!.IsFull; turn++)
        {
            State = turn < TurnsBeforeYield ? PumpState.Waiting : PumpState.Yielded;
            if (!Source.Readable || State == PumpState.Yielded || !Buffer.TryMakeRoom())
                return false;
            var received = Source.Receive(Memory.Input[..Memory.BufferSize]);
            if (received > 0)
                Buffer.Add(ConsumeInput(LoopMemory.BufferMargin, received));
            else
                OnEmptyRead(received);
        }

        return true;
    }

    /// <summary>Keeps reading while the sink is full. If the sink uses chunked coding, call it before any input is consumed.</summary>
    public void ReadAheadInto(BodyBuffer buffer)
    {
        Buffer = buffer;
        _input.DecodeChunks();
    }

    /// <summary>Lets go of a source whose message has been read completely. Returns false if it has not, or holds trailers.</summary>
    public bool TryReleaseSource()
    {
        if (!_input.IsAllRead || _input.End != MessageEnd.Complete || !_input.Trailers.IsEmpty)
            return false;
        ReleaseSource();
        return true;
    }

    /// <summary>Continues with only the <see cref="Buffer"/>, which must have all the rest of the body.</summary>
    public void ReleaseSource()
    {
        _input.Begin(BodyKind.None, 0, _sink!, _sink);
        _input.UseContent();
    }

    /// <summary>Sends a buffered body as plain content, because its head now declares the length.</summary>
    public void OmitFraming() => _isOutputChunked = false;

    /// <summary>Returns false if the next part is still on the disk.</summary>
    private bool TrySendBuffered()
    {
        var data = Buffer!.Take();
        if (data.IsEmpty && Buffer.Count > 0)
            return false;
        // The rest of an upload is not read until its file has been sent, so that time is not the client's silence.
        if (!Buffer.ReadsAhead && !IsAllRead)
            Source.LastActive = Source.Loop.Now;
        Replay?.Record(data);
        _promisedMore = Buffer.Count > 0;
        _isEndBuffered = false;
        Deliver(data);
        return true;
    }

    /// <summary>Reads once while the sink is full, if that is wanted. A failure of the source is reported after its data.</summary>
    private bool TryReadAhead()
    {
        if (_input.IsAllRead || _isFailureBuffered || !Source.Readable)
            return false;
        // A copy may go on without the sink, so it must have seen all that was read.
        var ahead = _filters?.ReadAhead is { IsCopying: true } copying ? copying : null;
        if (!(ahead?.IsWanted ?? (Buffer is { ReadsAhead: true, IsFull: false } && Buffer.TryMakeRoom())))
            return false;
        var received = Source.Receive(Memory.Input[..Memory.BufferSize]);
        if (received < 0 && Connection.WouldBlock())
        {
            Source.Readable = false;
            return false;
        }

        _isFailureBuffered = received < 0 || (received == 0 && _input.Framing is not (BodyFraming.Frames or BodyFraming.UntilClose));
        if (_isFailureBuffered)
            return false;
        var data = ConsumeInput(LoopMemory.BufferMargin, received);
        _input.IsAllRead |= received == 0;
        if (IsDone)
            return true;
        if (ahead is not null)
        {
            ahead.Add(data, _input.IsAllRead);
            return true;
        }

        Buffer!.Add(data);
        _isEndBuffered = _input.IsAllRead;
        return true;
    }
}
