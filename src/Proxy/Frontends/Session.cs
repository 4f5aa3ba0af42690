using HaActors.Net.Common;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Log;
using HaActors.Proxy.Preface;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Frontends;

/// <summary>A client connection in either mode. Times are loop time in milliseconds. Reused for successive clients.</summary>
internal abstract class Session : WheelTimer, IResumable, IEventHandler, IExchangeClient, IRuleClient
{
    /// <summary>The client's addresses, which are also reported to servers.</summary>
    public ClientEndpoints Endpoints;

    private TrackedTables _tracked;
    private TrackedTables _trackedRequest;
    private Admission _admission;
    private LimitTable[] _limits = [];      // the limits that count this session while it is open
    private uint _entered;
    private bool _yielded;

    protected Session(EventLoop loop) => Client = new Connection(loop) { Target = new EventTarget(this) };

    ref ClientEndpoints IExchangeClient.Endpoints => ref Endpoints;

    TrafficTimeouts IExchangeClient.Timeouts => Frontend.Settings.Timeouts;

    /// <summary>The node for the frontend's <see cref="PendingConnections"/>.</summary>
    internal LinkedListNode<Session> PendingNode => field ??= new LinkedListNode<Session>(this);

    public long Id { get; private set; }

    /// <summary>The configuration of the TCP session, or of the current HTTP request.</summary>
    public LoopFrontend Frontend { get; private set; } = null!;

    public AdmissionState Admission => _admission.State;

    public ClientAuthPolicy? ClientAuth => _admission.ClientAuth ?? Client.ClientAuth;

    /// <summary>True once the PROXY header and the TLS handshake are complete.</summary>
    public virtual bool IsEstablished => Endpoints.IsResolved && (!Client.IsSecure || OpenSsl.IsHandshakeComplete(Client.Tls));

    public Connection Client { get; }

    /// <summary>The current or most recent exchange with a backend.</summary>
    public abstract Exchange Exchange { get; }

    /// <summary>Mode tcp: whether the client sent data during inspection, and whether that data was a TLS ClientHello.</summary>
    public (bool Exist, bool IsClientHello) FirstBytes { get; protected set; }

    /// <summary>With <c>balance = user</c>: the login name by which the session's server was chosen. Empty while it has none.</summary>
    public virtual ReadOnlySpan<byte> RoutedName => default;

    /// <summary>True while the session delivers mail to a server that the placement no longer allows.</summary>
    public virtual bool DelaysMove => false;

    /// <summary>True if a connection rule with the action <c>accept</c> has matched.</summary>
    public bool IsAcceptedByRule { get; set; }

    /// <summary>True if the proxy terminates TLS for the client.</summary>
    public bool IsTls => Client.IsSecure;

    /// <summary>True if the frontend offers STARTTLS and the client has not used it.</summary>
    public virtual bool OmitsTls => false;

    /// <summary>The name of the mail user whose login a server has accepted, as the client has sent it; otherwise empty.</summary>
    public virtual ReadOnlySpan<byte> AcceptedName => default;

    /// <summary>The server name of the client's TLS handshake, or empty.</summary>
    public ReadOnlySpan<byte> TlsServerName => Client.TlsServerName;

    /// <summary>Set during a request from a trusted proxy.</summary>
    public Visitor? Visitor { get; set; }

    /// <summary>The client of the current request, or else the other end of the connection.</summary>
    public SocketName Source => Visitor?.Address ?? Endpoints.Source;

    /// <summary>
    /// True if the client may stay connected: the frontend is open and still admits it, and neither node nor address is draining.
    /// </summary>
    public bool AllowsKeepAlive =>
        !Frontend.IsClosed && Admission == AdmissionState.Admitted && !Loop.Frontends.IsNodeStopping && !HasAddressMoved;

    /// <summary>True if the client may order its responses. One user of a trusted proxy must not delay the others.</summary>
    public bool FollowsPriorities =>
        Frontend.Http is { Settings.FollowsPriorities: true } && !Frontend.Limits.Guard.IsTrustedProxy(Endpoints.Source.AddressBytes);

    private bool HasAddressMoved => Loop.Frontends.DrainingAddresses is { Count: > 0 } draining
        && Client.LocalName is { Family: SocketName.FamilyIPv4 or SocketName.FamilyIPv6 } local
        && draining.Contains(WireAddress.Read(local.AddressBytes));

    string IRuleClient.FrontendName => Frontend.Name;

    Connection IRuleClient.Connection => Client;

    bool IRuleClient.IsTls => Visitor?.UsesTls ?? IsTls;

    SocketName IRuleClient.Destination => Endpoints.GetDestination(Client.Fd);

    RouteTrace? IRuleClient.Trace => null;

    protected EventLoop Loop => Client.Loop;

    public long Accepted { get; private set; }

    public long BytesIn { get; private set; }

    public long BytesOut { get; private set; }

    /// <summary>Takes over an accepted socket.</summary>
    public virtual void Start(LoopFrontend frontend, int client, in SocketName source) => Begin(frontend, client, source);

    /// <summary>Ends an HTTP connection at the next opportunity, because its frontend has closed or no longer admits it.</summary>
    public virtual void CloseWhenIdle()
    {
    }

