using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Quic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http3;

/// <summary>
/// One request stream. A <see cref="Connection"/> uses it like a socket, and as the protocol of its messages. It lasts until both its
/// request and QUIC are done with it. Reused for successive streams. Used only on the loop's thread.
/// </summary>
internal sealed class Http3Stream : MessageProtocol, IStreamChannel
{
    // As for HTTP/2. An honest client waits longer before it gives up.
    private const long RapidResetMilliseconds = 10;

    private enum Phase : byte
    {
        Head,
        Running,

        /// <summary>The request has not ended, but can neither read nor write.</summary>
        Aborted,
        Ended,
    }

    private readonly Http3LoopState _shared;
    private readonly ResponseOutput _output;
    private Http3Request? _request;
    private Phase _phase;
    private long _startedAt;
    private bool _isCancelled;
    private bool _isClosed;     // the libraries no longer know the stream

    public Http3Stream(Http3LoopState shared)
        : base(isPersistent: false, usesChunkedCoding: false, supportsRefusal: true)
    {
        _shared = shared;
        _output = new ResponseOutput(shared, this);
        Input = new RequestInput(shared.Loop);
    }

    public RequestStreams Parent { get; private set; } = null!;

    public long Id { get; private set; }

    public RequestInput Input { get; }

    public SendTicket Ticket => field ??= new SendTicket(this);

    /// <summary>True until the request has begun.</summary>
    public bool AwaitsHead => _phase == Phase.Head;

    /// <summary>True while it waits for <see cref="Dispatch"/>.</summary>
    public bool IsQueued { get; set; }

    public bool IsFinished => _isClosed && _request is null;

    public bool IsReadable => IsBroken || Input.IsReadable;

    public override MessageEnd InputEnd => Input switch
    {
        _ when IsBroken => MessageEnd.Truncated,
        { IsEnded: true, Unread: 0 } => MessageEnd.Complete,
        _ => MessageEnd.Pending,
    };

    public override ReadOnlySpan<byte> InputTrailers => Input.Trailers;

    public override bool AwaitsEnd => !IsBroken && _output.AwaitsEnd;

    // A stream also closes when both messages are complete. A slow server may still be reading the request then.
    private bool IsBroken => _phase >= Phase.Aborted || _isCancelled || (_isClosed && !(_output.IsEnded && Input.IsEnded));

    private QuicSession Session => Parent.Session;

    public void Open(RequestStreams parent, long id)
    {
        Parent = parent;
        Id = id;
        Ticket.Begin(id);
        _phase = Phase.Head;
        _isCancelled = _isClosed = IsQueued = false;
    }

    /// <summary>Acts on the events since the last call.</summary>
    public void Dispatch()
    {
        if (_phase == Phase.Ended)
            DiscardInput();
        else if (Input.HasMalformedTrailers)
            Abort(Http3Error.MalformedMessage);
        else if (IsBroken)
            Abort(Http3Error.RequestCancelled);
        else if (_phase == Phase.Running)
            Notify(Input.IsReadable ? EpollEvents.In | EpollEvents.Out : EpollEvents.Out);
        else if (Input.IsReady)
            Start();
    }

    /// <summary>Frees a closed stream, and ends its request if there still is one.</summary>
    public void Release()
    {
        _request?.Kill(SessionOutcome.ClientReset);
        DiscardInput();
        _output.Clear();
        _shared.Streams.Return(this);
    }

    public void OnCancelled() => _isCancelled = true;

    public void OnClosed() => _isClosed = true;

    public void StartTurn() => _output.StartTurn();

    public ReadOnlySpan<byte> TakeBody(out BodyEnd end)
    {
        var part = _output.Take(out end);
        WakeWriter();
        return part;
    }

    public void OnAcknowledged(int count)
    {
        _output.Acknowledge(count);
        _request?.Client.LastActive = _shared.Loop.Now;
        WakeWriter();
    }

    public int Receive(Span<byte> buffer)
    {
        if (IsBroken)
            return FailWithErrno(Errno.ConnectionReset);
        var before = Input.Unread;
        var received = Input.Read(buffer);
        if (Input.Unread < before)
        {
            Session.Quic.ExtendStreamWindow(Id, received);
            Parent.ReleaseWindow(received);
            Session.ScheduleFlush();
        }

        return received > 0 || Input.IsEnded ? received : FailWithErrno(Errno.Again);
    }

