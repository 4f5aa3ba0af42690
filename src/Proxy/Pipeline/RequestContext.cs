using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Log;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Pipeline;

/// <summary>
/// One request, from its head until the end of its response. It owns a copy of the head and all changes to it, so it can be suspended
/// while the loop handles other requests. Pooled; an idle connection has none. Used only on the loop's thread.
/// </summary>
/// <param name="pool">Null for the context of a replay.</param>
internal sealed class RequestContext(EventLoop loop, RequestHead head, LoopPool<RequestContext>? pool) : IRequestState
{
    /// <summary>The progress through the frontend's rules, and then through the backend's.</summary>
    public RuleCursor Rules;

    /// <summary>For the cache's stage and the log. It stays valid after <see cref="Release"/>, until the next request begins.</summary>
    public CacheRecord Cache;

    /// <summary>Set only at a site with a waiting room.</summary>
    public WaitingVisit Waiting;

    private readonly List<object> _counters = [];
    private PooledBuffer _received;
    private PooledBuffer _outgoing;
    private int _outgoingLength;
    private RequestId _id;
    private uint? _draw;
    private IAwaitedWork? _awaited;
    private MessageChanges? _responseChanges;
    private RequestCounts? _counts;
    private TrackedRates? _tracked;
    private ScriptMemory? _scripts;

    public LoopMemory Memory => loop.Memory;

    public IPipelineClient Client { get; private set; } = null!;

    /// <summary>False if the request was refused before <see cref="Begin"/>. It then has neither a client nor a frontend.</summary>
    public bool HasBegun => Client is not null;

    public LoopFrontend Frontend { get; private set; } = null!;

    /// <summary>The frontend's settings when the request began.</summary>
    public HttpFrontend Http => Frontend.Http!;

    public RequestHead Head => head;

    /// <summary>The text to which the offsets of <see cref="Head"/> refer.</summary>
    public ReadOnlySpan<byte> Bytes => _received.Span[..head.Length];

    public MessageChanges Changes => ChangesIfAny ??= new MessageChanges(loop.Rules);

    /// <summary>Null until a request needs <see cref="Changes"/>, so that a site without rules does not pay for them.</summary>
    public MessageChanges? ChangesIfAny { get; set; }

    /// <summary>The position in the <see cref="RequestPipeline"/>.</summary>
    public int StageIndex { get; set; }

    /// <summary>Null if no site has the request's host.</summary>
    public LoopSite? Site { get; set; }

    /// <summary>The paths of the <see cref="Site"/> that apply.</summary>
    public PathMatches Paths { get; } = new();

    /// <summary>True if the site or path has <c>log = off</c>.</summary>
    public bool SkipsLog { get; set; }

    /// <summary>The headers of the longest matching path, or null.</summary>
    public SiteHeaders? SiteHeaders { get; set; }

    /// <summary>Null until it has been selected.</summary>
    public LoopBackend? Backend { get; private set; }

    /// <summary>The backend's rules when it was selected, or null if it has none.</summary>
    public HttpRules? BackendRules { get; private set; }

    /// <summary>True if the request matches the <c>waiting-room-admit</c> of its backend.</summary>
    public bool IsAdmittedByCondition => BackendRules?.Admitted?.Evaluate(View(ChangesIfAny)) == true;

    /// <summary>Null unless the request is for a FastCGI server.</summary>
    public PhpScript? Script { get; set; }

    /// <summary>Null unless the server has responded with a file to send.</summary>
    public InternalRedirect? Redirect { get; set; }

    /// <summary>The server whose error response gets the backend's page as its body, or null.</summary>
    public LoopServer? ReplacedServer { get; set; }

    /// <summary>True once the requested file has proved missing, so that the folder's <c>not-found-page</c> takes its place.</summary>
    public bool IsFileMissing { get; set; }

    /// <summary>True if the response is a file or listing of the backend's folder.</summary>
    public bool ServesFile { get; set; }

