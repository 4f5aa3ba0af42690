using HaActors.Net.Native;
using HaActors.Net.Native.Quic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http;

namespace HaActors.Proxy.Http3;

/// <summary>
/// The connection of an HTTP/3 client: its admission, timeouts and end. Limits, connection rules and the log see an address only once the
/// client has proved it. <see cref="Connection.LastActive"/> is the last progress of a message, so pings extend no timeout. Owned by one
/// loop and reused for successive clients.
/// </summary>
internal sealed class QuicSession : Session, IBatchedOutput, IExchangeOwner
{
    private const long MaxHandshakeMilliseconds = 10_000;

    // The time for requests that were sent before GOAWAY arrived.
    private const long GraceMilliseconds = 500;

    // Chromium acknowledges megabytes that a page has not read, and discards them when the connection closes. So the client, or QUIC's
    // idle timeout, ends a connection that has had a response. This limit is for clients that keep sending pings.
    private const long UnreadMilliseconds = 600_000;

    private enum Shutdown : byte
    {
        None,
        Wanted,
        Announced,
        Final,
    }

    private readonly Http3LoopState _shared;
    private readonly QuicTransport _transport;
    private readonly RequestStreams _streams;
    private Shutdown _shutdown;
    private long _graceDeadline;
    private long _timerDeadline;
    private long _streamsDeadline;
    private bool _isValidated;
    private bool _isFlushScheduled;

    public QuicSession(Http3LoopState shared)
        : base(shared.Loop)
    {
        _shared = shared;
        _streams = new RequestStreams(shared, this);
        _transport = new QuicTransport(this, _streams);
        Exchange = new Exchange(this, this, new ConnectionReuse());
    }

    /// <summary>Never connects. It only keeps the private server connections that the requests share.</summary>
    public override Exchange Exchange { get; }

    /// <summary>Null if the object is not in use.</summary>
    public QuicListener? Listener { get; private set; }

    public QuicConnection Quic => _transport.Quic;

    public WireAddress LocalAddress { get; private set; }

    public HttpFrontend Http => Frontend.Http!;

    public override bool IsEstablished => Quic.IsEstablished && _isValidated;

    public bool ExpectsMore => _streams.Requests > 0;

    public override SessionPhase? CurrentPhase => Listener is null ? null : SessionPhase.Request;

    public override int BufferedBytes => _streams.Unacknowledged + Quic.AllocatedBytes;

    public override SessionWait Wait => _streams switch
    {
        _ when Listener is null => SessionWait.None,
        { Unacknowledged: > 0 } => SessionWait.Transfer,
        { Requests: > 0 } when !_transport.IsHoarding && !_streams.HasStalled => SessionWait.None,
        { HasServed: true, IsEmpty: true } => SessionWait.NextRequest,
        _ => SessionWait.Head,
    };

    // Each request has its own timeouts.
    private long Deadline => _streams switch
    {
        _ when !Quic.IsEstablished => Accepted + Math.Min(Http.RequestTimeout, MaxHandshakeMilliseconds),
        _ when _shutdown == Shutdown.Announced => _graceDeadline,
        { Requests: > 0 } => long.MaxValue,
        { HasServed: true, IsEmpty: false } => Client.LastActive + Frontend.ClientTimeout,
        { HasServed: true } when _shutdown == Shutdown.Final => Client.LastActive + UnreadMilliseconds,
        _ when _shutdown == Shutdown.Final => Client.LastActive + GraceMilliseconds,
        { HasServed: false } => Accepted + Http.RequestTimeout,
        _ => Client.LastActive + Math.Max(Http.KeepAliveTimeout, UnreadMilliseconds),
    };

    /// <summary>Returns false if the client was rejected.</summary>
    public bool TryStart(QuicListener listener, LoopFrontend frontend, in InitialPacket initial, in DatagramPath path)
    {
        Listener = listener;
        LocalAddress = WireAddress.Read(path.Local.AddressBytes);
        _transport.LocalName = path.Local;
        Begin(frontend, _transport, path.Remote);
        frontend.Pending.Add(this);
        _shutdown = Shutdown.None;
        _timerDeadline = long.MaxValue;
        _streamsDeadline = long.MinValue;
        _isValidated = initial.Original is not null;
        _streams.Begin();
        if (_isValidated && !TryAdmit(default))
            Kill(SessionOutcome.BadRequest);
        else
            _transport.Open(frontend.Tls!, initial, path);
        return Listener is not null;
    }

    /// <summary>Reads a datagram. Its requests run after the other datagrams of this turn, so that they can share their replies.</summary>
    public QuicState Receive(ReadOnlySpan<byte> datagram, in DatagramPath path)
    {
        Quic.Read(datagram, path);
        var state = Quic.State;
        // The requests that arrived just before the close have not begun yet.
        if (state == QuicState.ClosedByPeer)
            Process();
        if (Listener is not null && TryContinue())
            ScheduleResume();
        return state;
    }

    /// <summary>Asks the client to use another connection. Its requests still complete.</summary>
    public void BeginShutdown()
    {
        if (_shutdown != Shutdown.None)
            return;
        _shutdown = Shutdown.Wanted;
        ScheduleResume();
    }

    public override void CloseWhenIdle() => BeginShutdown();

