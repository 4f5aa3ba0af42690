using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;

namespace HaActors.Net.Model;

/// <summary>How a backend picks a server (HAProxy <c>balance</c>).</summary>
public enum BalanceAlgorithm
{
    /// <summary>Smooth weighted round robin.</summary>
    RoundRobin,

    /// <summary>Weighted round robin over a precomputed list.</summary>
    StaticRoundRobin,

    /// <summary>Fewest sessions relative to the weight.</summary>
    LeastConnections,

    /// <summary>The first server in configuration order with a free slot.</summary>
    First,

    /// <summary>The least loaded of a few randomly chosen servers.</summary>
    Random,

    /// <summary>By hash of the client's address.</summary>
    Source,

    /// <summary>By hash of the request's path; mode http.</summary>
    Uri,

    /// <summary>By hash of a header of the request; mode http.</summary>
    Header,

    /// <summary>Weighted round robin, in which a server leaves its turn to a less busy one.</summary>
    LeastBusy,

    /// <summary>By hash of a query parameter, and by round robin for requests without it; mode http.</summary>
    UrlParameter,

    /// <summary>By the name with which an IMAP or POP3 client logs in; see <see cref="MailboxSettings"/>.</summary>
    User,
}

/// <summary>A <c>ha.frontends.NAME</c> entry: where to listen, and which backend receives the connections.</summary>
/// <param name="Binds">Local endpoints; <c>*:80</c> is <see cref="IPAddress.Any"/>. Bound on every node, with IP_FREEBIND.</param>
/// <param name="Backend">The default backend. If empty, only HTTP rules select one, and other requests get 503.</param>
/// <param name="MaxConnections">
/// Open connections per node, 1-1000000; above this limit, new connections wait in the accept queue (HAProxy <c>maxconn</c>).
/// </param>
/// <param name="Timeouts">Inactivity timeouts.</param>
public sealed record FrontendSettings(
    string Name,
    ImmutableArray<IPEndPoint> Binds,
    string Backend,
    int MaxConnections,
    TrafficTimeouts Timeouts)
{
    /// <summary>Null in mode tcp, which proxies connections unchanged.</summary>
    public HttpSettings? Http { get; init; }

    /// <summary>True if <c>maxconn</c> is not written. A frontend with sites then takes more clients if the machine allows it.</summary>
    public bool HasDefaultMaxConnections { get; init; }

    /// <summary>The protocol of the entry of <c>ha.services</c> that has this name; null for other frontends.</summary>
    public string? ServiceProtocol { get; init; }

    /// <summary>Those of <see cref="Binds"/> that the operator has not written. The frontend opens without them if it must.</summary>
    public ImmutableArray<IPEndPoint> OptionalBinds { get; init; } = [];

    /// <summary>The TCP ports of <see cref="Binds"/> that are not written as part of a range.</summary>
    public ImmutableArray<int> SinglePorts { get; init; } = [];

    /// <summary>Set in mode kernel, where Linux forwards connections without the proxy; otherwise null.</summary>
    public KernelSettings? Kernel { get; init; }

    /// <summary>All listen endpoints, formatted for display.</summary>
    public IEnumerable<string> Endpoints => [.. Binds.FormatRanges(), .. (Kernel?.UdpBinds ?? []).FormatRanges().Select(x => $"udp {x}")];

    /// <summary>Null if clients use no TLS, or TLS is passed through to the servers.</summary>
    public TlsBindSettings? Tls { get; init; }

    /// <summary>Null unless the proxy reads the login of IMAP or POP3, or the recipients of LMTP.</summary>
    public LoginSettings? Login { get; init; }

    /// <summary>Also serves HTTP/3, on the UDP ports of <see cref="Binds"/>. Only in mode http with TLS.</summary>
    public bool Http3 { get; init; }

    /// <summary>The UDP endpoints for <see cref="Http3"/>.</summary>
    public ImmutableArray<IPEndPoint> QuicBinds => Http3 && !Disabled ? Binds : [];

    /// <summary>Connections start with a PROXY header, version 1 or 2, that identifies the client (<c>accept-proxy</c>).</summary>
    public bool AcceptProxy { get; init; }

    /// <summary>The peers that may send that header. Null admits all, and an empty list none.</summary>
    public ImmutableArray<IPNetwork>? ProxySenders { get; init; }

    /// <summary>The node adds their networks to <see cref="ProxySenders"/> for the worker.</summary>
    public ImmutableArray<ListUse> ProxySenderDownloads { get; init; } = [];

    /// <summary>
    /// Selects backends by TLS server name, exact or <c>*.domain</c>, and passes the handshake through unchanged. Clients with another
    /// name, no name or no TLS go to <see cref="Backend"/>.
    /// </summary>
    public ImmutableArray<ServerNameRule> ServerNames { get; init; } = [];

    /// <summary>
    /// Evaluated in order, once per connection. These rules decide whether a client may connect and, in mode tcp, which backend it is sent
    /// to (HAProxy <c>tcp-request connection</c>, <c>use_backend</c>).
    /// </summary>
    public ImmutableArray<HttpRule> ConnectionRules { get; init; } = [];

    /// <summary>Per-source limits across all connections of the frontend; see <see cref="LimitSettings.MaxPerFrontend"/>.</summary>
    public ImmutableArray<LimitSettings> Limits { get; init; } = [];

    /// <summary>
    /// How long to wait for the client data that is inspected before a server is chosen, 10 ms-24 h (<c>tcp-request inspect-delay</c>).
    /// </summary>
    public TimeSpan InspectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// For mode tcp with protocols where the server sends first: the delay before a client is connected to a server, at most 1 min. A
    /// client that sends data during the delay is reset. Zero disables it.
    /// </summary>
    public TimeSpan GreetingDelay { get; init; }

    /// <summary>
    /// Accepts a connection only after the client has sent data (TCP_DEFER_ACCEPT). Do not use it if the server sends first.
    /// </summary>
    public bool DeferAccept { get; init; }

    /// <summary>Enables TCP keep-alive on client connections (HAProxy <c>option clitcpka</c>).</summary>
    public bool TcpKeepAlive { get; init; }

    /// <summary>The silence before the first keepalive probe, 1 s-9 h. Zero for the system's timing.</summary>
    public TimeSpan TcpKeepAliveIdle { get; init; }

    /// <summary>True if the frontend's sessions are written to the session log. Has no effect unless a session log is configured.</summary>
    public bool Log { get; init; } = true;

    /// <summary>
    /// The log format for a session or request (HAProxy <c>log-format</c>); empty for HAProxy's tcplog and httplog formats.
    /// </summary>
    public string LogFormat { get; init; } = "";

    /// <summary>A disabled frontend is validated like the others, but never opened.</summary>
    public bool Disabled { get; init; }

    /// <summary>
    /// Whether this frontend can route to a backend. Scans all rules; use <see cref="ServedBackends"/> to test many backends.
    /// </summary>
    public bool Serves(string backend) => ServedBackends().Contains(backend);

    /// <summary>
    /// The backends that this frontend can route to: its default backend, and those selected by a site, a rule or a TLS server name.
    /// </summary>
    public IEnumerable<string> ServedBackends()
    {
        yield return Backend;
        foreach (var site in Http?.Sites ?? [])
        {
            foreach (var backend in site.IsServedBy(Name) ? site.Backends : [SiteSettings.RedirectBackend])
                yield return backend;
        }

        foreach (var name in Http is null ? ServerNames : [])
            yield return name.Backend;
        foreach (var backend in (Http?.Rules ?? ConnectionRules).SelectMany(rule => rule.Action.ListBackends()))
            yield return backend;
    }
}