    public int Send(ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (IsBroken)
            return FailWithErrno(Errno.ConnectionReset);
        var taken = _output.Write(bytes, isLast);
        Session.ScheduleFlush();
        return taken > 0 ? taken : FailWithErrno(Errno.Again);
    }

    public void WaitForWritable() => WakeWriter();

    public void MarkInteractive() => Ticket.IsInteractive = true;

    public void Describe(in ResponseTraits response) => Ticket.Describe(response);

    public void ShutdownSend()
    {
        if (!IsBroken && _output.IsTunnel)
            WriteEnd(default);
    }

    public void Close(bool abort)
    {
        _request = null;
        Ticket.Detach();
        Parent.RemoveRequest();
        if (!abort)
            ShutdownSend();
        Stop(_output.IsHeadPending ? Http3Error.RequestCancelled : Http3Error.Internal);
        if (_isClosed)
            Parent.MarkChanged(this);
    }

    public override HeadError ParseRequestHead(RequestHead head, Span<byte> received) => head.Parse(received, isStream: true);

    public override ReadOnlySpan<byte> Encode(scoped in MessagePart part, EventLoop loop)
    {
        _output.IsFinalPart = part.IsEnd && part.Trailers.IsEmpty;
        return part.JoinHeadAndData(loop);
    }

    public override void WriteEnd(ReadOnlySpan<byte> trailers)
    {
        _output.WriteEnd(trailers);
        Session.ScheduleFlush();
    }

    public override bool TryRefuse()
    {
        Stop(Http3Error.RequestRejected);
        return true;
    }

    public override bool IsUpgradeStatus(int status) => status is 101 or (>= 200 and < 300);

    private static int FailWithErrno(int error)
    {
        Marshal.SetLastSystemError(error);
        return -1;
    }

    private void Start()
    {
        _shared.Request.AcceptsNonAscii = Session.Http.Sites is not null;
        var isValid = Input.TryTranslateHead(_shared.Request);
        if (!isValid || !Parent.TryAddRequest())
        {
            Abort(isValid ? Http3Error.RequestRejected : Http3Error.MalformedMessage);
            return;
        }

        _phase = Phase.Running;
        _startedAt = _shared.Loop.Now;
        _output.IsForHeadRequest = _shared.Request.IsHead;
        _request = (Http3Request)_shared.Requests.Rent();
        _request.Start(Session, this);
        Ticket.Client = _request.Client;
        Parent.Queue.Open(Ticket, _shared.Request.Priority is { } priority && Session.FollowsPriorities ? priority : null);
        Notify(EpollEvents.In);
    }

    private void Abort(Http3Error error)
    {
        var isRapid = _request is not null && _shared.Loop.Now - _startedAt < RapidResetMilliseconds;
        if (_output.IsHeadPending)
            Parent.CountReset(isRapid ? FloodMeter.Expensive : FloodMeter.Cheap);
        Stop(error);
        Notify(EpollEvents.In | EpollEvents.Error | EpollEvents.HangUp);
    }

    /// <summary>Ends the directions that are unfinished. A complete response is still delivered (RFC 9114 section 4.1).</summary>
    private void Stop(Http3Error error)
    {
        if (!_isClosed && _phase < Phase.Aborted)
        {
            if (!Input.IsEnded)
                Session.Quic.StopReading(Id, _output.IsEnded ? Http3Error.None : error);
            if (!_output.IsEnded)
                Session.Quic.StopWriting(Id, error);
        }

        _phase = _request is null ? Phase.Ended : Phase.Aborted;
        DiscardInput();
        Session.ScheduleFlush();
    }

    private void DiscardInput()
    {
        Parent.ReleaseWindow(Input.Unread);
        Input.Clear();
    }

    private void WakeWriter()
    {
        if (_request is { Client.Writable: false } && _output.Room >= SendBuffer.SegmentSize / 2)
            Parent.MarkChanged(this);
    }

    private void Notify(EpollEvents events)
    {
        var request = _request;
        try
        {
            request?.OnEvent(events);
        }
        catch (Exception error)
        {
            _shared.Loop.Contain(error, request);
        }
    }
}
