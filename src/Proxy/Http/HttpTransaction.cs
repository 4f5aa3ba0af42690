using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>
/// One HTTP request and its response. Runs the <see cref="RequestPipeline"/>, performs its decision and reports the outcome. Reused for
/// successive requests. Used only on the loop's thread.
/// </summary>
/// <remarks>
/// Transitions:
/// <list type="bullet">
/// <item>Ended, on a valid head: Routing.</item>
/// <item>Routing: Connecting after the last stage or for a subrequest; otherwise Suspended, Buffering, Tarpit or Responding.</item>
/// <item>Suspended, on Resume: Routing.</item>
/// <item>Buffering, when the body is complete or the buffer is full: Routing.</item>
/// <item>Connecting, once connected: AwaitingResponse.</item>
/// <item>AwaitingResponse: Responding; Connecting for a retry; Routing after a subrequest; Ended on status 101.</item>
/// <item>AwaitingResponse, on X-Accel-Redirect: Suspended, until the file has been looked up.</item>
/// <item>Any phase: Responding with an error page on Fail; Ended when the response is complete or on Abort.</item>
/// </list>
/// </remarks>
internal sealed partial class HttpTransaction : IExchangeOwner
{
    // HTML that is still open this long after its head is taken for a stream, such as a live log.
    private const int MaxPageMilliseconds = 10_000;

    private readonly HttpSession _session;
    private readonly ConnectionReuse _reuse = new();
    private readonly ServerAttempts _attempts;
    private TransactionPhase _phase;
    private SessionPhase _abortedIn;
    private ClientDeparture _departure;

    /// <param name="session">The owning session. It must call <see cref="Process"/> from its own <c>Process</c> method.</param>
    public HttpTransaction(HttpSession session)
    {
        _session = session;
        _attempts = new ServerAttempts(this, session);
        Exchange = new Exchange(session, this, _reuse);
        Accounting = new RequestAccounting(session, Exchange);
        Request = new HttpRequest(session);
        Response = new HttpResponse(session, Request, Exchange, Accounting);
        Accounting.Output = Response.Body;
    }

    public Exchange Exchange { get; }

    public RequestAccounting Accounting { get; }

    public HttpRequest Request { get; }

    public HttpResponse Response { get; }

    public HttpFrontend Http => _session.Http;

    /// <summary>The session's outcome if it ends with this transaction.</summary>
    public SessionOutcome Outcome { get; private set; }

    /// <summary>Valid once <see cref="Process"/> has returned true.</summary>
    public AfterTransaction Next { get; private set; }

    public SessionWait Wait => _phase switch
    {
        _ when Response.Body.IsBlocked || Request.Upstream.IsBlocked || Client.HoldsTlsBuffers => SessionWait.Transfer,
        // Server-sent events and gRPC streams may be quiet for hours, like a tunnel.
        TransactionPhase.Responding when !IsResponseComplete => SessionWait.None,
        _ => Request.Body.IsAllRead ? SessionWait.Server : SessionWait.Transfer,
    };

    /// <summary>The phase for logs and session listings.</summary>
    public SessionPhase Phase => _phase switch
    {
        TransactionPhase.Ended => _abortedIn,
        TransactionPhase.Routing or TransactionPhase.Buffering => SessionPhase.Request,
        TransactionPhase.Connecting => Exchange.Phase,
        TransactionPhase.Suspended or TransactionPhase.AwaitingResponse => SessionPhase.Response,
        _ => SessionPhase.Data,
    };

    /// <summary>The loop time at which to call <see cref="OnTimeout"/>.</summary>
    public long Deadline => Deadlines.Earliest;

    /// <summary>Set while the response is a tunnel or an event stream.</summary>
    public StreamGrant? Grant { get; private set; }

    public TransactionPhase State => _phase;

    public bool IsResponseComplete => _phase == TransactionPhase.Responding && Response.Body.IsDone;

    /// <summary>True if the request may be for a PHP script, and has yet to reach it.</summary>
    public bool AwaitsScript => _phase is not (TransactionPhase.Responding or TransactionPhase.Ended)
        && Request.Context?.Backend is { Settings.Http.Php: not null }
        && !(_phase == TransactionPhase.AwaitingResponse && Request.Body.IsAllRead);

    /// <summary>True while a queued request may still get the waiting page in place of its first server.</summary>
    public bool AwaitsAdmission => Exchange is { State: ExchangeState.Queued, Server: null } && Context.Waiting.MayGetPage;

    HoldLimit IExchangeOwner.HoldLimit
    {
        get
        {
            if (Context.Interceptor is { CanReplaceFailure: true })
                return HoldLimit.None;
            return Http.HasErrorFile(503, Exchange.Backend) || _session.Frontend.IsHalfFull ? HoldLimit.Brief : HoldLimit.Full;
        }
    }

