using HaActors.Net.Native;
using HaActors.Net.Proxy.Http2;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// A client's connection of mode http: reads a request, has it carried as a <see cref="HttpTransaction"/>, and reads the next. If the client turns out to
/// speak HTTP/2, its requests are sessions of their own. Owned by one loop and used for one client after another.
/// </summary>
/// <remarks>
/// phase       | event             | next
/// Free        | Start             | Idle
/// Idle        | head, good or bad | Transaction
/// Idle        | HTTP/2            | Streams
/// Idle        | timer, end        | Free
/// Transaction | over              | Idle; Lingering or Free if the connection does not go on
/// Transaction | 101               | Tunnel
/// Tunnel      | both ends         | Free
/// Streams     | end, timer        | Free; Lingering if the client broke the rules
/// Lingering   | end, timer        | Free
/// </remarks>
internal class HttpSession : Session
{
    // Requests of one client in a row before other sessions get their turn.
    private const int TurnsBeforeYield = 8;

    // How long we listen to a client that got its answer before it had said everything: closing at once would send RST, which can overtake
    // the answer (RFC 9112 section 9.6).
    private const long LingerMilliseconds = 2000;

    private const long LastChanceMilliseconds = 500;

    private enum Phase : byte
    {
        Free,
        Idle,
        Transaction,
        Tunnel,
        Streams,
        Lingering,
    }

    private readonly HttpTransaction _transaction;
    private Tunnel? _tunnel;                // made for the first one
    private ClientStreams? _streams;        // with HTTP/2
    private Phase _phase;
    private int _requests;
    private bool _headBegun;
    private SessionOutcome _outcome;        // of Lingering
    private long _deadline;                 // of Idle and Lingering
    private long _armed = long.MaxValue;    // what the timer was last set to

    /// <param name="index">Place in <see cref="EventLoop.HttpSessions"/>.</param>
    public HttpSession(EventLoop loop, int index)
        : this(new Connection(loop, EventLoop.Token(TokenKind.HttpClient, index)))
    {
    }

    protected HttpSession(Connection client)
        : base(client)
    {
        _transaction = new HttpTransaction(this);
    }

    public override Exchange Exchange => _transaction.Exchange;

    /// <summary>The frontend as the last request found it.</summary>
    public HttpFrontend Http => Frontend.Http ?? _transaction.Http;

    /// <summary>As <see cref="HttpTransaction.MayStay"/>.</summary>
    public bool MayStay => _transaction.MayStay;

    public override SessionPhase? CurrentPhase => _phase switch
    {
        Phase.Free => null,
        Phase.Idle or Phase.Streams => SessionPhase.Request,
        Phase.Transaction => _transaction.Phase,
        Phase.Lingering => SessionPhase.Last,
        _ => SessionPhase.Data,
    };

    private long Deadline => _phase switch
    {
        Phase.Transaction => _transaction.Deadline,
        Phase.Tunnel => _tunnel!.Deadline,
        Phase.Streams => _streams!.Deadline,
        _ => _deadline,
    };

    /// <summary>Takes over an accepted socket.</summary>
    public void Start(LoopFrontend frontend, int client, in SocketName source)
    {
        Begin(frontend, client, source);
        frontend.Newcomers.Add(this);
        Await(frontend.Http!);
        // Watched before the first read: the request has often not arrived yet.
        if (!Client.Watch())
            End(SessionOutcome.NoResources, abort: true);
        else if (!Introduction.IsOver || IsGreeted())
            Move();
    }

    /// <summary>Waits for the first request.</summary>
    protected void Await(HttpFrontend http)
    {
        _transaction.Http = http;
        _transaction.Reset();
        (_phase, _requests, _headBegun) = (Phase.Idle, 0, false);
        _deadline = Loop.Now + http.RequestTimeout;
    }

    public override void Kill(SessionOutcome outcome)
    {
        if (_phase != Phase.Free)
            End(outcome, abort: true);
    }

    public override void OnClient(EpollEvents events)
    {
        if (_phase == Phase.Free)
            return;
        Client.Note(events);
        // A client that has only finished sending may still wait for its answer; one that broke does not, unless it has it already.
        if ((events & EpollEvents.Error) != 0 && _phase == Phase.Transaction)
            End(SessionOutcome.ClientReset, abort: true);
        else
            Move();
    }

