using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health;

/// <summary>Probes one server with one type of check. It can be run again as soon as the previous run has ended.</summary>
public interface IProbe
{
    /// <summary>
    /// Runs the probe once. Never throws: a timeout or cancellation is returned as a result. Completes within the check's timeout. A
    /// program probe may take longer, by the time allowed for killing the program.
    /// </summary>
    Task<ProbeResult> RunAsync(CancellationToken cancel);
}

/// <summary>Creates probes. Actor tests replace it.</summary>
public interface IProbeFactory
{
    /// <param name="backend">Name of the server's backend.</param>
    IProbe Create(string backend, CheckSettings check, ServerSettings server);

    /// <summary>Creates a probe that queries a server's agent. The agent's reply is the detail of a successful result.</summary>
    /// <param name="check">Supplies the timeout.</param>
    IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server);

    /// <summary>Whether this node has no route to a server now, or no link on the route's interface. Does not block.</summary>
    bool LacksLinkTo(ServerSettings server) => false;

    /// <summary>Whether a server has an address of this machine, on which its port is open only on loopback. Does not block.</summary>
    bool ListensOnlyOnLoopback(ServerSettings server) => false;
}

/// <summary>HAProxy's check result codes (its management guide, field <c>check_status</c>).</summary>
public enum ProbeCode
{
    /// <summary>No probe has completed yet.</summary>
    Unknown,

    /// <summary>Connected.</summary>
    L4OK,

    /// <summary>The connection attempt timed out.</summary>
    L4TOUT,

    /// <summary>Connection refused, unreachable, or the name did not resolve.</summary>
    L4CON,

    /// <summary>The TLS handshake was completed.</summary>
    L6OK,

    /// <summary>Connected, but the TLS handshake timed out.</summary>
    L6TOUT,

    /// <summary>The TLS handshake failed, or the certificate is invalid.</summary>
    L6RSP,

    /// <summary>The response was as expected.</summary>
    L7OK,

    /// <summary>Connected, but the response timed out.</summary>
    L7TOUT,

    /// <summary>The response violates the protocol, or the connection closed early.</summary>
    L7RSP,

    /// <summary>The response reports that the service is unhealthy.</summary>
    L7STS,

    /// <summary>The program exited with code 0.</summary>
    PROCOK,

    /// <summary>The program timed out.</summary>
    PROCTOUT,

    /// <summary>The program exited with another code, or could not be started.</summary>
    PROCERR,

    /// <summary>The server works but asks for no new sessions.</summary>
    L7OKC,

    /// <summary>This host lacks a descriptor, port, memory or CPU time for the probe. The server's state is unknown.</summary>
    SOCKERR,

    /// <summary>The database works, but its replication role is not the one that the check requires. HAProxy has no such code.</summary>
    L7ROLE,
}

/// <summary>What speaks for a database server if several report that they are the primary and none of them is in use yet.</summary>
/// <param name="Seniority">The higher value wins: PostgreSQL's timeline, or the number of replicas that follow a Redis server.</param>
/// <param name="StartedAt">By this node's clock. A former primary that returns after a crash has started later than its successor.</param>
public sealed record PrimaryClaim(long Seniority, DateTimeOffset StartedAt)
{
    /// <summary>True if the server has restarted since it was last seen as a replica. It may only have lost its settings.</summary>
    public bool HasRestarted { get; init; }

    /// <summary>Identifies a Redis process under any address; otherwise null.</summary>
    public string? RunId { get; init; }

    /// <summary>True for one of several writers that have the same data, as in Galera. Any of them can replace any other.</summary>
    public bool IsShared { get; init; }
}

/// <summary>Whether a node sends the writes of a backend to a server.</summary>
public enum PrimaryStanding
{
    None,

    Chosen,

    /// <summary>Chosen, and the node saw it take over from another primary.</summary>
    Successor,

    /// <summary>A writer that gets no clients, but would take over if the chosen one were drained.</summary>
    Spare,

    /// <summary>A writer of a pair that cannot take over, because it lacks the chosen one's writes.</summary>
    Behind,
}

/// <summary>What a probe that continued after its timeout has found. It distinguishes a slow server from a frozen one.</summary>
public enum LateResponse
{
    /// <summary>No probe has continued, or it has failed.</summary>
    None,

    /// <summary>The first such probe is still waiting.</summary>
    Awaited,

    /// <summary>The server is only slow.</summary>
    Passed,
}

/// <summary>Whether a failover manager agrees that a database server has the required role.</summary>
public enum ManagerOpinion
{
    /// <summary>There is no manager, or its opinion does not matter to this result.</summary>
    None,

    /// <summary>The manager names this server, even if the server itself has failed the probe.</summary>
    Confirmed,

    /// <summary>The manager does not name this server. That proves no failover: Patroni also responds so while it starts.</summary>
    Denied,

    /// <summary>The manager could not be queried, or has no majority.</summary>
    Unavailable,

    /// <summary>The manager has no majority, and the part that responds names another server.</summary>
    Doubted,

    /// <summary>The manager names another server as the primary.</summary>
    Replaced,
}

/// <summary>Why a running server does not admit a check, although it may admit its clients.</summary>
public enum RefusalKind
{
    Account,

    /// <summary>All connection slots are taken. Administrators may have reserved ones.</summary>
    Full,
}

