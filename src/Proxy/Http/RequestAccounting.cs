using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Log;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;
using HaActors.Proxy.Top;

namespace HaActors.Proxy.Http;

/// <summary>
/// Counts and logs the successive requests of a session. Times are loop time in milliseconds; -1 means that the step was not reached. Used
/// only on the loop's thread.
/// </summary>
internal sealed class RequestAccounting(Session session, Exchange exchange)
{
    // A client that leaves sooner has changed its mind.
    private const int MinAbandonedMilliseconds = 1000;

    private const int RefusalsPerSample = 8;

    // The request's text for the log, held from its arrival until the end of the response. Null if the request will not be logged.
    private RequestLogText? _logText;
    private HttpRecord _record;
    private RequestExcerpt _excerpt;
    private TopKey _path;
    private VisitTarget _target;
    private CounterCell? _waitingAt;    // the counters of the route, until its server responds
    private bool _expectsPromptResponse;
    private bool _isOpen;
    private byte _versionCounter;
    private long _headAt;
    private long _responseAt;
    private long _bytesBefore;
    private long _sentBefore;
    private short _replacedStatus;      // 0 unless a stage has replaced the backend's response
    private short _statusBeforeRule;    // 0 unless a response rule has replaced the response
    private SessionOutcome _replacedOutcome;

    /// <summary>The pump that sends the responses. Null for a connection that only logs failed handshakes.</summary>
    public Pump? Output { private get; set; }

    /// <summary>When the first byte of the request head arrived.</summary>
    public long StartedAt { private get; set; }

    /// <summary>The status and cookie fields of the log entry.</summary>
    public ref HttpRecord Record => ref _record;

    /// <summary>The result of applying the client limits to the request.</summary>
    public LimitDecision LimitDecision { get; set; }

    /// <summary>See <see cref="RequestContext.Refusal"/>.</summary>
    public Refusal? Refusal { private get; set; }

    /// <summary>The backend that the request was for, even if a limit or a login service ended it. Null if none was selected.</summary>
    public LoopBackend? Route { private get; set; }

    /// <summary>See <see cref="RequestContext.SkipsLog"/>.</summary>
    public bool SkipsLog { private get; set; }

    /// <summary>True if the response is the page of the waiting room, which is no failure despite its status.</summary>
    public bool IsWaitingPage { private get; set; }

    /// <summary>The phase in which the request failed.</summary>
    public SessionPhase FailedPhase { get; private set; }

    /// <summary>The status of the response before any rule has replaced it.</summary>
    public int ServerStatus => _statusBeforeRule == 0 ? _record.Status : _statusBeforeRule;

    /// <summary>The request's visit, for the object that reads the response after the client has left.</summary>
    public AwaitedVisit Awaited => IsAbandoned ? new(_waitingAt, _headAt) : default;

    private bool IsAbandoned => _waitingAt is not null && _record.Status < 0 && Loop.Now - _headAt >= MinAbandonedMilliseconds;

    private long SentBytes => Output?.SentBytes ?? 0;

    private EventLoop Loop => session.Client.Loop;

    private HttpFrontend Http => session.Frontend.Http!;

    /// <summary>Starts accounting once the head is complete.</summary>
    public void Begin(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        Begin();
        _headAt = Loop.Now;
        _excerpt.Set(head.RequestLine(bytes));
        head.TryGetValue(bytes, "host"u8, out var host);
        _path.SetPath(host, head.Path(bytes));
        var path = head.Path(bytes);
        var isHomePage = head.Method is RequestMethod.Get or RequestMethod.Head && path is [(byte)'/'] && head.Query(bytes).IsEmpty;
        var url = UrlHistory.Hash(session.IsTls, host, head.RequestLine(bytes));
        _target = new(url, UrlHistory.HashPath(session.IsTls, host, (int)head.Method, path), isHomePage, VisitTarget.IsAssetPath(path));
        if (!session.Frontend.IsLogging)
            return;
        _logText = Loop.Messages.LogTexts.Rent();
        _logText.Begin(head.RequestLine(bytes), keepsVersion: session.Frontend.Format.NeedsWholeLine);
        if (session.Frontend.Format.Details is { } details)
            _logText.AddDetails(details, head, bytes);
        if (!Http.RequestCaptures.IsEmpty)
            _logText.AddRequest(Http.RequestCaptures, head, bytes);
    }

