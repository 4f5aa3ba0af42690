using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.FastCgi;
using HaActors.Proxy.Core;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Backends;

/// <summary>
/// The server side of one TCP session or HTTP request. Both mode tcp and mode http reach servers only through this class. It acquires a
/// server slot and a connection, retries on failure, releases the slot and the connection, and holds the data for counters and logs. A TCP
/// session has one exchange; an HTTP/1 session reuses the object for each request. Times are loop time in milliseconds; -1 means that the
/// step was not reached. Used only on the loop's thread.
/// </summary>
/// <remarks>
/// Transitions:
/// <list type="bullet">
/// <item>None, on AcquireServer: Connecting; Open if a connection is reused; Queued if all servers are full; Pausing with the pool.</item>
/// <item>Queued, on a free slot: as for AcquireServer.</item>
/// <item>Connecting, once connected: Open, or first Settling if the server may be restarting.</item>
/// <item>Connecting, Settling or Open, on TryAgain: as for AcquireServer, or Pausing before retrying the same server.</item>
/// <item>Pausing, on the timer: Connecting.</item>
/// <item>With server-failover, when no server is left to try: Holding. Holding, on the timer: as for AcquireServer.</item>
/// <item>Any state, on Release: None.</item>
/// </list>
/// If the exchange cannot continue, it keeps its state and sets <see cref="Failure"/>.
/// </remarks>
/// <param name="reuse">The source of reusable connections in mode http; null in mode tcp.</param>
internal sealed partial class Exchange(IExchangeClient session, IExchangeOwner owner, ConnectionReuse? reuse) : WheelTimer, IFaultScope
{
    private StickLookup? _stick;    // created for the first backend with a stick table
    private RequestFailover? _failover;     // created for the first backend with server-failover
    private SocketName[]? _source;  // a single element, created for the first log line that needs it
    private RequestHost? _host;     // created for the first backend with sni-from-host
    private long _deadline;
    private long _connectingSince;
    private long _earlyBytes;       // received from the client before a server was connected
    private ushort _attempts;       // a small type, like other fields, to reduce the memory of idle sessions
    private bool _isCounted;        // counted as a session of the server
    private ServerWork _work;
    private bool _hasWorkExpired;
    private bool _usesFailover;

    public IExchangeClient Session => session;

    public IExchangeOwner Owner => owner;

    public ConnectionReuse? Reuse => reuse;

    /// <summary>False for a TCP session, which would stay on a backup after a quick restart of the active server.</summary>
    public bool MayUseBackupEarly => reuse is not null || Backend!.Settings is ServerPool { HasIndependentSessions: true };

    public ExchangeState State { get; private set; }

    /// <summary>The reason why no server could be acquired, or null if there has been no failure.</summary>
    public SessionOutcome? Failure { get; private set; }

    /// <summary>Created the first time the exchange is queued.</summary>
    public QueueTicket? Ticket { get; set; }

    /// <summary>The backend that supplies the server. Set before <see cref="AcquireServer"/>.</summary>
    public LoopBackend? Backend { get; set; }

    /// <summary>The last server that was tried.</summary>
    public LoopServer? Server { get; private set; }

    /// <summary>With <c>keep-port</c>, the port to which the client has connected; otherwise 0.</summary>
    public ushort KeptPort { get; set; }

    /// <summary>True if the port is not the server's main port. A healthy server may refuse it, and no other server can help.</summary>
    public bool UsesDataPort => KeptPort != 0 && KeptPort != Server!.Address.Port;

    /// <summary>True if the exchange holds a slot on <see cref="Server"/>.</summary>
    public bool HasSlot { get; private set; }

    /// <summary>The server connection, or null if none is open or being opened.</summary>
    public ServerConnection? Connection { get; private set; }

    /// <summary>The messages of a FastCGI server about the current request. Null until such a server is used.</summary>
    public ErrorStream? Errors { get; private set; }

    /// <summary>The hash of the balancing key, if the backend's algorithm uses one.</summary>
    public ulong Hash { get; private set; }

    /// <summary>Null if the backend had no <c>server-failover</c> when the server was requested.</summary>
    public RequestFailover? Failover => _usesFailover ? _failover : null;

    /// <summary>True if the request has reached a server before this attempt, and was sent again without <c>retry-on</c>.</summary>
    public bool IsResent { get; private set; }

    /// <summary>The attempts that count against <c>retries</c>, including the current one if it reuses a connection.</summary>
    public int Attempts => _attempts + (Connection is { Uses: > 0 } ? 1 : 0);

