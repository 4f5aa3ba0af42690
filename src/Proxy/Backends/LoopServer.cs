using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Backends;

/// <summary>A server of one <see cref="LoopBackend"/>. Changed only on the loop's thread.</summary>
internal sealed class LoopServer : BalancedServer
{
    private readonly SlotGrant _grant;
    private SlotGrant? _reservedGrant;

    /// <param name="load">Shared with the other loops.</param>
    /// <param name="counters">This loop's counters, indexed by <see cref="ServerCounter"/>.</param>
    public LoopServer(LoopBackend backend, string name, ServerLoad load, CounterCell counters, int loop)
    {
        (Backend, Name, Load, Counters) = (backend, name, load, counters);
        Queue = load.Waiting.QueueOf(loop);
        Idle = new IdleConnectionPool(backend);
        _grant = new SlotGrant(this, isReserved: false);
        DispatchCallback = _ => Backend.Slots.DispatchWaiting();
    }

    public LoopBackend Backend { get; }

    public string Name { get; }

    public ServerLoad Load { get; }

    public ServerRecord Record => Load.Record;

    public CounterCell Counters { get; }

    /// <summary>Sessions that wait for this particular server.</summary>
    public WaitQueue Queue { get; }

    /// <summary>The action that a loop posts after it has released a slot. Cached, so posting allocates nothing.</summary>
    public Action<EventLoop> DispatchCallback { get; }

    /// <summary>The idle HTTP connections to this server.</summary>
    public IdleConnectionPool Idle { get; }

    /// <summary>The HTTP/2 connections to this server, shared by many clients.</summary>
    public List<Http2ServerConnection> Http2Connections => field ??= [];

    /// <summary>True if mode http uses HTTP/2 with this server.</summary>
    public bool UsesHttp2 { get; private set; }

    public SocketName Address { get; private set; }

    /// <summary>The path that replaces <see cref="Address"/> for a server on a Unix socket, otherwise null.</summary>
    public byte[]? UnixPath { get; private set; }

    /// <summary>
    /// Incremented when the address or protocol changes. An HTTP connection that was opened before the change finishes its work but is not
    /// reused.
    /// </summary>
    public int Generation { get; private set; }

    /// <summary>The settings, with the current weight. Null if the server was never in a pool.</summary>
    public PoolServer? Settings { get; private set; }

    /// <summary>The maximum number of concurrent sessions on this node, or <see cref="ServerLoad.NoLimit"/>.</summary>
    public int MaxConnections { get; private set; } = ServerLoad.NoLimit;

    /// <summary>The value of the persistence cookie that binds a client to this server.</summary>
    public byte[] Cookie { get; private set; } = [];

    /// <summary>Mode http: true if each connection identifies one client to the server and so cannot be shared.</summary>
    public bool IsPrivate => Settings!.SendProxy != ProxyHeader.None || Backend.Settings.Balancing.SourceClient;

    public bool IsCanary => Settings!.IsCanary;

    /// <summary>The server's number in the backend's stick table, or -1.</summary>
    public int StickId { get; set; } = -1;

    /// <summary>True if the server is in the pool, even if it accepts only sessions that persistence has bound to it.</summary>
    public bool InPool { get; set; }

    /// <summary>
    /// True if the server also accepts sessions that persistence has not bound to it, including those in the backend's queue.
    /// </summary>
    public bool AcceptsNewSessions { get; set; }

    public override long OpenSessions => Load.Open;

    public override long ActiveRequests => Load.Active;

    public override long ActivePages => Load.Pages;

    public override bool HasFreeSlot => Load.Open < MaxConnections;

    public override bool MayTakeOtherTurns => FailoverPolicy.HasNoRecentFailure(Record, Backend.Loop.Now);

    /// <summary>The TLS client configuration; null without TLS.</summary>
    public TlsClientState? Tls { get; private set; }

    /// <summary>True with <c>tls.sni-from-host</c>, unless the server has no TLS.</summary>
    public bool SendsRequestHost => Tls is { Connector.Settings.SendsRequestHost: true };

    /// <param name="tls">Null if connections to the server do not use TLS.</param>
    public void Apply(PoolServer settings, TlsConnector? tls)
    {
        var former = Settings;
        var protocolChanged = tls != Tls?.Connector || settings.Host != former?.Host || settings.DnsName != former.DnsName
            || UsesHttp2 != Backend.Settings.Http.UsesHttp2;
        UsesHttp2 = Backend.Settings.Http.UsesHttp2;
        if (protocolChanged)
            Tls = tls is null ? null : new TlsClientState(tls, settings.HostName);
        if (former is not null && (protocolChanged || !former.Endpoint.Equals(settings.Endpoint) || former.SendProxy != settings.SendProxy))
        {
            Generation++;
            Idle.Clear();
        }

        Settings = settings;
        Weight = settings.Weight;
        Address = new SocketName(settings.Endpoint);
        UnixPath = settings.IsUnixSocket ? Encoding.UTF8.GetBytes(settings.Host) : null;
        MaxConnections = settings.MaxConnections == 0 ? ServerLoad.NoLimit : settings.MaxConnections;
        Cookie = Encoding.ASCII.GetBytes(settings.Cookie.Length > 0 ? settings.Cookie : settings.Name);
    }

