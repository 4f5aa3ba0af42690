namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// The counters of one object on one event loop. Only the loop's thread writes; any thread may read without blocking it. Padded on both
/// sides to avoid false sharing.
/// </summary>
internal sealed class CounterCell(int size)
{
    // Two 64-byte cache lines, because the CPU also prefetches the adjacent line.
    private const int Padding = 128 / sizeof(long);

    private readonly long[] _values = new long[Padding + size + Padding];

    public void Add(int counter, long amount) =>
        Volatile.Write(ref _values[Padding + counter], _values[Padding + counter] + amount);

    public void Set(int counter, long value) => Volatile.Write(ref _values[Padding + counter], value);

    public long Read(int counter) => Volatile.Read(ref _values[Padding + counter]);

    /// <summary>True if all counters in the range are 0. A concurrent write may be missed.</summary>
    public bool IsZero(int first, int count) => !_values.AsSpan(Padding + first, count).ContainsAnyExcept(0);
}

/// <summary>Indexes into a frontend's <see cref="CounterCell"/>. The outcome counters start at <see cref="Outcome"/>.</summary>
internal static class FrontendCounter
{
    public const int Accepted = 0;
    public const int Ended = 1;
    public const int BytesIn = 2;
    public const int BytesOut = 3;
    public const int AcceptPauses = 4;
    public const int Requests = 5;
    public const int Denied = 6;

    /// <summary>Requests to which the proxy itself responded because of a rule.</summary>
    public const int Intercepted = 7;

    /// <summary>The first of six counters, indexed by <see cref="ExchangeCounter.StatusClassOf"/>.</summary>
    public const int Responses = 8;
    public const int BadRequests = Responses + ExchangeCounter.StatusClasses;
    public const int FullPauses = BadRequests + 1;

    /// <summary>Clients that timed out while sending a request body.</summary>
    public const int BodyTimeouts = FullPauses + 1;

    /// <summary>The first of the counters indexed by <see cref="Http2Abuse"/>.</summary>
    public const int Http2Abuses = BodyTimeouts + 1;
    public static readonly int Outcome = Http2Abuses + Enum.GetValues<Http2Abuse>().Length;
    public static readonly int Count = Outcome + Enum.GetValues<SessionOutcome>().Length;
}

/// <summary>Indexes into a server's <see cref="CounterCell"/>.</summary>
internal static class ServerCounter
{
    public const int Connected = 0;
    public const int Ended = 1;
    public const int ConnectErrors = 2;
    public const int BytesIn = 3;
    public const int BytesOut = 4;
    public const int Retries = 5;
    public const int Redispatches = 6;
    public const int HandshakeErrors = 7;
    public const int NoPorts = 8;
    public const int Saved = 9;

    /// <summary>The offset of the <see cref="ExchangeCounter"/> counters.</summary>
    public const int Exchange = 10;
    public const int Count = Exchange + ExchangeCounter.Count;
}
