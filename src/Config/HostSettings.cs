using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Credentials;
using HaActors.Config.Nodes;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Matching;
using Microsoft.Extensions.Logging;

namespace HaActors.Config;

/// <summary>A complete, validated, immutable configuration.</summary>
/// <param name="Services">The settings for the actors and the network layers.</param>
/// <param name="Akka">The top-level <c>akka</c> block as HOCON text; empty if there is none.</param>
/// <param name="ShutdownTimeout">How long open connections may take to finish at a stop, 1 s-1 h.</param>
public sealed record HostSettings(
    NodeConfiguration Services,
    ClusterSettings Cluster,
    AdminSettings Admin,
    LogLevel LogLevel,
    TimeSpan ShutdownTimeout,
    string Akka)
{
    /// <summary>Null if the configuration uses none. It is not in <see cref="Services"/>, parts of which go to the worker.</summary>
    public InternalRoot? InternalRoot { get; init; }

    /// <summary>True unless the configuration sets <see cref="ShutdownTimeout"/>, which then applies to every connection.</summary>
    public bool ClosesIdleStreams { get; init; }

    /// <summary>The format of the process log.</summary>
    public ProcessLogFormat LogFormat { get; init; }

    /// <summary>The session log, or null if it is off.</summary>
    public SessionLogSettings? SessionLog { get; init; }

    /// <summary><c>mask-addresses</c>, which also applies without a session log. Null if it is off.</summary>
    public AddressMask? AddressMask { get; init; }

    /// <summary>True if the node opens its cluster port, and any remote machine that can reach it can join.</summary>
    public bool AllowsUnauthenticatedPeers =>
        Cluster is { IsUnauthenticated: true, IsStandalone: false } && !IPAddress.IsLoopback(Services.Node.Address);
}

/// <summary>The <c>ha.log.sessions</c> block.</summary>
/// <param name="File">Absolute path. Empty means standard output, unless <paramref name="Syslog"/> is set.</param>
/// <param name="Syslog">The syslog daemon's address or socket, or null.</param>
/// <param name="Facility">0-23, RFC 3164 section 4.1.1.</param>
/// <param name="Sample">Logs one in this many successful sessions, 1-1000000.</param>
/// <param name="Mask">Applies to the addresses of clients; null to log them whole.</param>
public sealed record SessionLogSettings(string File, EndPoint? Syslog, int Facility, string Tag, int Sample, AddressMask? Mask = null);

/// <summary>The <c>ha.cluster</c> block.</summary>
/// <param name="Name">Name of the actor system, the same on all nodes.</param>
/// <param name="Port">TCP port of the cluster on the node's own address, 1-65535.</param>
/// <param name="Seeds">Seed nodes, in order. If empty, this node forms a cluster alone.</param>
/// <param name="HeartbeatInterval">Time between heartbeats to a peer, 100 ms-10 s.</param>
/// <param name="AcceptablePause">Heartbeat pause tolerated before a peer is suspected, 500 ms-5 min.</param>
/// <param name="DownAfter">How long the set of unreachable nodes must be stable before a partition is resolved, 1 s-1 h.</param>
/// <param name="Tls">Null if the nodes have no CA-issued certificates.</param>
public sealed record ClusterSettings(
    string Name,
    int Port,
    ImmutableArray<HostPort> Seeds,
    TimeSpan HeartbeatInterval,
    TimeSpan AcceptablePause,
    TimeSpan DownAfter,
    ClusterTls? Tls)
{
    /// <summary>The shared secret. Null if the nodes use certificates or no authentication.</summary>
    public ClusterKey? Key { get; init; }

    /// <summary>True if the file has no cluster settings and there is no key, so the node starts with its cluster port closed.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>True if the operator permits a cluster without a key or certificates.</summary>
    public bool IsInsecure { get; init; }

    /// <summary>True if any machine that can reach the cluster port can join the cluster.</summary>
    public bool IsUnauthenticated => Tls is null && Key is null;

    /// <summary>Creates this node's identity and peer validation. Returns null without authentication.</summary>
    internal PeerIdentity? CreateIdentity() => Tls?.CreateIdentity() ?? Key?.CreateIdentity();
}

