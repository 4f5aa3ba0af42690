using System.Runtime.InteropServices;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Top;

/// <summary>This node's paths or clients in the current minute and the five before it, in bounded memory.</summary>
internal sealed class TopWindow(TimeProvider time)
{
    public const int MaxEntriesPerMinute = 4000;

    private const int Minutes = 5;

    private readonly long _startedAt = time.GetTimestamp();
    private readonly SortedList<long, Dictionary<(string Host, string Subject), TopCounts>> _minutes = [];

    private long CurrentMinute => (long)time.GetElapsedTime(_startedAt).TotalMinutes;

    /// <summary>Adds requests that have just ended, and drops expired ones.</summary>
    public void Add(IEnumerable<TopEntry> entries)
    {
        var now = CurrentMinute;
        while (_minutes.Count > 0 && _minutes.GetKeyAtIndex(0) < now - Minutes)
            _minutes.RemoveAt(0);
        foreach (var entry in entries)
        {
            if (!_minutes.TryGetValue(now, out var minute))
                _minutes[now] = minute = [];
            ref var counts = ref CollectionsMarshal.GetValueRefOrAddDefault(minute, (entry.Host, entry.Subject), out _);
            counts = counts.Plus(entry.Counts);
            if (minute.Count > MaxEntriesPerMinute)
                Halve(minute);
        }
    }

    /// <summary>Returns one entry per key and minute.</summary>
    public IEnumerable<TopEntry> Read() =>
        _minutes.Values.SelectMany(minute => minute, (_, each) => new TopEntry(each.Key.Host, each.Key.Subject, each.Value));

    /// <summary>Keeps the heaviest entries, and as many again that the hosts share equally, so that quiet sites keep some.</summary>
    private static void Halve(Dictionary<(string Host, string Subject), TopCounts> minute)
    {
        const int Share = MaxEntriesPerMinute / 4;
        var lighter = minute.OrderByDescending(each => each.Value.Weight).Skip(Share);
        var dropped = lighter.GroupBy(each => each.Key.Host).SelectMany(host => host.Index()).OrderBy(each => each.Index).Skip(Share);
        foreach (var (_, each) in dropped.ToList())
            minute.Remove(each.Key);
    }
}
