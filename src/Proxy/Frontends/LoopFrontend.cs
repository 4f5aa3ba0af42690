using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Failures;
using HaActors.Proxy.Log;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// A frontend of one configuration, compiled for one loop. It refers to the backends of that configuration. May be created on any thread,
/// but is used only on the loop's.
/// </summary>
internal sealed class LoopFrontend
{
    public LoopFrontend(FrontendRuntime runtime, FrontendSettings settings, EventLoop loop, TlsTerminator? tls, ClientLimits limits)
    {
        Runtime = runtime;
        Counters = runtime.Counters;
        Settings = settings;
        Tls = tls;
        Limits = limits;
        Backend = loop.Backends.Get(settings.Backend);
        Http = settings.Http is null ? null : new HttpFrontend(settings.Http, loop, settings.Name, runtime.Latest?.Http);
        Rules = ConnectionRules.Create(settings, loop.Rules);
        LoginScript = settings.Login?.Script is { } script ? loop.Rules.Compile(script).Compiled : null;
        ServerNames = settings.ServerNames.IsEmpty
            ? null
            : new ServerNameTable([.. settings.ServerNames.Select(rule => (rule.Name, loop.Backends.Get(rule.Backend)))]);
        Format = settings.Login is null
            ? LogFormat.FromSetting(settings.LogFormat, isHttp: Http is not null)
            : LogFormat.FromLoginSetting(settings.LogFormat);
        LogValues = new LogValues(Format, loop.Rules);
        IsTls = tls is not null;
        ProxySenders = settings.ProxySenders is { } senders ? AddressRanges.Of(senders) : null;
        MaxConnections = settings.HasDefaultMaxConnections && Http?.Sites is not null
            ? Math.Max(settings.MaxConnections, loop.Memory.Budget.SiteClients)
            : settings.MaxConnections;
    }

    public FrontendRuntime Runtime { get; }

    public FrontendSettings Settings { get; private set; }

    public string Name => Settings.Name;

    /// <summary>The <c>maxconn</c> that applies on this node.</summary>
    public int MaxConnections { get; }

    public LoopBackend Backend { get; private set; }

    /// <summary>Every backend that a session of this frontend can use, also through the rules of another backend.</summary>
    public LoopBackend[] Backends { get; set; } = [];

    public CounterCell Counters { get; }

    public List<Listener> Listeners => Runtime.Listeners;

    public List<QuicBind> QuicBinds => Runtime.QuicBinds;

    public PendingConnections Pending => Runtime.Pending;

    /// <summary>True once a reload has replaced or removed the frontend.</summary>
    public bool IsRetired => Runtime.Latest != this;

    public bool IsTls { get; }

    /// <inheritdoc cref="FrontendSettings.ProxySenders"/>
    public AddressRanges? ProxySenders { get; }

    /// <summary>True if the frontend no longer accepts connections. Open ones should end soon.</summary>
    public bool IsClosed => Listeners.Count == 0;

    // The timeouts in milliseconds.
    public long ClientTimeout => ToMilliseconds(Settings.Timeouts.Client);

    public long GreetingDelay => ToMilliseconds(Settings.GreetingDelay);

    public long InspectTimeout => ToMilliseconds(Settings.InspectTimeout);

    /// <summary>The compiled HTTP settings; null in mode tcp.</summary>
    public HttpFrontend? Http { get; private set; }

    /// <summary>The TLS configuration for clients; null without TLS.</summary>
    public TlsTerminator? Tls { get; set; }

    /// <summary>Backends by TLS server name; null if the name is not used for routing.</summary>
    public ServerNameTable? ServerNames { get; private set; }

    /// <summary>The connection rules, or null.</summary>
    public ConnectionRules? Rules { get; private set; }

    /// <summary>The action of <see cref="LoginSettings.Script"/>, or null.</summary>
    public CompiledAction? LoginScript { get; private set; }

    /// <summary>The per-client limits.</summary>
    public ClientLimits Limits { get; private set; }

    /// <summary>
    /// True if more than half of the frontend's or node's slots are in use. Clients are then not tarpitted, because a tarpitted client
    /// occupies a slot.
    /// </summary>
    public bool IsHalfFull => Runtime.Limit.Open * 2 > MaxConnections || Runtime.Limit.IsNodeHalfFull;