    /// <summary>True if other clients may be refused that file, or get another listing.</summary>
    public bool IsPrivate { get; set; }

    /// <summary>The request of which this one is a copy, or null.</summary>
    public RequestContext? Original { get; private set; }

    public bool IsReplay => Original is not null;

    public bool RepeatsRules => IsReplay || Paths.Run.IsRepeated;

    /// <summary>Set in a replay whose refusals, logins and limits apply to the <see cref="Original"/>.</summary>
    public NameKind NameKind { get; set; }

    public bool IsForSite => Site is not null;

    public bool IsForServers => (BackendRules ?? (Rules.Backend as LoopBackend)?.Http) is { FallsBackToServers: true };

    public bool IsRoute =>
        (Original ?? this).Paths.IsRoute || (BackendRules ?? (Rules.Backend as LoopBackend)?.Http) is { HasContent: true, Folder: null };

    public string? BackendName => Backend?.Name;

    public string? ServerName { get; set; }

    public ref RequestId Id => ref _id;

    public uint Draw => _draw ??= (uint)Random.Shared.NextInt64();

    public TrackedRates Tracked => Original?.Tracked ?? (_tracked ??= new TrackedRates());

    public byte[]? User { get; set; }

    public ClaimSet? Claims { get; set; }

    /// <summary>The kinds of the logins that have admitted the request.</summary>
    public LoginKinds PassedLogins { get; set; }

    /// <summary>The verdict on a token for which the request has waited.</summary>
    public TokenFault TokenFault { get; set; }

    /// <summary>The <c>log-fields</c> of the site or path, or null.</summary>
    public LogFields? LogFields { get; set; }

    /// <summary>True if a login rule applies to the request, or it was sent on an authenticated server connection.</summary>
    public bool HasLogin { get; set; }

    /// <summary>The authentication rule for which the request was suspended, or null.</summary>
    public CompiledRule? PendingLogin { get; set; }

    /// <summary>The login rules that have run. All but the <see cref="PendingLogin"/> have admitted the request.</summary>
    public List<CompiledRule> Logins { get; } = [];

    /// <summary>The last login that has admitted the request, if it came from a site's <c>forward-auth</c> key; otherwise null.</summary>
    public HttpAction? PassedLogin { get; set; }

    /// <summary>The limit for a body of unknown length, in bytes; 0 for none.</summary>
    public long MaxBodySize { get; set; }

    /// <summary>The length that the head for the server declares; 0 if it declares none.</summary>
    public long BodyLength { get; set; }

    /// <summary>The argument of <see cref="AwaitBody"/>; 0 if the body is streamed.</summary>
    public int BodyBufferSize { get; private set; }

    /// <summary>True if what exceeds <see cref="BodyBufferSize"/> goes to a temporary file, and is never streamed.</summary>
    public bool NeedsWholeBody { get; set; }

    /// <summary>For the list of errors; null if the proxy has refused nothing.</summary>
    public Refusal? Refusal { get; set; }

    /// <summary>Header lines that are added to the final response, whether a server or the proxy sends it.</summary>
    public FieldLines ResponseHeaders { get; } = new(loop.Rules);

    public ScriptMemory Scripts => _scripts ??= new();

    /// <summary>Header lines that replace those of a static fallback after all rules. An empty value removes a header.</summary>
    public FieldLines FallbackHeaders { get; } = new(loop.Rules);

    /// <summary>The filters for the response body. Add one in <see cref="RequestStage.OnResponse"/>, if the response has a body.</summary>
    public BodyFilterChain ResponseFilters { get; } = new();

    /// <summary>Supplies the body of an <see cref="LocalResponseKind.AsServer"/> response that is not in memory.</summary>
    public IContentSource? ContentSource { get; set; }

    /// <summary>May replace the server's response or an error page.</summary>
    public IResponseInterceptor? Interceptor { get; set; }