/// <summary>One TLS server name of a frontend.</summary>
/// <param name="Name">Exact, or <c>*.domain</c>.</param>
public sealed record ServerNameRule(string Name, string Backend);

/// <summary>HAProxy's <c>timeout connect|client|server</c>; each 10 ms-24 h.</summary>
/// <param name="Connect">The timeout of one connection attempt to a server.</param>
/// <param name="Client">The client inactivity timeout.</param>
/// <param name="Server">The server inactivity timeout.</param>
public sealed record TrafficTimeouts(TimeSpan Connect, TimeSpan Client, TimeSpan Server)
{
    /// <summary>
    /// The inactivity timeout for both sides of a tunnel, which replaces Client and Server (<c>timeout tunnel</c>); zero if not set.
    /// </summary>
    public TimeSpan Tunnel { get; init; }
}

/// <summary>A backend's timeouts, which override the frontend's; zero means not set.</summary>
/// <param name="Connect">See <see cref="TrafficTimeouts.Connect"/>.</param>
/// <param name="Server">See <see cref="TrafficTimeouts.Server"/>.</param>
/// <param name="Tunnel">See <see cref="TrafficTimeouts.Tunnel"/>.</param>
public readonly record struct ServerTimeouts(TimeSpan Connect, TimeSpan Server, TimeSpan Tunnel);