    public override void KeepStreamsUntil(long deadline) => _streamsDeadline = deadline;

    public override void FollowReload(HashSet<LoopFrontend> needed)
    {
        UseLatestFrontend();
        needed.Add(Frontend);
    }

    public override void Process()
    {
        if (Quic.IsEstablished && !TryAdmitAddress())
        {
            Kill(SessionOutcome.BadRequest);
            return;
        }

        if (Quic.IsEstablished && _shutdown == Shutdown.Wanted)
        {
            _shutdown = Shutdown.Announced;
            _graceDeadline = Loop.Now + GraceMilliseconds;
            Quic.SendGoAway(isFinal: false);
        }

        _streams.Dispatch();
        ScheduleFlush();
    }

    public void ScheduleFlush()
    {
        if (!_isFlushScheduled)
            Loop.ScheduleFlush(this);
        _isFlushScheduled = true;
    }

    public void Flush()
    {
        _isFlushScheduled = false;
        if (Listener is null)
            return;
        Quic.Write(Listener.Sender);
        if (!TryContinue())
            return;
        if (Quic.State == QuicState.ClosedByPeer)
        {
            Loop.Wheel.Set(this, _timerDeadline = _streamsDeadline);
            return;
        }

        if (Quic.Pacer is { IsExhausted: true, NeedsFineTimer: true })
            _shared.Pacing.Add(this);
        // Like that of an HttpSession, the timer only moves to an earlier time.
        var deadline = Math.Min(Deadline, Quic.Pacer.IsExhausted ? Loop.Now : Loop.Now + Quic.TimeUntilTimer);
        if (deadline < _timerDeadline)
            Loop.Wheel.Set(this, _timerDeadline = deadline);
    }

    public override void Expire()
    {
        _timerDeadline = long.MaxValue;
        Quic.HandleTimers();
        ScheduleFlush();
        if (Loop.Now < Deadline)
            return;
        if (!Quic.IsEstablished)
        {
            Kill(SessionOutcome.RequestTimeout);
        }
        else if (_shutdown == Shutdown.Announced)
        {
            _shutdown = Shutdown.Final;
            Quic.SendGoAway(isFinal: true);
        }
        else if (_shutdown != Shutdown.Final)
        {
            BeginShutdown();
        }
        else
        {
            Kill(TimeoutOutcome);
        }
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (Listener is null)
            return;
        _streams.End();
        _transport.Close(outcome switch
        {
            SessionOutcome.InternalError => Http3Error.Internal,
            SessionOutcome.OverBudget or SessionOutcome.Evicted or SessionOutcome.BadRequest => Http3Error.ExcessiveLoad,
            _ => Http3Error.None,
        });
        Listener = null;
        Loop.Wheel.Cancel(this);
        Exchange.Reuse!.Private.Clear();
        _shared.Sessions.Return(this);
        LeaveFrontend(outcome);
    }

    public override void OnEvent(EpollEvents events) => throw new InvalidOperationException("The listener reads for this session.");

    void IExchangeOwner.OnConnected() => throw new InvalidOperationException("Only the requests connect to servers.");

    private SessionOutcome TimeoutOutcome => _streams switch
    {
        { HasServed: false } => SessionOutcome.RequestTimeout,
        { IsEmpty: false } => SessionOutcome.ClientTimeout,
        _ => SessionOutcome.ClientClosed,
    };

    private RequestAccounting Accounting => field ??= new RequestAccounting(this, Exchange);

    /// <summary>Applies limits and connection rules to the client's first address, and again after each change.</summary>
    private bool TryAdmitAddress()
    {
        var client = Quic.Client;
        if (_isValidated && client.AddressBytes.SequenceEqual(Endpoints.Source.AddressBytes))
            return true;
        var isFirst = !_isValidated;
        _isValidated = true;
        ReleaseClient();
        Endpoints.Source = client;
        if (!TryAdmit(default))
            return false;
        // Rejected clients get no refund. They soon get a Retry instead, and are then rejected without a handshake.
        if (isFirst)
            Listener!.OnValidated();
        return true;
    }

    /// <summary>Ends the session if its connection cannot continue.</summary>
    private bool TryContinue()
    {
        _transport.UpdateCharge();
        SessionOutcome? end = Quic.State switch
        {
            QuicState.Open when _transport.IsTooLarge => SessionOutcome.OverBudget,
            QuicState.Open when _streams.IsFlooded => SessionOutcome.BadRequest,
            QuicState.Open => null,
            QuicState.TimedOut => TimeoutOutcome,
            QuicState.NeedsRetry => SessionOutcome.ClientClosed,
            _ when !Quic.IsEstablished => SessionOutcome.HandshakeFailed,
            QuicState.ClosedByPeer when _streams.Requests > 0 && Loop.Now < _streamsDeadline => null,
            QuicState.ClosedByPeer => _streams.Requests > 0 ? SessionOutcome.ClientReset : SessionOutcome.ClientClosed,
            _ => SessionOutcome.BadRequest,
        };
        if (end is not { } outcome)
            return true;
        // Programs such as fail2ban act on the log.
        if (outcome == SessionOutcome.HandshakeFailed && (_isValidated || Quic.Tls.HasClientReplied))
            Accounting.FailHandshake();
        Kill(outcome);
        return false;
    }
}