    /// <summary>True if the frontend needs the server name from the ClientHello in mode tcp.</summary>
    public bool NeedsServerName => ServerNames is not null || Rules is { NeedsServerName: true };

    /// <summary>The format of the frontend's log lines.</summary>
    public LogFormat Format { get; }

    public LogValues LogValues { get; }

    /// <summary>True if the frontend's sessions or, in mode http, its requests are logged.</summary>
    public bool IsLogging => Settings.Log && Backend.Loop.Frontends.HasLog;

    /// <summary>Frees what tunnels and responses in progress do not need. Call it once no other session has this frontend.</summary>
    public void Release()
    {
        var loop = Backend.Loop;
        Settings = Settings with { Http = Http?.BareSettings, Tls = null, ConnectionRules = [], ServerNames = [], Limits = [] };
        Http = Http is null ? null : new HttpFrontend(Http.BareSettings, loop, Name);
        Backend = loop.Backends.None;
        Backends = [];
        Tls = null;
        Rules = null;
        LoginScript = null;
        ServerNames = null;
        Limits = ClientLimits.None;
    }

    /// <summary>True if a new connection is rejected immediately, rather than with a response to its first request.</summary>
    public bool RejectsConnection(in LimitDecision decision) => decision.Blocks && !(decision.NeedsResponse && Http is not null);

    /// <summary>Reserves a slot for a session. Returns false if maxconn is reached.</summary>
    public bool TryAcquireSlot() => Runtime.Limit.TryAcquire(MaxConnections);

    /// <summary>Counts a client that found no slot, unless the operator has chosen the limit.</summary>
    public void CountSlotWait()
    {
        var isNodeShort = IsNodeFull || Backend.Loop.Memory.Budget.FreeSockets < 2;
        if (Settings.HasDefaultMaxConnections || (isNodeShort && Runtime.Limit.Open < MaxConnections))
            Counters.Add(FrontendCounter.SlotWaits, 1);
    }

    /// <summary>True if the node has no free slot for any frontend.</summary>
    public bool IsNodeFull => Runtime.Limit.IsNodeFull;

    /// <summary>Releases a slot that no session used.</summary>
    public void ReleaseSlot() => Runtime.Limit.Release();

    /// <summary>Counts and logs the end of a session of mode tcp.</summary>
    public void Log(Session session, SessionOutcome outcome, SessionPhase phase)
    {
        var exchange = session.Exchange;
        var loop = session.Client.Loop;
        if (FailureRecorder.IsFailure(0, outcome))
        {
            var kind = DescribeFailure(exchange, 0, outcome, session.LimitDecision.Blocks);
            loop.Frontends.Failures.Record(kind, default, default, keptPort: exchange.Server is null ? 0 : exchange.KeptPort);
        }

        if (exchange.Backend is { } backend)
        {
            if (outcome == SessionOutcome.NoServer)
                backend.Counters.Add(ExchangeCounter.NoServer, 1);
            CountExchange(backend.Counters, 0, session, outcome, loop.Now);
        }

        if (exchange.Server is { } server)
            CountExchange(server.Counters, ServerCounter.Exchange, session, outcome, loop.Now);
        // A client that is rejected repeatedly must not fill the log.
        if (IsLogging
            && session.LimitDecision is not { Blocks: true, ShouldLog: false }
            && loop.Frontends.SampleForLog(succeeded: outcome is SessionOutcome.ClientClosed or SessionOutcome.ServerClosed))
        {
            var record = CreateRecord(session, exchange, outcome, phase, loop.Now);
            record.IsTls &= !session.OmitsTls;
            var text = new HeadWriter(loop.Rules.ConditionBuffer);
            if (Format.Details is { } details)
            {
                for (var i = 1; i < details.Headers.Length; i++)
                    text.Add(RequestLogText.Separator);
                text.Add(LogValues.ReadConnection(session));
                text.Add(RequestLogText.Separator);
                text.Add(session.AcceptedName);
            }

            record.Http.DetailsLength = text.Length;
            Log(ref record, text.Written, loop);
        }
    }

