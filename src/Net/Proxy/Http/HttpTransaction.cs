using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Relay;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Rules.Auth;
using HaActors.Net.Proxy.Stats;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// One HTTP request and its response, from a server or from the proxy itself. Forwards both and reports the outcome. Reused for successive
/// requests. Used only on the loop's thread.
/// </summary>
internal sealed class HttpTransaction : IExchangeOwner, IRequestState
{
    // The status for a tarpitted request. HAProxy uses 500, which monitors would count as a service failure.
    private const int TarpitStatus = 429;

    private readonly Session _session;
    private readonly ConnectionReuse _reuse = new();
    private bool _awaitsResponse;
    private bool _hasFailed;
    private bool _wasRefused;   // an HTTP/2 server has already refused the request once
    private long _tarpitUntil;    // when the tarpit ends; 0 if the request is not tarpitted

    /// <param name="session">The owning session. It must call <see cref="Process"/> from its own <c>Process</c> method.</param>
    public HttpTransaction(Session session)
    {
        _session = session;
        Exchange = new Exchange(session, this, _reuse);
        Accounting = new RequestAccounting(session, Exchange, this);
        Request = new HttpRequest(session);
        Response = new HttpResponse(session);
    }

    public Session Session => _session;

    public Exchange Exchange { get; }

    public RequestAccounting Accounting { get; }

    public HttpRequest Request { get; }

    public HttpResponse Response { get; }

    public ref RequestId Id => ref Accounting.Record.Id;

    public RequestAuthentication? Authentication { get; private set; }

    /// <summary>True if the request may safely be sent again, and the backend's retries are not used up.</summary>
    public bool CanRetry => _reuse.IsRepeatable && Exchange.HasRetriesLeft;

    public HttpFrontend Http { get; set; } = null!;

    /// <summary>The server connection once it is ready. Null before that, or if the proxy generates the response.</summary>
    public ServerConnection? Server { get; private set; }

    public TransactionState State { get; private set; }

    /// <summary>The session's outcome if it ends with this transaction.</summary>
    public SessionOutcome Outcome { get; private set; }

    /// <summary>In <see cref="TransactionState.Aborted"/>: true if the client connection is closed with RST.</summary>
    public bool Aborts { get; private set; }

    /// <summary>True if the client connection stays open for the next request.</summary>
    public bool ClientKeepAlive { get; set; }

    /// <summary>True if clients may stay connected: the frontend is open and still in mode http, and the node is not draining.</summary>
    public bool AllowsKeepAlive => _session.Frontend is { IsClosed: false, Http: not null } && !_session.Client.Loop.Frontends.IsNodeStopping;

    /// <summary>True if the client may have sent more than was read, so closing the socket now would send an RST.</summary>
    public bool MayHaveUnreadInput => !_session.Client.IsStream && ((_hasFailed && !_session.Client.HungUp) || Request.MayHaveMore);

    public bool IsStalled => Request.Body.IsBlocked || Response.Body.IsBlocked || !Request.Body.IsAllRead;

    public SessionPhase Phase => IsAcquiringServer ? Exchange.Phase : _awaitsResponse ? SessionPhase.Response : SessionPhase.Data;

    /// <summary>The loop time at which to call <see cref="OnTimeout"/>.</summary>
    public long Deadline =>
        _tarpitUntil > 0 ? _tarpitUntil
        : Authentication is { AwaitsPassword: true } ? Authentication.Deadline
        : IsAcquiringServer || Authentication is { CanResume: true } ? long.MaxValue
        : IsTunnel ? Math.Max(_session.Client.LastActive, Server!.LastActive) + Exchange.TunnelTimeout()
        : Math.Min(ClientDeadline, ServerDeadline);

    // True if the tunnel timeout applies. For a gRPC call it applies even before the response has begun, because gRPC servers send the
    // response head only together with the first message.
    private bool IsTunnel =>
        Server is not null && (Request.IsGrpc || Response.IsStreaming) && !IsResponseComplete && Exchange.TunnelTimeout() > 0;

