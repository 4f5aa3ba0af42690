using System.Collections.Immutable;
using System.Net;
using HaActors.Host.Peers;
using HaActors.Net.Model;

namespace HaActors.Host.Config;

/// <summary>A whole configuration, read and validated; immutable.</summary>
/// <param name="Services">What the actors and the network layers act on.</param>
/// <param name="Akka">The <c>akka</c> block beside <c>ha</c>, as HOCON text; empty: none.</param>
/// <param name="ShutdownTimeout">Limit on an orderly stop, 1 s-1 h.</param>
public sealed record HostSettings(
    ServiceSettings Services,
    ClusterSettings Cluster,
    AdminSettings Admin,
    LogLevelName LogLevel,
    TimeSpan ShutdownTimeout,
    string Akka)
{
    /// <summary>Where ended sessions are written; null: nowhere.</summary>
    public SessionLogSettings? SessionLog { get; init; }

    /// <summary>Whether whoever reaches the cluster port from another machine can join.</summary>
    public bool IsOpenToStrangers => Cluster.IsOpen && !IPAddress.IsLoopback(Services.Node.Address);
}

/// <summary>The <c>ha.log.sessions</c> block.</summary>
/// <param name="File">Absolute path; empty: standard output, unless <paramref name="Syslog"/> is given.</param>
/// <param name="Syslog">The daemon's address or socket; null: none.</param>
/// <param name="Facility">0-23, RFC 3164 section 4.1.1.</param>
/// <param name="Sample">Every how many-th session that ended well, 1-1000000.</param>
public sealed record SessionLogSettings(string File, EndPoint? Syslog, int Facility, int Sample);

/// <summary>The <c>ha.cluster</c> block.</summary>
/// <param name="Name">Name of the actor system, equal on all nodes.</param>
/// <param name="Port">TCP port of the cluster on the node's own address, 1-65535.</param>
/// <param name="Seeds">Where to join, in order; empty: this node founds a cluster by itself.</param>
/// <param name="HeartbeatInterval">Between two heartbeats to a peer, 100 ms-10 s.</param>
/// <param name="AcceptablePause">Silence that is not yet suspicious, 500 ms-5 min.</param>
/// <param name="DownAfter">How long the set of unreachable nodes must be stable before a partition is resolved, 1 s-1 h.</param>
/// <param name="Tls">Null: the nodes have no certificates of an authority.</param>
public sealed record ClusterSettings(
    string Name,
    int Port,
    ImmutableArray<HostPort> Seeds,
    TimeSpan HeartbeatInterval,
    TimeSpan AcceptablePause,
    TimeSpan DownAfter,
    ClusterTls? Tls)
{
    /// <summary>The secret that the nodes have in common; null: they have certificates of their own, or nothing keeps strangers out.</summary>
    public ClusterKey? Key { get; init; }

    /// <summary>Whether whoever reaches the port can join.</summary>
    public bool IsOpen => Tls is null && Key is null;

    /// <summary>What this node shows its peers, and whom it takes for one; null: it asks nobody.</summary>
    internal PeerIdentity? Open() => Tls?.Open() ?? Key?.Open();
}

/// <summary>The <c>ha.admin</c> block.</summary>
/// <param name="Http">Null: no status pages.</param>
public sealed record AdminSettings(PbmSettings Pbm, StatusPageSettings? Http)
{
    /// <summary>Null: none.</summary>
    public HaproxySocketSettings? HaproxySocket { get; init; }

    /// <summary>Null: Petabridge.Cmd is not started.</summary>
    public PetabridgeSettings? Petabridge { get; init; }
}

/// <summary>The <c>ha.admin.haproxy-socket</c> block: where HAProxy's tools ask (HAProxy <c>stats socket</c>).</summary>
/// <param name="Place">A port, or a socket file.</param>
/// <param name="Mode">Of the socket file.</param>
/// <param name="Group">Of the socket file; empty: that of the node's account.</param>
/// <param name="Level">What those may do who reach it.</param>
public sealed record HaproxySocketSettings(EndPoint Place, UnixFileMode Mode, string Group, PbmLevel Level);

/// <summary>The <c>ha.admin.pbm</c> block: where the node listens for pbm, and who may do what there. Root may do everything.</summary>
/// <param name="Endpoint">Null: no port.</param>
/// <param name="Socket">Path of the socket file; empty: none.</param>
/// <param name="Group">Whose members may do everything through the socket file; it need not exist.</param>
/// <param name="Others">Other accounts of this machine.</param>
/// <param name="Remote">Whoever reaches the port from another machine.</param>
public sealed record PbmSettings(IPEndPoint? Endpoint, string Socket, string Group, PbmLevel Others, PbmLevel Remote);

/// <summary>What somebody may do by pbm; the words are those of HAProxy's statistics socket.</summary>
public enum PbmLevel
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>See how things are.</summary>
    User,

    /// <summary>See everything, clients and configuration included.</summary>
    Operator,

    /// <summary>Everything.</summary>
    Admin,
}

/// <summary>The <c>ha.admin.http</c> block: the status pages.</summary>
/// <param name="Logins"><c>USER:PASSWORD</c> of those who may see them and act on the live page.</param>
/// <param name="Certificate">Null: without TLS.</param>
public sealed record StatusPageSettings(IPEndPoint Endpoint, ImmutableArray<string> Logins, TlsCertificate? Certificate)
{
    /// <summary><c>USER:PASSWORD</c> of those who may only look. If there are neither these nor others, everybody may.</summary>
    public ImmutableArray<string> Viewers { get; init; } = [];

    /// <summary>Names by which browsers may ask for pages without a login, beside the machine's and the node's own.</summary>
    public ImmutableArray<string> Hosts { get; init; } = [];
}

/// <summary>A host, by IPv4 address or name, with a port, 1-65535.</summary>
public readonly record struct HostPort(string Host, int Port)
{
    public override string ToString() => $"{Host}:{Port}";

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    public static HostPort Parse(string text) =>
        new(text[..text.LastIndexOf(':')], int.Parse(text[(text.LastIndexOf(':') + 1)..], System.Globalization.CultureInfo.InvariantCulture));
}

/// <summary>Lowest level that is logged.</summary>
public enum LogLevelName
{
    Debug,
    Info,
    Warning,
    Error,
}
