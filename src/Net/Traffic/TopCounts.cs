using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace HaActors.Net.Traffic;

/// <summary>The totals of some requests. Sent between nodes.</summary>
/// <param name="Errors">Requests that got a 5xx response or that the proxy could not complete.</param>
/// <param name="Rejected">Requests that got a 4xx response or that a rule or limit denied.</param>
/// <param name="TotalMs">The sum of the times from the request head to the response head.</param>
public readonly record struct TopCounts(long Requests, long Errors, long Rejected, long TotalMs, long MaxMs)
{
    // An error weighs as much as 32 fast requests, or as one request that takes half a second.
    private const int ErrorWeight = 32, MillisecondsPerWeight = 16;

    /// <summary>Decides what a full table keeps, so that a flood of fast requests does not displace slow or failing ones.</summary>
    [JsonIgnore]
    public long Weight => Requests + (Errors * ErrorWeight) + (TotalMs / MillisecondsPerWeight);

    [JsonIgnore]
    public long AverageMs => TotalMs / Math.Max(Requests, 1);

    public TopCounts Plus(in TopCounts other) => new(
        Requests + other.Requests,
        Errors + other.Errors,
        Rejected + other.Rejected,
        TotalMs + other.TotalMs,
        Math.Max(MaxMs, other.MaxMs));
}

/// <summary>The requests for one path or from one client. Sent between nodes.</summary>
/// <param name="Host">A host name in lower case, or the name of its site. For a client, empty stands for all hosts.</param>
/// <param name="Subject">A path in printable ASCII, an IPv4 address or an IPv6 network.</param>
public sealed record TopEntry(string Host, string Subject, TopCounts Counts);

/// <summary>The requests of a short period. A path or client can occur more than once.</summary>
public sealed record TopSample(ImmutableArray<TopEntry> Paths, ImmutableArray<TopEntry> Clients)
{
    public static readonly TopSample Empty = new([], []);
}
