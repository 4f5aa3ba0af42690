using HaActors.Net.Model;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// One request of mode http and its answer, by a server or by the proxy itself: carries both, and says how it ended. The object serves one request
/// after another. Used by the loop's thread.
/// </summary>
internal sealed class HttpTransaction : IExchangeOwner
{
    // HAProxy answers 500, which monitors would take for a fault of the service.
    private const int HeldStatus = 429;

    private readonly Session _session;
    private readonly ConnectionReuse _reuse = new();
    private bool _awaitsAnswer;
    private bool _hasFailed;
    private bool _wasRefused;   // by an HTTP/2 server, once already
    private long _heldUntil;    // the client waits for its refusal; 0: it does not

    /// <param name="session">Has to call <see cref="Move"/> when it is moved itself.</param>
    public HttpTransaction(Session session)
    {
        _session = session;
        Exchange = new Exchange(session, this, _reuse);
        Account = new RequestAccount(Exchange);
        Request = new HttpRequest(session);
        Answer = new HttpAnswer(session);
    }

    public Exchange Exchange { get; }

    public RequestAccount Account { get; }

    public HttpRequest Request { get; }

    public HttpAnswer Answer { get; }

    public HttpFrontend Http { get; set; } = null!;

    /// <summary>Once it may be spoken with; null: there is none yet, or the answer is ours.</summary>
    public ServerConnection? Server { get; private set; }

    public TransactionState State { get; private set; }

    /// <summary>How the session ends if it ends here.</summary>
    public SessionOutcome Outcome { get; private set; }

    /// <summary>With <see cref="TransactionState.Broken"/>: the client gets RST.</summary>
    public bool Aborts { get; private set; }

    /// <summary>The client's connection stays for the next request.</summary>
    public bool ClientGoesOn { get; set; }

    /// <summary>The frontend is open and still of mode http, and the node is not to be emptied, so that its clients may stay connected.</summary>
    public bool MayStay => _session.Frontend is { IsClosed: false, Http: not null } && !_session.Client.Loop.IsNodeStopping;

    /// <summary>The client may have said more than was read, and the kernel would send RST if its socket were closed now.</summary>
    public bool IsClientUnheard => !_session.Client.IsStream && ((_hasFailed && !_session.Client.HungUp) || Request.MayHaveMore);

    public SessionPhase Phase => IsAsking ? Exchange.Phase : _awaitsAnswer ? SessionPhase.Answer : SessionPhase.Data;

    /// <summary>When to call <see cref="Expire"/>, by the loop's clock.</summary>
    public long Deadline =>
        _heldUntil > 0 ? _heldUntil
        : IsAsking ? long.MaxValue
        : IsTunnel ? Math.Max(_session.Client.LastActive, Server!.LastActive) + Exchange.TunnelTimeout()
        : Math.Min(ClientDeadline, ServerDeadline);

    // A gRPC call counts before its response has begun, because servers send the head only with the first message.
    private bool IsTunnel => Server is not null && (Request.IsGrpc || Answer.IsStreaming) && !IsAnswered && Exchange.TunnelTimeout() > 0;

    /// <summary>It is not known yet who answers.</summary>
    private bool IsAsking => Server is null && Exchange.State != ExchangeState.None;

    /// <summary>The client has all of the answer.</summary>
    private bool IsAnswered => !_awaitsAnswer && Answer.Body.IsOver;

    // A side is judged while bytes wait for it, or while it could speak and is not held up by the other side.
    private long ClientDeadline =>
        Answer.Body.IsBlocked
        || ((!Request.Body.IsAllRead || Request.Body.AwaitsTrailers) && !Request.Body.IsOver && !Request.Body.IsBlocked)
            ? _session.Client.LastActive + _session.Frontend.ClientTimeout
            : long.MaxValue;

    private long ServerDeadline =>
        Server is not null && (Request.Body.IsBlocked || (!IsAnswered && Request.Body.IsAllRead && !Answer.Body.IsBlocked))
            ? Server.LastActive + Exchange.ServerTimeout()
            : long.MaxValue;

    /// <summary>Begins with the first request of a client.</summary>
    public void Reset()
    {
        (State, Outcome, _hasFailed, _awaitsAnswer, _heldUntil) = (TransactionState.Over, SessionOutcome.ClientClosed, false, false, 0);
        Request.Reset();
        Answer.Body.Begin(BodyKind.None, 0, _session.Client, null);
    }

    void IExchangeOwner.Move() => _session.Move();

    /// <summary>Does what can be done now.</summary>
    public TransactionState Move()
    {
        if (_heldUntil > 0)
        {
            if (_session.Client.HungUp)
                Break(SessionOutcome.ClientReset);
            return State;
        }

        if (State == TransactionState.Underway && IsAsking && Exchange.Failure is { } failure)
            Fail(failure == SessionOutcome.NoResources ? 500 : 503, failure);
        if (State == TransactionState.Underway && IsAsking && Exchange.IsGivenUp)
            Break(SessionOutcome.ClientReset);
        if (State != TransactionState.Underway || IsAsking)
            return State;
        if (Server is not null && !Request.Body.IsOver)
            PassRequest();
        if (Server is not null && _awaitsAnswer && State == TransactionState.Underway)
            ReadAnswer();
        if (State == TransactionState.Underway && !_awaitsAnswer)
            PassAnswer();
        return State;
    }

