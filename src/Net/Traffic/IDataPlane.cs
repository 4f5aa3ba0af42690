using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Net.Traffic;

/// <summary>
/// The control interface of the proxy. No client or server data passes through it. Any thread may use it, and no member waits for the
/// worker: requests are queued and applied in order. A task completes when the worker has replied or ended.
/// </summary>
public interface IDataPlane : IDisposable
{
    /// <summary>The active configuration with its current servers; null before the first.</summary>
    ProxyConfiguration? Configuration { get; }

    /// <summary>Replaces the whole configuration at once, and frees what the new one does not name.</summary>
    /// <returns>The reason for each frontend that cannot bind endpoints that the first or the previous configuration has too.</returns>
    /// <exception cref="ListenException">
    /// A file, a setting or a changed endpoint cannot be used, or the worker has ended. The previous configuration stays active.
    /// </exception>
    Task<ImmutableDictionary<string, string>> ApplyAsync(ProxyConfiguration configuration);

    /// <summary>Makes a frontend of the active configuration listen on all of its endpoints.</summary>
    /// <exception cref="ListenException">An endpoint cannot be bound.</exception>
    Task OpenFrontendAsync(string frontend);

    /// <summary>Stops listening. Open sessions continue until they end or are killed.</summary>
    Task CloseFrontendAsync(string frontend);

    /// <summary>Replaces the usable servers of a backend; see <see cref="ProxyConfiguration.WithServers"/>. Compiles nothing.</summary>
    Task ReplacePoolAsync(ServerPool pool);

    /// <summary>Marks the node as draining or stopping. All clients are still served; rule conditions can test the flag.</summary>
    void SetStopping(bool isStopping);

    /// <summary>Sets the addresses that have moved to another node. The next response asks their HTTP clients to reconnect.</summary>
    void SetDrainingAddresses(ImmutableArray<IPAddress> addresses);

    /// <summary>Ends the matching sessions with RST to both sides.</summary>
    /// <param name="outcome">
    /// <see cref="SessionOutcome.Killed"/>, or <see cref="SessionOutcome.ServerDown"/> when the sessions are ended because their server is
    /// down.
    /// </param>
    /// <returns>The number of sessions ended.</returns>
    Task<int> KillSessionsAsync(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed);

    /// <summary>Closes the WebSockets and the event streams of GET requests that have carried no data for a second.</summary>
    Task CloseIdleStreamsAsync();

    /// <summary>
    /// Sends the next datagrams of a server's UDP flows to other servers, unless it still gets new clients. The proxy has no such flows.
    /// </summary>
    void MoveUdpFlows(string backend, string server)
    {
    }

    /// <summary>Resets the connections that the kernel forwards to a server. Those of the proxy have timeouts and keepalives.</summary>
    void ResetForwarded(string backend, string server)
    {
    }

    /// <summary>Routes mail users by a placement, and closes the sessions that it puts on another server, in all workers.</summary>
    /// <param name="order">Null if routing by user is turned off.</param>
    /// <returns>The number of sessions closed, once the deliveries to other servers have ended too.</returns>
    Task<int> SetPlacementAsync(PlacementOrder? order);

    /// <summary>Returns the number of sessions that <see cref="SetPlacementAsync"/> would close.</summary>
    Task<int> CountMisplacedAsync(PlacementOrder order);

    /// <summary>Lists the matching open sessions.</summary>
    /// <param name="max">The maximum number to return.</param>
    Task<ImmutableArray<SessionInfo>> ListSessionsAsync(SessionFilter filter, int max);

    /// <summary>Returns the stick table entries that this node's sessions changed since the last call.</summary>
    /// <param name="max">The approximate maximum; the next call returns the rest.</param>
    Task<ImmutableArray<StickEntry>> TakeStickChangesAsync(int max);

    /// <summary>Reads a page of stick table entries, in no particular order.</summary>
    /// <param name="backend">Null for all backends.</param>
    /// <param name="max">The page size, at least 8.</param>
    Task<StickPage> ReadStickEntriesAsync(string? backend, StickCursor from, int max);

    /// <summary>Merges entries from other nodes; the newer entry wins. The result does not depend on the order of merges.</summary>
    /// <returns>The entries of backends that have no table on this node, or none yet.</returns>
    Task<ImmutableArray<StickEntry>> MergeStickEntriesAsync(IReadOnlyCollection<StickEntry> entries);

