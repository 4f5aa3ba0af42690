using System.Collections.Immutable;
using HaActors.Actors.Admin;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Messages;

/// <summary>
/// What operators ask the guardian of a node, and what it answers: tables of the whole cluster as this node sees it, but of sessions, tracks,
/// counters and stick tables its own. The field names of the rows are the JSON keys of <c>pbm … show -o json</c>.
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

    /// <summary>Pins a VIP to a node until <c>vip release</c>, or says why not. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record MoveVip(string Vip, string Node) : IIntentQuery;

    /// <summary>Answer to every order of an operator: done, or refused with the rule.</summary>
    public sealed record ChangeResult(bool Accepted, string Text) : INodeMessage;

    /// <summary>Lets the planner place a VIP again, after <see cref="MoveVip"/>. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record ReleaseVip(string Vip) : IIntentQuery;

    /// <summary>Empties a node and keeps it empty, or ends that; the node need not be there. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record DrainNode(string Node, bool Drain) : IIntentQuery;

    /// <summary>Takes a node that is down off the tables, on all nodes. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record ForgetNode(string Node) : IIntentQuery;

    /// <summary>Asks why a VIP is where it is. Answered by <see cref="ExplainTable"/>.</summary>
    public sealed record ExplainVip(string Vip) : IPlannerQuery;

    /// <summary>Answer to <see cref="ExplainVip"/>.</summary>
    /// <param name="Failure">Null: here it is; else why there is no answer.</param>
    public sealed record ExplainTable(ImmutableArray<ExplainRow> Rows, string? Failure) : INodeMessage;

    /// <summary>One line of an explanation.</summary>
    /// <param name="Kind">rule: what decided; node: one that could own it, and why it does not or does; slots: one that may serve clients, with spread; event: what happened to it.</param>
    /// <param name="Time">Of events; else empty.</param>
    /// <param name="Rank">In the plan, from 0; null: none.</param>
    /// <param name="GapMs">Milliseconds without an owner, of events; null: not measured.</param>
    public sealed record ExplainRow(string Kind, string Time, string Node, int? Rank, double? GapMs, string Text);

    /// <summary>Asks what would move. Answered by <see cref="WhatIfTable"/>.</summary>
    /// <param name="Change">Empty: nothing, what a new plan would move; lose, drain or join: what happens to <paramref name="Node"/>.</param>
    public sealed record WhatIf(string Change, string Node) : IPlannerQuery;

    /// <summary>Answer to <see cref="WhatIf"/>: the VIPs that would have another owner, in name order.</summary>
    /// <param name="Failure">Null: here it is; else why there is no answer.</param>
    public sealed record WhatIfTable(ImmutableArray<WhatIfRow> Rows, string? Failure) : INodeMessage;

    /// <summary>One VIP that would change hands.</summary>
    /// <param name="How">wire: its runner-up takes it at once; plan: it is moved.</param>
    public sealed record WhatIfRow(string Vip, string From, string To, string How, string Reason);

    /// <summary>Sets the admin state or the weight of a server on all nodes. Answered by <see cref="ChangeResult"/>.</summary>
    /// <param name="Server">Empty: every server of the backend.</param>
    /// <param name="State">Null: as it is.</param>
    /// <param name="Weight">0-256, -1: as configured; null: as it is.</param>
    public sealed record SetServer(string Backend, string Server, AdminState? State, int? Weight) : IIntentQuery;

    /// <summary>Has a frontend listen or not, on all nodes; its open sessions go on. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record SetFrontend(string Frontend, AdminState State) : IIntentQuery;

    /// <summary>Asks what operators last wanted of a frontend. Answered by <see cref="FrontendOrder"/>.</summary>
    public sealed record GetFrontendOrder(string Frontend) : IIntentQuery;

    /// <summary>Answer to <see cref="GetFrontendOrder"/>; ready where nobody has said anything. Counters tell it later.</summary>
    public sealed record FrontendOrder(AdminState State) : INodeMessage;

    /// <summary>Asks for the <see cref="SessionTable"/> of this node.</summary>
    public sealed record GetSessions(SessionFilter Which) : ISessionQuery;

    /// <summary>Ends sessions of this node with RST to both sides. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record KillSessions(SessionFilter Which) : ISessionQuery;

    /// <summary>Has this node begin anew with what was the most or the longest so far; counts go on. Answered by <see cref="ChangeResult"/>.</summary>
    public sealed record ForgetMost : ISessionQuery
    {
        public static readonly ForgetMost Instance = new();
    }

    /// <summary>Asks for <see cref="StickTables"/>.</summary>
    public sealed record GetStickTables : IStickQuery
    {
        public static readonly GetStickTables Instance = new();
    }

    /// <summary>The stick tables of this node, in name order; those of the others have the same entries.</summary>
    public sealed record StickTables(ImmutableArray<StickTableRow> Rows) : INodeMessage;

    /// <summary>One table.</summary>
    /// <param name="On">src, hdr(NAME) or cook(NAME).</param>
    /// <param name="Used">Entries that have not expired.</param>
    /// <param name="Expire">Seconds.</param>
    public sealed record StickTableRow(string Backend, string Type, string On, int Size, int Used, double Expire);

    /// <summary>Asks for <see cref="StickEntries"/>.</summary>
    /// <param name="Key">Only this one; null: all.</param>
    /// <param name="Server">Only those of this one; null: of all.</param>
    public sealed record GetStickEntries(string Backend, string? Key, string? Server) : IStickQuery;

    /// <summary>Answer to <see cref="GetStickEntries"/>, in no particular order, 10000 at most.</summary>
    /// <param name="Failure">Null: here they are; else why not.</param>
    public sealed record StickEntries(ImmutableArray<StickRow> Rows, string? Failure) : INodeMessage;

    /// <summary>One entry.</summary>
    /// <param name="Expires">Seconds until it is forgotten, if it is not used before.</param>
    public sealed record StickRow(string Backend, string Key, string Server, double Expires);

    /// <summary>Asks for <see cref="TrafficCsv"/>.</summary>
    public sealed record GetTrafficCsv : ITableQuery
    {
        public static readonly GetTrafficCsv Instance = new();
    }

    /// <summary>The counters of this node as HAProxy has them.</summary>
    /// <param name="Lines">Values in the order of <see cref="Admin.HaproxyColumns.All"/>.</param>
    /// <param name="Counters">What they are made of.</param>
    public sealed record TrafficCsv(ImmutableArray<ImmutableArray<string>> Lines, DataPlaneCounters Counters) : INodeMessage
    {
        /// <summary>Has an entry for every server in <see cref="Lines"/>.</summary>
        public ImmutableDictionary<ServerName, HaproxyServerDetails> Servers { get; init; } = [];

        /// <summary>In HAProxy's CSV format.</summary>
        public string Text => HaproxyCsv.Render(Lines);
    }

    /// <summary>Answer to <see cref="GetSessions"/>, oldest first, 10000 at most.</summary>
    public sealed record SessionTable(ImmutableArray<SessionRow> Rows) : INodeMessage;

    /// <summary>One open session of this node.</summary>
    /// <param name="Client">Address and port.</param>
    /// <param name="Server">Empty: it has none yet.</param>
    /// <param name="Phase">request, queue, connect, answer, data, last.</param>
    /// <param name="Age">Seconds.</param>
    /// <param name="BytesIn">From the client.</param>
    public sealed record SessionRow(
        long Id, string Client, string Frontend, string Backend, string Server, string Phase, double Age, long BytesIn, long BytesOut);

    /// <summary>Answer to <see cref="GetVips"/>, in name order.</summary>
    public sealed record VipTable(ImmutableArray<VipRow> Rows) : INodeMessage
    {
        /// <summary>Of this node's takeovers.</summary>
        public GapTimes Gaps { get; init; } = GapTimes.None;
    }

    /// <summary>One VIP, as the cluster holds it and as this node takes part in it.</summary>
    /// <param name="Addresses">Space-separated, with prefix length.</param>
    /// <param name="Owner">Node that is Master for it, as it reports itself; the address of a Master that is no node of the cluster; empty: nobody.</param>
    /// <param name="State">This node's own machine: initialize, backup, master.</param>
    /// <param name="Priority">This node's own priority.</param>
    /// <param name="Ranking">Node names in the order of the plan, space-separated.</param>
    /// <param name="Since">When the owner became Master, UTC, ISO 8601 to the millisecond; empty: nobody.</param>
    /// <param name="Cause">Why the owner is Master, or what is known of one that is no node; and what keeps this node from taking part, if something does.</param>
    public sealed record VipRow(
        string Name, string Addresses, string Owner, string State, int Priority, string Ranking, string Since, string Cause)
    {
        /// <summary>Interface that carries it on this node; with a virtual MAC the link of that and its hardware address.</summary>
        public string Link { get; init; } = "";

        /// <summary>Node to which an operator has bound it; empty: the planner is free.</summary>
        public string Pin { get; init; } = "";

        /// <summary>With <c>spread</c>: NODE:SLOTS of every node that serves it, space-separated; else empty.</summary>
        public string Slots { get; init; } = "";

        /// <summary>With <c>spread</c>: NODE:NUMBER of every node that serves it or has open connections to it still; else empty.</summary>
        public string Connections { get; init; } = "";
    }

    /// <summary>Answer to <see cref="GetNodes"/>, in name order.</summary>
    public sealed record NodeTable(ImmutableArray<NodeRow> Rows) : INodeMessage;

    /// <summary>One node of the cluster.</summary>
    /// <param name="Address">Host and port in the cluster.</param>
    /// <param name="Status">
    /// Akka's member status in lower case (joining, up, leaving, exiting); unreachable; silent: its last report is too old; down: it died, or could not be
    /// reached and was given up, or is a seed that this cluster has not seen yet.
    /// </param>
    /// <param name="Vips">How many VIPs it owns.</param>
    /// <param name="Drained">By an operator, or because it stops.</param>
    /// <param name="Sessions">Open connections of its frontends.</param>
    /// <param name="BytesIn">From clients, since its process started.</param>
    /// <param name="Revision">Of its configuration.</param>
    /// <param name="Epoch">Of the plan that it goes by; 0: none.</param>
    /// <param name="ReportAge">Seconds since this node heard its last report; null: never.</param>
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
        /// <summary>How often the node's redundancy thread woke late by more than half of its shortest advertisement interval, since its process started.</summary>
        public long LateWakeUps { get; init; }

        /// <summary>How late it woke at worst, milliseconds.</summary>
        public double WorstLateMs { get; init; }

        /// <summary>Of a node that is down: since when, UTC, ISO 8601 to the millisecond; else empty.</summary>
        public string DownSince { get; init; } = "";
    }

    /// <summary>Answer to <see cref="GetServers"/>, in configuration order.</summary>
    public sealed record ServerTable(ImmutableArray<ServerRow> Rows) : INodeMessage;

    /// <summary>One server, as this node sees it and all use it.</summary>
    /// <param name="State">Operational, as this node sees it: starting, up, going-down, down, going-up, draining.</param>
    /// <param name="Admin">Administrative: ready, drain, maint.</param>
    /// <param name="Check">Code of the last probe, with its detail.</param>
    /// <param name="Weight">In force now.</param>
    /// <param name="Sessions">Open, through all nodes that are heard of.</param>
    /// <param name="Total">Since the start of each node.</param>
    public sealed record ServerRow(
        string Backend, string Server, string Address, string State, string Admin, string Check, int Weight, long Sessions, long Total)
    {
        /// <summary>The two by node: <c>h1:3/120 h2:0/88</c>.</summary>
        public string PerNode { get; init; } = "";

        /// <summary>When this node last saw it come up or go down, UTC, ISO 8601 to the millisecond.</summary>
        public string Since { get; init; } = "";

        /// <summary>How often this node saw it go down or into maintenance, and how many of its own probes failed while it was up.</summary>
        public int Downs { get; init; }
        public long FailedChecks { get; init; }
    }

    /// <summary>Asks for <see cref="TrafficTable"/>.</summary>
    /// <param name="WithServers">False: frontends and backends only.</param>
    public sealed record GetTraffic(bool WithServers) : ITableQuery
    {
        public static readonly GetTraffic Instance = new(true);
        public static readonly GetTraffic WithoutServers = new(false);
    }

    /// <summary>
    /// Answer to <see cref="GetTraffic"/>: what every node carries, in configuration order: frontends, then each backend, its servers first. A node that
    /// died stays, without sessions, so that sums never fall.
    /// </summary>
    public sealed record TrafficTable(ImmutableArray<TrafficRow> Rows) : INodeMessage;

    /// <summary>One frontend, backend or server through one node. Counts are since the node first reported, over its processes.</summary>
    /// <param name="Type">frontend, backend or server.</param>
    /// <param name="Backend">Empty: it is a frontend.</param>
    /// <param name="Name">Of the frontend, backend or server.</param>
    /// <param name="State">Of a frontend: open or closed; else empty.</param>
    /// <param name="Sessions">Open now.</param>
    /// <param name="Rate">Sessions, and of a frontend in mode http requests, in the last second.</param>
    /// <param name="Waiting">Sessions in its queue.</param>
    /// <param name="LatencyMs">Average over the last ones, from request or connection to the server's answer.</param>
    /// <param name="BytesIn">From clients.</param>
    public sealed record TrafficRow(
        string Type, string Backend, string Name, string Node, string State, long Sessions, long Rate, long Waiting, long LatencyMs, long Total, long BytesIn, long BytesOut)
    {
        /// <summary>Of mode http.</summary>
        public long Requests { get; init; }

        /// <summary>By class of status; the last had none, or none of HTTP's.</summary>
        public long Answers1xx { get; init; }
        public long Answers2xx { get; init; }
        public long Answers3xx { get; init; }
        public long Answers4xx { get; init; }
        public long Answers5xx { get; init; }
        public long AnswersOther { get; init; }

        /// <summary>Requests that a rule denied.</summary>
        public long Denied { get; init; }

        /// <summary>Clients' requests that were none.</summary>
        public long BadRequests { get; init; }

        /// <summary>Connections to servers that failed, and of a backend what found no server.</summary>
        public long ConnectErrors { get; init; }

        /// <summary>Answers that broke off or broke the rules.</summary>
        public long BadAnswers { get; init; }

        /// <summary>Connection attempts after the first.</summary>
        public long Retries { get; init; }

        /// <summary>Sessions that went to another server instead.</summary>
        public long Redispatches { get; init; }

        /// <summary>Milliseconds until the answers, together.</summary>
        public long LatencyTotal { get; init; }

        /// <summary><see cref="ExchangeCounters.Latencies"/>, space-separated and without the zeros at the end.</summary>
        public string Latencies { get; init; } = "";
    }

    /// <summary>Asks for <see cref="Overview"/>.</summary>
    public sealed record GetOverview : ITableQuery
    {
        public static readonly GetOverview Instance = new();
    }

    /// <summary>Answer to <see cref="GetOverview"/>: the tables of the whole cluster at one moment, for who wants them every second.</summary>
    public sealed record Overview(
        ImmutableArray<VipRow> Vips, ImmutableArray<NodeRow> Nodes, ImmutableArray<ServerRow> Servers, ImmutableArray<HealthRow> Health, ImmutableArray<TrafficRow> Traffic) : INodeMessage
    {
        /// <summary>As in <see cref="StatusMessages.ProblemTable"/>.</summary>
        public ImmutableArray<StatusMessages.ProblemRow> Problems { get; init; } = [];
    }

    /// <summary>Asks for <see cref="TrackTable"/>.</summary>
    public sealed record GetTracks : ITableQuery
    {
        public static readonly GetTracks Instance = new();
    }

    /// <summary>Answer to <see cref="GetTracks"/>, in configuration order.</summary>
    public sealed record TrackTable(ImmutableArray<TrackRow> Rows) : INodeMessage;

    /// <summary>One track of this node.</summary>
    /// <param name="Type">interface, script, process or file.</param>
    /// <param name="Target">What is looked at.</param>
    /// <param name="State">pending, passed, fault, or priority with the number that is added to it.</param>
    /// <param name="Detail">What the last look saw.</param>
    /// <param name="Vips">The VIPs that depend on it, space-separated.</param>
    /// <param name="Since">Of the state, UTC, ISO 8601 to the millisecond.</param>
    public sealed record TrackRow(
        string Name, string Type, string Target, string State, int Weight, string Detail, string Vips, string Since);

    /// <summary>Asks for <see cref="CertificateTable"/>.</summary>
    public sealed record GetCertificates : ICertificateQuery
    {
        public static readonly GetCertificates Instance = new();
    }

    /// <summary>Answer to <see cref="GetCertificates"/>: those that this node shows to others, as it has loaded them.</summary>
    public sealed record CertificateTable(ImmutableArray<CertificateRow> Rows) : INodeMessage;

    /// <summary>One certificate.</summary>
    /// <param name="Subject">The frontend, backend or node that shows it.</param>
    /// <param name="Key">The key that names it.</param>
    /// <param name="Certificate">The PEM file that it was loaded from.</param>
    /// <param name="Ends">Its last moment, UTC, ISO 8601 to the millisecond.</param>
    public sealed record CertificateRow(string Subject, string Key, string Certificate, string Ends);

    /// <summary>Asks for <see cref="CounterTable"/>.</summary>
    public sealed record GetCounters : ICounterQuery
    {
        public static readonly GetCounters Instance = new();
    }

    /// <summary>Answer to <see cref="GetCounters"/>, in the order of area, kind and reason.</summary>
    public sealed record CounterTable(ImmutableArray<CounterRow> Rows) : INodeMessage;

    /// <summary>One counter of this node since its process started.</summary>
    /// <param name="Area">adverts: VRRP and CARP; connections: of the cluster port; messages: between nodes and actors; log: what the engine
    /// complained about, and lines of the logs that were lost.</param>
    /// <param name="Kind">What happened to what is counted, such as sent or dropped.</param>
    /// <param name="Reason">The rule or cause; empty: there is but one.</param>
    public sealed record CounterRow(string Area, string Kind, string Reason, long Count);

    /// <summary>Answer to <see cref="GetHealth"/>: every node's verdict on every checked server.</summary>
    public sealed record HealthTable(ImmutableArray<HealthRow> Rows) : INodeMessage;

    /// <summary>One viewpoint: what one node says of one server.</summary>
    /// <param name="Since">UTC, ISO 8601 to the millisecond, of the last change of state.</param>
    public sealed record HealthRow(
        string Backend, string Server, string Node, string State, string Check, string Detail, double DurationMs, string Since);
}