    /// <summary>
    /// The frontend is closed: a client between two requests is let go soon. Not at once, because its next request may be on the way; that one
    /// is answered, and told that the connection ends.
    /// </summary>
    public void EndIdle(LoopFrontend frontend)
    {
        if (!ReferenceEquals(Frontend, frontend) || _phase is not (Phase.Idle or Phase.Streams) || _headBegun)
            return;
        if (_phase == Phase.Streams)
            _streams!.Retire();
        else
            _deadline = Math.Min(_deadline, Loop.Now + LastChanceMilliseconds);
        Arm();
    }

    public override void Expire()
    {
        _armed = long.MaxValue;
        if (_phase == Phase.Free)
            return;
        if (Loop.Now < Deadline)
        {
            Arm();
            return;
        }

        switch (_phase)
        {
            case Phase.Idle when _headBegun:
                _phase = Phase.Transaction;
                _transaction.Fail(408, SessionOutcome.RequestTimeout);
                break;
            case Phase.Transaction:
                _transaction.Expire();
                break;
            case Phase.Tunnel:
                EndWith(_tunnel!.Expire());
                break;
            case Phase.Streams:
                if (_streams!.Expire() is not { } outcome)
                    break;
                if (outcome == SessionOutcome.ClientTimeout)
                    End(outcome, abort: true);
                else
                    EndStreams(outcome);
                break;
            default:
                End(_phase == Phase.Lingering ? _outcome : _requests == 0 ? SessionOutcome.RequestTimeout : _transaction.Outcome, abort: false);
                break;
        }

        Move();
    }

    public override void Move()
    {
        var goesOn = true;
        for (var turn = 0; goesOn; turn++)
        {
            if (turn == TurnsBeforeYield)
            {
                RunAgain();
                break;
            }

            goesOn = _phase switch
            {
                Phase.Idle => ReadRequest(),
                Phase.Transaction => Carry(),
                Phase.Tunnel => EndWith(_tunnel!.Move()),
                Phase.Streams => CarryStreams(),
                Phase.Lingering => Linger(),
                _ => false,
            };
        }

        if (_phase != Phase.Free)
            Arm();
    }

    // The timer is only ever moved nearer, and outlives the session; when it fires too early it is set anew. So most requests do not touch the wheel.
    private void Arm()
    {
        var deadline = Deadline;
        if (deadline < _armed)
            Loop.Wheel.Set(this, _armed = deadline);
    }

    /// <summary>Reads until there is a whole head; true if the session went on to another phase.</summary>
    private bool ReadRequest()
    {
        if (!Introduction.IsOver && !HasHeader())
            return false;
        var request = _transaction.Request;
        var error = request.Read(out var have, out var heard);
        if (!_headBegun)
            _transaction.Account.Begun = Loop.Now;
        if (error != HeadError.Incomplete)
        {
            if (error != HeadError.None && _requests == 0 && BeginsStreams(have))
                return true;
            Frontend.Newcomers.Remove(this);
            (_phase, _headBegun) = (Phase.Transaction, false);
            if (error == HeadError.None)
                RequestRouting.Route(_transaction, this, have, isFirst: ++_requests == 1 && !Client.IsStream);
            else
                _transaction.Fail(error.Status(), SessionOutcome.BadRequest);
            return true;
        }

        if (!_headBegun && request.Unread.Count > 0)
        {
            _headBegun = true;
            if (_requests == 0)
                Client.AckAtOnce();
            // As HAProxy: the first one has its time from the accept on.
            _deadline = (_requests == 0 ? Accepted : Loop.Now) + _transaction.Http.RequestTimeout;
        }

        if (heard != Heard.Nothing)
            EndOfRequests(isBroken: heard == Heard.Break);
        return false;
    }

    /// <summary>Takes the client's PROXY header; false: more is needed, or the session is over.</summary>
    private bool HasHeader()
    {
        var fault = SessionOutcome.BadHeader;
        var state = Client.Readable ? TakeHeader(out fault) : PrefaceState.Incomplete;
        if (state == PrefaceState.Invalid)
            End(fault, abort: true);
        return state == PrefaceState.Complete && IsGreeted();
    }

    /// <summary>Who connects is known: the frontend's rules decide, and TLS begins; false: the session is over.</summary>
    private bool IsGreeted()
    {
        EndWith(!IsLetIn(default) ? SessionOutcome.BadRequest : Frontend.Tls is { } tls && !Client.AcceptTls(tls) ? SessionOutcome.NoResources : null);
        return _phase != Phase.Free;
    }