    private Connection Client => _session.Client;

    private RequestContext Context => Request.Context!;

    /// <summary>Null if the proxy generates the response, or holds all the rest of it.</summary>
    private ServerConnection? Server => Exchange.Connection;

    private bool HasServerWholeRequest => Request.Upstream.State == PumpState.Finished;

    private bool WasHeld => Exchange.Failover is { WasHeld: true };

    private TransactionDeadlines Deadlines => new(this, _session);

    /// <summary>Prepares for the first request of a new client.</summary>
    public void Reset()
    {
        _phase = TransactionPhase.Ended;
        _abortedIn = SessionPhase.Request;
        Outcome = SessionOutcome.ClientClosed;
        Request.Reset();
        Response.Body.Begin(BodyKind.None, 0, Client, null);
    }

    /// <summary>Starts a request whose head has been read.</summary>
    /// <param name="available">The number of bytes in the loop's input buffer, starting with the head.</param>
    /// <param name="isFirst">True for the first of a connection's successive requests.</param>
    public void Begin(int available, bool isFirst)
    {
        _phase = TransactionPhase.Routing;
        _reuse.IsFirst = isFirst;
        _departure = default;
        Response.IsEndless = false;
        var input = Client.Loop.Memory.Input;
        _session.Visitor = Visitor.Read(_session.Frontend.Limits.Guard, _session.Endpoints.Source, _session.IsTls, Context.Head, input);
        Context.Begin(_session, _session.Frontend, input);
        Request.BeginBody(available);
        Context.EscapeTarget();
        Visitor.DropForgedHeaders(_session.Frontend.Limits.Guard, _session.Visitor?.Header, Context.Head, Context.Bytes);
        Accounting.Begin(Context.Head, Context.Bytes);
    }

    /// <summary>Continues a suspended request, unless it has timed out, or a response that waits for content.</summary>
    public void Resume()
    {
        if (_phase == TransactionPhase.Suspended)
            _phase = TransactionPhase.Routing;
        else if (!Response.Body.AwaitsContent)
            return;
        _session.ScheduleResume();
    }

    void IExchangeOwner.Process() => _session.Process();

    /// <summary>Makes as much progress as possible. Returns true once the transaction has ended.</summary>
    public bool Process()
    {
        if (_phase == TransactionPhase.Routing)
            Route();
        if (_phase == TransactionPhase.Buffering)
            BufferBody();
        if (_phase == TransactionPhase.Tarpit && Client.HungUp)
            Abort(SessionOutcome.ClientReset);
        if (_phase == TransactionPhase.Connecting && AwaitsAdmission && Client.Loop.Messages.WaitingRoom.MustLeave(Context, Exchange))
            SendWaitingPage();
        if (_phase == TransactionPhase.Connecting && Exchange.Failure is { } failure)
            Fail(failure == SessionOutcome.NoResources ? 500 : 503, failure);
        if (_phase == TransactionPhase.Connecting && Exchange.IsAbandoned)
            Abort(SessionOutcome.ClientReset);
        // A client that has given up may send the request again. One that has only closed its sending side reads the response.
        if (_phase == TransactionPhase.Connecting && WasHeld && Client.HungUp && Client.Protocol.IsPersistent)
            Fail(503, SessionOutcome.ClientReset);
        if (_phase is TransactionPhase.AwaitingResponse or TransactionPhase.Responding && Server is not null && !Request.Upstream.IsDone)
            ForwardRequest();
        if (_phase == TransactionPhase.AwaitingResponse)
            ReadResponse();
        if (_phase == TransactionPhase.Responding)
            ForwardResponse();
        if (HasClientLeft())
            Abort(SessionOutcome.ClientReset);
        if (_phase is TransactionPhase.AwaitingResponse or TransactionPhase.Responding)
            Exchange.SetWork(DetermineWork());
        return _phase == TransactionPhase.Ended;
    }

    /// <summary>Cleans up when the session ends, in any state.</summary>
    public void End(SessionOutcome outcome, SessionPhase phase)
    {
        _phase = TransactionPhase.Ended;
        Grant = null;
        Request.Unread.Clear();
        if (outcome == SessionOutcome.ClientReset && Request.Context?.Interceptor is not null)
            Client.Loop.Layers.Get<BackgroundRequests>().TakeOver(_session, Request, Response, Exchange, Accounting.Awaited);
        var isAbandoned = outcome == SessionOutcome.ClientReset && phase == SessionPhase.Response && !Response.HasPartialHead;
        var abandonment = isAbandoned && HasServerWholeRequest ? Abandonment.Of(Request, Exchange) : Abandonment.Closing;
        Response.FinishUpload(isAbandoned);
        Response.Release();
        ReleaseRequest();
        Exchange.CountBytes(Request.Body.TakeByteCount(), Response.Body.TakeByteCount());
        KeepSlot(abandonment, Accounting.Awaited);
        _session.UntrackRequest();
        Exchange.Release();
        // As in HAProxy, an abort during an upload is logged in the data phase.
        if (outcome == SessionOutcome.ClientReset && phase == SessionPhase.Response && !Request.Body.IsAllRead)
            phase = SessionPhase.Data;
        Accounting.End(outcome, phase);
    }

