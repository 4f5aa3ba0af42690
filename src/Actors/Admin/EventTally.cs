using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace HaActors.Actors.Admin;

/// <summary>
/// Counts events that have no dedicated counter, by area, kind and reason, since the process started. The number of counters is limited,
/// because unauthenticated peers can influence many of the reason texts. Thread-safe.
/// </summary>
public sealed class EventTally
{
    /// <summary>The maximum number of distinct counters. Further reasons are counted under <see cref="Other"/>.</summary>
    public const int MaxCounters = 200;

    /// <summary>The reason used once the counter limit is reached.</summary>
    public const string Other = "other";

    // Reasons are truncated to this length, so that they fit in a table column in a terminal.
    private const int MaxReasonLength = 80;

    private readonly ConcurrentDictionary<(string Area, string Kind, string Reason), long> _counts = new();

    /// <summary>Increments a counter.</summary>
    /// <param name="area">Must be a constant string, and so must <paramref name="kind"/>.</param>
    /// <param name="reason">The cause; truncated to 80 characters.</param>
    public void Increment(string area, string kind, string reason)
    {
        var key = (area, kind, reason.Length > MaxReasonLength ? reason[..MaxReasonLength] : reason);
        if (!_counts.ContainsKey(key) && _counts.Count >= MaxCounters)
            key = (area, kind, Other);

        _counts.AddOrUpdate(key, 1, (_, count) => count + 1);
    }

    /// <summary>Returns the current counts.</summary>
    public ImmutableArray<(string Area, string Kind, string Reason, long Count)> Read() =>
        [.. _counts.Select(pair => (pair.Key.Area, pair.Key.Kind, pair.Key.Reason, pair.Value))];
}