    /// <summary>True while the exchange is selecting or connecting to a server.</summary>
    private bool IsAcquiringServer => Server is null && Exchange.State != ExchangeState.None;

    /// <summary>True once the whole response has been sent to the client.</summary>
    private bool IsResponseComplete => !_awaitsResponse && Response.Body.IsDone;

    // The client's timeout runs while data is waiting to be sent to the client, or while the client is expected to send and the proxy is
    // not waiting for the server to accept earlier data. The server's timeout works the same way.
    private long ClientDeadline =>
        Response.Body.IsBlocked
        || ((!Request.Body.IsAllRead || Request.Body.AwaitsTrailers) && !Request.Body.IsDone && !Request.Body.IsBlocked)
            ? _session.Client.LastActive + _session.Frontend.ClientTimeout
            : long.MaxValue;

    private long ServerDeadline =>
        Server is not null && (Request.Body.IsBlocked || (!IsResponseComplete && Request.Body.IsAllRead && !Response.Body.IsBlocked))
            ? Server.LastActive + Exchange.ServerTimeout()
            : long.MaxValue;

    /// <summary>Prepares for the first request of a new client.</summary>
    public void Reset()
    {
        (State, Outcome, _hasFailed, _awaitsResponse, _tarpitUntil) =
            (TransactionState.Completed, SessionOutcome.ClientClosed, false, false, 0);
        Request.Reset();
        Response.Body.Begin(BodyKind.None, 0, _session.Client, null);
    }

    public RequestAuthentication BeginAuthentication() => Authentication ??= new RequestAuthentication(_session);

    void IExchangeOwner.Process() => _session.Process();

    /// <summary>Makes as much progress as possible.</summary>
    public TransactionState Process()
    {
        if (_tarpitUntil > 0)
        {
            if (_session.Client.HungUp)
                Abort(SessionOutcome.ClientReset);
            return State;
        }

        if (Authentication is { CanResume: true })
            RequestRouting.Resume(this, _session);
        if (Authentication is { AwaitsPassword: true })
            return State;
        if (State == TransactionState.InProgress && IsAcquiringServer && Exchange.Failure is { } failure)
            Fail(failure == SessionOutcome.NoResources ? 500 : 503, failure);
        if (State == TransactionState.InProgress && IsAcquiringServer && Exchange.IsAbandoned)
            Abort(SessionOutcome.ClientReset);
        if (State != TransactionState.InProgress || IsAcquiringServer)
            return State;
        if (Server is not null && !Request.Body.IsDone)
            ForwardRequest();
        if (Server is not null && _awaitsResponse && State == TransactionState.InProgress)
            ReadResponse();
        if (State == TransactionState.InProgress && !_awaitsResponse)
            ForwardResponse();
        return State;
    }

    /// <summary>Handles the deadline. Call <see cref="Process"/> afterwards for the resulting state.</summary>
    public void OnTimeout()
    {
        if (_tarpitUntil > 0)
        {
            _tarpitUntil = 0;
            Fail(TarpitStatus, SessionOutcome.BadRequest);
            return;
        }

        if (Authentication is { AwaitsPassword: true })
        {
            Fail(503, SessionOutcome.NoResources);
            return;
        }

        var isClient = ClientDeadline <= ServerDeadline;
        var outcome = isClient ? SessionOutcome.ClientTimeout : SessionOutcome.ServerTimeout;
        if (!isClient && !IsResponseComplete)
            Server!.Server.RecordBadResponse();
        if (isClient && !Request.Body.IsDone && !Request.Body.IsAllRead && !Response.Body.IsBlocked)
            _session.Frontend.Counters.Add(FrontendCounter.BodyTimeouts, 1);
        if (IsResponseComplete)
            AbortUpload(outcome);
        else if (_awaitsResponse && !isClient && !Response.HasBegun && Exchange.Backend!.Settings.Http.RetriesResponseTimeout && CanRetry)
            Retry(outcome);
        else if (_awaitsResponse)
            Fail(isClient ? 408 : 504, outcome);
        else
            Abort(outcome);
    }

