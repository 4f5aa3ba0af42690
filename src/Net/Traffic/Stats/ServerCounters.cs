namespace HaActors.Net.Traffic.Stats;

/// <summary>Traffic of one server through this node.</summary>
/// <param name="Sessions">Currently open or connecting. A drained server still receives both.</param>
/// <param name="Total">Connected since startup.</param>
/// <param name="ConnectErrors">Connection attempts that failed or timed out.</param>
/// <param name="BytesIn">From clients to the server.</param>
/// <param name="BytesOut">From the server to clients.</param>
public sealed record ServerCounters(
    string Backend,
    string Server,
    [property: Counter(CounterKind.Gauge)] long Sessions,
    [property: Counter(CounterKind.Total)] long Total,
    [property: Counter(CounterKind.Total)] long ConnectErrors,
    [property: Counter(CounterKind.Total)] long BytesIn,
    [property: Counter(CounterKind.Total)] long BytesOut)
{
    /// <summary>The peak number of slots in use.</summary>
    [Counter(CounterKind.Peak)]
    public long PeakSessions { get; init; }

    /// <summary>Sessions in this server's own queue.</summary>
    [Counter(CounterKind.Gauge)]
    public long Waiting { get; init; }

    /// <summary>The peak queue length.</summary>
    [Counter(CounterKind.Peak)]
    public long PeakWaiting { get; init; }

    /// <summary>Sessions started in the last second.</summary>
    [Counter(CounterKind.Gauge)]
    public long Rate { get; init; }

    /// <summary>The peak number of sessions started per second.</summary>
    [Counter(CounterKind.Peak)]
    public long PeakRate { get; init; }

    /// <summary>The per-request statistics.</summary>
    public ExchangeCounters Exchanges { get; init; } = ExchangeCounters.None;

    /// <summary>Repeated connection attempts to this server.</summary>
    [Counter(CounterKind.Total, Cell = ServerCounter.Retries)]
    public long Retries { get; init; }

    /// <summary>Sessions sent to another server because connecting to this one failed.</summary>
    [Counter(CounterKind.Total, Cell = ServerCounter.Redispatches)]
    public long Redispatches { get; init; }

    /// <summary>Failed TLS handshakes. Included in <see cref="ConnectErrors"/>.</summary>
    [Counter(CounterKind.Total, Cell = ServerCounter.HandshakeErrors)]
    public long HandshakeErrors { get; init; }

    /// <summary>The reason for the last failed TLS handshake, or null.</summary>
    public string? HandshakeFault { get; init; }

    /// <summary>Responses that violated HTTP.</summary>
    [Counter(CounterKind.Total)]
    public long InvalidResponses { get; init; }

    /// <summary>What was wrong with the last invalid response; null if there was none.</summary>
    public string? ResponseFault { get; init; }

    /// <summary>Connection attempts for which this node had no free port. Not included in <see cref="ConnectErrors"/>.</summary>
    [Counter(CounterKind.Total, Cell = ServerCounter.NoPorts)]
    public long NoPorts { get; init; }

    /// <summary>Consecutive connections that were refused, reset without a response, or timed out.</summary>
    [Counter(CounterKind.Latest)]
    public long ErrorsInARow { get; init; }

    /// <summary>
    /// Mode http: consecutive requests that the server did not accept, or whose response had a failure status, was invalid or timed out.
    /// </summary>
    [Counter(CounterKind.Latest)]
    public long BadAnswersInARow { get; init; }

    /// <summary>Why the server is a suspect; null if it is not one.</summary>
    public ServerFault? Suspicion { get; init; }

    /// <summary>True if writes have made the server a suspect, and writes have not cleared it.</summary>
    public bool FailsWrites { get; init; }

    /// <summary>How often the server has become a suspect.</summary>
    [Counter(CounterKind.Total)]
    public long Suspicions { get; init; }

    /// <summary>Requests that this server failed or kept waiting, and that succeeded because of <c>server-failover</c>.</summary>
    [Counter(CounterKind.Total, Cell = ServerCounter.Saved)]
    public long Saved { get; init; }
}

/// <summary>Indexes into a server's <see cref="CounterCell"/>.</summary>
internal static class ServerCounter
{
    public const int Connected = 0;
    public const int ConnectErrors = 1;
    public const int BytesIn = 2;
    public const int BytesOut = 3;
    public const int Retries = 4;
    public const int Redispatches = 5;
    public const int HandshakeErrors = 6;
    public const int NoPorts = 7;
    public const int Saved = 8;

    /// <summary>The offset of the <see cref="ExchangeCounter"/> counters.</summary>
    public const int Exchange = 9;
    public const int Count = Exchange + ExchangeCounter.Count;
}