/// <summary>How the servers of a backend are used. Event loops read these objects directly, so no setting is copied.</summary>
public abstract record BackendPolicy(string Name, BalanceAlgorithm Balance)
{
    /// <summary>Its name in messages: the site and path that it serves, such as <c>shop.example.com/api</c>, or else its name.</summary>
    public string Title { get => field ?? Name; init; }

    /// <summary>The name of the site that it belongs to, or null.</summary>
    public string? Site { get; init; }

    public BalanceSettings Balancing { get; init; } = new();

    /// <summary>Applies to traffic from frontends in mode http.</summary>
    public HttpPoolSettings Http { get; init; } = new();

    /// <summary>The TLS settings for server connections; null for no TLS.</summary>
    public TlsServerSettings? Tls { get; init; }

    public ServerTimeouts Timeouts { get; init; }
}

/// <summary>A <c>ha.backends.NAME</c> entry: a set of servers, how to pick one, and how to check them.</summary>
/// <param name="PreferLocal">Use servers on this node's own addresses while any of them is usable.</param>
/// <param name="Check">The check for servers without their own. If null, those servers are not checked and count as up.</param>
public sealed record BackendSettings(
    string Name,
    BalanceAlgorithm Balance,
    bool PreferLocal,
    CheckSettings? Check,
    ImmutableArray<ServerSettings> Servers)
    : BackendPolicy(Name, Balance)
{
    /// <summary>Also the default. Most server names are in /etc/hosts and never change.</summary>
    public static readonly TimeSpan MaxResolveInterval = TimeSpan.FromSeconds(30);

    /// <summary>The time between lookups of the servers' host names (HAProxy <c>timeout resolve</c>).</summary>
    public TimeSpan ResolveInterval { get; init; } = MaxResolveInterval;

    /// <summary>
    /// For a path of a site that has the same servers as the site or an enclosing path: that backend. Its admin states, weights and added
    /// servers apply here too. Otherwise null.
    /// </summary>
    public string? SharesServersOf { get; init; }

    /// <summary>True if having no usable server is not a fault, as for a port of synchronous replicas in an asynchronous cluster.</summary>
    public bool MayBeEmpty { get; init; }

    /// <summary>True if a server that fails while another has clients stays in maintenance until an operator returns it.</summary>
    public bool HoldsFailedServers { get; init; }

    /// <summary>False if status judges the servers by their visitors and health checks alone.</summary>
    public bool UsesStatusProbe { get; init; } = true;

    /// <summary>The share of failed requests from which status warns, 1-100; 0 for never.</summary>
    public int FailingPercent { get; init; } = 10;

    /// <summary>The programs to run when a server changes state.</summary>
    public NotifySettings Notify { get; init; } = NotifySettings.None;

    /// <summary>The source from which servers are discovered in addition to the configured ones; null if there is none.</summary>
    public DiscoverySettings? Discovery { get; init; }

    /// <summary>True until the first lookup of <see cref="Discovery"/> has ended. <see cref="Servers"/> is incomplete until then.</summary>
    public bool IsDiscoveryPending { get; init; }

    /// <summary>The settings of servers that are discovered or added at run time, except for name and address.</summary>
    public ServerSettings ServerDefaults { get; init; } = new("", "", 0, 100, false);

    /// <summary>True if the servers speak SMTP, and get clients whose TLS the node has ended. Those do not send STARTTLS.</summary>
    public bool GetsDecryptedSmtp { get; init; }

    /// <summary>
    /// False if the backend has neither servers nor discovery. The rules of such a backend generate all of its responses.
    /// </summary>
    public bool NeedsServers => !Servers.IsEmpty || Discovery is not null;

    /// <summary>Whether messages name a server by its address: the servers of sites, and those with a generated name.</summary>
    public bool KnowsByAddress(ServerSettings server) => Title != Name || server.Title != server.Name;

    /// <summary>Names a server with its backend: <c>app/s1</c>, or <c>shop.example.com 10.0.0.21:8080</c>.</summary>
    public string Describe(ServerSettings server) => KnowsByAddress(server) ? $"{Title} {server.Title}" : $"{Name}/{server.Name}";

    /// <summary>Like <see cref="Describe(ServerSettings)"/>, also for a server that has been removed.</summary>
    public string Describe(string server) =>
        Servers.FirstOrDefault(each => each.Name == server) is { } known ? Describe(known) : $"{Title}/{server}";

    /// <summary>Returns the client certificate that traffic or health checks present; null for none.</summary>
    public TlsCertificate? FindClientCertificate() => Tls?.Certificate
        ?? Servers.Select(CheckOf).Prepend(Check).FirstOrDefault(check => check is { Probe.UsesTls: true })?.ClientCertificate;

    /// <summary>The check that probes a server; null for none.</summary>
    public CheckSettings? CheckOf(ServerSettings server) => server.Health.Track.IsEmpty ? server.Health.Check ?? Check : null;

    /// <summary>The database role that a server's own check, or the check that it tracks, requires; null for none.</summary>
    public RoleSettings? RoleOf(ServerSettings server) => CheckOf(server)?.Probe.Role ?? server.Health.TrackedRole;

    /// <summary>
    /// Whether the server's state comes from a health check: either its own check or the check of a server that it tracks.
    /// </summary>
    public bool IsChecked(ServerSettings server) => CheckOf(server) is not null || !server.Health.Track.IsEmpty;

    /// <summary>Whether both backends have the same server addresses, whatever their other settings.</summary>
    public bool HasServersOf(BackendSettings other) => Discovery == other.Discovery
        && Servers.Select(server => server.Address).ToHashSet().SetEquals(other.Servers.Select(server => server.Address));
}

