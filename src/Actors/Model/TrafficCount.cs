using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Model;

/// <summary>
/// The traffic counters that nodes exchange for a frontend, backend or server, as indices into
/// <c>ClusterMessages.ServerSessions.Counts</c>. All are monotonic. Add new ones at the end, because nodes of other versions rely on the
/// existing indices.
/// </summary>
public enum TrafficCount
{
    /// <summary>Bytes from clients.</summary>
    BytesIn,

    /// <summary>Bytes to clients.</summary>
    BytesOut,

    /// <summary>Requests in mode http.</summary>
    Requests,

    /// <summary>
    /// The number of responses in each status class. The "other" class counts responses with no status or with a status that HTTP does not
    /// define.
    /// </summary>
    Responses1xx,
    Responses2xx,
    Responses3xx,
    Responses4xx,
    Responses5xx,
    ResponsesOther,

    /// <summary>Requests that a rule denied.</summary>
    Denied,

    /// <summary>Malformed client requests.</summary>
    BadRequests,

    /// <summary>Failed connections to servers. For a backend also, and for a frontend only, the sessions without a server.</summary>
    ConnectErrors,

    /// <summary>Truncated or invalid responses.</summary>
    BadResponses,

    /// <summary>Connection attempts after the first.</summary>
    Retries,

    /// <summary>Sessions that were redispatched to another server.</summary>
    Redispatches,

    /// <summary>The sum of the response times, in milliseconds.</summary>
    LatencyTotal,

    /// <summary>
    /// The index of the first bucket of <see cref="ExchangeCounters.Latencies"/>. The other buckets use the following indices.
    /// </summary>
    Latency,
}
