using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;
using HaActors.Net.Certificates;
using HaActors.Net.Files;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Protocol;

/// <summary>A request whose reply has this type.</summary>
internal abstract record WorkerRequest<T> : WorkerRequest;

/// <summary>What the node asks of a worker. Most requests stand for the method of <see cref="IDataPlane"/> with the same name.</summary>
/// <remarks>
/// After an upgrade, the node sends these requests to workers of the previous release: ConfigureLog, KillSessions, ListSessions,
/// ReadStickEntries, ReadCounts, TakeChangedCounts, ReadCounters, ResetPeaks, PurgeCache, Retire and Stop. They and their replies may gain
/// only numbers and nullable properties. The same holds for WatchServers, CloseIdleStreams, SetPlacement, CountMisplaced and the requests
/// about QUIC.
/// </remarks>
[JsonDerivedType(typeof(Start), nameof(Start))]
[JsonDerivedType(typeof(Apply), nameof(Apply))]
[JsonDerivedType(typeof(Listen), nameof(Listen))]
[JsonDerivedType(typeof(OpenQuicSockets), nameof(OpenQuicSockets))]
[JsonDerivedType(typeof(CloseQuicSockets), nameof(CloseQuicSockets))]
[JsonDerivedType(typeof(CountQuicConnections), nameof(CountQuicConnections))]
[JsonDerivedType(typeof(CloseQuicConnections), nameof(CloseQuicConnections))]
[JsonDerivedType(typeof(ReplacePool), nameof(ReplacePool))]
[JsonDerivedType(typeof(WatchServers), nameof(WatchServers))]
[JsonDerivedType(typeof(SetStopping), nameof(SetStopping))]
[JsonDerivedType(typeof(SetFlagFiles), nameof(SetFlagFiles))]
[JsonDerivedType(typeof(SetDrainingAddresses), nameof(SetDrainingAddresses))]
[JsonDerivedType(typeof(ChangeLists), nameof(ChangeLists))]
[JsonDerivedType(typeof(RetainLists), nameof(RetainLists))]
[JsonDerivedType(typeof(SetBans), nameof(SetBans))]
[JsonDerivedType(typeof(SetKeySets), nameof(SetKeySets))]
[JsonDerivedType(typeof(SetGeoIpTable), nameof(SetGeoIpTable))]
[JsonDerivedType(typeof(SetTicketKeys), nameof(SetTicketKeys))]
[JsonDerivedType(typeof(SetCertificates), nameof(SetCertificates))]
[JsonDerivedType(typeof(SetChallenges), nameof(SetChallenges))]
[JsonDerivedType(typeof(ChangeListedHosts), nameof(ChangeListedHosts))]
[JsonDerivedType(typeof(RetainListedHosts), nameof(RetainListedHosts))]
[JsonDerivedType(typeof(ConfigureLog), nameof(ConfigureLog))]
[JsonDerivedType(typeof(KillSessions), nameof(KillSessions))]
[JsonDerivedType(typeof(CloseIdleStreams), nameof(CloseIdleStreams))]
[JsonDerivedType(typeof(SetPlacement), nameof(SetPlacement))]
[JsonDerivedType(typeof(CountMisplaced), nameof(CountMisplaced))]
[JsonDerivedType(typeof(CountMovedDeliveries), nameof(CountMovedDeliveries))]
[JsonDerivedType(typeof(ListSessions), nameof(ListSessions))]
[JsonDerivedType(typeof(TakeStickChanges), nameof(TakeStickChanges))]
[JsonDerivedType(typeof(ReadStickEntries), nameof(ReadStickEntries))]
[JsonDerivedType(typeof(MergeStickEntries), nameof(MergeStickEntries))]
[JsonDerivedType(typeof(TakeLimitHits), nameof(TakeLimitHits))]
[JsonDerivedType(typeof(TakeChangedCounts), nameof(TakeChangedCounts))]
[JsonDerivedType(typeof(ReadCounts), nameof(ReadCounts))]
[JsonDerivedType(typeof(MergeCounts), nameof(MergeCounts))]
[JsonDerivedType(typeof(SweepCounts), nameof(SweepCounts))]
[JsonDerivedType(typeof(ReadRefusals), nameof(ReadRefusals))]
[JsonDerivedType(typeof(PurgeCache), nameof(PurgeCache))]
[JsonDerivedType(typeof(Ask), nameof(Ask))]
[JsonDerivedType(typeof(ResetPeaks), nameof(ResetPeaks))]
[JsonDerivedType(typeof(ReadCounters), nameof(ReadCounters))]
[JsonDerivedType(typeof(PushReports), nameof(PushReports))]
[JsonDerivedType(typeof(Ping), nameof(Ping))]
[JsonDerivedType(typeof(SetOldLoad), nameof(SetOldLoad))]
[JsonDerivedType(typeof(Retire), nameof(Retire))]
[JsonDerivedType(typeof(Stop), nameof(Stop))]
internal abstract record WorkerRequest
{
    /// <summary>A request whose reply is true.</summary>
    internal abstract record Command : WorkerRequest<bool>;