    /// <summary>True if a connection of the same server in another configuration has this one's address, protocol and TLS.</summary>
    public bool ConnectsLike(LoopServer other) =>
        Settings!.Endpoint.Equals(other.Settings!.Endpoint) && Settings.HostName == other.Settings.HostName
        && Settings.Host == other.Settings.Host && Settings.SendProxy == other.Settings.SendProxy && UsesHttp2 == other.UsesHttp2
        && IsPrivate == other.IsPrivate && Backend.Settings.Http.Php is null
        && new SettingsComparer().AreEqual(Tls?.Connector.Settings, other.Tls?.Connector.Settings);

    /// <summary>Closes the idle connections, and opens no more streams on the others.</summary>
    public void StopReuse()
    {
        Idle.Clear();
        Http2Connections.ForEach(streams => streams.Retire());
    }

    /// <summary>Opens a stream on an existing HTTP/2 connection. Returns null if none for the host has capacity.</summary>
    public ServerConnection? OpenStream(Exchange user, RequestHost? host)
    {
        foreach (var streams in Http2Connections)
        {
            if (streams.CanOpenStream && streams.Generation == Generation && RequestHost.AreEqual(streams.Transport.Host, host))
                return streams.Transport.OpenStream(user, uses: 1);
        }

        return null;
    }

    /// <summary>Counts bytes from and to clients.</summary>
    public void CountBytes(long bytesIn, long bytesOut)
    {
        if (bytesIn > 0)
            Counters.Add(ServerCounter.BytesIn, bytesIn);
        if (bytesOut > 0)
            Counters.Add(ServerCounter.BytesOut, bytesOut);
    }

    /// <summary>Counts the start of a connection attempt.</summary>
    public void CountAttempt()
    {
        Counters.Add(ServerCounter.Exchange + ExchangeCounter.Connects, 1);
        Backend.Counters.Add(ExchangeCounter.Connects, 1);
    }

    /// <summary>Counts a failed connection attempt.</summary>
    /// <param name="isRequest">True in mode http.</param>
    public void CountFailure(bool isRequest)
    {
        Counters.Add(ServerCounter.ConnectErrors, 1);
        RecordConnectionError();
        if (isRequest)
            RecordBadResponse();
    }

    /// <summary>Counts the start of a session or request.</summary>
    public void CountSession(long now)
    {
        Counters.Add(ServerCounter.Connected, 1);
        Counters.Set(ServerCounter.Exchange + ExchangeCounter.LastSession, now);
        Backend.Counters.Set(ExchangeCounter.LastSession, now);
    }

    /// <summary>Counts a request that reuses a connection.</summary>
    public void CountReuse()
    {
        Counters.Add(ServerCounter.Exchange + ExchangeCounter.Reuses, 1);
        Backend.Counters.Add(ExchangeCounter.Reuses, 1);
    }

    /// <summary>Records that the server refused, reset or did not accept a connection.</summary>
    public void RecordConnectionError() => Load.ConnectionErrors.RecordFailure();

    public void RecordHandshakeError(string fault)
    {
        Load.HandshakeError = fault;
        Counters.Add(ServerCounter.HandshakeErrors, 1);
    }

    /// <summary>Resets the count of consecutive connection errors.</summary>
    public void RecordSuccess() => Load.ConnectionErrors.RecordSuccess();

    /// <summary>
    /// Records a request that the server did not accept, or whose response had a failure status, was invalid or timed out.
    /// </summary>
    public void RecordBadResponse() => Load.BadResponses.RecordFailure();

    /// <summary>Records a response.</summary>
    /// <param name="status">
    /// 100-599. As in HAProxy (http_ana.c), 5xx counts as a server failure, except 501 and 505, which concern the request.
    /// </param>
    public void RecordResponse(int status)
    {
        RecordSuccess();
        if (status < 500)
            Backend.WaitingRoom?.CountResponse(Backend.Loop.Now);
        if (status < 500 || status is 501 or 505)
            Load.BadResponses.RecordSuccess();
        else
            RecordBadResponse();
    }

    public bool TryAcquireSlot() => Load.TryAcquire(MaxConnections);

    /// <summary>Releases a slot, handing it to the oldest waiter if there is one.</summary>
    public void ReleaseSlot() => Backend.Slots.Release(this);

    public SlotGrant GetGrant(bool isReserved) => isReserved ? _reservedGrant ??= new SlotGrant(this, isReserved: true) : _grant;
}