    /// <summary>Records that the request now waits for a server of its <see cref="Route"/>.</summary>
    public void OnForwarded()
    {
        _waitingAt = Route?.Counters;
        _waitingAt?.Add(ExchangeCounter.WaitingVisits, 1);
        _expectsPromptResponse = Loop.Messages.Urls.Paths.ShouldBePrompt(_target.Path, Loop.Now);
        if (_expectsPromptResponse)
            _waitingAt?.Add(ExchangeCounter.PromptWaitingVisits, 1);
    }

    /// <summary>Records the server's response head.</summary>
    public void OnResponse(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        EndWait();
        _responseAt = Loop.Now;
        _record.Status = head.Status;
        if (_logText is not null && !Http.ResponseCaptures.IsEmpty)
            _logText.AddResponse(Http.ResponseCaptures, head, bytes);
    }

    /// <summary>Records the request values that the log needs, before the request is released or its socket is closed.</summary>
    public void CaptureValues(RequestContext? request)
    {
        if (_logText is not { HasValues: false } || request is not { HasBegun: true })
            return;
        var values = session.Frontend.LogValues;
        LoggedIdentity.ReplaceHeaders(_logText, request, session.Frontend);
        _logText.AddValues(values.IsEmpty ? default : values.Read(request.ViewForLog()), LoggedIdentity.FindUser(request));
        request.LogFields?.AddTo(_logText, request.ViewForLog());
    }

    /// <summary>Records that a complete or partial request failed with an error status.</summary>
    public void Fail(int status, SessionPhase phase)
    {
        if (!_isOpen)
            Begin();
        FailedPhase = phase;
        _record.Status = status;
        _responseAt = -1;
    }

    /// <summary>
    /// Records what the client would have received if a stage had not replaced it. The backend, the server and the list of failures count
    /// that, so that a cache does not hide an outage from the operator.
    /// </summary>
    public void OnReplaced(int status, SessionOutcome outcome)
    {
        _replacedStatus = (short)status;
        _replacedOutcome = outcome;
        _record.IsLocal = _responseAt < 0;
    }

    /// <summary>Records a response rule's own response. Only the frontend's counters and the log get its status.</summary>
    public void OnRuleResponse(int status)
    {
        _statusBeforeRule = (short)_record.Status;
        _record.Status = status;
    }

    /// <summary>Logs a failed TLS handshake, without counting it as a request.</summary>
    public void FailHandshake()
    {
        Begin();
        _isOpen = false;
        StartedAt = session.Accepted;
        if (session.Frontend.IsLogging)
            Log(SessionOutcome.HandshakeFailed, SessionPhase.Request, -1, -1, -1, Loop.Now - StartedAt);
    }

