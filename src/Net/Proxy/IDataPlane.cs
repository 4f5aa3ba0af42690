using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Failures;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Limits;
using HaActors.Net.Proxy.Stats;
using HaActors.Net.Proxy.Stick;
using HaActors.Net.Proxy.Tls;
using HaActors.Net.Proxy.Tracing;

namespace HaActors.Net.Proxy;

/// <summary>
/// The control interface of the proxy. No client or server data passes through this interface. Every method may be called from any thread;
/// changes are posted to the loops and apply from the next connection.
/// </summary>
public interface IDataPlane : IDisposable
{
    /// <summary>
    /// Binds and listens on every endpoint of the frontend, on every loop. If the frontend is already open, applies the new settings.
    /// </summary>
    /// <exception cref="ListenException">An endpoint cannot be bound. No socket of the frontend is then left open.</exception>
    void OpenFrontend(FrontendSettings frontend);

    /// <summary>Stops listening. Open sessions continue until they end or are killed.</summary>
    void CloseFrontend(string frontend);

    /// <summary>
    /// Defers closing endpoints until <see cref="ReleaseBinds"/>: a reopened frontend keeps listening on those that were removed from its
    /// settings. Another frontend can then take them over without any client being refused.
    /// </summary>
    void HoldBinds();

    /// <summary>Closes the held endpoints that no frontend has taken.</summary>
    void ReleaseBinds();

    /// <summary>Replaces the servers that new connections of a backend may use.</summary>
    /// <exception cref="ListenException">A TLS file for the servers cannot be used. The previous servers remain.</exception>
    void ReplacePool(ServerPool pool);

    /// <summary>Marks the node as draining or stopping. All clients are still served; rule conditions can test the flag.</summary>
    void SetStopping(bool isStopping);

    /// <summary>Ends the matching sessions with RST to both sides.</summary>
    /// <param name="outcome">
    /// <see cref="SessionOutcome.Killed"/>, or <see cref="SessionOutcome.ServerDown"/> when the sessions are ended because their server is
    /// down.
    /// </param>
    /// <returns>The number of sessions ended.</returns>
    int KillSessions(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed);

    /// <summary>Lists the matching open sessions.</summary>
    /// <param name="max">The maximum number to return.</param>
    ImmutableArray<SessionInfo> ListSessions(SessionFilter filter, int max);

    /// <summary>Returns the stick table entries that this node's sessions changed since the last call.</summary>
    /// <param name="max">The approximate maximum; the next call returns the rest.</param>
    IReadOnlyList<StickEntry> TakeStickChanges(int max);

    /// <summary>Reads a page of stick table entries, in no particular order.</summary>
    /// <param name="backend">Null for all backends.</param>
    /// <param name="max">The page size, at least 8.</param>
    StickPage ReadStickEntries(string? backend, StickCursor from, int max);

    /// <summary>Merges entries from other nodes; the newer entry wins. The result does not depend on the order of merges.</summary>
    /// <returns>The entries of backends that have no table on this node, or none yet.</returns>
    IReadOnlyList<StickEntry> MergeStickEntries(IReadOnlyCollection<StickEntry> entries);

    IReadOnlyList<StickTableInfo> ListStickTables();

    /// <summary>The client limits and bans.</summary>
    ClientGuard Guard { get; }

    /// <summary>The keys of TLS session tickets, for all frontends.</summary>
    TicketKeyRing TicketKeys { get; }

    /// <summary>Returns the requests and connections that have failed since the previous call.</summary>
    ImmutableArray<FailureCount> TakeFailures();

    /// <summary>Determines the route of a request without sending it.</summary>
    ImmutableArray<RouteStep> TraceRoute(RouteQuery query);

    /// <summary>Resets the peak values and maximum times. Cumulative counters are not affected.</summary>
    void ResetPeaks();

    /// <summary>
    /// Returns the counters of every frontend, backend and server. The event loops keep running while their counters are read.
    /// </summary>
    DataPlaneCounters ReadCounters();
}

/// <summary>A listening socket could not be opened. <see cref="Exception.Message"/> is one sentence for the operator.</summary>
public sealed class ListenException(string message, int errno) : Exception(message)
{
    /// <summary>Linux error number, errno(3).</summary>
    public int Errno { get; } = errno;
}

/// <summary>A snapshot of all traffic counters.</summary>
public sealed record DataPlaneCounters(
    ImmutableArray<FrontendCounters> Frontends,
    ImmutableArray<BackendCounters> Backends)
{
    /// <summary>The servers of all backends.</summary>
    public ImmutableArray<ServerCounters> Servers => [.. Backends.SelectMany(backend => backend.Servers)];

    /// <summary>Session log lines lost since startup, because the log could not keep up or its target rejected them.</summary>
    public long LostLogLines { get; init; }

    /// <summary>The pipes that sessions currently use for splicing.</summary>
    public int Pipes { get; init; }

    /// <summary>The maximum number of concurrent sessions across all frontends, as limited by <see cref="Descriptors"/>.</summary>
    public int Places { get; init; }
    public int Descriptors { get; init; }

    public ListenQueueCounters Kernel { get; init; } = ListenQueueCounters.None;

    public MemoryLoad Memory { get; init; }

    /// <summary>The HTTP/2 connections that the proxy has closed for protocol violations since startup, grouped by reason.</summary>
    public ImmutableArray<ViolationReport> Http2Violations { get; init; } = [];
}

/// <summary>Traffic of one backend through this node.</summary>
/// <param name="Waiting">Sessions in the backend's queue.</param>
public sealed record BackendCounters(string Backend, long Waiting)
{
    /// <summary>
    /// The counters of each server. As long as this node has used none of the backend's servers, every snapshot returns the same cached
    /// array.
    /// </summary>
    public ImmutableArray<ServerCounters> Servers { get; init; } = [];