    /// <summary>True while the exchange waits for a server, and has none of its own.</summary>
    public bool IsWaiting => State is ExchangeState.Queued or ExchangeState.Holding;

    /// <summary>Timings and retries of the server selection, for session listings and logs.</summary>
    public ServerSelectionStats Search;

    /// <summary>
    /// True if the client half-closed before a server was connected and the backend treats that as an abort (HAProxy <c>option
    /// abortonclose</c>).
    /// </summary>
    public bool IsAbandoned => session.Client.HungUp && Backend is { Settings.Balancing.AbortOnClose: true };

    /// <summary>The session phase while the exchange is not open.</summary>
    public SessionPhase Phase => State == ExchangeState.Queued ? SessionPhase.Queue : SessionPhase.Connect;

    /// <summary>The local end of the connection to <see cref="Server"/>, even after its close. Set by <see cref="RecordSource"/>.</summary>
    public SocketName Source => Search.HasSource ? _source![0] : default;

    public void RecordSource()
    {
        (_source ??= new SocketName[1])[0] = Connection!.LocalName;
        Search.HasSource = true;
    }

    /// <summary>Clears the state of the previous request or session.</summary>
    public void Reset()
    {
        (State, Failure, Backend, Server, Search, _earlyBytes) = (ExchangeState.None, null, null, null, ServerSelectionStats.None, 0);
        Ticket?.PassTime = 0;
    }

    /// <summary>Reads the name for <c>sni-from-host</c>. Call it before a server is requested.</summary>
    /// <param name="head">The request as the server will receive it.</param>
    public void ReadHost(LoopBackend backend, ReadOnlySpan<byte> head)
    {
        if (backend.Settings.Tls is { SendsRequestHost: true })
            (_host ??= new RequestHost()).Set(RequestHost.FindHeader(head));
    }

    /// <summary>Returns the request's host if a connection to the server must send it as SNI; otherwise null.</summary>
    public RequestHost? HostFor(LoopServer server) => _host is { IsEmpty: false } && server.SendsRequestHost ? _host : null;

    /// <summary>Records a failed handshake. Returns true if it counts against the request's host, and not against the server.</summary>
    /// <param name="isExplicit">True for an alert or a rejected certificate; false if the connection has just ended.</param>
    public bool TryBlameHost(LoopServer server, bool isExplicit) =>
        _host is not null && server.SendsRequestHost && server.Load.AcceptedHosts.TryBlame(_host, isExplicit, Loop.Now);

    /// <summary>Looks up the client's server in the stick table.</summary>
    public void FindStickyServer(scoped in MessageView message)
    {
        if (_stick is not null || Backend!.Stick is not null)
            (_stick ??= new StickLookup()).Find(Backend!, message);
    }

    /// <summary>
    /// Acquires a server slot and a connection. The caller reads <c>State</c> to see how far the call got. Progress after the call returns
    /// is reported to the exchange's owner.
    /// </summary>
    /// <param name="bound">The server named by a persistence cookie, or null.</param>
    public void AcquireServer(ulong hash, LoopServer? bound = null, RequestTraits traits = default)
    {
        Hash = hash;
        _attempts = 0;
        IsResent = _wasRefused = false;
        _tried?.Clear();
        _reached = null;
        bound ??= reuse?.Private.FindPinnedServer(Backend!) ?? _stick?.Server;
        Canary?.IsSticky = bound is not null || Backend!.Hashes;
        _usesFailover = Backend!.FailoverPolicy is not null;
        if (_usesFailover)
        {
            (_failover ??= new RequestFailover(this)).Begin(Backend.FailoverPolicy!, bound, traits);
            _lastFailure = SessionOutcome.NoServer;
            SelectWithFailover();
            return;
        }

        Connect(
            Backend!.Slots.TryAcquire(hash, [], bound, out var wanted) ?? Backend.Slots.EnqueueOrAcquire(this, [], wanted),
            SessionOutcome.NoServer);
    }

    /// <summary>Takes the open connection and the slot of an exchange whose client has left.</summary>
    public void TakeOver(Exchange other)
    {
        Backend = other.Backend;
        Server = other.Server;
        Connection = other.Connection;
        State = other.State;
        HasSlot = other.HasSlot;
        _isCounted = other._isCounted;
        _work = other._work;
        Connection!.MoveTo(this);
        if (Connection.Codec is not null)
            Connection.UseFastCgi(Errors = new ErrorStream());
        other.Connection = null;
        other.HasSlot = other._isCounted = other._hasWorkExpired = false;
        other._work = ServerWork.Request;
    }

