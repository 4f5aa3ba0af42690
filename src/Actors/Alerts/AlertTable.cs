using HaActors.Actors.Model.Alerts;

namespace HaActors.Actors.Alerts;

/// <summary>The cluster's alerts and silences, and what each target has accepted. One per process. Thread-safe.</summary>
public sealed class AlertTable(TimeProvider time)
{
    /// <summary>Beyond this, the oldest entries are dropped, finished ones first.</summary>
    public const int MaxEntries = 2000;

    private static readonly TimeSpan NoticeSeries = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, AlertEntry> _entries = [];

    /// <summary>Raised on the caller's thread with the entries that have changed.</summary>
    public event Action<AlertEntry[]>? Changed;

    /// <summary>The time in Unix milliseconds, as the entries have it.</summary>
    public long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public Dictionary<string, AlertEntry> Read()
    {
        lock (_lock)
            return new(_entries);
    }

    /// <summary>Stamps and stores entries of this node, which no target has accepted yet.</summary>
    public void Write(IEnumerable<AlertEntry> entries)
    {
        var known = Read();
        var now = Now;
        Merge(from entry in entries
              let previous = known.GetValueOrDefault(entry.Key)
              select entry with
              {
                  Stamp = Math.Max(now, (previous?.Stamp ?? 0) + 1),
                  Sequence = (previous?.Sequence ?? 0) + 1,
                  Accepted = [],
                  Repeated = [],
                  AcceptedAt = previous?.AcceptedAt ?? 0,
              });
    }

    /// <summary>Records that a target has accepted a message with these entries.</summary>
    public void Accept(IEnumerable<AlertEntry> entries, string target) =>
        Merge(entries.Select(entry => entry with { Accepted = entry.Accepted.Add(target), AcceptedAt = Now }));

    /// <summary>Records that a target has accepted the message of an entry a second time.</summary>
    public void AcceptAgain(AlertEntry entry, string target) => Merge([entry with { Repeated = entry.Repeated.Add(target) }]);

    /// <summary>Records that a target has accepted the end of these entries, which stay open for other sites.</summary>
    public void Release(IEnumerable<AlertEntry> entries, string target) =>
        Merge(entries.Select(entry => entry with { Released = entry.Released.Add(target) }));

    /// <summary>Adds an event that has no end. The events of one key are summarized while they follow each other closely.</summary>
    public void AddNotice(AlertEntry notice)
    {
        var last = Read().GetValueOrDefault(notice.Key);
        var waiting = last is { State: AlertState.Unsent, Sequence: > 0 } ? last : null;
        var count = last is not null && Now - last.Stamp < NoticeSeries.TotalMilliseconds ? last.Count + 1 : 1;
        var entry = notice with
        {
            State = AlertState.Unsent,
            Reason = AlertReason.Notice,
            Text = count > 1 ? $"{notice.Text} ({count} times in short succession)" : notice.Text,
            Count = count,
            Unreported = (waiting?.Unreported ?? 0) + 1,
            Since = waiting?.Since ?? Now,
        };
        Write([entry]);
    }

    public void Merge(IEnumerable<AlertEntry> entries)
    {
        Dictionary<string, AlertEntry> changed = [];
        lock (_lock)
        {
            foreach (var entry in entries.Select(MonitorQueries.Remove))
            {
                var known = _entries.GetValueOrDefault(entry.Key);
                var merged = known is null ? entry : Combine(known, entry);
                if (known is null || RankOf(merged) != RankOf(known) || HasMoreTargets(merged, known))
                    changed[entry.Key] = merged;
                _entries[entry.Key] = merged;
            }

            foreach (var entry in _entries.Values.OrderBy(IsFinished).ThenByDescending(entry => entry.Stamp).Skip(MaxEntries).ToList())
            {
                _entries.Remove(entry.Key);
                changed.Remove(entry.Key);
            }
        }

        if (changed.Count > 0)
            Changed?.Invoke([.. changed.Values]);
    }

