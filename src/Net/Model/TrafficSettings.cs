using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>How a backend picks a server (HAProxy <c>balance</c>).</summary>
public enum BalanceAlgorithm
{
    /// <summary>Smooth weighted round robin.</summary>
    RoundRobin,

    /// <summary>Weighted round robin through a list made once.</summary>
    StaticRoundRobin,

    /// <summary>Fewest sessions for the weight.</summary>
    LeastConnections,

    /// <summary>First in configuration order that has room.</summary>
    First,

    /// <summary>Best of a few drawn at random.</summary>
    Random,

    /// <summary>By hash of the client's address.</summary>
    Source,

    /// <summary>By hash of the request's path; mode http.</summary>
    Uri,

    /// <summary>By hash of a header of the request; mode http.</summary>
    Header,
}

/// <summary>One <c>ha.frontends.NAME</c> entry: where to listen and which backend carries the connections.</summary>
/// <param name="Binds">Local endpoints; <c>*:80</c> is <see cref="IPAddress.Any"/>. Bound on every node, with IP_FREEBIND.</param>
/// <param name="Backend">Name of the backend; empty: only rules of mode http choose one, and whatever they do not gets 503.</param>
/// <param name="MaxConnections">Open connections per node, 1-1000000; above it new ones wait in the accept queue (HAProxy <c>maxconn</c>).</param>
/// <param name="Timeouts">Inactivity limits.</param>
public sealed record FrontendSettings(
    string Name,
    ImmutableArray<IPEndPoint> Binds,
    string Backend,
    int MaxConnections,
    TrafficTimeouts Timeouts)
{
    /// <summary>Null: mode tcp, connections are carried as they are.</summary>
    public HttpSettings? Http { get; init; }

    /// <summary>Linux passes connections to the servers, without the proxy (mode kernel); null: the proxy carries them.</summary>
    public KernelSettings? Kernel { get; init; }

    /// <summary>All that it takes, as texts for people.</summary>
    public IEnumerable<string> Endpoints => [.. Binds.Select(bind => $"{bind}"), .. (Kernel?.UdpBinds ?? []).Select(bind => $"udp {bind}")];

    /// <summary>Null: clients speak without TLS, or with the servers directly.</summary>
    public TlsBindSettings? Tls { get; init; }

    /// <summary>Clients begin with a PROXY header, version 1 or 2, that says who they are (<c>accept-proxy</c>).</summary>
    public bool AcceptProxy { get; init; }

    /// <summary>Backends by TLS server name, exact or <c>*.domain</c>; the handshake is passed on as it is. Other names, none, and clients that
    /// speak no TLS go to <see cref="Backend"/>.</summary>
    public ImmutableArray<ServerNameRule> ServerNames { get; init; } = [];

    /// <summary>Looked at in order, once for each connection: who may connect and, in mode tcp, to which backend (HAProxy <c>tcp-request connection</c>,
    /// <c>use_backend</c>).</summary>
    public ImmutableArray<HttpRule> ConnectionRules { get; init; } = [];

    /// <summary>How much a source may do, on all connections of the frontend, <see cref="LimitSettings.MostOfFrontend"/> at most.</summary>
    public ImmutableArray<LimitSettings> Limits { get; init; } = [];

    /// <summary>How long a client may take for what is looked at before a server is chosen, 10 ms-24 h (<c>tcp-request inspect-delay</c>).</summary>
    public TimeSpan InspectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Mode tcp, where servers speak first: how long a client waits for one, 1 min at most; who speaks before is reset. Zero: not at all.</summary>
    public TimeSpan GreetingDelay { get; init; }

    /// <summary>Connections are accepted only once the client has sent something (TCP_DEFER_ACCEPT); wrong where the server speaks first.</summary>
    public bool DeferAccept { get; init; }

    /// <summary>Silent connections of clients are looked after by the kernel (HAProxy <c>option clitcpka</c>).</summary>
    public bool KeepsAlive { get; init; }

    /// <summary>Its sessions are written to the session log, if there is one.</summary>
    public bool Log { get; init; } = true;

    /// <summary>What the log says of a session or request (HAProxy <c>log-format</c>); empty: as HAProxy's tcplog and httplog.</summary>
    public string LogFormat { get; init; } = "";

    /// <summary>Prepared only: it is checked like the others, and never opened.</summary>
    public bool Disabled { get; init; }

    /// <summary>Whether its clients can come to a backend: by default, by a rule of mode http, or by the TLS name that they ask for in mode tcp.</summary>
    public bool Serves(string backend) => Backend == backend || (Http is null
        ? ServerNames.Any(rule => rule.Backend == backend) || Choose(ConnectionRules, backend)
        : Choose(Http.Rules, backend));

    private static bool Choose(ImmutableArray<HttpRule> rules, string backend) => rules.Any(rule => rule.Action is HttpAction.UseBackend use && use.Backend == backend);
}