/// <summary>The <c>ha.admin</c> block.</summary>
/// <param name="Http">Null if the status pages are off.</param>
public sealed record AdminSettings(PbmSettings Pbm, StatusPageSettings? Http)
{
    /// <summary>Null if not configured.</summary>
    public HaproxySocketSettings? HaproxySocket { get; init; }

    /// <summary>The files that <c>ha.admin.haproxy-socket.copied-lists</c> names.</summary>
    public ImmutableArray<string> CopiedLists { get; init; } = [];

    /// <summary>Null if Petabridge.Cmd is not to be started.</summary>
    public PetabridgeSettings? Petabridge { get; init; }

    /// <summary>Null if <c>config apply</c> is off.</summary>
    public RolloutSettings? Apply { get; init; }
}

/// <summary>The <c>ha.admin.haproxy-socket</c> block: a socket for HAProxy's tools (HAProxy <c>stats socket</c>).</summary>
/// <param name="Endpoint">A TCP endpoint or a socket file.</param>
/// <param name="Mode">Permissions of the socket file.</param>
/// <param name="Group">Group of the socket file. Empty means the group of the node's account.</param>
/// <param name="Level">The access level of every client.</param>
public sealed record HaproxySocketSettings(EndPoint Endpoint, UnixFileMode Mode, string Group, PbmLevel Level);

/// <summary>The <c>ha.admin.pbm</c> block: the pbm listeners and their access levels. Root has full access.</summary>
/// <param name="Endpoint">Null if there is no TCP listener.</param>
/// <param name="Socket">Path of the socket file; empty if there is none.</param>
/// <param name="Group">Members of this group have full access through the socket file. The group need not exist.</param>
/// <param name="Others">The level of other local accounts.</param>
/// <param name="Remote">The level of clients on other machines.</param>
public sealed record PbmSettings(IPEndPoint? Endpoint, string Socket, string Group, PbmLevel Others, PbmLevel Remote);

/// <summary>Access levels for management commands, named as in HAProxy's stats socket.</summary>
public enum PbmLevel
{
    /// <summary>No access.</summary>
    None,

    /// <summary>Can read the status.</summary>
    User,

    /// <summary>Can also change the state and weight of servers, drains, bans and the cache.</summary>
    Deploy,

    /// <summary>Can read everything, including client addresses and the configuration.</summary>
    Operator,

    /// <summary>Full access.</summary>
    Admin,
}

/// <summary>The <c>ha.admin.http</c> block: the status pages.</summary>
/// <param name="Logins"><c>USER:PASSWORD</c> of users that can view the pages and run commands on the live page.</param>
/// <param name="Certificate">Null for plain HTTP.</param>
public sealed record StatusPageSettings(IPEndPoint Endpoint, ImmutableArray<string> Logins, TlsCertificate? Certificate)
{
    /// <summary>
    /// <c>USER:PASSWORD</c> of read-only users. If there are neither read-only users nor users with full access, the pages can be viewed
    /// without a login.
    /// </summary>
    public ImmutableArray<string> Viewers { get; init; } = [];

    /// <summary>
    /// Additional host names that the Host header may contain when the pages require no login. The machine's and the node's names are
    /// always accepted.
    /// </summary>
    public ImmutableArray<string> Hosts { get; init; } = [];

    /// <summary>True if <c>/metrics</c> needs no login.</summary>
    public bool HasPublicMetrics { get; init; }

    /// <summary>The clients of the REST API.</summary>
    public ImmutableArray<ApiToken> Tokens { get; init; } = [];

    /// <summary>Further URI prefixes that show the tables (HAProxy <c>stats uri</c>).</summary>
    public ImmutableArray<string> Aliases { get; init; } = [];
}

/// <summary>A host, by address or name, with a port, 1-65535.</summary>
public readonly record struct HostPort(string Host, int Port)
{
    /// <summary>The host as it is written in URIs and Akka addresses, with brackets around an IPv6 address.</summary>
    public string UriHost => HostText.WithBrackets(Host);

    public override string ToString() => $"{UriHost}:{Port}";

    /// <summary>Parses the output of <see cref="ToString"/>.</summary>
    public static HostPort Parse(string text) =>
        new(
            HostText.WithoutBrackets(text[..text.LastIndexOf(':')]),
            int.Parse(text[(text.LastIndexOf(':') + 1)..], System.Globalization.CultureInfo.InvariantCulture));
}