    /// <summary>If set when a stage responds, the request still goes to a server, and this receives that response.</summary>
    public IResponseReceiver? BackgroundReceiver { get; set; }

    /// <summary>Valid after <see cref="StageResult.Respond"/>.</summary>
    public LocalResponse Response { get; private set; }

    /// <summary>The message to send next: a local response, a subrequest, or the request's head for its server.</summary>
    public ReadOnlySpan<byte> Outgoing => _outgoing.Span[.._outgoingLength];

    /// <summary>The backend of the subrequest for which the request is suspended, or null.</summary>
    public LoopBackend? SubrequestBackend { get; private set; }

    /// <summary>The loop time at which a suspension or a tarpit ends.</summary>
    public long Deadline { get; private set; }

    /// <summary>Starts a request after <see cref="Head"/> has been parsed.</summary>
    public void Begin(IPipelineClient client, LoopFrontend frontend, ReadOnlySpan<byte> received)
    {
        Client = client;
        Frontend = frontend;
        Cache = default;
        _received = Memory.Rent(head.Length);
        received[..head.Length].CopyTo(_received.Span);
        UseSettings(Http);
    }

    /// <summary>Starts a copy of another request, after <see cref="Head"/> has been parsed with the same fields.</summary>
    public void BeginReplay(RequestContext original, ReadOnlySpan<byte> received)
    {
        Begin(original.Client, original.Frontend, received);
        Original = original;
        Site = original.Site;
        User = original.User;
        Claims = original.Claims;
        _id = original._id;
        _draw = original.Draw;
    }

    /// <summary>Lets go of the rules, so that a long response does not keep those of a replaced configuration.</summary>
    public void ReleaseRules()
    {
        Site = null;
        BackendRules = null;
        PendingLogin = null;
        Logins.Clear();
    }

    /// <summary>Percent-encodes the bytes of the target that are outside ASCII, unless the head would become too large.</summary>
    public void EscapeTarget()
    {
        if (!head.AcceptsNonAscii || Ascii.IsValid(head.RequestLine(Bytes)))
            return;
        var writer = new HeadWriter(Memory.HeadBuffer[..Memory.BufferSize]);
        foreach (var character in Bytes[..head.FieldsStart])
        {
            if (character < 0x80)
                writer.Add(character);
            else
                writer.Add([(byte)'%', "0123456789ABCDEF"u8[character >> 4], "0123456789ABCDEF"u8[character & 15]]);
        }

        writer.Add(Bytes[head.FieldsStart..]);
        if (writer.Overflowed)
            return;
        Memory.EnsureSize(ref _received, writer.Length);
        writer.Written.CopyTo(_received.Span);
        head.ParseAgain(_received.Span[..writer.Length]);
        UseSettings(Http);
    }

    /// <summary>Moves the passes of a waiting room from the head to <see cref="Waiting"/>.</summary>
    public void TakePass(PassCookie cookie) => Waiting = cookie.Take(head, _received.Span);

    public void OnChecked(LimitTable limit, in LimitSource source, bool isCounted) =>
        ((Original ?? this)._counts ??= new RequestCounts()).Add(limit, source, isCounted ? loop.Now : null);

    public string? AddressDoubt => Frontend.Limits.Guard is { Lists.AbsentProxies: { } reason } guard
        && Visitor.NamesAnother(guard, Client.Source, Head, Bytes) ? reason : null;

    public bool TryCountOnce(object counter)
    {
        var counters = (Original ?? this)._counters;
        if (counters.Contains(counter))
            return false;
        counters.Add(counter);
        return true;
    }

    public MessageView ViewRequest(bool isFinal) => View(isFinal ? ChangesIfAny : null);

    public MessageView ViewOriginal(bool isFinal) => Original!.ViewRequest(isFinal);

