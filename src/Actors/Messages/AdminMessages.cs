using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Proxy;
using HaActors.Net.Proxy.Stats;

namespace HaActors.Actors.Messages;

/// <summary>
/// Operator requests to a node's guardian, and their replies. Most tables cover the whole cluster as this node sees it; sessions, tracks,
/// counters and stick tables are local. The field names of the rows are the JSON keys of <c>pbm … show -o json</c>.
/// </summary>
public static class AdminMessages
{
    /// <summary>Asks for <see cref="VipTable"/>.</summary>
    public sealed record GetVips : ITableQuery
    {
        public static readonly GetVips Instance = new();
    }

    /// <summary>Asks for <see cref="NodeTable"/>.</summary>
    public sealed record GetNodes : ITableQuery
    {
        public static readonly GetNodes Instance = new();
    }

    /// <summary>Asks for <see cref="ServerTable"/>.</summary>
    public sealed record GetServers : ITableQuery
    {
        public static readonly GetServers Instance = new();
    }

    /// <summary>Asks for <see cref="HealthTable"/>.</summary>
    public sealed record GetHealth : ITableQuery
    {
        public static readonly GetHealth Instance = new();
    }

    /// <summary>Pins a VIP to a node until <c>vip release</c>. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record MoveVip(string Vip, string Node) : IIntentQuery;

    /// <summary>The reply to every operator command: accepted, or rejected with the reason.</summary>
    public sealed record ChangeResult(bool Accepted, string Text) : INodeMessage
    {
        /// <summary>
        /// True if the requested state was already in effect before the command. This is independent of whether the command was accepted.
        /// </summary>
        public bool IsRedundant { get; init; }

        /// <summary>The nodes that may be serving clients and have not confirmed the change.</summary>
        public ImmutableArray<string> Unreached { get; init; } = [];

        /// <summary>Compares the contents of the list.</summary>
        public bool Equals(ChangeResult? other) => other is not null
            && (Accepted, Text, IsRedundant) == (other.Accepted, other.Text, other.IsRedundant) && Unreached.SequenceEqual(other.Unreached);

        public override int GetHashCode() => (Accepted, Text).GetHashCode();
    }

    /// <summary>Removes the pin set by <see cref="MoveVip"/>. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record ReleaseVip(string Vip) : IIntentQuery;

    /// <summary>Drains or undrains a node, which need not be present. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record DrainNode(string Node, bool Drain) : IIntentQuery;

    /// <summary>Removes a down node from the tables on all nodes. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record ForgetNode(string Node) : IIntentQuery;

    /// <summary>Requests an explanation of a VIP's placement. The reply is <see cref="ExplainTable"/>.</summary>
    public sealed record ExplainVip(string Vip) : IPlannerQuery;

    /// <summary>The reply to <see cref="ExplainVip"/>.</summary>
    /// <param name="Failure">The error, or null on success.</param>
    public sealed record ExplainTable(ImmutableArray<ExplainRow> Rows, string? Failure) : INodeMessage;

    /// <summary>One line of an explanation.</summary>
    /// <param name="Kind">
    /// The type of the line. "rule": the deciding reason. "node": a candidate, and why it does or does not own the VIP. "slots": a node
    /// that may serve a spread VIP. "provider": the hosting provider's route. "event": an event of the VIP.
    /// </param>
    /// <param name="Time">The time of an event; otherwise empty.</param>
    /// <param name="Rank">The zero-based rank in the plan, or null.</param>
    /// <param name="GapMs">For an event, the milliseconds without an owner; null if not measured.</param>
    public sealed record ExplainRow(string Kind, string Time, string Node, int? Rank, double? GapMs, string Text);

    /// <summary>Asks which VIPs would move. The reply is <see cref="WhatIfTable"/>.</summary>
    /// <param name="Change">
    /// What happens to <paramref name="Node"/>: lose, drain or join. Empty shows what a new plan would move without any change.
    /// </param>
    public sealed record WhatIf(string Change, string Node) : IPlannerQuery
    {
        /// <summary>A configuration to assume on all nodes, or null for the current ones.</summary>
        public ServiceSettings? Settings { get; init; }
    }

    /// <summary>The reply to <see cref="WhatIf"/>: the VIPs that would change owner, in name order.</summary>
    /// <param name="Failure">The error, or null on success.</param>
    public sealed record WhatIfTable(ImmutableArray<WhatIfRow> Rows, string? Failure) : INodeMessage;

    /// <summary>A VIP that would change owner.</summary>
    /// <param name="How">
    /// "wire" if the next node in the VIP's ranking takes over immediately, "plan" if a new placement plan moves the VIP.
    /// </param>
    public sealed record WhatIfRow(string Vip, string From, string To, string How, string Reason);