/// <summary>A server's refusal of the check's login.</summary>
/// <param name="Text">The server's message.</param>
/// <param name="HidesRole">True if the check needed the login to find a database's role.</param>
public sealed record LoginRefusal(RefusalKind Kind, string Text, bool HidesRole);

/// <summary>How a server of <c>role = prefer-replica</c> would fare with <c>role = primary</c>.</summary>
public sealed record PrimaryCheck(HealthState State, ProbeResult Last);

/// <summary>The result of one probe.</summary>
/// <param name="Detail">The status line or system error, normally at most 160 characters; may be empty.</param>
/// <param name="Duration">The time from start to result.</param>
public readonly record struct ProbeResult(ProbeCode Code, string Detail, TimeSpan Duration)
{
    /// <summary>The prefix of the detail when a probe succeeded but found something that will need attention.</summary>
    public const string WarningPrefix = "warning: ";

    /// <summary>Precedes the name of a failover manager in the detail.</summary>
    public const string ConfirmedBy = "confirmed by ";

    /// <summary>Set if the server passed as the primary of a database that must have only one.</summary>
    public PrimaryClaim? Primary { get; init; }

    public ManagerOpinion Manager { get; init; }

    /// <summary>Set once this node has chosen its backend's primary.</summary>
    public PrimaryStanding Standing { get; init; }

    /// <summary>Set for the chosen one of several writers that share their data: the number of proven failovers before it.</summary>
    public long? WriterTerm { get; init; }

    /// <summary>True for the writer of a pair once the node has seen it catch up, and sends it clients.</summary>
    public bool HasTakenOver { get; init; }

    /// <summary>Set if a check with a role has queried a Galera server.</summary>
    public GaleraState? Galera { get; init; }

    /// <summary>Set if a check for the primary has found MySQL or MariaDB writable, outside Galera and Group Replication.</summary>
    public PairState? Pair { get; init; }

    /// <summary>True if a replica has passed, but is further behind than the default of <c>max-lag</c>.</summary>
    public bool IsLagging { get; init; }

    /// <summary>For a result that comes from a peer, the code of the peer's probe.</summary>
    public ProbeCode PeerCode { get; init; }

    /// <summary>True if an SMTP server offers STARTTLS and no AUTH, so that clients can log in only after STARTTLS.</summary>
    public bool DemandsStartTls { get; init; }

    /// <summary>True if the server's host replied that the port is closed.</summary>
    public bool IsPortClosed { get; init; }

    /// <summary>True if the server failed the check, but can serve clients while no other server passes it.</summary>
    public bool IsLastResort { get; init; }

    /// <summary>
    /// Identifies the primary that a replica streams from, or a primary that has such replicas; otherwise null. Empty if the server does
    /// not reveal the identity.
    /// </summary>
    public string? ReplicationSource { get; init; }

    /// <summary>True if the server runs but nothing confirms its role. Such a result keeps a server up, and never brings one up.</summary>
    public bool IsRoleAssumed { get; init; }

    /// <summary>True if the role is assumed only because the port is open. Neither a manager nor a login shows a database there.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>True if the server is standby only while a better one is usable.</summary>
    public bool IsHeldBack { get; init; }

    /// <summary>Set for <c>role = prefer-replica</c>.</summary>
    public PrimaryCheck? AsPrimary { get; init; }

    /// <summary>True if a check for writes has found a MySQL server writable, but not online in its configured group.</summary>
    public bool IsOutsideGroup { get; init; }

    /// <summary>The UUIDs behind a MySQL server's ordinary replication channels, separated by spaces; null if unknown.</summary>
    public string? Upstreams { get; init; }

    /// <summary>Also set if the probe has passed on the word of a failover manager.</summary>
    public LoginRefusal? Refusal { get; init; }

    /// <summary>Also set if the probe has failed during or after the handshake.</summary>
    public SeenCertificate? Certificate { get; init; }

    /// <summary>True if the check's account may not read the state of a MySQL server's group.</summary>
    public bool LacksGroupGrant { get; init; }

    /// <summary>True if the check needs a MySQL server's replication status, and its account may not read that.</summary>
    public bool LacksStatusGrant { get; init; }

    /// <summary>True if this node's own link explains the failure.</summary>
    public bool IsOwnLinkDown { get; init; }

    public LateResponse Late { get; init; }

    /// <summary>For a site's monitor. Null if there was no response, or an incomplete one.</summary>
    public PageResponse? Page { get; init; }

    /// <summary>True if the server limits this node's connections, so that probes must be rare.</summary>
    public bool IsRateLimited { get; init; }

    /// <summary>True if the server's role may change at any moment, so that probes must be frequent.</summary>
    public bool IsChangeExpected { get; init; }

    /// <summary>The warning without the rest of the detail; empty if there is none.</summary>
    public string Warning =>
        Detail is not null && Detail.StartsWith(WarningPrefix, StringComparison.Ordinal)
            ? Detail.Split(';')[0][WarningPrefix.Length..]
            : "";

    /// <summary>Whether the result counts towards rise.</summary>
    public bool Ok => Code is ProbeCode.L4OK or ProbeCode.L6OK or ProbeCode.L7OK or ProbeCode.L7OKC or ProbeCode.PROCOK;
}
