using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Alerts;
using HaActors.Net.Model.Tls;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Model;

/// <summary>
/// The validated, immutable configuration of the actors and the network layers. The host creates an instance from HOCON at startup, and a
/// new one with the next revision at every reload.
/// </summary>
/// <param name="Revision">Counts configurations since the process started, from 1.</param>
/// <param name="Node">This machine.</param>
/// <param name="Vips">All VIPs of the cluster, in name order.</param>
public sealed record NodeConfiguration(
    int Revision,
    NodeSettings Node,
    ImmutableArray<VipSettings> Vips,
    ImmutableArray<FrontendSettings> Frontends,
    ImmutableArray<BackendSettings> Backends)
{
    /// <summary>The certificate of the live page; null for none.</summary>
    public TlsCertificate? PageCertificate { get; init; }

    /// <summary>The revocation lists that frontends and backends name.</summary>
    public ImmutableArray<RevocationFile> RevocationFiles { get; init; } = [];

    /// <summary>Damping for VIP moves.</summary>
    public PlacementSettings Placement { get; init; } = new();

    /// <summary>"HOST:PORT" of the seeds and the remembered members, which are expected to be present.</summary>
    public ImmutableArray<string> Seeds { get; init; } = [];

    /// <summary>Used to compare configurations between nodes; null if the settings were not read from a file.</summary>
    public ConfigFingerprint? Fingerprint { get; init; }

    /// <summary>The networks that are always or never rejected.</summary>
    public ClientLists Clients { get; init; } = ClientLists.None;

    /// <summary>The downloaded lists that other settings name.</summary>
    public ImmutableArray<ListDownload> Downloads { get; init; } = [];

    /// <summary>Bounds on the tables that nodes share.</summary>
    public ReplicationSettings Replication { get; init; } = new();

    /// <summary>True with <c>mask-addresses</c>, so that the process log must not have a client's whole address.</summary>
    public bool MasksAddresses { get; init; }

    /// <summary>Null unless a backend has <c>balance = user</c>.</summary>
    public MailboxSettings? Mailboxes { get; init; }

    public AlertSettings Alerts { get; init; } = AlertSettings.None;

    /// <summary>The <c>ha.track</c> entries: local resources that VIPs may depend on in addition to their interface.</summary>
    public ImmutableArray<TrackSettings> Tracks { get; init; } = [];

    /// <summary>The <c>ha.sites</c> entries. Their frontends and backends are among the others.</summary>
    public ImmutableArray<SiteSettings> Sites { get; init; } = [];

    /// <summary>The <c>ha.scripts</c> entries, including those that no rule calls.</summary>
    public ImmutableArray<ScriptEntry> Scripts { get; init; } = [];

    /// <summary>One for each site that has <c>listed-names</c>.</summary>
    public ImmutableArray<NameListSettings> NameLists { get; init; } = [];
}

/// <summary>The <c>ha.clients</c> block.</summary>
/// <param name="Allowed">Networks whose clients are never banned or limited.</param>
/// <param name="Banned">Networks whose clients may not connect, unless they are also allowed.</param>
public sealed record ClientLists(ImmutableArray<IPNetwork> Allowed, ImmutableArray<IPNetwork> Banned)
{
    public static readonly ClientLists None = new([], []);

    public GeoIpSettings GeoIp { get; init; } = GeoIpSettings.None;

    /// <summary>Networks whose X-Forwarded-For and X-Forwarded-Proto name the client. They are exempt like <see cref="Allowed"/>.</summary>
    public ImmutableArray<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>The node adds their networks to <see cref="Allowed"/> for the worker.</summary>
    public ImmutableArray<ListUse> AllowedDownloads { get; init; } = [];

    /// <summary>The node adds their networks to <see cref="TrustedProxies"/> for the worker.</summary>
    public ImmutableArray<ListUse> TrustedDownloads { get; init; } = [];

    /// <summary>For the worker: says which of the <see cref="TrustedDownloads"/> has no copy and is not optional. Otherwise null.</summary>
    public string? AbsentProxies { get; init; }

    /// <summary>The node makes <see cref="BannedCopies"/> of them for the worker.</summary>
    public ImmutableArray<ListUse> BannedDownloads { get; init; } = [];

    public ImmutableArray<BannedCopy> BannedCopies { get; init; } = [];

    /// <summary>Those of the <see cref="TrustedProxies"/> that use another header. The first group that lists a proxy applies.</summary>
    public ImmutableArray<ProxyGroup> ProxyGroups { get; init; } = [];
}

/// <summary>An entry of <c>ha.clients.proxy-groups</c>.</summary>
/// <param name="Header">Holds the client's address.</param>
/// <param name="SendsScheme">True if the group's X-Forwarded-Proto counts.</param>
public sealed record ProxyGroup(ImmutableArray<IPNetwork> Networks, string Header, bool SendsScheme)
{
    /// <summary>The node adds their networks to <see cref="Networks"/> for the worker.</summary>
    public ImmutableArray<ListUse> Downloads { get; init; } = [];
}

/// <summary>This machine: the <c>ha.node</c> block.</summary>
/// <param name="Name">Unique in the cluster.</param>
/// <param name="Interface">The default interface for VIPs.</param>
/// <param name="Address">The node's own IPv4 address on that interface, used as the advert source and for its cluster endpoint.</param>
/// <param name="Weight">
/// Share of the VIPs relative to the other nodes, 0-1000. With 0 the node holds a VIP only if no other node can.
/// </param>
public sealed record NodeSettings(string Name, string Interface, IPAddress Address, int Weight)
{
    /// <summary>HAProxy's default.</summary>
    public const int MinBufferSize = 16 * 1024;

    /// <summary>Offsets into a buffer, including its headroom, must fit in 16 bits.</summary>
    public const int MaxBufferSize = 60 * 1024 - 1;

    /// <summary>The maximum size of a request or response head in bytes, 16384-61439 (HAProxy <c>tune.bufsize</c>).</summary>
    public int BufferSize { get; init; } = MinBufferSize;

    /// <summary>How long a peer may be silent before this node resets its connections, 0 s-1 h.</summary>
    public TimeSpan SilenceGrace { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The same for the ports of HTTP frontends, from 0 s to <see cref="SilenceGrace"/>. Null to treat all ports alike.</summary>
    public TimeSpan? HttpSilenceGrace { get; init; }

    public static TimeSpan MaxTicketKeyRotation { get; } = TimeSpan.FromHours(24);

    /// <summary>How long a key encrypts new TLS session tickets, 1 s-24 h.</summary>
    public TimeSpan TicketKeyRotation { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Enough for eight streams with the maximum flow-control window, or for hundreds with smaller windows.</summary>
    public const int DefaultHttp2MemoryMegabytes = 128;

    /// <summary>Memory that HTTP/2 streams may use together beyond their initial 64 kB each, 0-65536 MB.</summary>
    public int Http2MemoryMegabytes { get; init; } = DefaultHttp2MemoryMegabytes;

    /// <summary>The memory for connections, streams and buffers; 0 derives it from the limits of the process.</summary>
    public int MemoryBudgetMegabytes { get; init; }

    /// <summary>The file descriptors that the node may use; 0 for the limit of the process.</summary>
    public int MaxDescriptors { get; init; }

    /// <summary>The number of event loops, 1-64; 0 for one per processor (HAProxy <c>nbthread</c>).</summary>
    public int Threads { get; init; }
}