    /// <summary>Counts and logs the current request, if there is one.</summary>
    public void End(SessionOutcome outcome, SessionPhase phase)
    {
        if (!_isOpen)
            return;
        var wait = SessionRecord.Elapsed(_headAt, exchange.Search.Assigned);
        var connect = SessionRecord.Elapsed(exchange.Search.Assigned, exchange.Search.Connected);
        var response = SessionRecord.Elapsed(exchange.Search.Connected, _responseAt);
        var total = Loop.Now - StartedAt;
        var isDenied = outcome == SessionOutcome.BadRequest && _headAt >= 0;
        // Among the 5xx responses, a waiting page would show as an error of the frontend.
        var countedStatus = IsWaitingPage ? 0 : _record.Status;
        session.Frontend.CountRequest(ExchangeCounter.StatusClassOf(countedStatus), outcome, _record.IsLocal, isDenied);
        session.Frontend.Counters.Add(_versionCounter, 1);
        var sentStatus = _record.Status;
        _record.Status = ServerStatus;
        var backendStatus = _replacedStatus == 0 ? _record.Status : _replacedStatus;
        var backendOutcome = _replacedStatus == 0 ? outcome : _replacedOutcome;
        var statusClass = ExchangeCounter.StatusClassOf(backendStatus);
        if (Refusal is not null)
            RecordRefusal(backendStatus, Refusal);
        // A request whose file was refused may go on to a server, and fail there too.
        var isFailure = FailureRecorder.IsFailure(backendStatus, backendOutcome) && !IsWaitingPage;
        if (isFailure && Refusal is null or { Kind: RefusalKind.File or RefusalKind.Link })
            RecordFailure(backendStatus, backendOutcome, isDenied);
        else if (!isFailure && IsAbandoned)
            RecordFailure(0, SessionOutcome.ClientReset, isDenied: false);
        if (exchange.Errors is { Text.IsEmpty: false } errors)
            RecordPhpMessage(backendStatus, errors);
        if (_headAt >= 0)
        {
            RecordPathAndClient(outcome, isDenied);
            CountVisit(outcome);
        }

        // Any client can invent a host name, so its refusal is no error of the backend.
        if (exchange.Backend is { } backend && !IsWaitingPage && !exchange.Search.IsHostUnknown)
        {
            backend.Counters.Add(ExchangeCounter.Responses + statusClass, 1);
            backend.Counters.Add(ExchangeCounter.Requests, 1);
            if (backendOutcome == SessionOutcome.NoServer)
                backend.Counters.Add(ExchangeCounter.NoServer, 1);
            ExchangeCounter.CountOutcome(backend.Counters, 0, backendOutcome);
            ExchangeCounter.AddTimes(backend.Counters, 0, wait, connect, response, total);
        }

        if (exchange.Server is { } server && !exchange.Search.IsHostUnknown)
        {
            // Count the response in the server's statistics only if it came from the server, not from the proxy itself.
            if (_responseAt >= 0)
                server.Counters.Add(ServerCounter.Exchange + ExchangeCounter.Responses + statusClass, 1);
            server.Counters.Add(ServerCounter.Exchange + ExchangeCounter.Requests, 1);
            ExchangeCounter.CountOutcome(server.Counters, ServerCounter.Exchange, backendOutcome);
            ExchangeCounter.AddTimes(server.Counters, ServerCounter.Exchange, wait, connect, response, total);
        }

        // A rejection by a limit does not count as a client error. If it did, a client that retries too early would keep exceeding a limit
        // on client errors and never be admitted.
        if (_record.Status is >= 400 and < 500 && LimitDecision is { Blocks: false, IsOverQuota: false })
            session.Frontend.Runtime.Latest?.Limits.OnClientError(session.Source, Loop.Now);
        _record.Status = sentStatus;
        if (session.Frontend.IsLogging && !SkipsLog && LimitDecision is not { Blocks: true, ShouldLog: false })
            Log(outcome, phase, wait, connect, response, total);
        Discard();
    }

    /// <summary>Describes the request for the messages that its script sends after its end.</summary>
    public RequestOrigin DescribeOrigin(Guid id) => new(DescribeMessages(_record.Status), id, _excerpt);

    /// <summary>Ends the request without counting or logging it.</summary>
    public void Discard()
    {
        EndWait();
        _isOpen = false;
        Route = null;
        if (_logText is not null)
            Loop.Messages.LogTexts.Return(_logText);
        _logText = null;
    }

    private void EndWait()
    {
        _waitingAt?.Add(ExchangeCounter.WaitingVisits, -1);
        if (_expectsPromptResponse)
            _waitingAt?.Add(ExchangeCounter.PromptWaitingVisits, -1);
        _waitingAt = null;
    }