    /// <summary>Shortens the idle timeout of an HTTP connection, because its node or address is draining.</summary>
    public virtual void OnDrain()
    {
    }

    /// <summary>Closes a WebSocket or the event stream of a GET, if it has carried no data for a second.</summary>
    public virtual void CloseIfIdleStream()
    {
    }

    /// <summary>Lets the streams of this connection outlast its close, because one of them has yet to reach its PHP script.</summary>
    public virtual void KeepStreamsUntil(long deadline)
    {
    }

    /// <summary>Closes a connection that waits for its next request, unless a response is still being delivered.</summary>
    public virtual bool TryCloseIdle() => false;

    /// <summary>Adapts to the active configuration, and adds the frontends whose rules and backends the session may still use.</summary>
    public abstract void FollowReload(HashSet<LoopFrontend> needed);

    /// <summary>Returns the frontend for the next request of an HTTP connection.</summary>
    protected LoopFrontend ReviewAdmission()
    {
        if (_admission.Review(this))
            CloseWhenIdle();
        return _admission.Frontend ?? Frontend;
    }

    /// <summary>Switches to the frontend for the next request. Not while this session has a request.</summary>
    protected void UseLatestFrontend()
    {
        if (Frontend.IsRetired)
            Frontend = ReviewAdmission();
    }

    public void OnFault() => Kill(SessionOutcome.InternalError);

    /// <summary>Handles an event on the client connection.</summary>
    public abstract void OnEvent(EpollEvents events);

    /// <summary>Schedules the session to continue after the others have had their turn.</summary>
    public void ScheduleResume()
    {
        if (_yielded)
            return;
        _yielded = true;
        Loop.ScheduleResume(this);
    }

    public void Resume()
    {
        _yielded = false;
        if (CurrentPhase is not null)
            Process();
    }

    /// <summary>Ends the session, if there is one, with RST to both sides.</summary>
    public abstract void Kill(SessionOutcome outcome);

    /// <param name="server">If not null, a session with several servers gives up only this one.</param>
    public virtual void Kill(SessionOutcome outcome, string? server) => Kill(outcome);

    /// <summary>Compares the session's deliveries of mail with a new placement; see <see cref="DelaysMove"/>.</summary>
    public virtual void Review(UserLocator locator)
    {
    }

    /// <summary>The current phase; null if the object is not in use.</summary>
    public abstract SessionPhase? CurrentPhase { get; }

    public virtual SessionWait Wait => SessionWait.None;

    /// <summary>When the session last made progress.</summary>
    public virtual long WaitingSince => Math.Max(Client.LastActive, Exchange.Connection?.LastActive ?? 0);

    /// <summary>The bytes of a request body that wait in memory.</summary>
    public virtual int BufferedBytes => 0;

    /// <summary>True if the session is active and matches the filter.</summary>
    public bool Matches(SessionFilter filter) =>
        CurrentPhase is not null
        && (filter.Id is null || filter.Id == Id)
        && (filter.Frontend is null || filter.Frontend == Frontend.Name)
        && (filter.SkipsRoutedByUser != true || (Exchange.Backend ?? Frontend.Backend).Settings.Balance != BalanceAlgorithm.User)
        && (filter.Backend is not null
            ? BelongsTo(filter.Backend, filter.Server)
            : filter.Server is null || Exchange.Server?.Name == filter.Server);

    /// <summary>Describes the session for a listing.</summary>
    public SessionInfo Describe(long now) => new(
        Id,
        Source.ToEndPoint(),
        Frontend.Name,
        Exchange.Backend?.Name ?? "",
        Exchange.Server?.Name ?? "",
        CurrentPhase ?? SessionPhase.Data,
        TimeSpan.FromMilliseconds(now - Accepted),
        BytesIn,
        BytesOut)
    {
        User = AcceptedName.IsEmpty ? null : LogLineWriter.Escape(AcceptedName),
    };

    /// <summary>Makes as much progress as possible.</summary>
    public abstract void Process();

    /// <summary>Counts the session as an open connection of its client until the session ends.</summary>
    public void TrackConnection(OpenConnections open) => _tracked.Add(open, Endpoints.Source.AddressBytes);

    /// <summary>Counts the current request as an open connection of its client until <see cref="UntrackRequest"/>.</summary>
    public void TrackRequest(OpenConnections open) => _trackedRequest.Add(open, Source.AddressBytes);

    /// <summary>Hands the counts of the current request to the caller, which must release them.</summary>
    public TrackedTables TakeTrackedRequest()
    {
        var tracked = _trackedRequest;
        _trackedRequest = default;
        return tracked;
    }

    public void UntrackRequest()
    {
        if (!_trackedRequest.IsEmpty)
            _trackedRequest.Release(Source.AddressBytes);
    }

    /// <summary>The result of checking the connection against the client limits.</summary>
    public LimitDecision LimitDecision { get; private set; }