    /// <summary>The peak queue length.</summary>
    public long PeakWaiting { get; init; }

    /// <summary>Sessions started in the last second.</summary>
    public long Rate { get; init; }

    /// <summary>The peak number of sessions started per second.</summary>
    public long PeakRate { get; init; }

    /// <summary>
    /// The request statistics of all the backend's servers together, including error responses that the proxy sent instead of a server.
    /// </summary>
    public ExchangeCounters Exchanges { get; init; } = ExchangeCounters.None;
}

/// <summary>Traffic of one frontend through this node.</summary>
/// <param name="Sessions">Currently open.</param>
/// <param name="Total">Accepted since startup.</param>
/// <param name="Refused">Accepted, but ended because no server was available.</param>
public sealed record FrontendCounters(string Frontend, long Sessions, long Total, long Refused, long BytesIn, long BytesOut)
{
    /// <summary>Ended sessions, indexed by <see cref="SessionOutcome"/>.</summary>
    public ImmutableArray<long> Outcomes { get; init; } = [];

    /// <summary>The peak number of open sessions.</summary>
    public long PeakSessions { get; init; }

    /// <summary>Limit on the open sessions.</summary>
    public long MaxConnections { get; init; }

    /// <summary>True if the frontend is listening.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Sessions accepted in the last second.</summary>
    public long Rate { get; init; }

    /// <summary>The peak number of sessions accepted per second.</summary>
    public long PeakRate { get; init; }

    /// <summary>Requests in the last second.</summary>
    public long RequestRate { get; init; }

    /// <summary>The peak number of requests per second.</summary>
    public long PeakRequestRate { get; init; }

    /// <summary>Mode http: the number of requests.</summary>
    public long Requests { get; init; }

    /// <summary>Mode http: responses by status class, like <see cref="ExchangeCounters.Answers"/>.</summary>
    public ImmutableArray<long> Answers { get; init; } = [0, 0, 0, 0, 0, 0];

    /// <summary>Mode http: requests denied by a rule.</summary>
    public long Denied { get; init; }

    /// <summary>Mode http: invalid requests.</summary>
    public long BadRequests { get; init; }

    /// <summary>Mode http: responses generated by rules.</summary>
    public long Intercepted { get; init; }

    /// <summary>How often a loop stopped accepting for a while because descriptors or kernel memory ran out.</summary>
    public long AcceptPauses { get; init; }

    /// <summary>
    /// How often a loop stopped accepting because the node's session limit, <see cref="DataPlaneCounters.Places"/>, was reached.
    /// </summary>
    public long FullPauses { get; init; }

    /// <summary>Mode http: requests that ended because the client timed out while sending the body.</summary>
    public long HalfBodies { get; init; }

    /// <summary>How often the once-a-second poll of each listening socket found its accept queue full.</summary>
    public long FullQueues { get; init; }

    /// <summary>The size of the accept queue when it was last found full.</summary>
    public int QueueSize { get; init; }

    /// <summary>HTTP/2 connections closed because of client misbehaviour, indexed by <see cref="Http2Abuse"/>.</summary>
    public ImmutableArray<long> Offences { get; init; } = [0, 0, 0, 0, 0];

    /// <summary>The number of sessions that ended with an outcome.</summary>
    public long GetOutcomeCount(SessionOutcome outcome) => Outcomes.Length > (int)outcome ? Outcomes[(int)outcome] : 0;
}

/// <summary>Traffic of one server through this node.</summary>
/// <param name="Sessions">Currently open.</param>
/// <param name="Total">Connected since startup.</param>
/// <param name="ConnectErrors">Connection attempts that failed or timed out.</param>
/// <param name="BytesIn">From clients to the server.</param>
/// <param name="BytesOut">From the server to clients.</param>
public sealed record ServerCounters(
    string Backend,
    string Server,
    long Sessions,
    long Total,
    long ConnectErrors,
    long BytesIn,
    long BytesOut)
{
    /// <summary>The peak number of slots in use.</summary>
    public long PeakSessions { get; init; }

    /// <summary>Sessions in this server's own queue.</summary>
    public long Waiting { get; init; }

    /// <summary>The peak queue length.</summary>
    public long PeakWaiting { get; init; }

    /// <summary>Sessions started in the last second.</summary>
    public long Rate { get; init; }

    /// <summary>The peak number of sessions started per second.</summary>
    public long PeakRate { get; init; }

    /// <summary>The per-request statistics.</summary>
    public ExchangeCounters Exchanges { get; init; } = ExchangeCounters.None;

    /// <summary>Repeated connection attempts to this server.</summary>
    public long Retries { get; init; }

    /// <summary>Sessions sent to another server because connecting to this one failed.</summary>
    public long Redispatches { get; init; }

    /// <summary>Failed TLS handshakes. Included in <see cref="ConnectErrors"/>.</summary>
    public long HandshakeErrors { get; init; }

    /// <summary>The reason for the last failed TLS handshake, or null.</summary>
    public string? HandshakeFault { get; init; }

    /// <summary>Responses that violated HTTP.</summary>
    public long InvalidResponses { get; init; }

    /// <summary>What was wrong with the last invalid response; null if there was none.</summary>
    public string? ResponseFault { get; init; }

    /// <summary>Connection attempts for which this node had no free port. Not included in <see cref="ConnectErrors"/>.</summary>
    public long NoPorts { get; init; }

    /// <summary>Consecutive connections that were refused, reset without a response, or timed out.</summary>
    public long ErrorsInARow { get; init; }

    /// <summary>
    /// Mode http: consecutive requests that the server did not accept, or whose response had a failure status, was invalid or timed out.
    /// </summary>
    public long BadAnswersInARow { get; init; }
}