    /// <summary>Prepares for a response from a server. The caller must then acquire the server through the exchange.</summary>
    public void AwaitResponse(bool isRepeatable, bool isFirst)
    {
        (State, _awaitsResponse, _wasRefused) = (TransactionState.InProgress, true, false);
        (_reuse.IsRepeatable, _reuse.IsFirst) = (isRepeatable, isFirst);
    }

    /// <summary>Sends a response that the proxy generated.</summary>
    /// <param name="file">A body that follows the response and may be larger than a buffer.</param>
    public void SendLocalResponse(ReadOnlySpan<byte> response, ReadOnlyMemory<byte> file = default)
    {
        (State, _awaitsResponse) = (TransactionState.InProgress, false);
        if (Request.IsHead)
            response = response[..(response.IndexOf("\r\n\r\n"u8) + 4)];
        Exchange.CountBytes(0, Response.SendLocal(response, isLast: !ClientKeepAlive, Request.IsHead ? default : file));
    }

    /// <summary>Rejects or tarpits a request that exceeded a limit.</summary>
    public void RejectByLimit(in LimitDecision decision)
    {
        Accounting.LimitDecision = decision;
        switch (decision.Then)
        {
            case LimitAction.Tarpit tarpit when !_session.Frontend.IsHalfFull:
                (State, _awaitsResponse, _tarpitUntil) =
                    (TransactionState.InProgress, false, _session.Client.Loop.Now + (long)tarpit.Time.TotalMilliseconds);
                break;
            case LimitAction.Tarpit:
                Fail(TarpitStatus, SessionOutcome.BadRequest, decision.RetryAfter);
                break;
            case LimitAction.Deny deny:
                Fail(deny.Status, SessionOutcome.BadRequest, decision.RetryAfter);
                break;
            default:
                Abort(SessionOutcome.BadRequest);
                break;
        }
    }

    /// <summary>Sends an error response, after which the client connection closes.</summary>
    /// <param name="retryAfter">The Retry-After value in seconds; 0 omits the header.</param>
    public void Fail(int status, SessionOutcome outcome, int retryAfter = 0)
    {
        if (Response.Body.IsBlocked)
        {
            // An interim response is partly sent, so no other response can follow.
            Abort(outcome);
            return;
        }

        Accounting.Fail(status, State == TransactionState.InProgress ? Phase : SessionPhase.Request);
        Exchange.Release();
        (Server, Outcome, ClientKeepAlive, _hasFailed) = (null, outcome, false, true);
        ReleaseBuffers();
        var page = Http.GetErrorPage(status, Exchange.Backend);
        if (page.IsEmpty)
        {
            Abort(outcome, abort: false);
            return;
        }

        // The input buffer can be used to build the error page, because the rest of the request is discarded.
        var memory = _session.Client.Loop.Memory;
        if (Http.RequestIdHeader.Length > 0)
            page = ErrorResponses.WithRequestId(page, status, Http.RequestIdHeader, ref Id, memory.InputWithMargin);
        SendLocalResponse(retryAfter > 0 ? ErrorResponses.WithRetryAfter(page, retryAfter, memory.HeadBuffer) : page);
    }

    /// <summary>Cleans up when the session ends, in any state.</summary>
    public void End(SessionOutcome outcome, SessionPhase phase)
    {
        Exchange.CountBytes(Request.Body.TakeByteCount(), Response.Body.TakeByteCount());
        // As in HAProxy, an abort during an upload is logged in the data phase.
        if (outcome == SessionOutcome.ClientReset && phase == SessionPhase.Response && !Request.Body.IsAllRead)
            phase = SessionPhase.Data;
        Exchange.Release();
        (Server, _tarpitUntil) = (null, 0);
        Accounting.End(outcome, phase);
        Authentication?.Reset();
        _session.UntrackRequest();
        Request.Body.Release();
        Response.Body.Release();
        ReleaseBuffers();
    }