    /// <summary>Sends the available part of the request once the server is connected.</summary>
    public void OnConnected()
    {
        _phase = TransactionPhase.AwaitingResponse;
        Client.LastActive = Client.Loop.Now;
        if (_session.Frontend.Format.NeedsSource)
            Exchange.RecordSource();
        Response.Reset();
        Request.Body.NeedsOpenSource |= WasHeld;
        Request.SendTo(Server!);
        if (Request.Upstream.State != PumpState.SinkBroken)
            return;
        // A failed write on a reused connection means that it was stale. Any data received on it earlier is not a response to this request.
        if (Server!.Uses > 0)
            _attempts.OnServerClosed();
        else
            _attempts.OnServerWriteFailed();
    }

    private void KeepSlot(Abandonment abandonment, in AwaitedVisit visit = default)
    {
        if (abandonment.KeepsSlot(Exchange))
            AbandonedRequest.Start(Exchange, new FormerClient(_session), abandonment, visit);
    }

    /// <summary>True if the server should learn that nobody waits for its response. HTTP/2 clients reset their stream instead.</summary>
    private bool HasClientLeft()
    {
        if (_phase is not (TransactionPhase.Connecting or TransactionPhase.AwaitingResponse or TransactionPhase.Responding)
            || !Client.Protocol.IsPersistent || IsResponseComplete
            || Exchange.Backend?.Settings is not ({ Http.Route: not null } or { Balancing.AbortOnClose: true }))
        {
            return false;
        }

        // The wait for the response begins after the upload. While there is no server, even a complete body may be unread.
        if (!Request.Body.IsAllRead && _phase != TransactionPhase.Connecting)
        {
            _departure = default;
            return false;
        }

        return _departure.HasLeft(Client.HungUp, Client.Loop.Now) && (Server is not null || _phase == TransactionPhase.Connecting);
    }

    private ServerWork DetermineWork()
    {
        if (_phase == TransactionPhase.Responding)
        {
            var awaitsServer = Response.Body is { IsAllRead: false, IsBlocked: false, Buffer: not { Count: > 0 } };
            return Response.IsPage && awaitsServer ? ServerWork.Page : ServerWork.None;
        }

        if (!Request.Upstream.IsDone && Deadlines.AwaitsUpload && !Request.AwaitsContinue)
            return ServerWork.None;
        var isPage = Exchange.Backend is { ServerCount: > 1 } && !Request.IsSubrequest && BrowserContent.RequestsPage(Context);
        return isPage ? ServerWork.Page : ServerWork.Request;
    }

    private void ForwardRequest()
    {
        var wasUploading = !Request.Upstream.IsDrained;
        var state = Request.Forward(Exchange);
        if (wasUploading)
            Exchange.Failover?.OnUploadProgress();
        if (state == PumpState.SinkBroken)
            _attempts.OnServerWriteFailed();
        else if (state == PumpState.SourceBroken)
            Interrupt(SessionOutcome.ClientReset, status: 0);
        else if (HttpRequest.StatusOf(state) is not 0 and var status)
            Interrupt(SessionOutcome.BadRequest, status);
    }

    private void ReadResponse()
    {
        switch (Response.ReadHead(Server!))
        {
            case ResponseState.Started:
                if (Response.IsPage)
                    Exchange.LimitWork(MaxPageMilliseconds);
                if (Response.IsEndless)
                    Grant = new StreamGrant(Context);
                OnResponseStarted();
                break;
            case ResponseState.Upgraded:
                Grant = new StreamGrant(Context);
                Exchange.SetWork(ServerWork.None);
                _phase = TransactionPhase.Ended;
                Next = AfterTransaction.Tunnel;
                ReleaseRequest();
                break;
            case ResponseState.Consumed:
                ReleaseServer(keepsClient: true);
                Exchange.Reset();
                Request.EndSubrequest();
                _phase = TransactionPhase.Suspended;
                Context.Resume();
                break;
            case ResponseState.Replaced:
                ReleaseServer(keepsClient: true);
                SendReplacement(Accounting.ServerStatus, SessionOutcome.ClientClosed);
                break;
            case ResponseState.Redirected:
                Response.FinishUpload();
                ReleaseServer(keepsClient: true);
                Response.Release();
                SendRedirectedFile();
                break;
            case ResponseState.ClientFailed:
                Abort(SessionOutcome.ClientReset);
                break;
            case ResponseState.Invalid:
                Exchange.Failover?.OnFailure();
                Exchange.CountForCanary(AttemptResult.Failed);
                Fail(502, SessionOutcome.BadResponse);
                break;
            case ResponseState.TooLarge:
                Fail(502, SessionOutcome.HeadersTooLarge);
                break;
            case ResponseState.InternalRedirect:
                Fail(502, SessionOutcome.BadResponse);
                break;
            case ResponseState.ServerClosed:
                _attempts.OnServerClosed();
                break;
        }
    }