/// <summary>One server of a backend.</summary>
/// <param name="Name">Key of the entry, unique in its backend.</param>
/// <param name="Host">IP address or host name; a name that does not resolve is not a configuration error.</param>
/// <param name="Port">1-65535.</param>
/// <param name="Weight">0-256 (HAProxy <c>weight</c>); 0 takes no new connections.</param>
/// <param name="Backup">Used only when no other server of the backend is usable.</param>
public record ServerSettings(string Name, string Host, int Port, int Weight, bool Backup)
{
    /// <summary>True if <see cref="Host"/> is the path of a Unix socket. Its port is 0, and it counts as a server on loopback.</summary>
    public bool IsUnixSocket => Host.StartsWith('/');

    /// <summary>The host for TLS and for the Host header of checks.</summary>
    public string HostName => IsUnixSocket ? "localhost" : DnsName ?? Host;

    /// <summary>The node whose drain also drains this server, or null.</summary>
    [JsonIgnore]
    public string? Node { get; init; }

    /// <summary>The name under which discovery found the address in <see cref="Host"/>; otherwise null.</summary>
    public string? DnsName { get; init; }

    /// <summary>
    /// The SRV priority of a backup, 1-65535. The usable backups with the lowest priority share the traffic. Null for other servers.
    /// </summary>
    public int? Priority { get; init; }