    /// <summary>The deadline has come; <see cref="Move"/> says what follows.</summary>
    public void Expire()
    {
        if (_heldUntil > 0)
        {
            _heldUntil = 0;
            Fail(HeldStatus, SessionOutcome.BadRequest);
            return;
        }

        var isClient = ClientDeadline <= ServerDeadline;
        var outcome = isClient ? SessionOutcome.ClientTimeout : SessionOutcome.ServerTimeout;
        if (!isClient && !IsAnswered)
            Server!.Server.AnsweredBadly();
        if (isClient && !Request.Body.IsOver && !Request.Body.IsAllRead && !Answer.Body.IsBlocked)
            _session.Frontend.Counters.Add(FrontendCounter.HalfBodies, 1);
        if (IsAnswered)
            BreakOffRequest(outcome);
        else if (_awaitsAnswer)
            Fail(isClient ? 408 : 504, outcome);
        else
            Break(outcome);
    }

    /// <summary>A server is to answer, which the exchange has to be asked for.</summary>
    public void AwaitAnswer(bool isRepeatable, bool isFirst)
    {
        (State, _awaitsAnswer, _wasRefused) = (TransactionState.Underway, true, false);
        (_reuse.IsRepeatable, _reuse.IsFirst) = (isRepeatable, isFirst);
    }

    /// <summary>Answers in place of a server.</summary>
    public void Reply(ReadOnlySpan<byte> reply)
    {
        (State, _awaitsAnswer) = (TransactionState.Underway, false);
        Exchange.Count(0, Answer.Reply(Request.IsHead ? reply[..(reply.IndexOf("\r\n\r\n"u8) + 4)] : reply, isLast: !ClientGoesOn));
    }

    /// <summary>A limit stops the request.</summary>
    public void Stop(in LimitVerdict verdict)
    {
        Account.Verdict = verdict;
        switch (verdict.Then)
        {
            case LimitAction.Tarpit tarpit when !_session.Frontend.IsHalfFull:
                (State, _awaitsAnswer, _heldUntil) = (TransactionState.Underway, false, _session.Client.Loop.Now + (long)tarpit.Time.TotalMilliseconds);
                break;
            case LimitAction.Tarpit:
                Fail(HeldStatus, SessionOutcome.BadRequest, verdict.RetryAfter);
                break;
            case LimitAction.Deny deny:
                Fail(deny.Status, SessionOutcome.BadRequest, verdict.RetryAfter);
                break;
            default:
                Break(SessionOutcome.BadRequest);
                break;
        }
    }

    /// <summary>Answers with an error in place of a server, behind which the client's connection ends.</summary>
    /// <param name="retryAfter">Seconds after which the client may come again; 0: that is not said.</param>
    public void Fail(int status, SessionOutcome outcome, int retryAfter = 0)
    {
        if (Answer.Body.IsBlocked)
        {
            // A part of an interim answer is under way: nothing can be said behind it.
            Break(outcome);
            return;
        }

        Account.Fail(status, State == TransactionState.Underway ? Phase : SessionPhase.Request);
        Exchange.Leave();
        (Server, Outcome, ClientGoesOn, _hasFailed) = (null, outcome, false, true);
        DropBuffers();
        if (Http.ErrorPage(status, Exchange.Backend) is { IsEmpty: false } page)
            Reply(retryAfter > 0 ? ErrorReplies.WithRetryAfter(page, retryAfter, _session.Client.Loop.Memory.HeadRoom) : page);
        else
            Break(outcome, abort: false);
    }

    /// <summary>The session is over, in whatever state this is.</summary>
    public void End(SessionOutcome outcome, SessionPhase phase)
    {
        Exchange.Count(Request.Body.TakeMoved(), Answer.Body.TakeMoved());
        // As HAProxy: who breaks off within an upload does so in the middle.
        if (outcome == SessionOutcome.ClientReset && phase == SessionPhase.Answer && !Request.Body.IsAllRead)
            phase = SessionPhase.Data;
        Exchange.Leave();
        (Server, _heldUntil) = (null, 0);
        _reuse.Drop();
        Account.End(outcome, phase);
        Request.Body.Release();
        Answer.Body.Release();
        DropBuffers();
    }

    /// <summary>There is a server: sends it what there is of the request.</summary>
    public void Opened()
    {
        Server = Exchange.Connection!;
        _session.Client.LastActive = _session.Client.Loop.Now;
        Answer.Await();
        Request.SendTo(Server);
        // What an old connection has to say before it is asked is no answer.
        if (Request.Body.State == PumpState.SinkBroken && Server.Uses > 0)
            ServerGone();
        else if (Request.Body.State == PumpState.SinkBroken)
            StopAsking();
    }

