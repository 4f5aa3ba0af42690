using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Messages;

/// <summary>The requests about frontends, sessions, stick tables, certificates and counters.</summary>
public static partial class AdminMessages
{
    /// <summary>Opens or closes a frontend on all nodes. Its open sessions continue. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record SetFrontend(string Frontend, AdminState State) : IIntentQuery;

    /// <summary>Requests the admin state last set for a frontend. The reply is <see cref="FrontendAdminState"/>.</summary>
    public sealed record GetFrontendAdminState(string Frontend) : IIntentQuery;

    /// <summary>
    /// The reply to <see cref="GetFrontendAdminState"/>. The state is "ready" if none was set. This reply reflects a command immediately,
    /// whereas the traffic counters show the change only later.
    /// </summary>
    public sealed record FrontendAdminState(AdminState State) : INodeMessage;

    /// <summary>Asks for the <see cref="SessionTable"/> of this node.</summary>
    public sealed record GetSessions(SessionFilter Which) : ISessionQuery, INeedsWorker;

    /// <summary>Kills sessions of this node with RST to both sides. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record KillSessions(SessionFilter Which) : ISessionQuery, INeedsWorker
    {
        /// <summary>The filters that <see cref="Which"/> stands for, if it names a site or an address; otherwise null.</summary>
        public ImmutableArray<SessionFilter>? Parts { get; init; }
    }

    /// <summary>
    /// Resets this node's peak values without resetting its cumulative counters. The reply is <see cref="ChangeResult"/>.
    /// </summary>
    public sealed record ResetPeaks : ISessionQuery, INeedsWorker
    {
        public static readonly ResetPeaks Instance = new();
    }

    /// <summary>Asks for <see cref="StickTables"/>.</summary>
    public sealed record GetStickTables : IStickQuery, INeedsWorker
    {
        public static readonly GetStickTables Instance = new();
    }

    /// <summary>This node's stick tables, in name order. The other nodes have the same entries.</summary>
    public sealed record StickTables(ImmutableArray<StickTableRow> Rows) : INodeMessage;

    /// <summary>One table.</summary>
    /// <param name="On">src, hdr(NAME) or cook(NAME).</param>
    /// <param name="Used">Entries that have not expired.</param>
    /// <param name="Expire">Seconds.</param>
    public sealed record StickTableRow(string Backend, string Type, string On, int Size, int Used, double Expire);

    /// <summary>Asks for <see cref="StickEntries"/>.</summary>
    /// <param name="Key">A key to filter by, or null.</param>
    /// <param name="Server">A server to filter by, or null.</param>
    public sealed record GetStickEntries(string Backend, string? Key, string? Server) : IStickQuery, INeedsWorker;

    /// <summary>The reply to <see cref="GetStickEntries"/>: at most 10000 entries, unordered.</summary>
    /// <param name="Failure">The error, or null on success.</param>
    public sealed record StickEntries(ImmutableArray<StickRow> Rows, string? Failure) : RowLimitedReply;

    /// <summary>One entry.</summary>
    /// <param name="Expires">Seconds until it expires, unless it is used again.</param>
    public sealed record StickRow(string Backend, string Key, string Server, double Expires);

    /// <summary>Asks for <see cref="TrafficCsv"/>.</summary>
    public sealed record GetTrafficCsv : ITableQuery
    {
        public static readonly GetTrafficCsv Instance = new();

        /// <summary>Counters that the sender has just read; null for those of the last second.</summary>
        public DataPlaneCounters? Counters { get; init; }
    }

    /// <summary>This node's counters as HAProxy statistics.</summary>
    /// <param name="Lines">Values in the order of <c>HaproxyColumns.All</c>.</param>
    /// <param name="Counters">The source of the lines.</param>
    public sealed record TrafficCsv(ImmutableArray<ImmutableArray<string>> Lines, DataPlaneCounters Counters) : INodeMessage
    {
        /// <summary>Additional details for each server, with an entry for every server in <see cref="Lines"/>.</summary>
        public ImmutableDictionary<ServerName, HaproxyServerDetails> Servers { get; init; } = [];
    }

    /// <summary>The reply to <see cref="GetSessions"/>: at most 10000 sessions, oldest first.</summary>
    public sealed record SessionTable(ImmutableArray<SessionRow> Rows) : RowLimitedReply;

    /// <summary>One open session of this node.</summary>
    /// <param name="Client">Address and port.</param>
    /// <param name="Server">Empty if none is assigned yet.</param>
    /// <param name="Phase">request, queue, connect, answer, data or last; abandoned if the client has left.</param>
    /// <param name="Age">In seconds.</param>
    /// <param name="BytesIn">Bytes received from the client.</param>
    [BriefColumns("id client backend server phase age")]
    public sealed record SessionRow(
        long Id, string Client, string Frontend, string Backend, string Server, string Phase, double Age, long BytesIn, long BytesOut,
        string User = "");

    /// <summary>Asks for <see cref="TrafficTable"/>.</summary>
    /// <param name="WithServers">False for frontends and backends only.</param>
    public sealed record GetTraffic(bool WithServers) : ITableQuery
    {
        public static readonly GetTraffic Instance = new(true);
        public static readonly GetTraffic WithoutServers = new(false);
    }

    /// <summary>
    /// The reply to <see cref="GetTraffic"/>: each node's traffic in configuration order, first the frontends, then each backend preceded
    /// by its servers. A failed node stays in the table with zero open sessions, so that the sums of the cumulative counters never
    /// decrease.
    /// </summary>
    public sealed record TrafficTable(ImmutableArray<TrafficRow> Rows) : INodeMessage;

