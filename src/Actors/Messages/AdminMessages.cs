using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>
/// Operator requests to a node's guardian, and their replies. Most tables cover the whole cluster as this node sees it; sessions, tracks,
/// counters and stick tables are local. The field names of the rows are the JSON keys of <c>pbm … show -o json</c>.
/// </summary>
public static partial class AdminMessages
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

    /// <summary>Marks this node as forgotten while it still is a member, just before it stops for good.</summary>
    public sealed record ForgetSelf : IIntentQuery;

    /// <summary>Requests an explanation of a VIP's placement. The reply is <see cref="ExplainTable"/>.</summary>
    public sealed record ExplainVip(string Vip) : IPlannerQuery;

    /// <summary>The reply to <see cref="ExplainVip"/>.</summary>
    /// <param name="Failure">The error, or null on success.</param>
    public sealed record ExplainTable(ImmutableArray<ExplainRow> Rows, string? Failure) : INodeMessage;

    /// <summary>One line of an explanation.</summary>
    /// <param name="Kind">
    /// The type of the line. "rule": the deciding reason. "node": a candidate, and why it does or does not own the VIP. "slots": a node
    /// that may serve a spread VIP. "provider": the hosting provider's route. "event": an event of the VIP.
    /// "takeover": how soon a backup replaces the owner.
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
        public NodeConfiguration? Settings { get; init; }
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
    /// <param name="Backend">With <paramref name="Server"/>, as for <see cref="ServiceMap.SelectServers"/>.</param>
    /// <param name="State">Null leaves it unchanged.</param>
    /// <param name="Weight">0-256, or -1 for the configured weight. Null leaves it unchanged.</param>
    public sealed record SetServer(string Backend, string Server, AdminState? State, int? Weight) : IIntentQuery;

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
    [BriefColumns("name addresses owner since pin? route? slots? routes? rules? cause")]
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

        /// <summary>The routes that are configured for the owner, in the words of ip(8) and separated by commas.</summary>
        public string Routes { get; init; } = "";

        /// <summary>The routing rules that are configured for the owner, like <see cref="Routes"/>.</summary>
        public string Rules { get; init; } = "";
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
    /// <param name="Revision">Counts the configurations since its process started. It is not the cluster's revision.</param>
    /// <param name="Epoch">The epoch of its active plan, or 0.</param>
    /// <param name="ReportAge">Seconds since this node received its last report; null if it never has.</param>
    /// <param name="Unreachable">Members that it cannot reach, space-separated.</param>
    [BriefColumns("name address status vips sessions version drained? downSince? unreachable?")]
    public sealed record NodeRow(
        string Name,
        string Address,
        NodeStatus Status,
        int Weight,
        int Vips,
        bool Drained,
        long Sessions,
        long BytesIn,
        long BytesOut,
        [property: System.ComponentModel.DisplayName("generation")] int Revision,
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
    [BriefColumns("backend server condition since sessions suspect? check")]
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

        /// <summary>"usable" if it gets new clients; otherwise starting, down, standby, draining, no-weight or maintenance.</summary>
        public string Condition { get; init; } = "";

        /// <summary>Why it is a suspect on this node: unreachable, unresponsive, errors or slow. Empty if it is not one.</summary>
        public string Suspect { get; init; } = "";

        /// <summary>How often the server has become a suspect on this node.</summary>
        public long Suspicions { get; init; }

        /// <summary>The requests through this node that the server failed or kept waiting, and that succeeded nevertheless.</summary>
        public long Saved { get; init; }

        /// <summary>The site and path that its backend serves, or else the backend's name.</summary>
        public string Target { get; init; } = "";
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

        public StatusMessages.ServiceReport Service { get; init; } = new([], []);

        /// <summary>As in <see cref="CacheMessages.CacheTable"/>.</summary>
        public ImmutableArray<CacheMessages.CacheRow> Caches { get; init; } = [];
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
    [BriefColumns("name state since vips detail")]
    public sealed record TrackRow(
        string Name, string Type, string Target, string State, int Weight, string Detail, string Vips, string Since);

    /// <summary>The reply to <see cref="GetHealth"/>: each node's health state for every checked server.</summary>
    public sealed record HealthTable(ImmutableArray<HealthRow> Rows) : INodeMessage;

    /// <summary>One node's health state for one server.</summary>
    /// <param name="Since">When the state last changed, in UTC, ISO 8601 with milliseconds.</param>
    public sealed record HealthRow(
        string Backend, string Server, string Node, string State, string Check, string Detail, double DurationMs, string Since);
}