    /// <summary>The first request. Carries the broker's socket and the lifeline, whose end kills the worker.</summary>
    /// <param name="Build">The node's <see cref="WorkerJson.Build"/>.</param>
    internal sealed record Start(Guid Build, int Loops, ProxyLimits Limits) : WorkerRequest<WorkerStarted>;

    /// <summary>A whole configuration. Carries sockets like <see cref="Listen"/>, but closes none.</summary>
    internal sealed record Apply(
        [property: JsonConverter(typeof(ConfigurationConverter))] ProxyConfiguration Configuration,
        FileSnapshot Files,
        ImmutableArray<FrontendEndpoint> Endpoints) : Command;

    /// <summary>All endpoints to listen on. Carries the sockets of those that are new.</summary>
    internal sealed record Listen(ImmutableArray<FrontendEndpoint> Endpoints) : Command;

    /// <summary>Carries a row of the endpoint's UDP sockets.</summary>
    /// <param name="Node">The node's tag in connection IDs.</param>
    internal sealed record OpenQuicSockets(IPEndPoint Endpoint, uint Node, int Row) : Command;

    internal sealed record CloseQuicSockets(IPEndPoint Endpoint) : Command;

    internal sealed record CountQuicConnections : WorkerRequest<ImmutableArray<QuicCount>>;

    internal sealed record CloseQuicConnections(IPAddress Local) : Command;

    internal sealed record WatchServers(KeepAliveChange Change) : Command;

    /// <param name="Pool">Without its HTTP and TLS settings.</param>
    internal sealed record ReplacePool(ServerPool Pool) : Command;

    internal sealed record SetStopping(bool IsStopping) : Command;

    /// <summary>The files of <c>file-exists</c> that exist.</summary>
    internal sealed record SetFlagFiles(ImmutableArray<string> Existing) : Command;

    internal sealed record SetDrainingAddresses(ImmutableArray<IPAddress> Addresses) : Command;

    /// <summary>Changes lists and maps for all configurations that have them, including later ones.</summary>
    /// <param name="Files">The maps that the conditions read.</param>
    internal sealed record ChangeLists(ImmutableArray<ConditionChange> Conditions, ImmutableArray<MapChange> Maps, FileSnapshot Files)
        : Command;

    /// <summary>Ends the changes of all other conditions and maps.</summary>
    internal sealed record RetainLists(ImmutableArray<string> Conditions, ImmutableArray<string> Maps) : Command;

    internal sealed record SetBans(ImmutableArray<NetworkBan> Bans) : Command;

    /// <summary>Replaces the downloaded keys of these sources.</summary>
    internal sealed record SetKeySets(ImmutableArray<KeySetState> Sets) : Command;

