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

    private const int MaxPhpMessages = 64, MaxPhpMessagesPerKind = 16;

    private readonly Dictionary<FailureKind, Entry> _entries = new(MaxKinds + 1);
    private readonly List<FailureCount> _phpMessages = [];

    /// <summary>True if no failure has been recorded. May be read from any thread.</summary>
    public bool IsEmpty => _entries.Count == 0 && _phpMessages.Count == 0;

    /// <summary>
    /// True for a 5xx status and for anything that the proxy rejected or could not complete. A client disconnect is not a failure.
    /// </summary>
    public static bool IsFailure(int status, SessionOutcome outcome) =>
        status >= 500
        || outcome is not (SessionOutcome.ClientClosed or SessionOutcome.ServerClosed or SessionOutcome.ClientReset
            or SessionOutcome.ClientTimeout);

    /// <param name="id">Empty in mode tcp.</param>
    /// <param name="message">See <see cref="FailureCount.Message"/>.</param>
    /// <param name="keptPort">See <see cref="FailureCount.KeptPort"/>.</param>
    /// <param name="abandoned">See <see cref="FailureCount.AbandonedSlots"/>.</param>
    public void Record(in FailureKind kind, Guid id, in RequestExcerpt request, string? message = null, int keptPort = 0, int abandoned = 0)
    {
        var hasRoom = _entries.Count < MaxKinds || _entries.ContainsKey(kind);
        ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, hasRoom ? kind : FailureKind.Other, out _);
        entry = new Entry(entry.Count + 1, id, request, hasRoom ? message : null, hasRoom ? keptPort : 0, hasRoom ? abandoned : 0);
    }

    /// <summary>Keeps the error stream of a request. That allocates, so above a limit the request is only counted.</summary>
    public void RecordPhp(FailureKind kind, Guid id, in RequestExcerpt request, ReadOnlySpan<byte> text)
    {
        kind = kind with { IsPhpMessage = true };
        var sameKind = 0;
        foreach (var each in _phpMessages)
            sameKind += each.Kind == kind ? 1 : 0;
        if (sameKind < MaxPhpMessagesPerKind && _phpMessages.Count < MaxPhpMessages)
            _phpMessages.Add(ToCount(kind, new Entry(1, id, request, Encoding.UTF8.GetString(text))));
        else
            Record(kind, id, request);
    }

    public IEnumerable<FailureCount> Read() => _entries.Select(pair => ToCount(pair.Key, pair.Value)).Concat(_phpMessages);

    private static FailureCount ToCount(FailureKind kind, Entry entry) =>
        new(kind, entry.Count, entry.Id == Guid.Empty ? "" : $"{entry.Id}", entry.Request.ToString())
        {
            Message = entry.Message,
            KeptPort = entry.KeptPort,
            AbandonedSlots = entry.Abandoned,
        };

    private readonly record struct Entry(long Count, Guid Id, RequestExcerpt Request, string? Message, int KeptPort = 0, int Abandoned = 0);
}