    /// <summary>Whether the client speaks HTTP/2, according to its first line or to ALPN.</summary>
    private unsafe bool BeginsStreams(int have)
    {
        var received = new ReadOnlySpan<byte>(Loop.Memory.Input, have);
        if (Client.IsStream || !(received.StartsWith("PRI * HTTP/2.0\r\n"u8) || Client.HasNegotiatedHttp2))
            return false;
        _phase = Phase.Streams;
        _transaction.DropBuffers();
        (_streams = Loop.Streams.RentClient()).Begin(this, received);
        return true;
    }

    /// <summary>Reads frames; the requests in them are sessions of their own.</summary>
    private bool CarryStreams()
    {
        switch (_streams!.Read())
        {
            case FramesState.Waiting when _streams.IsOver:
                return EndStreams(SessionOutcome.ClientClosed);
            case FramesState.Yielded:
                RunAgain();
                break;
            case FramesState.Ended:
                End(SessionOutcome.ClientClosed, abort: false);
                break;
            case FramesState.Broken:
                End(SessionOutcome.ClientReset, abort: true);
                break;
            case FramesState.Failed:
                return EndStreams(SessionOutcome.BadRequest);
        }

        return false;
    }

    /// <summary>Says that there are no more requests. Closing at once could send RST, which would overtake it.</summary>
    private bool EndStreams(SessionOutcome outcome)
    {
        _streams!.End();
        return LingerWith(outcome);
    }

    private void EndOfRequests(bool isBroken)
    {
        if (isBroken && Client.HasMisspoken)
        {
            _transaction.Account.FailHandshake();
            // Not with RST, which could overtake the alert that says why.
            End(SessionOutcome.HandshakeFailed, abort: false);
            return;
        }

        // Half a head is a bad request for the log, of which HAProxy says 400 although nobody hears it; a connection without one is none.
        if (_headBegun)
            _transaction.Account.Fail(400, SessionPhase.Request);
        End(isBroken || _headBegun ? SessionOutcome.ClientReset : SessionOutcome.ClientClosed, abort: isBroken);
    }

    /// <summary>Moves the request and its answer; true if the session went on to another phase.</summary>
    private bool Carry()
    {
        switch (_transaction.Move())
        {
            case TransactionState.Underway:
                return false;
            case TransactionState.Broken:
                End(_transaction.Outcome, _transaction.Aborts);
                return false;
            case TransactionState.Upgraded:
                _phase = Phase.Tunnel;
                (_tunnel ??= new Tunnel(Exchange, _transaction.Request.Body, _transaction.Answer.Body)).Begin(answers: true);
                _transaction.Request.Unread.MoveTo(_transaction.Request.Body);
                return true;
            case TransactionState.Over when _transaction.ClientGoesOn:
                _phase = Phase.Idle;
                _deadline = Loop.Now + _transaction.Http.KeepAliveTimeout;
                // The frontend was closed during the response, after its head had promised keep-alive.
                if (Frontend.IsClosed)
                    _deadline = Math.Min(_deadline, Loop.Now + LastChanceMilliseconds);
                return true;
            case TransactionState.Over when _transaction.IsClientUnheard:
                _transaction.DropBuffers();
                return LingerWith(_transaction.Outcome);
            default:
                End(_transaction.Outcome, abort: false);
                return false;
        }
    }

    private bool LingerWith(SessionOutcome outcome)
    {
        Client.EndSending();
        (_phase, _outcome) = (Phase.Lingering, outcome);
        _deadline = Loop.Now + Math.Min(LingerMilliseconds, Frontend.ClientTimeout);
        return true;
    }

    /// <summary>Listens to a client that has its answer, until it ends.</summary>
    private bool Linger()
    {
        if (Client.Discard())
            End(_outcome, abort: false);
        else if (Client.Readable)
            RunAgain();
        return false;
    }

    private bool EndWith(SessionOutcome? outcome)
    {
        if (outcome is { } how)
            End(how, abort: how is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed));
        return false;
    }

    private void End(SessionOutcome outcome, bool abort)
    {
        _streams?.End();
        Client.Close(abort);
        _transaction.End(outcome, CurrentPhase ?? SessionPhase.Data);
        _phase = Phase.Free;
        Leave(outcome);
    }

    /// <summary>The session is over, and free for another client.</summary>
    protected virtual void Leave(SessionOutcome outcome)
    {
        if (_streams is not null)
            Loop.Streams.Return(_streams);
        _streams = null;
        Loop.HttpSessions.Return(this);
        LeaveFrontend(outcome);
    }
}