    /// <summary>Applies the frontend's limits and connection rules. Returns false if the client is rejected.</summary>
    protected bool TryAdmit(in ClientPreface preface)
    {
        LimitDecision = Frontend.Limits.OnConnection(this, out _entered);
        _limits = _entered == 0 ? [] : Frontend.Limits.Tables;
        if (Frontend.RejectsConnection(LimitDecision))
        {
            Frontend.CountDeniedConnection();
            return false;
        }

        IRuleBackend? backend = Exchange.Backend;
        if (Frontend.Rules is not { } rules)
            return true;
        var isAdmitted = rules.TryAdmit(this, preface, ref backend);
        Exchange.Backend = (LoopBackend?)backend;
        if (!isAdmitted)
            Frontend.CountDeniedConnection();
        return isAdmitted;
    }

    /// <summary>Releases the frontend slot and the per-client counts of an ended session.</summary>
    protected void LeaveFrontend(SessionOutcome outcome)
    {
        Frontend.Pending.Remove(this);
        ReleaseClient();
        Frontend.OnSessionEnded(outcome);
    }

    /// <summary>Releases the per-client counts of <see cref="TryAdmit"/>.</summary>
    protected void ReleaseClient()
    {
        if (!_tracked.IsEmpty)
            _tracked.Release(Endpoints.Source.AddressBytes);
        ClientLimits.OnConnectionClosed(_limits, Endpoints.Source, _entered);
        _limits = [];
        _entered = 0;
        LimitDecision = default;
    }

    /// <summary>Counts bytes from and to the client.</summary>
    public void CountBytes(long bytesIn, long bytesOut)
    {
        BytesIn += bytesIn;
        BytesOut += bytesOut;
        if (bytesIn > 0)
            Frontend.Counters.Add(FrontendCounter.BytesIn, bytesIn);
        if (bytesOut > 0)
        {
            Frontend.Counters.Add(FrontendCounter.BytesOut, bytesOut);
            Frontend.Runtime.Latest?.Limits.OnBytesSent(Source, Loop.Now, bytesOut);
        }
    }

    /// <summary>Takes over an accepted socket.</summary>
    protected void Begin(LoopFrontend frontend, int client, in SocketName source)
    {
        (Id, Frontend, Accepted, BytesIn, BytesOut) = (Loop.Frontends.NextSessionId(), frontend, Loop.Now, 0, 0);
        Visitor = null;
        _admission = new(frontend);
        Endpoints.Begin(source, frontend.Settings.AcceptProxy);
        Client.Attach(client, connected: true);
        Exchange.Reset();
    }

    /// <summary>Starts a session for a connection without a socket of its own.</summary>
    protected void Begin(LoopFrontend frontend, IDatagramTransport transport, in SocketName source)
    {
        Id = Loop.Frontends.NextSessionId();
        Frontend = frontend;
        Accepted = Loop.Now;
        _admission = new(frontend);
        Endpoints.Begin(source, expectsHeader: false);
        Endpoints.Set(source, transport.LocalName);
        Client.Attach(transport);
        Exchange.Reset();
    }

    /// <summary>Starts a session for one request on a connection that another session owns.</summary>
    protected void Begin(Session parent)
    {
        parent.UseLatestFrontend();
        _admission = parent._admission.ForStream();
        (Id, Frontend, Accepted, BytesIn, BytesOut) = (Loop.Frontends.NextSessionId(), parent.Frontend, Loop.Now, 0, 0);
        (Endpoints, LimitDecision) = (parent.Endpoints, parent.LimitDecision);
        Visitor = null;
        Frontend.Pending.Remove(parent);
        Exchange.Reset();
    }

    /// <summary>Reads the PROXY header, which precedes all other data, including TLS.</summary>
    /// <param name="fault">The session's outcome if the result is <see cref="PrefaceState.Invalid"/>.</param>
    protected PrefaceState ReadProxyHeader(out SessionOutcome fault)
    {
        if (Frontend.ProxySenders?.Contains(Endpoints.Source.AddressBytes) == false)
        {
            Frontend.CountDeniedConnection();
            fault = SessionOutcome.BadHeader;
            return PrefaceState.Invalid;
        }

        var memory = Loop.Memory;
        var received = Sockets.Peek(Client.Fd, memory.Input);
        fault = received > 0 ? SessionOutcome.BadHeader : SessionOutcome.ClientReset;
        if (received <= 0)
            return received < 0 && Connection.WouldBlock() ? PrefaceState.Incomplete : PrefaceState.Invalid;
        var state = Endpoints.ReadProxyHeader(Client.Fd, memory.Input[..received]);
        // An incomplete header is invalid once the client has closed.
        return state == PrefaceState.Incomplete && Client.HungUp ? PrefaceState.Invalid : state;
    }

    /// <summary>
    /// True if the session uses the given server or, if <c>server</c> is null, any server of the backend. A session that has no server yet
    /// matches the backend that it is queued for or would use.
    /// </summary>
    private bool BelongsTo(string backend, string? server) =>
        (Exchange.HasSlot || Exchange.IsWaiting ? Exchange.Backend!.Name : Frontend.Settings.Backend) == backend
        && (server is null || UsesServer(server));

    protected virtual bool UsesServer(string server) => Exchange.HasSlot && Exchange.Server!.Name == server;
}

