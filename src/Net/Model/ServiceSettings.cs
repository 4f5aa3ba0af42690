using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>
/// Everything that the actors and the network layers act on, validated and immutable. The host makes one from HOCON at start
/// and one more at every reload, with the next revision.
/// </summary>
/// <param name="Revision">Counts configurations since the process started, from 1.</param>
/// <param name="Node">This machine.</param>
/// <param name="Vips">All VIPs of the cluster, in name order.</param>
public sealed record ServiceSettings(
    int Revision,
    NodeSettings Node,
    ImmutableArray<VipSettings> Vips,
    ImmutableArray<FrontendSettings> Frontends,
    ImmutableArray<BackendSettings> Backends)
{
    /// <summary>How calmly VIPs are rearranged.</summary>
    public PlacementSettings Placement { get; init; } = new();

    /// <summary>"HOST:PORT" of the nodes that the configuration names, which are to be there.</summary>
    public ImmutableArray<string> Seeds { get; init; } = [];

    /// <summary>
    /// The backends that differ from the revision before, those that are gone included, if nothing else does and no server tracks another; null: anything may
    /// differ. Those with <c>notify-first</c> count as changed.
    /// </summary>
    public ImmutableHashSet<string>? ChangedBackends { get; init; }

    /// <summary>By which nodes compare their configurations; null: the settings were not read from a file.</summary>
    public ConfigFingerprint? Fingerprint { get; init; }

    /// <summary>Whose clients are turned away always, or never.</summary>
    public ClientLists Clients { get; init; } = ClientLists.None;

    /// <summary>Bounds on the tables that nodes share.</summary>
    public ReplicationSettings Replication { get; init; } = new();

    /// <summary>What VIPs may depend on beside their interface.</summary>
    public ImmutableArray<TrackSettings> Tracks { get; init; } = [];
}

/// <summary>The <c>ha.clients</c> block: networks.</summary>
/// <param name="Allowed">Their clients are never banned, and no limit holds for them.</param>
/// <param name="Banned">Their clients may not connect, unless they are allowed.</param>
public sealed record ClientLists(ImmutableArray<IPNetwork> Allowed, ImmutableArray<IPNetwork> Banned)
{
    public static readonly ClientLists None = new([], []);
}

/// <summary>This machine: the <c>ha.node</c> block.</summary>
/// <param name="Name">Unique in the cluster.</param>
/// <param name="Interface">Interface of VIPs that name none.</param>
/// <param name="Address">The machine's own IPv4 address on that interface: source of its adverts, host of its cluster endpoint.</param>
/// <param name="Weight">Share of the VIPs relative to the other nodes, 0-1000; 0 holds none unless nobody else can.</param>
public sealed record NodeSettings(string Name, string Interface, IPAddress Address, int Weight)
{
    /// <summary>HAProxy's default.</summary>
    public const int LeastBufferSize = 16 * 1024;

    /// <summary>Places in a buffer and the margin before it fit into 16 bits.</summary>
    public const int MostBufferSize = 60 * 1024 - 1;

    /// <summary>Bytes of the longest head of a request or an answer, 16384-61439 (HAProxy <c>tune.bufsize</c>).</summary>
    public int BufferSize { get; init; } = LeastBufferSize;

    public static TimeSpan MaxTicketKeyRotation { get; } = TimeSpan.FromHours(24);

    /// <summary>How long a key encrypts new TLS session tickets, 1 s-24 h.</summary>
    public TimeSpan TicketKeyRotation { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Enough for the largest window of eight streams, or for smaller windows of hundreds.</summary>
    public const int DefaultHttp2MemoryMegabytes = 128;

    /// <summary>Memory that HTTP/2 streams may use together beyond their initial 64 kB each, 0-65536 MB.</summary>
    public int Http2MemoryMegabytes { get; init; } = DefaultHttp2MemoryMegabytes;
}