    // Of two copies of an entry, the one that has passed through release 0.5 ranks lower.
    private static (long Stamp, string Node, int Sequence) RankOf(AlertEntry entry) => (entry.Stamp, entry.Node, entry.Sequence);

    private static bool HasMoreTargets(AlertEntry merged, AlertEntry known) =>
        merged.Accepted.Length != known.Accepted.Length || merged.Targets.Length != known.Targets.Length
        || merged.Released.Length != known.Released.Length || merged.Repeated.Length != known.Repeated.Length;

    private static bool IsLater(AlertEntry entry, AlertEntry other)
    {
        if (entry.Stamp != other.Stamp)
            return entry.Stamp > other.Stamp;
        return entry.Node == other.Node ? entry.Sequence > other.Sequence : string.CompareOrdinal(entry.Node, other.Node) > 0;
    }

    private static AlertEntry Combine(AlertEntry known, AlertEntry received)
    {
        var (later, earlier) = IsLater(received, known) ? (received, known) : (known, received);
        if (ListAwaiting(later, earlier).Except(later.Targets).ToList() is [_, ..] awaiting)
            later = later with { Targets = [.. later.Targets.Concat(awaiting).Order(StringComparer.Ordinal)] };
        if (RankOf(later) == RankOf(earlier))
        {
            later = later with
            {
                Released = [.. later.Released.Union(earlier.Released).Order(StringComparer.Ordinal)],
                Repeated = [.. later.Repeated.Union(earlier.Repeated).Order(StringComparer.Ordinal)],
                Unpaged = [.. later.Unpaged.Union(earlier.Unpaged).Order(StringComparer.Ordinal)],
            };
        }

        var hasSameLevel = (later.State, later.IsBad) == (earlier.State, earlier.IsBad);
        var isOvertaken = earlier.AcceptedAt > later.AcceptedAt;

        // Either two copies of an entry, or both sides of a partition have decided the same.
        if (RankOf(later) == RankOf(earlier) || (hasSameLevel && isOvertaken && later.Sequence == earlier.Sequence))
        {
            return later with
            {
                // The recovery repeats the text, so it must be one that a target has received.
                Text = later.Accepted.IsEmpty ? earlier.Text : later.Text,
                Accepted = [.. later.Accepted.Union(earlier.Accepted).Order(StringComparer.Ordinal)],
                AcceptedAt = Math.Max(later.AcceptedAt, earlier.AcceptedAt),
            };
        }

        // An outdated message has arrived after the current one, which must therefore be sent again.
        if (!hasSameLevel && isOvertaken && !later.Accepted.IsEmpty)
        {
            var sequence = Math.Max(later.Sequence, earlier.Sequence) + 1;
            return later with { Stamp = later.Stamp + 1, Sequence = sequence, Accepted = [], AcceptedAt = earlier.AcceptedAt };
        }

        return later;
    }

    /// <summary>Returns the targets of an entry that must learn from the later one how the cause ends.</summary>
    private static IEnumerable<string> ListAwaiting(AlertEntry later, AlertEntry earlier)
    {
        if (RankOf(later) == RankOf(earlier))
            return earlier.Targets;
        if (earlier.Reason == AlertReason.Notice)
            return [];
        var isNext = later.Sequence == earlier.Sequence + 1;
        if (earlier.State != AlertState.Open)
            return isNext ? earlier.Targets.Except(earlier.Accepted).Except(earlier.Released) : [];
        if (isNext)
            return earlier.Targets.Union(earlier.Accepted);

        // The other side of a partition has sent the alert. A node that was away may instead bring one that ended long ago.
        return later.Sequence <= earlier.Sequence || later.Since <= earlier.AcceptedAt ? earlier.Accepted : [];
    }

    private bool IsFinished(AlertEntry entry) => entry.State == AlertState.Closed && entry.Until < Now;
}