    /// <summary>
    /// The traffic of one frontend, backend or server on one node. The counters accumulate from the node's first report and are not reset
    /// when that node restarts.
    /// </summary>
    /// <param name="Type">frontend, backend or server.</param>
    /// <param name="Backend">Empty for a frontend.</param>
    /// <param name="Name">The name of the frontend, backend or server.</param>
    /// <param name="State">open or closed for a frontend; otherwise empty.</param>
    /// <param name="Sessions">Currently open sessions.</param>
    /// <param name="Rate">Sessions in the last second; requests in mode http.</param>
    /// <param name="Waiting">Sessions in its queue.</param>
    /// <param name="LatencyMs">The recent average time from request or connection to the server's response; 0 without a server.</param>
    /// <param name="BytesIn">Bytes received from clients.</param>
    [BriefColumns("type backend name node sessions rate errors")]
    public sealed record TrafficRow(
        TrafficType Type,
        string Backend,
        string Name,
        string Node,
        FrontendState State,
        long Sessions,
        long Rate,
        long Waiting,
        long LatencyMs,
        long Total,
        long BytesIn,
        long BytesOut)
    {
        /// <summary>Requests in mode http.</summary>
        public long Requests { get; init; }

        /// <summary>
        /// The number of responses in each status class. The "other" class counts responses with no status or with a status that HTTP does
        /// not define.
        /// </summary>
        public long Answers1xx { get; init; }
        public long Answers2xx { get; init; }
        public long Answers3xx { get; init; }
        public long Answers4xx { get; init; }
        public long Answers5xx { get; init; }
        public long AnswersOther { get; init; }

        /// <summary>Requests that a rule denied.</summary>
        public long Denied { get; init; }

        /// <summary>Malformed client requests.</summary>
        public long BadRequests { get; init; }

        /// <summary>Failed connections to servers. For a backend, also the sessions that found no server.</summary>
        public long ConnectErrors { get; init; }

        /// <summary>Truncated or invalid responses.</summary>
        public long BadAnswers { get; init; }

        /// <summary>Connection attempts after the first.</summary>
        public long Retries { get; init; }

        /// <summary>Sessions that were redispatched to another server.</summary>
        public long Redispatches { get; init; }

        /// <summary>The sum of the response times, in milliseconds.</summary>
        public long LatencyTotal { get; init; }

        /// <summary><see cref="ExchangeCounters.Latencies"/>, space-separated and without trailing zeros.</summary>
        public string Latencies { get; init; } = "";

        /// <summary>For a backend, this includes the requests that a limit or a login service has ended.</summary>
        public long ClientRequests { get; init; }

        /// <summary>For a backend in mode http, the requests that failed for the client, without the attempts that a retry hid.</summary>
        public long Errors { get; init; }

        /// <summary>For a backend, the clients in its waiting room.</summary>
        public long RoomClients { get; init; }

        /// <summary>The longest wait among them.</summary>
        public long RoomWaitSeconds { get; init; }
    }

    /// <summary>Ends the wait after failed ACME orders, on all nodes. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record RetryOrders : IAcmeQuery;

    /// <summary>Asks for <see cref="CertificateTable"/>.</summary>
    public sealed record GetCertificates : ICertificateQuery
    {
        public static readonly GetCertificates Instance = new();
    }

    /// <summary>The reply to <see cref="GetCertificates"/>: the loaded certificates that this node presents.</summary>
    public sealed record CertificateTable(ImmutableArray<CertificateRow> Rows) : INodeMessage
    {
        /// <summary>The certificate of each site that has one, by site name.</summary>
        public ImmutableDictionary<string, CertificateRow> Sites { get; init; } = [];
    }

    /// <summary>One certificate.</summary>
    /// <param name="Subject">The frontend, backend or node that presents it.</param>
    /// <param name="Key">The configuration key that names it.</param>
    /// <param name="Certificate">The PEM file that it was loaded from.</param>
    /// <param name="Ends">Its expiry time, in UTC, ISO 8601 with milliseconds.</param>
    [BriefColumns("names state ends error?")]
    public sealed record CertificateRow(string Subject, string Key, string Certificate, string Ends)
    {
        /// <summary>valid, expiring or expired; with ACME also pending, ordering or failing.</summary>
        public string State { get; init; } = "valid";

        /// <summary>The time of the next ACME order, or empty.</summary>
        public string Renews { get; init; } = "";

        /// <summary>When the expiry warnings start. Like <see cref="Ends"/>, it is empty until a certificate has been issued.</summary>
        public string Warns { get; init; } = "";

        /// <summary>Consecutive failed ACME attempts; null for a file.</summary>
        public int? Failures { get; init; }

        public string Error { get; init; } = "";

        /// <summary>Its first host names or, if it has none, the name of its file.</summary>
        public string Names { get; init; } = "";
    }

    /// <summary>Asks for <see cref="CounterTable"/>.</summary>
    public sealed record GetCounters : ICounterQuery
    {
        public static readonly GetCounters Instance = new();
    }

    /// <summary>The reply to <see cref="GetCounters"/>, sorted by area, kind and reason.</summary>
    public sealed record CounterTable(ImmutableArray<CounterRow> Rows) : INodeMessage;

    /// <summary>One counter of this node since its process started.</summary>
    /// <param name="Area">
    /// The subsystem. "adverts": VRRP and CARP. "connections": the cluster port. "messages": messages between nodes and between actors.
    /// "log": Akka's warnings and errors, and lost log lines.
    /// </param>
    /// <param name="Kind">The outcome, such as sent or dropped.</param>
    /// <param name="Reason">The rule or cause; empty if this kind of counter has only one possible reason.</param>
    public sealed record CounterRow(string Area, string Kind, string Reason, long Count);
}