    /// <summary>Logs a session, or a request with its text.</summary>
    public void Log(ref SessionRecord record, ReadOnlySpan<byte> text, EventLoop loop)
    {
        (record.OpenOfNode, record.OpenOfFrontend) = ((int)Runtime.Limit.OpenOfAll, (int)Runtime.Limit.Open);
        loop.Frontends.Log(record, text);
    }

    /// <summary>Creates a log record with the fields that both modes share.</summary>
    public SessionRecord CreateRecord(Session session, Exchange exchange, SessionOutcome outcome, SessionPhase phase, long now) => new()
    {
        Client = session.Source,
        Source = exchange.Source,
        Frontend = Name,
        Backend = exchange.Backend?.Name ?? Settings.Backend,
        Server = exchange.Server?.Name ?? "",
        ServerSettings = exchange.Server?.Settings,
        KeptPort = exchange.Server is null ? default : exchange.KeptPort,
        Site = exchange.Backend?.Settings.Site,
        Format = Format,
        IsTls = IsTls,
        Began = session.Accepted,
        Waited = SessionRecord.Elapsed(session.Accepted, exchange.Search.Assigned),
        Connect = SessionRecord.Elapsed(exchange.Search.Assigned, exchange.Search.Connected),
        Total = now - session.Accepted,
        Bytes = session.BytesOut,
        Outcome = outcome,
        Phase = phase,
        OpenOfBackend = (int)(exchange.Backend?.OpenSessions ?? 0),
        OpenOfServer = (int)(exchange.Server?.Load.Open ?? 0),
        Retries = exchange.Search.Retries,
        Redispatched = exchange.Search.Redispatched,
        FailedServer = exchange.Search.FailedServer?.Name,
        Fault = exchange.Search.Fault,
        ServerQueue = exchange.Search.ServerQueue,
        BackendQueue = exchange.Search.BackendQueue,
    };

    public FailureKind DescribeFailure(Exchange exchange, int status, SessionOutcome outcome, bool isDenied) =>
        new(Name, exchange.Backend?.Name ?? "", exchange.Server?.Name ?? "", status, outcome, isDenied);

    public void CountDeniedConnection()
    {
        Counters.Add(FrontendCounter.Denied, 1);
        Counters.Add(FrontendCounter.DeniedConnections, 1);
    }

    /// <summary>Counts the end of a request in mode http.</summary>
    /// <param name="statusClass">See <see cref="ExchangeCounter.StatusClassOf"/>.</param>
    public void CountRequest(int statusClass, SessionOutcome outcome, bool isIntercepted, bool denied)
    {
        Counters.Add(FrontendCounter.Requests, 1);
        Counters.Add(FrontendCounter.Responses + statusClass, 1);
        if (isIntercepted)
            Counters.Add(FrontendCounter.Intercepted, 1);
        if (denied)
            Counters.Add(FrontendCounter.Denied, 1);
        else if (outcome is SessionOutcome.BadRequest or SessionOutcome.RequestTimeout)
            Counters.Add(FrontendCounter.BadRequests, 1);
    }

    /// <summary>Counts the end of a session and resumes listeners that were paused at the limit.</summary>
    public void OnSessionEnded(SessionOutcome outcome)
    {
        Runtime.Limit.Release();
        Counters.Add(FrontendCounter.Ended, 1);
        Counters.Add(FrontendCounter.Outcome + (int)outcome, 1);
        foreach (var listener in Listeners)
            listener.ResumeIfPausedAtLimit();
    }

    private static long ToMilliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;

    private static void CountExchange(CounterCell cell, int first, Session session, SessionOutcome outcome, long now)
    {
        var exchange = session.Exchange;
        var accepted = session.Accepted;
        var waited = SessionRecord.Elapsed(accepted, exchange.Search.Assigned);
        var connect = SessionRecord.Elapsed(exchange.Search.Assigned, exchange.Search.Connected);
        ExchangeCounter.CountOutcome(cell, first, outcome);
        ExchangeCounter.AddTimes(cell, first, waited, connect, 0, now - accepted);
    }
}