    private void Begin()
    {
        (_isOpen, LimitDecision) = (true, default);
        Refusal = null;
        Route = null;
        _replacedStatus = _statusBeforeRule = 0;
        _headAt = _responseAt = -1;
        FailedPhase = SessionPhase.Data;
        _record = new HttpRecord { Status = -1 };
        if (session.Frontend is { Format.NeedsPort: true, IsLogging: true })
            _record.Port = (ushort)session.Endpoints.GetDestination(session.Client.Fd).Port;
        SkipsLog = IsWaitingPage = false;
        _bytesBefore = session.BytesOut;
        _sentBefore = SentBytes;
        _versionCounter = session.Client.Channel switch
        {
            null => FrontendCounter.Http1Requests,
            Http2Stream => FrontendCounter.Http2Requests,
            _ => FrontendCounter.Http3Requests,
        };
        exchange.Reset();
    }

    private FailureKind DescribeMessages(int status)
    {
        var kind = session.Frontend.DescribeFailure(exchange, Math.Max(status, 0), SessionOutcome.ServerClosed, isDenied: false);
        return kind with { IsProgram = exchange.Backend?.Settings.Http is { Php: not null, Folder: null } };
    }

    private void RecordPhpMessage(int status, ErrorStream errors)
    {
        Loop.Frontends.Failures.RecordPhp(DescribeMessages(status), _record.Id.GetOrCreate(), _excerpt, errors.Text);
        errors.Clear();
    }

    private void RecordRefusal(int status, Refusal refusal)
    {
        var kind = session.Frontend.DescribeFailure(exchange, Math.Max(status, 0), SessionOutcome.ServerClosed, isDenied: false);
        Loop.Frontends.Failures.Record(kind with { Refusal = refusal.Kind }, _record.Id.GetOrCreate(), _excerpt, refusal.Message);
    }

    private void RecordFailure(int status, SessionOutcome outcome, bool isDenied)
    {
        var kind = session.Frontend.DescribeFailure(exchange, Math.Max(status, 0), outcome, isDenied);
        if (Route is { Settings.Site: not null } route && route.Name != kind.Backend)
            kind = kind with { Backend = route.Name, Server = "", IsLogin = exchange.Backend is not null };
        var abandoned = outcome == SessionOutcome.QueueTimeout ? exchange.Backend?.Slots.CountAbandoned() ?? 0 : 0;
        Loop.Frontends.Failures.Record(kind, _record.Id.GetOrCreate(), _headAt >= 0 ? _excerpt : default, abandoned: abandoned);
    }

    /// <summary>Whether the client got a 5xx response that no rule asked for, or a response that the server did not complete.</summary>
    private bool HasFailed(SessionOutcome outcome) => _record.Status switch
    {
        >= 500 => !_record.IsLocal && outcome != SessionOutcome.BadRequest,
        101 => false,
        _ => outcome is SessionOutcome.ServerReset or SessionOutcome.ServerTimeout or SessionOutcome.BadResponse
            or SessionOutcome.ServerDown or SessionOutcome.InternalError,
    };

    /// <summary>Counts the request once, with the result that the client saw.</summary>
    private void CountVisit(SessionOutcome outcome)
    {
        var urls = Loop.Messages.Urls;
        var isSuccess = _record.Status is >= 100 and < 400;
        if (isSuccess)
            _target.RememberSuccess(urls, Math.Max(0, _responseAt - _headAt), Loop.Now);
        else if (!LimitDecision.Blocks && !IsWaitingPage && urls.HasWorked(_target.Url))
            session.Frontend.Counters.Add(FrontendCounter.Regressions, 1);

        // Any client can invent a host name.
        if (exchange.Search.IsHostUnknown)
            return;

        // A frontend's own login rule runs before a backend is selected.
        if ((Route ?? (exchange.Backend is null ? null : session.Frontend.Backend)) is not { } route)
            return;

        route.Counters.Add(ExchangeCounter.Visits, 1);
        if (HasFailed(outcome))
        {
            route.Counters.Add(ExchangeCounter.FailedVisits, 1);
            var status = _record.Status >= 500 ? _record.Status : 0;
            route.Counters.Set(ExchangeCounter.LastFailure, (Loop.Now * ExchangeCounter.StatusRange) + status);
            if (!isSuccess)
                _target.CountError(route.Counters, urls, route.Name, hasReachedServer: !IsIndependentOfUrl(outcome));
        }
        else if (isSuccess)
        {
            _target.CountSuccess(route.Counters, _record.Status, isStale: _replacedStatus >= 500);
        }
        else if (IsAbandoned)
        {
            _target.CountAbandonment(route.Counters, urls, Loop.Now - _headAt, Loop.Now);
        }
        else if (LimitDecision.ForwardedClient is { } client)
        {
            CountProxiedRefusal(route.Counters, client);
        }
        else if (_record.Status == 404)
        {
            _target.CountNotFound(route.Counters, urls, route.Name);
        }
    }

