using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Failures;

/// <summary>
/// Counts one loop's failed requests by kind and keeps the latest of each kind, so that a frequent error cannot hide a rare one. Recording
/// allocates nothing. Not thread-safe: before another thread reads it, the event loop must switch to a new recorder.
/// </summary>
internal sealed class FailureRecorder
{
    /// <summary>
    /// The maximum number of distinct failure kinds. Failures of any further kind are counted as <see cref="FailureKind.Other"/>.
    /// </summary>
    public const int MaxKinds = 63;

    private readonly Dictionary<FailureKind, Entry> _entries = new(MaxKinds + 1);

    /// <summary>True if no failure has been recorded. May be read from any thread.</summary>
    public bool IsEmpty => _entries.Count == 0;

    /// <summary>
    /// True for a 5xx status and for anything that the proxy rejected or could not complete. A client disconnect is not a failure.
    /// </summary>
    public static bool IsFailure(int status, SessionOutcome outcome) =>
        status >= 500
        || outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed or SessionOutcome.ClientReset
            or SessionOutcome.ClientTimeout);

    /// <param name="id">Empty in mode tcp.</param>
    /// <param name="message">From the server. Only the first of each kind is kept, with its request, because it needs a string.</param>
    public void Record(in FailureKind kind, Guid id, in RequestExcerpt request, ReadOnlySpan<byte> message = default)
    {
        var key = _entries.Count < MaxKinds || _entries.ContainsKey(kind) ? kind : FailureKind.Other;
        ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, key, out _);
        if (entry.Message is null)
            entry = new Entry(entry.Count, id, request, key.IsPhpMessage ? Encoding.UTF8.GetString(message) : null);
        entry = entry with { Count = entry.Count + 1 };
    }

    public IEnumerable<FailureCount> Read() =>
        from pair in _entries
        let entry = pair.Value
        select new FailureCount(pair.Key, entry.Count, entry.Id == Guid.Empty ? "" : $"{entry.Id}", entry.Request.ToString())
        {
            Message = entry.Message,
        };

    private readonly record struct Entry(long Count, Guid Id, RequestExcerpt Request, string? Message);
}