    private void PassRequest()
    {
        var state = Request.Pass(Exchange);
        if (state == PumpState.SinkBroken)
            StopAsking();
        if (state is not (PumpState.SourceBroken or PumpState.Malformed))
            return;
        var outcome = state == PumpState.SourceBroken ? SessionOutcome.ClientReset : SessionOutcome.BadRequest;
        if (IsAnswered)
            BreakOffRequest(outcome);
        else if (state == PumpState.Malformed && _awaitsAnswer)
            Fail(400, outcome);
        else
            Break(outcome);
    }

    private void ReadAnswer()
    {
        switch (Answer.Read(this))
        {
            case AnswerState.Begun:
                _awaitsAnswer = false;
                Request.OnResponse();
                break;
            case AnswerState.Upgraded:
                State = TransactionState.Upgraded;
                break;
            case AnswerState.Unwanted:
                Break(SessionOutcome.ClientReset);
                break;
            case AnswerState.Bad:
                Fail(502, SessionOutcome.BadAnswer);
                break;
            case AnswerState.Gone:
                ServerGone();
                break;
        }
    }

    private void PassAnswer()
    {
        var state = Answer.Pass(Exchange);
        // An answer may be over before its request. HAProxy lets the rest of the upload pass as well (http_ana.c).
        if (state == PumpState.Finished && (Request.Body.IsOver || Request.AwaitsContinue || Server is not { HungUp: false }))
            Finish();
        else if (state == PumpState.SinkBroken)
            Break(SessionOutcome.ClientReset);
        if (state is not (PumpState.SourceBroken or PumpState.Malformed))
            return;
        Server?.Server.AnsweredBadly();
        if (state == PumpState.Malformed)
            Server?.Server.Load.CountInvalidResponse(HttpAnswer.MalformedChunk);
        Break(state == PumpState.Malformed ? SessionOutcome.BadAnswer : SessionOutcome.ServerReset);
    }

    /// <summary>The connection to the server ended before the answer's head was whole.</summary>
    private void ServerGone()
    {
        if (Server!.IsDenied)
        {
            Fail(502, SessionOutcome.ServerReset);
            return;
        }

        if (Server.WasRefused && !Answer.HasBegun && Request.CanReplay)
        {
            Resend();
            return;
        }

        // The client has the whole request and can send it again.
        if (Server.WasRefused && !Answer.HasBegun && _session.Client.Stream is { } stream)
        {
            stream.ResetAsRefused();
            Break(SessionOutcome.ServerReset);
            return;
        }

        // A connection that has lain idle may end in the moment of its next use; that is nobody's fault.
        var wasStale = !Answer.HasBegun && Server!.Uses > 0;
        if (wasStale && _reuse.IsRepeatable)
        {
            Server = null;
            Request.Body.Rewind();
            Exchange.Reconnect();
            _session.RunAgain();
        }
        else if (wasStale && !_reuse.IsFirst && !_session.Client.IsStream)
        {
            // To the client it looks the same as if its own connection had been the stale one, so it knows what to do. HAProxy does so for
            // this reason (http_ana.c, abort_keep_alive); people would be shown a 502.
            Break(SessionOutcome.ServerReset, abort: false);
        }
        else
        {
            if (!Answer.HasBegun && !wasStale)
                Server!.Server.Erred();
            if (!wasStale)
                Server!.Server.AnsweredBadly();
            Fail(502, SessionOutcome.ServerReset);
        }
    }

    /// <summary>
    /// An HTTP/2 server has refused the request unprocessed, so it may be sent again whatever its method (RFC 9113 section 8.7). The
    /// first refusal is routine and gets a new connection. Later ones count as failed attempts to connect.
    /// </summary>
    private void Resend()
    {
        var isFirst = !_wasRefused;
        (Server, _wasRefused) = (null, true);
        Request.Body.Rewind();
        if (isFirst)
            Exchange.Reconnect();
        else
            Exchange.GoOn(ConnectResult.Refused);
        _session.RunAgain();
    }

    /// <summary>The server takes no more of the request. It may have answered before.</summary>
    private void StopAsking() => Server!.Readable = Server.HungUp = true;

    /// <summary>The client has its answer, but the server will not get the rest of the request.</summary>
    private void BreakOffRequest(SessionOutcome outcome)
    {
        (Outcome, ClientGoesOn) = (outcome, false);
        Finish();
    }

    private void Finish()
    {
        Exchange.Count(0, Answer.Body.TakeMoved());
        if (Server is not null && Answer.ServerGoesOn && Request.Body.State == PumpState.Finished)
            Exchange.Finish(ClientGoesOn);
        else
            Exchange.Leave();
        (Server, State) = (null, TransactionState.Over);
        Account.End(Outcome, Account.FailedIn);
        Request.Body.Release();
        Request.DropStart();
        if (ClientGoesOn)
            Request.Reset();
    }

    private void Break(SessionOutcome outcome, bool abort = true) => (State, Outcome, Aborts) = (TransactionState.Broken, outcome, abort);

    /// <summary>Forgets what was read and not used.</summary>
    public void DropBuffers()
    {
        Request.Unread.Drop();
        Request.DropStart();
        Answer.Drop();
    }
}