    /// <summary>Sets the admin state or weight of a server on all nodes. The reply is <see cref="ChangeResult"/>.</summary>
    /// <param name="Server">Empty for every server of the backend.</param>
    /// <param name="State">Null leaves it unchanged.</param>
    /// <param name="Weight">0-256, or -1 for the configured weight. Null leaves it unchanged.</param>
    public sealed record SetServer(string Backend, string Server, AdminState? State, int? Weight) : IIntentQuery;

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
    public sealed record GetSessions(SessionFilter Which) : ISessionQuery;

    /// <summary>Kills sessions of this node with RST to both sides. The reply is <see cref="ChangeResult"/>.</summary>
    public sealed record KillSessions(SessionFilter Which) : ISessionQuery;

    /// <summary>
    /// Resets this node's peak values without resetting its cumulative counters. The reply is <see cref="ChangeResult"/>.
    /// </summary>
    public sealed record ResetPeaks : ISessionQuery
    {
        public static readonly ResetPeaks Instance = new();
    }

    /// <summary>Asks for <see cref="StickTables"/>.</summary>
    public sealed record GetStickTables : IStickQuery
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
    public sealed record GetStickEntries(string Backend, string? Key, string? Server) : IStickQuery;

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
    /// <param name="Phase">request, queue, connect, answer, data or last.</param>
    /// <param name="Age">In seconds.</param>
    /// <param name="BytesIn">Bytes received from the client.</param>
    public sealed record SessionRow(
        long Id, string Client, string Frontend, string Backend, string Server, string Phase, double Age, long BytesIn, long BytesOut);

    /// <summary>The reply to <see cref="GetVips"/>, in name order.</summary>
    public sealed record VipTable(ImmutableArray<VipRow> Rows) : INodeMessage
    {
        /// <summary>A histogram of how long VIPs had no owner before this node took them over.</summary>
        public FailoverGapHistogram Gaps { get; init; } = FailoverGapHistogram.None;
    }

    /// <summary>A VIP's state in the cluster and on this node.</summary>
    /// <param name="Addresses">Space-separated, with prefix length.</param>
    /// <param name="Owner">The node that reports itself as Master, the address of an external Master, or empty if there is none.</param>
    /// <param name="State">The local state: initialize, backup or master.</param>
    /// <param name="Priority">This node's priority.</param>
    /// <param name="Ranking">Node names in plan order, space-separated.</param>
    /// <param name="Since">When the owner became Master, in UTC, ISO 8601 with milliseconds. Empty without an owner.</param>
    /// <param name="Cause">
    /// Why the owner is Master, or details of an external Master, plus any fault that keeps this node out of the election.
    /// </param>
    public sealed record VipRow(
        string Name, string Addresses, string Owner, string State, int Priority, string Ranking, string Since, string Cause)
    {
        /// <summary>
        /// The VIP's interface on this node. If the VIP uses a virtual MAC, this is the name and hardware address of the virtual interface.
        /// </summary>
        public string Link { get; init; } = "";

        /// <summary>The node that an operator has pinned the VIP to, or empty.</summary>
        public string Pin { get; init; } = "";

        /// <summary>
        /// For a VIP with <c>spread</c>, the number of hash slots of every node that serves it, as space-separated NODE:SLOTS pairs. Empty
        /// for other VIPs.
        /// </summary>
        public string Slots { get; init; } = "";

        /// <summary>
        /// For a VIP with <c>spread</c>, the number of open connections on every node that serves the VIP or still has connections to it,
        /// as NODE:NUMBER pairs. Empty for other VIPs.
        /// </summary>
        public string Connections { get; init; } = "";

        /// <summary>
        /// Whether the hosting provider routes the VIP to its owner: "confirmed" or "unconfirmed". Empty if the VIP has no provider.
        /// </summary>
        public string Route { get; init; } = "";
    }

    /// <summary>The reply to <see cref="GetNodes"/>, in name order.</summary>
    public sealed record NodeTable(ImmutableArray<NodeRow> Rows) : INodeMessage;

    /// <summary>One node of the cluster.</summary>
    /// <param name="Address">Its cluster host and port.</param>
    /// <param name="Status">
    /// Akka's member status in lower case (joining, up, leaving, exiting); unreachable; silent if its last report is stale; or down if it
    /// failed, was downed as unreachable, or is a seed that this cluster has not seen yet.
    /// </param>
    /// <param name="Vips">The number of VIPs it owns.</param>
    /// <param name="Drained">Drained by an operator, or stopping.</param>
    /// <param name="Sessions">Open connections of its frontends.</param>
    /// <param name="BytesIn">Bytes received from clients since its process started.</param>
    /// <param name="Revision">Its configuration revision.</param>
    /// <param name="Epoch">The epoch of its active plan, or 0.</param>
    /// <param name="ReportAge">Seconds since this node received its last report; null if it never has.</param>
    /// <param name="Unreachable">Members that it cannot reach, space-separated.</param>
    public sealed record NodeRow(
        string Name,
        string Address,
        string Status,
        int Weight,
        int Vips,
        bool Drained,
        long Sessions,
        long BytesIn,
        long BytesOut,
        int Revision,
        long Epoch,
        double? ReportAge,
        string Unreachable)
    {
        /// <summary>
        /// How often the node's redundancy thread woke late by more than half of its shortest advertisement interval, since its process
        /// started.
        /// </summary>
        public long LateWakeUps { get; init; }

        /// <summary>The worst wake-up delay, in milliseconds.</summary>
        public double WorstLateMs { get; init; }

        /// <summary>When the node went down, in UTC, ISO 8601 with milliseconds. Empty if it is not down.</summary>
        public string DownSince { get; init; } = "";

        /// <summary>The version of its program; empty if it has not reported.</summary>
        public string Version { get; init; } = "";
    }