    /// <summary>Returns the request after all rules, with the variables that response rules have set.</summary>
    public MessageView ViewForLog()
    {
        if (_responseChanges is { Variables: { Length: > 0 } latest })
        {
            Changes.Variables.Clear();
            Changes.Variables.TryAppend(latest.All);
        }

        return ViewRequest(isFinal: true);
    }

    /// <inheritdoc cref="RequestCounts.OnRefused"/>
    public int OnRefusedByLimit() => _counts?.OnRefused(loop.Now) ?? 0;

    /// <summary>Makes the request count against no limit on requests.</summary>
    public void RefundLimits() => _counts?.Refund();

    /// <summary>Gives the request to another frontend, before any limit or rule has seen it.</summary>
    public void MoveTo(LoopFrontend frontend)
    {
        Frontend = frontend;
        UseSettings(frontend.Http!);
    }

    /// <summary>Adds the site's headers to <see cref="ResponseHeaders"/>, for a response that passes no response rules.</summary>
    public void AddSiteHeaders(ReadOnlySpan<byte> response)
    {
        // A login service's redirect must not be cached in place of the page either.
        var isError = SubrequestBackend is not null || response["HTTP/1.1 ".Length] >= '4';
        foreach (var addition in Paths.Additions)
            addition.Rules?.OwnHeaders?.AppendMissing(response, ResponseHeaders, isError);
        SiteHeaders?.AppendMissing(response, ResponseHeaders, isError);
    }

    /// <summary>Returns the rules of the entry that supplies a key, unless the backend has inherited it from there.</summary>
    public HttpRules? FindRules(Func<OwnKeys, bool> setsKey)
    {
        foreach (var addition in Paths.Additions)
        {
            if (addition.Rules is { } rules && setsKey(rules.Keys))
                return addition == Paths.Selected ? BackendRules : addition.Backend.Http;
        }

        foreach (var entry in Paths.Entries)
        {
            if (entry.Rules is { } rules && setsKey(rules.Keys))
                return Paths.Selected!.Includes(entry) ? BackendRules : entry.Backend.Http;
        }

        return BackendRules;
    }

    /// <summary>Returns the request as the input of conditions and templates.</summary>
    /// <param name="changes">Null to view the request as it was received.</param>
    public MessageView View(MessageChanges? changes = null) =>
        new(Bytes, head, head, 0, Client, changes) { State = this, Identity = ChangesIfAny?.Identity };

    public void SelectBackend(LoopBackend backend)
    {
        BackendRules = backend.Http;
        UseServersOf(backend);
        Rules = default;
    }

    /// <summary>Keeps the <see cref="BackendRules"/>. The pools differ if an operator has taken a server out of the path alone.</summary>
    public void UseServersOf(LoopBackend backend) =>
        Backend = backend.Http?.SlotsOf is LoopBackend pool && pool.ServerCount == backend.ServerCount ? pool : backend;

    /// <summary>Returns empty changes for a response, with the variables of the request.</summary>
    public MessageChanges BeginResponseChanges()
    {
        _responseChanges ??= new MessageChanges(loop.Rules);
        _responseChanges.Clear();
        _responseChanges.InheritVariables(Changes);
        return _responseChanges;
    }

    public StageResult Respond(in LocalResponse response)
    {
        Response = response;
        return StageResult.Respond;
    }

    /// <param name="message">A complete head with Content-Length. A short body may follow it, except with <c>AsServer</c>.</param>
    /// <param name="content">See <see cref="LocalResponse.Content"/>.</param>
    public StageResult Respond(
        scoped ReadOnlySpan<byte> message, ReadOnlyMemory<byte> content = default, string? reason = null, LocalResponseKind kind = default)
    {
        SetOutgoing(message);
        HeadSyntax.TryParseDigits(message[9..12], out var status);
        return Respond(new LocalResponse(kind, (int)status, SessionOutcome.ClientClosed) { Content = content, Reason = reason });
    }