    /// <param name="Content">Null removes the table.</param>
    internal sealed record SetGeoIpTable(GeoIpKinds Kind, byte[]? Content) : Command;

    /// <param name="Keys">Exported, the current one first.</param>
    internal sealed record SetTicketKeys(ImmutableArray<string> Keys) : Command;

    /// <param name="Files">Those that the pools with a client certificate load again.</param>
    internal sealed record SetCertificates(CertificateReplacements Certificates, FileSnapshot Files) : Command;

    internal sealed record SetChallenges(ImmutableArray<Challenge> Challenges) : Command;

    internal sealed record ChangeListedHosts(ImmutableArray<ListedHost> Hosts, ImmutableArray<string> Removed) : Command;

    internal sealed record RetainListedHosts(ImmutableArray<string> Names) : Command;

    /// <summary>Carries the log file, if there is one. Without a file or syslog, the log is off.</summary>
    internal sealed record ConfigureLog(int Sample, SyslogHeader? Syslog, AddressMask? Mask = null) : Command;

    internal sealed record KillSessions(SessionFilter Filter, SessionOutcome Outcome) : WorkerRequest<int>;

    internal sealed record CloseIdleStreams : Command;

    internal sealed record SetPlacement(PlacementOrder? Order) : WorkerRequest<int>;

    internal sealed record CountMisplaced(PlacementOrder Order) : WorkerRequest<int>;

    internal sealed record CountMovedDeliveries : WorkerRequest<int>;

    internal sealed record ListSessions(SessionFilter Filter, int Max) : WorkerRequest<ImmutableArray<SessionInfo>>;

    internal sealed record TakeStickChanges(int Max) : WorkerRequest<ImmutableArray<StickEntry>>;

    internal sealed record ReadStickEntries(string? Backend, StickCursor From, int Max) : WorkerRequest<StickPage>;

    internal sealed record MergeStickEntries(ImmutableArray<StickEntry> Entries) : WorkerRequest<ImmutableArray<StickEntry>>;

    internal sealed record TakeLimitHits(int Max) : WorkerRequest<ImmutableArray<NamedLimitHit>>;

    internal sealed record TakeChangedCounts : WorkerRequest<ImmutableArray<LimitCountBatch>>;

    /// <summary>Reads the next page of all counts. An empty page is the last.</summary>
    /// <param name="Cursor">Any number that identifies the reader. A new one starts at the beginning.</param>
    internal sealed record ReadCounts(long Cursor) : WorkerRequest<ImmutableArray<LimitCountBatch>>;

    internal sealed record MergeCounts(LimitCountBatch Batch) : WorkerRequest<bool>;

    internal sealed record SweepCounts : WorkerRequest<ImmutableArray<LimitName>>;

    internal sealed record ReadRefusals : WorkerRequest<ImmutableArray<LimitRefusals>>;

    internal sealed record PurgeCache(CachePurge Purge) : WorkerRequest<int>;

    /// <summary>The reply has the type that the query declares.</summary>
    internal sealed record Ask(ProxyQuery Query) : WorkerRequest;

    internal sealed record ResetPeaks : Command;

    /// <param name="IsFirst">False if the reply may omit the servers whose counters are those of the previous reply.</param>
    internal sealed record ReadCounters(bool IsFirst) : WorkerRequest<DataPlaneCounters>;

    /// <summary>Carries a socket, on which the worker sends a <see cref="WorkerReport"/> every second until the node closes it.</summary>
    internal sealed record PushReports : Command;

    internal sealed record Ping : Command;

    /// <summary>Replaces what the node's other workers use of the limits and, in bytes, of the budget.</summary>
    internal sealed record SetOldLoad(ImmutableArray<OpenSessions> Sessions, long Memory) : Command;

    /// <summary>Closes all listeners and frees the response caches. The open sessions continue.</summary>
    internal sealed record Retire : Command;

    /// <summary>Resets the sessions and writes the rest of the log. The worker then exits.</summary>
    internal sealed record Stop : Command;
}