    /// <summary>The reply to <see cref="GetServers"/>, in configuration order.</summary>
    public sealed record ServerTable(ImmutableArray<ServerRow> Rows) : INodeMessage
    {
        /// <summary>The nodes that are running, but whose sessions are unknown.</summary>
        public ImmutableArray<string> CutOff { get; init; } = [];
    }

    /// <summary>A server's state on this node and its sessions across the cluster.</summary>
    /// <param name="State">The operational state on this node: starting, up, going-down, down, going-up, draining or standby.</param>
    /// <param name="Admin">The administrative state: ready, drain or maint.</param>
    /// <param name="Check">The code and detail of the last probe.</param>
    /// <param name="Weight">The effective weight.</param>
    /// <param name="Sessions">Open sessions on all reporting nodes.</param>
    /// <param name="Total">Sessions since each node started.</param>
    public sealed record ServerRow(
        string Backend, string Server, string Address, string State, string Admin, string Check, int Weight, long Sessions, long Total)
    {
        /// <summary>Open and total sessions by node: <c>h1:3/120 h2:0/88</c>.</summary>
        public string PerNode { get; init; } = "";

        /// <summary>When this node last saw the server come up or go down, in UTC, ISO 8601 with milliseconds.</summary>
        public string Since { get; init; } = "";

        /// <summary>
        /// How often this node saw the server go down or into maintenance, and how many of this node's probes failed while the server was
        /// up.
        /// </summary>
        public int Downs { get; init; }
        public long FailedChecks { get; init; }
    }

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
    public sealed record TrafficRow(
        string Type,
        string Backend,
        string Name,
        string Node,
        string State,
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
    }

    /// <summary>Asks for <see cref="Overview"/>.</summary>
    public sealed record GetOverview : ITableQuery
    {
        public static readonly GetOverview Instance = new();
    }

    /// <summary>
    /// The reply to <see cref="GetOverview"/>: a consistent set of the cluster's tables, for clients that poll every second.
    /// </summary>
    public sealed record Overview(
        ImmutableArray<VipRow> Vips,
        ImmutableArray<NodeRow> Nodes,
        ImmutableArray<ServerRow> Servers,
        ImmutableArray<HealthRow> Health,
        ImmutableArray<TrafficRow> Traffic) : INodeMessage
    {
        /// <summary>As in <see cref="StatusMessages.ProblemTable"/>.</summary>
        public ImmutableArray<StatusMessages.ProblemRow> Problems { get; init; } = [];
    }

    /// <summary>Asks for <see cref="TrackTable"/>.</summary>
    public sealed record GetTracks : ITableQuery
    {
        public static readonly GetTracks Instance = new();
    }

    /// <summary>The reply to <see cref="GetTracks"/>, in configuration order.</summary>
    public sealed record TrackTable(ImmutableArray<TrackRow> Rows) : INodeMessage;

    /// <summary>One track of this node.</summary>
    /// <param name="Type">interface, script, process or file.</param>
    /// <param name="Target">The monitored object.</param>
    /// <param name="State">pending, passed, fault, or priority followed by the adjustment.</param>
    /// <param name="Detail">The result of the last check.</param>
    /// <param name="Vips">The VIPs that depend on it, space-separated.</param>
    /// <param name="Since">When the state last changed, in UTC, ISO 8601 with milliseconds.</param>
    public sealed record TrackRow(
        string Name, string Type, string Target, string State, int Weight, string Detail, string Vips, string Since);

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

    /// <summary>The reply to <see cref="GetHealth"/>: each node's health state for every checked server.</summary>
    public sealed record HealthTable(ImmutableArray<HealthRow> Rows) : INodeMessage;

    /// <summary>One node's health state for one server.</summary>
    /// <param name="Since">When the state last changed, in UTC, ISO 8601 with milliseconds.</param>
    public sealed record HealthRow(
        string Backend, string Server, string Node, string State, string Check, string Detail, double DurationMs, string Since);
}