/// <summary>One TLS server name of a frontend.</summary>
/// <param name="Name">Exact, or <c>*.domain</c>.</param>
public sealed record ServerNameRule(string Name, string Backend);

/// <summary>HAProxy's <c>timeout connect|client|server</c>; each 10 ms-24 h.</summary>
/// <param name="Connect">Limit on one connection attempt to a server.</param>
/// <param name="Client">Longest silence of a client.</param>
/// <param name="Server">Longest silence of a server.</param>
public sealed record TrafficTimeouts(TimeSpan Connect, TimeSpan Client, TimeSpan Server)
{
    /// <summary>Longest silence of both sides once bytes are only passed on, in place of Client and Server (<c>timeout tunnel</c>); zero: none of its own.</summary>
    public TimeSpan Tunnel { get; init; }
}

/// <summary>Those of a backend, which go before its frontend's; zero: none of its own.</summary>
/// <param name="Connect">As <see cref="TrafficTimeouts.Connect"/>.</param>
/// <param name="Server">As <see cref="TrafficTimeouts.Server"/>.</param>
/// <param name="Tunnel">As <see cref="TrafficTimeouts.Tunnel"/>.</param>
public readonly record struct ServerTimeouts(TimeSpan Connect, TimeSpan Server, TimeSpan Tunnel);

/// <summary>How the servers of a backend are used. Event loops read these very objects, so that a setting is copied nowhere.</summary>
public abstract record BackendUse(string Name, BalanceAlgorithm Balance)
{
    public BalanceSettings Balancing { get; init; } = new();

    /// <summary>By frontends of mode http.</summary>
    public HttpPoolSettings Http { get; init; } = new();

    /// <summary>How the servers are spoken to by TLS; null: without.</summary>
    public TlsServerSettings? Tls { get; init; }

    public ServerTimeouts Timeouts { get; init; }
}

/// <summary>One <c>ha.backends.NAME</c> entry: a set of servers, how to pick one, how to check them.</summary>
/// <param name="PreferLocal">Use servers on this node's own addresses while any of them is usable.</param>
/// <param name="Check">Of servers that have none of their own; null: those are not checked and count as up.</param>
public sealed record BackendSettings(
    string Name,
    BalanceAlgorithm Balance,
    bool PreferLocal,
    CheckSettings? Check,
    ImmutableArray<ServerSettings> Servers)
    : BackendUse(Name, Balance)
{
    /// <summary>What is run when one of its servers changes.</summary>
    public NotifySettings Notify { get; init; } = NotifySettings.None;

    /// <summary>The check that a server is probed by; null: by none.</summary>
    public CheckSettings? CheckOf(ServerSettings server) => server.Health.Track.IsEmpty ? server.Health.Check ?? Check : null;

    /// <summary>Whether checks decide over a server, its own or another's.</summary>
    public bool IsChecked(ServerSettings server) => CheckOf(server) is not null || !server.Health.Track.IsEmpty;
}

/// <summary>One server of a backend.</summary>
/// <param name="Name">Key of the entry, unique in its backend.</param>
/// <param name="Host">IP address or host name; a name is resolved when the server is used, not at start.</param>
/// <param name="Port">1-65535.</param>
/// <param name="Weight">0-256 (HAProxy <c>weight</c>); 0 takes no new connections.</param>
/// <param name="Backup">Used only when no other server of the backend is usable.</param>
public record ServerSettings(string Name, string Host, int Port, int Weight, bool Backup)
{
    /// <summary>Host and port as one text.</summary>
    public string Address => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Its number among the servers of a template, from 1; 0 without a template (HAProxy <c>server-template</c>).</summary>
    public int Place { get; init; }

    /// <summary>The number of servers in its template.</summary>
    public int TemplateSize { get; init; }

    /// <summary>What <see cref="Names.IHostNames"/> is asked for.</summary>
    public string Lookup => Place == 0 ? Host : $"{Host}/{Place}/{TemplateSize}";

    /// <summary>Sessions at once per node, 1-1000000; more wait (HAProxy <c>maxconn</c>). 0: no limit.</summary>
    public int MaxConnections { get; init; }

    /// <summary>What is told to the server before the client's bytes.</summary>
    public ProxyHeader SendProxy { get; init; }

    /// <summary>Value of the cookie that binds clients to it; empty: its name.</summary>
    public string Cookie { get; init; } = "";

    /// <summary>In maintenance until an operator says otherwise.</summary>
    public bool Disabled { get; init; }

    /// <summary>What of its health is its own.</summary>
    public ServerHealthSettings Health { get; init; } = ServerHealthSettings.None;
}