    /// <summary>The address as text: HOST:PORT or unix:PATH.</summary>
    public string Address => IsUnixSocket ? $"unix:{Host}" : Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>
    /// The server's position among those generated from a template, starting at 1; 0 without a template (HAProxy <c>server-template</c>).
    /// </summary>
    public int AddressPosition { get; init; }

    /// <summary>The number of servers in its template.</summary>
    public int TemplateSize { get; init; }

    /// <summary>Its name in messages: the address if the name was generated from it, as in a list of addresses; or else the name.</summary>
    [JsonIgnore]
    public string Title => IsGeneratedName(Name, Address) ? Address : Name;

    /// <summary>Whether a server's name is its address with other characters replaced. The longest names end in a hash instead.</summary>
    public static bool IsGeneratedName(string name, string address)
    {
        const int maxLength = 63, hashLength = 9;
        return name.Contains('_') && (name.Length == maxLength
            ? Letters(address).StartsWith(Letters(name[..^hashLength]), StringComparison.OrdinalIgnoreCase)
            : Letters(address).Equals(Letters(name), StringComparison.OrdinalIgnoreCase));

        static string Letters(string text) => string.Concat(text.Where(char.IsAsciiLetterOrDigit));
    }

    /// <summary>The name passed to the resolver.</summary>
    public string Lookup => this switch
    {
        { IsUnixSocket: true } => "127.0.0.1",
        { AddressPosition: > 0 } => $"{Host}/{AddressPosition}/{TemplateSize}",
        { ChoosesAddressForPort: > 0 } when !IPAddress.TryParse(Host, out _) => $"{Host}/{ChoosesAddressForPort}",
        _ => Host,
    };

    /// <summary>
    /// If not 0, checks try every address of <see cref="Host"/>, and traffic goes to the one that accepts. Servers with the same host and
    /// the same value share that choice.
    /// </summary>
    public int ChoosesAddressForPort { get; init; }

    /// <summary>Identifies the server across reloads. The server keeps its health state as long as these values stay the same.</summary>
    public (string Name, string Host, int Port) Identity() => (Name, Host, Port);

    /// <summary>The <see cref="Identity"/> and the settings that decide whether the server gets new sessions.</summary>
    public (string Name, string Host, int Port, bool Backup, bool IsUnused) Membership() =>
        (Name, Host, Port, Backup, Disabled || Weight == 0);

    /// <summary>Concurrent sessions per node, 1-1000000; further sessions are queued (HAProxy <c>maxconn</c>). 0 means no limit.</summary>
    public int MaxConnections { get; init; }

    /// <summary>The PROXY header sent before the client's data.</summary>
    public ProxyHeader SendProxy { get; init; }

    /// <summary>True if traffic to this server is not encrypted although its backend uses TLS (HAProxy <c>no-ssl</c>).</summary>
    public bool SkipsTls { get; init; }

    /// <summary>The value of the persistence cookie for this server; empty to use its name.</summary>
    public string Cookie { get; init; } = "";

    /// <summary>The server starts in maintenance until an operator enables it.</summary>
    public bool Disabled { get; init; }

    /// <summary>The server's own health settings. They can hold passwords, so the proxy's worker does not get them.</summary>
    [JsonIgnore]
    public ServerHealthSettings Health { get; init; } = ServerHealthSettings.None;
}