    // One client that floods through a proxy deserves its refusals, so it stops counting once it has been sampled.
    private static void CountProxiedRefusal(CounterCell counters, int client)
    {
        if (counters.Read(ExchangeCounter.RefusedClient) == client)
            return;
        if (counters.Read(ExchangeCounter.ProxiedRefusals) % RefusalsPerSample == 0)
            counters.Set(ExchangeCounter.RefusedClient, client);
        counters.Add(ExchangeCounter.ProxiedRefusals, 1);
    }

    private static bool IsIndependentOfUrl(SessionOutcome outcome) => outcome is SessionOutcome.NoServer or SessionOutcome.ConnectFailed
        or SessionOutcome.ConnectTimeout or SessionOutcome.ServerHandshakeFailed or SessionOutcome.QueueTimeout;

    private void RecordPathAndClient(SessionOutcome outcome, bool isDenied)
    {
        var isRejected = isDenied || _record.Status is >= 400 and < 500;
        var isError = !isRejected && HasFailed(outcome);
        // The time of the response body is left out, because it depends on the client.
        var respondedAt = _responseAt >= 0 ? _responseAt : Loop.Now;
        var latency = _record.IsLocal ? 0 : respondedAt - _headAt;
        var counts = new TopCounts(1, isError ? 1 : 0, isRejected ? 1 : 0, latency, latency);
        Loop.Messages.Top.Record(_path, session.Source.AddressBytes, counts);
    }

    private void Log(SessionOutcome outcome, SessionPhase phase, int wait, int connect, int response, long total)
    {
        var succeeded = outcome is SessionOutcome.ClientClosed or SessionOutcome.ServerClosed && _record.Status < 500;
        // Skip a request whose log text was not captured, because a reload enabled the log after the request began.
        if ((_headAt >= 0 && _logText is null) || !Loop.Frontends.SampleForLog(succeeded))
            return;
        var record = session.Frontend.CreateRecord(session, exchange, outcome, phase, Loop.Now);
        record.Http = _record;
        (record.Began, record.Waited, record.Connect, record.Total) = (StartedAt, wait, connect, total);
        // As in HAProxy, the frontend's name is logged until a backend has been selected.
        record.Backend = exchange.Backend?.Name ?? session.Frontend.Name;
        // A limit may end a request before its backend is selected, and a login service has a backend of its own.
        record.Site ??= Route?.Settings.Site;
        record.Bytes = session.BytesOut - _bytesBefore;
        ref var http = ref record.Http;
        http.SentBytes = SentBytes - _sentBefore;
        (http.RequestTime, http.ResponseTime) = (SessionRecord.Elapsed(StartedAt, _headAt), response);
        ReadOnlySpan<byte> text = default;
        if (_logText is not null)
        {
            text = _logText.Complete();
            http.FieldsLength = _logText.FieldsLength;
            (http.DetailsLength, record.HttpSettings) = (_logText.DetailsLength, Http.BareSettings);
            (http.CapturesRequest, http.CapturesResponse) = (!Http.RequestCaptures.IsEmpty, !Http.ResponseCaptures.IsEmpty);
            (http.LineLength, http.RequestHeadersLength, http.ResponseHeadersLength) =
                (_logText.LineLength, _logText.RequestHeadersLength, _logText.ResponseHeadersLength);
        }

        session.Frontend.Log(ref record, text, Loop);
    }
}