    /// <summary>Sends the available part of the request once the server is connected.</summary>
    public void OnConnected()
    {
        Server = Exchange.Connection!;
        _session.Client.LastActive = _session.Client.Loop.Now;
        Response.Reset();
        Request.SendTo(Server);
        // A failed write on a reused connection means that it was stale. Any data received on it earlier is not a response to this request.
        if (Request.Body.State == PumpState.SinkBroken && Server.Uses > 0)
            OnServerClosed();
        else if (Request.Body.State == PumpState.SinkBroken)
            OnServerWriteFailed();
    }

    private void ForwardRequest()
    {
        var state = Request.Forward(Exchange);
        if (state == PumpState.SinkBroken)
            OnServerWriteFailed();
        if (state is not (PumpState.SourceBroken or PumpState.Malformed))
            return;
        var outcome = state == PumpState.SourceBroken ? SessionOutcome.ClientReset : SessionOutcome.BadRequest;
        if (IsResponseComplete)
            AbortUpload(outcome);
        else if (state == PumpState.Malformed && _awaitsResponse)
            Fail(400, outcome);
        else
            Abort(outcome);
    }

    private void ReadResponse()
    {
        switch (Response.ReadHead(this))
        {
            case ResponseState.Started:
                _awaitsResponse = false;
                Request.OnResponse();
                Authentication?.Release();
                break;
            case ResponseState.Upgraded:
                State = TransactionState.Upgraded;
                Authentication?.Release();
                break;
            case ResponseState.Granted:
                FinishForwardAuth();
                break;
            case ResponseState.Retryable:
                Retry(SessionOutcome.NoServer);
                break;
            case ResponseState.ClientFailed:
                Abort(SessionOutcome.ClientReset);
                break;
            case ResponseState.Invalid:
                Fail(502, SessionOutcome.BadResponse);
                break;
            case ResponseState.ServerClosed:
                OnServerClosed();
                break;
        }
    }

    /// <summary>Releases the connection to the forward-auth service. The client's request is then routed again.</summary>
    private void FinishForwardAuth()
    {
        if (Response.ServerKeepAlive && Request.Body.State == PumpState.Finished)
            Exchange.Finish(clientKeepAlive: true);
        else
            Exchange.Release();
        Exchange.Reset();
        Server = null;
        Request.Body.Release();
        Request.ReleaseBuffers();
        _session.ScheduleResume();
    }

    /// <summary>Sends the request again because of <c>retry-on</c>.</summary>
    /// <param name="outcome">Reported if there is no server for the next attempt.</param>
    private void Retry(SessionOutcome outcome)
    {
        Server = null;
        Request.Body.Rewind();
        Exchange.RetryRequest(outcome);
        _session.ScheduleResume();
    }

    private void ForwardResponse()
    {
        var state = Response.Forward(Exchange);
        // A response may end before its request. HAProxy also forwards the rest of the upload (http_ana.c).
        if (state == PumpState.Finished && (Request.Body.IsDone || Request.AwaitsContinue || Server is not { HungUp: false }))
            Finish();
        else if (state == PumpState.SinkBroken)
            Abort(SessionOutcome.ClientReset);
        if (state is not (PumpState.SourceBroken or PumpState.Malformed))
            return;
        Server?.Server.RecordBadResponse();
        if (state == PumpState.Malformed)
            Server?.Server.Load.CountInvalidResponse(HttpResponse.MalformedChunk);
        Abort(state == PumpState.Malformed ? SessionOutcome.BadResponse : SessionOutcome.ServerReset);
    }

