using System.Collections.Immutable;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Alerts;

/// <summary>The cluster's history of incidents. One per process. Thread-safe.</summary>
public sealed class IncidentTable(TimeProvider time)
{
    /// <summary>The limits for outages and runs, and for all else, so that a series of edits or warnings displaces no outage.</summary>
    public const int MaxOutageBytes = 1_500_000, MaxOtherBytes = 490_000;

    private static readonly Incident NoHorizon = new(IncidentKind.Horizon, "", "", 0, "");

    private readonly Lock _lock = new();
    private readonly Dictionary<Id, (Incident Entry, int Size)> _entries = [];
    private bool _hasClusterChanged = true;

    /// <summary>Raised on the caller's thread with the entries that have changed.</summary>
    public event Action<Incident[]>? Changed;

    /// <summary>Raised when the table should be stored. The runs of other nodes wait for the next time.</summary>
    public event Action? SaveDue;

    /// <summary>The time in Unix milliseconds, as the entries have it.</summary>
    public long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The distance of <see cref="Now"/> from the monotonic clock. It changes when the wall clock is set.</summary>
    public long ClockOffset => Now - (long)time.GetElapsedTime(0).TotalMilliseconds;

    public ImmutableArray<Incident> Read()
    {
        lock (_lock)
            return [.. _entries.Values.Select(each => each.Entry)];
    }

    /// <summary>True if a run of any node has begun in this period.</summary>
    public bool HasRunBegun(long after, long until)
    {
        lock (_lock)
            return _entries.Keys.Any(id => id.Kind == IncidentKind.Run && id.Start > after && id.Start <= until);
    }

    /// <summary>Signals that the status may have changed, so that an idle node need not compute it.</summary>
    public void OnClusterChanged() => Volatile.Write(ref _hasClusterChanged, true);

    /// <summary>True if <see cref="OnClusterChanged"/> was called since the last call.</summary>
    public bool TakeClusterChange() => Interlocked.Exchange(ref _hasClusterChanged, false);

    /// <summary>Adds or changes entries on behalf of this node.</summary>
    public void Write(params IEnumerable<Incident> entries)
    {
        if (Apply(entries.Select(entry => entry with { Version = entry.Version + 1 })).Length > 0)
            SaveDue?.Invoke();
    }

    public void Merge(IEnumerable<Incident> entries)
    {
        if (Apply(entries.Select(MonitorQueries.Remove).Select(Release013Causes.Convert)).Any(entry => entry.Kind != IncidentKind.Run))
            SaveDue?.Invoke();
    }

    /// <summary>Updates this node's open run in memory, which costs neither a write nor a message.</summary>
    public void Extend(Incident run)
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(IdOf(run), out var known))
                _entries[IdOf(run)] = (known.Entry with { End = run.End }, known.Size);
        }
    }

    private static Id IdOf(Incident entry) => new(entry.Kind, entry.Key, entry.Node, entry.Start);

    private static bool AffectsAvailability(Incident entry) =>
        entry.Kind is IncidentKind.Outage or IncidentKind.Run or IncidentKind.Silence;

    private static bool IsPermanent(Incident entry) => entry.Kind == IncidentKind.Horizon || entry is { IsOpen: true, End: 0 };

    private static bool Replaces(Incident entry, Incident known)
    {
        if (entry.Kind is not (IncidentKind.Outage or IncidentKind.Warning))
            return entry.Version == known.Version ? entry.End > known.End : entry.Version > known.Version;
        if (entry.Returns != known.Returns)
            return entry.Returns > known.Returns;
        if (entry.IsOpen != known.IsOpen)
            return known.IsOpen;

        // A node that was away notices the end too late.
        return entry.End == known.End ? entry.Version > known.Version : entry.End < known.End;
    }

    private Incident[] Apply(IEnumerable<Incident> entries)
    {
        Incident[] changed;
        lock (_lock)
        {
            var added = entries.Where(TryAdd).ToList();
            if (added.Count == 0)
                return [];
            added.AddRange(Prune());
            changed = [.. added.Where(entry => _entries.ContainsKey(IdOf(entry)))];
        }

        if (changed.Length > 0)
            Changed?.Invoke(changed);
        return changed;
    }

    private bool TryAdd(Incident entry)
    {
        if (_entries.TryGetValue(IdOf(entry), out var known) && !Replaces(entry, known.Entry))
            return false;
        _entries[IdOf(entry)] = (entry, EntryCodec<Incident>.Encode(entry).Length + 1);
        return true;
    }

    /// <summary>Drops what does not fit, but nothing by age, because the clock may be wrong. Returns the horizon if it has moved.</summary>
    private Incident[] Prune()
    {
        var horizon = NoHorizon with { End = DropExcess(AffectsAvailability, MaxOutageBytes) };
        DropExcess(entry => !AffectsAvailability(entry), MaxOtherBytes);
        return horizon.End > 0 && TryAdd(horizon) ? [horizon] : [];
    }

    /// <summary>Returns the end of the latest entry that did not fit, or 0.</summary>
    private long DropExcess(Func<Incident, bool> selects, int room)
    {
        long horizon = 0;
        var ranked = _entries.Values.Where(each => selects(each.Entry))
            .OrderByDescending(each => each.Entry.Kind is IncidentKind.Horizon or IncidentKind.Catalog)
            .ThenByDescending(each => IsPermanent(each.Entry)).ThenByDescending(each => each.Entry.End);
        foreach (var (entry, size) in ranked.ToList())
        {
            room -= size;
            if (room >= 0)
                continue;
            _entries.Remove(IdOf(entry));
            horizon = Math.Max(horizon, Math.Max(entry.Start, entry.End));
        }

        return horizon;
    }

    private readonly record struct Id(IncidentKind Kind, string Key, string Node, long Start);
}