    /// <summary>Responds with an error page.</summary>
    /// <param name="reason">See <see cref="LocalResponse.Reason"/>.</param>
    public StageResult Fail(int status, string? reason, SessionOutcome outcome = SessionOutcome.BadRequest) =>
        Respond(new LocalResponse(LocalResponseKind.ErrorPage, status, outcome) { Reason = reason });

    public void SetDeadline(TimeSpan time) => Deadline = loop.Now + (long)time.TotalMilliseconds;

    /// <summary>Waits until the work calls <see cref="Resume"/>. After the timeout, the client receives 503.</summary>
    public StageResult Suspend(IAwaitedWork work, TimeSpan timeout)
    {
        _awaited = work;
        SetDeadline(timeout);
        return StageResult.Suspend;
    }

    /// <summary>Waits until the body is in memory, or more than this many bytes of it. Allowed once for a request.</summary>
    public StageResult AwaitBody(int maxSize)
    {
        BodyBufferSize = maxSize;
        return StageResult.Suspend;
    }

    /// <summary>Sends a request without a body to a backend, and waits for <see cref="RequestStage.OnSubresponse"/>.</summary>
    public StageResult SendSubrequest(LoopBackend backend, scoped ReadOnlySpan<byte> message)
    {
        SubrequestBackend = backend;
        SetOutgoing(message);
        return StageResult.Suspend;
    }

    /// <summary>Makes the request enter its stage again, after the current event.</summary>
    public void Resume()
    {
        _awaited = null;
        SubrequestBackend = null;
        Client.ResumeRequest();
    }

    public void SetOutgoing(scoped ReadOnlySpan<byte> message)
    {
        Memory.EnsureSize(ref _outgoing, message.Length);
        message.CopyTo(_outgoing.Span);
        _outgoingLength = message.Length;
    }

    public void ClearOutgoing()
    {
        _outgoing.Return();
        _outgoingLength = 0;
    }

    /// <summary>Ends the request in any state, and returns the context to its pool.</summary>
    public void Release()
    {
        pool?.Return(this);
        _received.Return();
        ClearOutgoing();
        _responseChanges?.Clear();
        ResponseFilters.Release();
        _awaited?.Cancel(this);
        _awaited = null;
        ContentSource?.Release();
        ContentSource = null;
        Interceptor?.Release();
        Interceptor = null;
        BackgroundReceiver?.Release();
        BackgroundReceiver = null;
        ResetRouting();
        BodyBufferSize = 0;
        NeedsWholeBody = false;
        Refusal = null;
        _id = default;
        _draw = null;
        Client = null!;
        Response = default;
        ServerName = null;
    }

    private void UseSettings(HttpFrontend http)
    {
        head.NormalizesPath = http.Settings.NormalizesPath;
        head.NormalizesHost = http.Settings.NormalizesHost;
        http.Reserved?.RemoveFrom(head, Bytes);
    }

    /// <summary>Discards what the stages have decided.</summary>
    private void ResetRouting()
    {
        ChangesIfAny?.Clear();
        _tracked?.Clear();
        ReplacedServer = null;
        _scripts?.Clear();
        ResponseHeaders.Clear();
        FallbackHeaders.Clear();
        HasLogin = false;
        SkipsLog = false;
        Rules = default;
        Waiting = default;
        _counts?.Clear();
        StageIndex = 0;
        Paths.Clear();
        MaxBodySize = 0;
        Site = null;
        SiteHeaders = null;
        Script = null;
        Redirect = null;
        IsFileMissing = false;
        ServesFile = false;
        IsPrivate = false;
        Original = null;
        NameKind = NameKind.None;
        _counters.Clear();
        Backend = SubrequestBackend = null;
        BackendRules = null;
        User = null;
        Claims = null;
        PassedLogins = LoginKinds.None;
        LogFields = null;
        Logins.Clear();
        PassedLogin = null;
        PendingLogin = null;
    }
}