    Task<T> AskAsync<T>(ProxyQuery<T> query);

    /// <summary>
    /// Removes the matching responses from the caches of this node. Matching responses that are in flight are not stored either, so after
    /// the call every matching response comes from a request that reached a server after it. No clock is involved: a purge that is applied
    /// late or twice only removes more than it had to.
    /// </summary>
    /// <returns>The number of stored responses that were removed.</returns>
    Task<int> PurgeCacheAsync(CachePurge purge);

    /// <summary>The client lists and bans.</summary>
    ClientGuard Guard { get; }

    ILimitRegistry Limits { get; }

    /// <summary>The keys of TLS session tickets, for all frontends.</summary>
    TicketKeyRing TicketKeys { get; }

    /// <summary>Resets the peak values and maximum times. Cumulative counters are not affected.</summary>
    Task ResetPeaksAsync();

    /// <summary>The latest counters of every frontend, backend and server. The worker pushes them once a second.</summary>
    DataPlaneCounters Counters { get; }

    /// <summary>Raised on another thread after the worker has pushed its counters. A handler must not block.</summary>
    event Action? CountersPushed;

    /// <summary>Completes when <see cref="Counters"/> includes all traffic from before this call.</summary>
    Task RefreshCountersAsync();

    /// <summary>Is complete while a worker sends no heartbeats. Otherwise it completes when one falls silent.</summary>
    Task Silence { get; }

    /// <summary>Completes when the worker has handled all earlier requests.</summary>
    Task PingAsync();

    /// <summary>Waits until all event loops and the kernel have applied the earlier changes, then reads the counters.</summary>
    Task<SettleOutcome> SettleAsync();
}

/// <summary>A snapshot of all traffic counters.</summary>
public sealed record DataPlaneCounters(
    ImmutableArray<FrontendCounters> Frontends,
    ImmutableArray<BackendCounters> Backends)
{
    /// <summary>The servers of all backends.</summary>
    public ImmutableArray<ServerCounters> Servers => [.. Backends.SelectMany(backend => backend.Servers)];

    /// <summary>Numbers the readings of one worker.</summary>
    [Counter(CounterKind.Setting)]
    public long Sequence { get; init; }

    /// <summary>The time since the node last received counters from a worker.</summary>
    public double AgeSeconds { get; init; }

    /// <summary>Session log lines lost since startup, because the log could not keep up or its target rejected them.</summary>
    [Counter(CounterKind.Total)]
    public long LostLogLines { get; init; }

    /// <summary>The pipes that sessions currently use for splicing.</summary>
    [Counter(CounterKind.Gauge)]
    public int Pipes { get; init; }

    /// <summary>The maximum number of concurrent sessions across all frontends, as limited by <see cref="Descriptors"/>.</summary>
    [Counter(CounterKind.Setting)]
    public int Places { get; init; }

    [Counter(CounterKind.Setting)]
    public int Descriptors { get; init; }

    /// <summary>The number of event loops.</summary>
    [Counter(CounterKind.Setting)]
    public int Loops { get; init; }

    /// <summary>The CPU time of the last second, as a share of one processor for each loop.</summary>
    [Counter(CounterKind.Gauge)]
    public int BusyPercent { get; init; }

    /// <summary>True while the node is draining or stopping.</summary>
    public bool IsStopping { get; init; }

    public ListenQueueCounters Kernel { get; init; } = ListenQueueCounters.None;

    public MemoryLoad Memory { get; init; }

    public ResourceUsage Resources { get; init; }

    /// <summary>Up to 5 s old. Null if no worker has reported it.</summary>
    public ProcessUsage? Process { get; init; }

    /// <summary>The HTTP/2 connections that the proxy has closed for protocol violations since startup, grouped by reason.</summary>
    public ImmutableArray<ViolationReport> Http2Violations { get; init; } = [];

    /// <summary>The paths of the folders whose listing is overdue. Null if there are none.</summary>
    public ImmutableArray<string>? OverdueListings { get; init; }

    /// <summary>Null if no rule has a script.</summary>
    public ImmutableArray<ScriptCounters>? Scripts { get; init; }
}