    private void OnResponseStarted()
    {
        _phase = TransactionPhase.Responding;
        Request.OnResponse();
    }

    private void ForwardResponse()
    {
        var state = Response.Forward();
        if (Response.Body is { IsDone: false, Buffer: not null } body && Server is not null && Request.Upstream.IsDone
            && body.TryReleaseSource())
        {
            ReleaseServer(keepsClient: Client.Protocol.IsPersistent ? Response.ClientKeepAlive : !Client.IsBroken);
        }

        switch (state)
        {
            // A response may end before its request. HAProxy also forwards the rest of the upload (http_ana.c).
            case PumpState.Finished when Request.Upstream.IsDone || Request.AwaitsContinue || Server is not { HungUp: false }:
                Finish();
                break;
            case PumpState.Waiting when !Request.Body.IsAllRead && (Server is null || Request.Upstream.IsDone):
                // No server takes the upload, and the client may not read a long response until it has sent everything.
                if (Client.DiscardInput(out _))
                    Client.HungUp = true;
                else if (Client.Readable)
                    _session.ScheduleResume();
                break;
            case PumpState.SinkBroken:
                Abort(SessionOutcome.ClientReset);
                break;
            case PumpState.SourceBroken:
                Server?.Server.RecordBadResponse();
                Abort(SessionOutcome.ServerReset);
                break;
            case PumpState.Malformed:
                Server!.Server.RecordBadResponse();
                Server.Server.Load.CountInvalidResponse(HttpResponse.MalformedChunk);
                Abort(SessionOutcome.BadResponse);
                break;
        }
    }

    /// <summary>Prepares to send the request on another connection.</summary>
    public void Rewind()
    {
        _phase = TransactionPhase.Connecting;
        Request.Upstream.Rewind();
        _session.ScheduleResume();
    }

    private void Finish()
    {
        Next = SelectNext();
        Grant = null;
        ReleaseServer(keepsClient: Client.Protocol.IsPersistent ? Next == AfterTransaction.NextRequest : !Client.IsBroken);
        _phase = TransactionPhase.Ended;
        ReleaseRequest();
        Accounting.End(Outcome, Accounting.FailedPhase);
        _session.UntrackRequest();
        _session.Visitor = null;
        if (Next == AfterTransaction.NextRequest)
            Request.Reset();
        else
            Request.Unread.Clear();
    }

    private AfterTransaction SelectNext()
    {
        var hasFailed = Outcome != SessionOutcome.ClientClosed;
        if (Response.ClientKeepAlive && !hasFailed)
            return AfterTransaction.NextRequest;
        var isUploading = Request.Body is { IsAllRead: false, State: not (PumpState.Malformed or PumpState.SourceBroken) }
            && !Client.HungUp && Outcome != SessionOutcome.ClientTimeout;
        // A gRPC client reads while it sends, and its request may never end.
        if (isUploading && !StreamingContent.IsGrpc(Context.Head, Context.Bytes))
            return AfterTransaction.DiscardUpload;
        var mayHaveMore = (hasFailed && !Client.HungUp) || Request.MayHaveMore;
        return mayHaveMore && Client.Protocol.IsPersistent ? AfterTransaction.Linger : AfterTransaction.Close;
    }

    /// <param name="keepsClient">True if the client connection may send another request.</param>
    private void ReleaseServer(bool keepsClient)
    {
        if (Server is { Codec: null } && Response.ServerKeepAlive && Request.Upstream.State == PumpState.Finished)
            Exchange.Finish(keepsClient);
        else
            Response.ReleaseServer();
    }

    private void ReleaseRequest()
    {
        var context = Request.Context;
        if (context is not null)
        {
            Accounting.CaptureValues(context);
            Accounting.Record.Id = context.Id;
            Accounting.Refusal = context.Refusal;
        }

        Request.Release();
        // Only the release decides whether a response that was being stored is incomplete.
        if (context is not null)
            Accounting.Record.Cache = context.Cache;
    }
}