    /// <summary>Handles a server connection that closed before the response head was complete.</summary>
    private void OnServerClosed()
    {
        if (Server!.IsWebSocketDenied)
        {
            Fail(502, SessionOutcome.ServerReset);
            return;
        }

        if (Server.WasRefused && !Response.HasBegun && Request.CanReplay)
        {
            Resend();
            return;
        }

        // The proxy cannot replay the body, but an HTTP/2 client can retry the request after REFUSED_STREAM.
        if (Server.WasRefused && !Response.HasBegun && _session.Client.Stream is { } stream)
        {
            stream.ResetAsRefused();
            Abort(SessionOutcome.ServerReset);
            return;
        }

        // An idle connection may close just as it is reused. That is not a server error.
        var wasStale = !Response.HasBegun && Server!.Uses > 0;
        if (wasStale && _reuse.IsRepeatable)
        {
            Server = null;
            Request.Body.Rewind();
            Exchange.Reconnect();
            _session.ScheduleResume();
        }
        else if (wasStale && !_reuse.IsFirst && !_session.Client.IsStream)
        {
            // Close the client connection: the client sees a stale keep-alive connection and knows how to recover, whereas a 502 would be
            // shown to the user. HAProxy does the same (http_ana.c, abort_keep_alive).
            Abort(SessionOutcome.ServerReset, abort: false);
        }
        else
        {
            if (!Response.HasBegun && !wasStale)
                Server!.Server.RecordConnectionError();
            if (!wasStale)
                Server!.Server.RecordBadResponse();
            if (!Response.HasBegun && Exchange.Backend!.Settings.Http.RetriesEmptyResponse && CanRetry)
                Retry(SessionOutcome.ServerReset);
            else
                Fail(502, SessionOutcome.ServerReset);
        }
    }

    /// <summary>
    /// Resends a request that an HTTP/2 server refused without processing it, which is safe for any method (RFC 9113 section 8.7). After
    /// the first refusal, which is routine, the request is sent on a new connection. Later refusals count as failed connection attempts.
    /// </summary>
    private void Resend()
    {
        var isFirst = !_wasRefused;
        (Server, _wasRefused) = (null, true);
        Request.Body.Rewind();
        if (isFirst)
            Exchange.Reconnect();
        else
            Exchange.ContinueConnect(ConnectResult.Refused);
        _session.ScheduleResume();
    }

    /// <summary>
    /// A write to the server has failed, but the server may already have responded. Mark the connection readable, so that the response is
    /// read.
    /// </summary>
    private void OnServerWriteFailed() => Server!.Readable = Server.HungUp = true;

    /// <summary>Ends the transaction when the response is complete but the rest of the request cannot be forwarded.</summary>
    private void AbortUpload(SessionOutcome outcome)
    {
        (Outcome, ClientKeepAlive) = (outcome, false);
        Finish();
    }

    private void Finish()
    {
        Exchange.CountBytes(0, Response.Body.TakeByteCount());
        if (Server is not null && Response.ServerKeepAlive && Request.Body.State == PumpState.Finished)
            Exchange.Finish(ClientKeepAlive || _session.Client is { IsStream: true, IsBroken: false });
        else
            Exchange.Release();
        (Server, State) = (null, TransactionState.Completed);
        Accounting.End(Outcome, Accounting.FailedPhase);
        Authentication?.Reset();
        _session.UntrackRequest();
        Request.Body.Release();
        Request.ReleaseBuffers();
        if (ClientKeepAlive)
            Request.Reset();
    }

    private void Abort(SessionOutcome outcome, bool abort = true) => (State, Outcome, Aborts) = (TransactionState.Aborted, outcome, abort);

    /// <summary>Discards data that was read but not used.</summary>
    public void ReleaseBuffers()
    {
        Authentication?.Release();
        Request.Unread.Clear();
        Request.ReleaseBuffers();
        Response.ReleaseBuffer();
    }
}