    /// <summary>Makes one attempt to open a new connection, without a slot, a timeout or counters.</summary>
    public void Probe(LoopServer server)
    {
        Backend = server.Backend;
        Server = server;
        State = ExchangeState.Connecting;
        OpenConnection();
    }

    /// <summary>Called when a slot has become free and has been reserved for this exchange.</summary>
    public void OnSlotGranted(LoopServer server)
    {
        try
        {
            // The slots of a frozen server become free as its requests time out. A sticky client must take the slot: it could select the
            // same server again, and two such clients would pass the slot to each other for ever.
            if (Failover is { IsSticky: false }
                && server.Record.Fault == ServerFault.Unresponsive
                && Backend!.HasTrustedServer(server, Tried))
            {
                server.ReleaseSlot();
                SelectWithFailover();
            }
            else
            {
                Connect(server, SessionOutcome.NoServer);
            }

            owner.Process();
        }
        catch (Exception error)
        {
            Loop.Contain(error, this);
        }
    }

    public void OnFault() => session.OnFault();

    public override void Expire()
    {
        if (Loop.Now < _deadline)
        {
            Loop.Wheel.Set(this, _deadline);
            return;
        }

        if (State == ExchangeState.Open)
        {
            SetWork(ServerWork.None);
            _hasWorkExpired = true;
            return;
        }

        if (State == ExchangeState.Queued)
            Fail(SessionOutcome.QueueTimeout);
        else if (State == ExchangeState.Pausing)
            RetryAfterPause(Server);
        else if (State == ExchangeState.Holding)
            SelectWithFailover();
        else if (State == ExchangeState.Settling)
            Open(connectTime: -1);
        else if (_connectingSince + this.ConnectTimeout() - Loop.Now is > 0 and var left && !HasBetterServer())
            SetTimer(left);
        else
            OnConnectFailed(SessionOutcome.ConnectTimeout);
        owner.Process();
    }

    /// <summary>Sets how the slot counts for <c>least-busy</c>.</summary>
    public void SetWork(ServerWork work)
    {
        if (work == _work || !HasSlot || _hasWorkExpired)
            return;
        Server!.Load.CountWork(_work, -1);
        Server.Load.CountWork(work, 1);
        _work = work;
    }

    /// <summary>Makes the slot of an open exchange count as <see cref="ServerWork.None"/> after this time.</summary>
    public void LimitWork(int milliseconds) => SetTimer(milliseconds);

    /// <summary>Counts bytes from and to the client.</summary>
    public void CountBytes(long bytesIn, long bytesOut)
    {
        session.CountBytes(bytesIn, bytesOut);
        if (_isCounted)
            Server!.CountBytes(bytesIn, bytesOut);
        else
            _earlyBytes += bytesIn;
    }

    /// <summary>Closes the connection or stops waiting for one. Keeps the slot.</summary>
    /// <param name="abort">True to close with RST.</param>
    public void Disconnect(bool abort)
    {
        StopWaiting();
        Connection?.End(abort);
        Connection = null;
    }

    /// <summary>Releases the server after a complete response and keeps the connection for the next request.</summary>
    /// <param name="clientKeepAlive">True if the next request may come from the same client.</param>
    public void Finish(bool clientKeepAlive)
    {
        reuse!.Return(Connection!, clientKeepAlive);
        Connection = null;
        Release();
    }

    /// <summary>Releases the queue position, the connection and the slot.</summary>
    public void Release()
    {
        StopWaiting();
        CloseConnection();
        State = ExchangeState.None;
        ReleaseSlot();
    }

    private EventLoop Loop { get; } = session.Client.Loop;

    private bool MustAwaitPool => reuse is null && Backend!.Settings is ServerPool { IsPaused: true };

    // A TLS handshake already shows that the application runs.
    private bool MustSettle =>
        reuse is not null && Failover is { RetriesConnections: true } && Server is { Tls: null } server
        && (server.Record.MayBeRestarting || Connection is { HungUp: true });

    /// <summary>Gets a connection to a server.</summary>
    /// <param name="server">
    /// The server on which a slot is held. If null, the exchange waits in its queue, or fails if it is not queued.
    /// </param>
    /// <param name="forceNew">True to skip connection reuse.</param>
    private void Connect(LoopServer? server, SessionOutcome ifNone, bool forceNew = false)
    {
        State = server is null && Ticket?.Queue is not null ? ExchangeState.Queued : ExchangeState.Connecting;
        if (server is not null)
        {
            Server = server;
            HasSlot = true;
            Search.HasSource = false;
        }

        if (State == ExchangeState.Queued)
        {
            SetTimer((long)Backend!.Settings.Balancing.QueueTimeout.TotalMilliseconds);
            return;
        }

        if (Search.Assigned < 0 && (server is not null || MustAwaitPool))
            Search.Assigned = Loop.Now;
        if (MustAwaitPool)
        {
            AwaitPool();
            return;
        }

        if (server is null)
        {
            Fail(ifNone);
            return;
        }

        // A request that is sent for the last time must not meet a stale connection.
        forceNew |= IsResent && !server.UsesHttp2;
        Connection = forceNew ? null : reuse?.TryAcquire(server, this);
        if (Connection is not null)
        {
            server.CountReuse();
            Open(connectTime: -1);
            return;
        }

        _attempts++;
        server.CountAttempt();
        var timeout = this.ConnectTimeout();
        if (Failover is { RetriesConnections: true } failover && (!failover.IsSticky || !server.InPool))
            timeout = Math.Min(timeout, failover.Policy.ConnectLimit);
        SetTimer(timeout);
        OpenConnection();
    }

    private void OpenConnection()
    {
        _connectingSince = Loop.Now;
        Connection = Loop.Backends.Connections.Rent();
        ContinueConnect(Connection.Connect(Server!, this, session.Endpoints.Source));
    }

    /// <summary>Handles the result of a connection attempt: notifies the owner, retries or fails.</summary>
    public void ContinueConnect(ConnectResult result)
    {
        switch (result)
        {
            case ConnectResult.Connected when MustSettle:
                State = ExchangeState.Settling;
                // The last packet of the handshake would otherwise wait for the request.
                Connection!.QuickAck();
                SetTimer(RequestFailover.SettleMilliseconds);
                break;
            case ConnectResult.Connected:
                Open(Loop.Now - _connectingSince);
                break;
            case ConnectResult.Refused:
                OnConnectFailed(SessionOutcome.ConnectFailed);
                break;
            case ConnectResult.HandshakeFailed:
                OnConnectFailed(SessionOutcome.ServerHandshakeFailed);
                break;
            case ConnectResult.HostRefused:
                OnHostRefused();
                break;
            case ConnectResult.NoResources:
                Fail(SessionOutcome.NoResources);
                break;
            case ConnectResult.NoPort:
                OnConnectFailed(SessionOutcome.NoResources);
                break;
        }
    }

    /// <param name="connectTime">Negative if it was not measured.</param>
    private void Open(long connectTime)
    {
        if (reuse is { AuthenticatesConnection: true })
            Connection!.PinToClient();
        if (reuse is not null && Server!.UsesHttp2 && !Connection!.IsStream)
            Connection = Connection.StartHttp2(this);
        else if (Backend is { Settings.Http.Php: not null })
            Connection!.UseFastCgi(Errors ??= new ErrorStream());
        State = ExchangeState.Open;
        Search.Connected = Connection!.LastActive = Loop.Now;
        Loop.Wheel.Cancel(this);
        if (HasSlot && !_isCounted)
        {
            _isCounted = true;
            Server!.CountSession(Loop.Now);
            Server.CountBytes(_earlyBytes, 0);
        }

        Search.IsHostUnknown = false;
        if (_host is not null && Server!.SendsRequestHost)
            Server.Load.AcceptedHosts.Add(_host);
        _stick?.RecordServer(Server!);
        Failover?.OnConnected(Server!, connectTime);
        owner.OnConnected();
    }

    private void Fail(SessionOutcome outcome)
    {
        Failure = outcome;
        Loop.Wheel.Cancel(this);
    }

    private void SetTimer(long milliseconds)
    {
        _deadline = Loop.Now + milliseconds;
        Loop.Wheel.Set(this, _deadline);
    }

    private void StopWaiting()
    {
        Loop.Wheel.Cancel(this);
        Ticket?.Cancel();
        if (State == ExchangeState.Queued && Search.Assigned < 0)
            Search.Assigned = Loop.Now;
    }

    private void CloseConnection()
    {
        Connection?.Close();
        Connection = null;
    }

    private void ReleaseSlot()
    {
        if (!HasSlot)
            return;
        Server!.Load.CountWork(_work, -1);
        _work = ServerWork.Request;
        HasSlot = _isCounted = _hasWorkExpired = false;
        Server.ReleaseSlot();
    }
}
