using HaActors.Actors.Messages;

namespace HaActors.Actors.Events;

/// <summary>
/// The newest events of the cluster, each once. Eviction is by the time of the event, not of its arrival, so a peer's full copy cannot
/// push out newer events. The most frequent kind is evicted first, so many flapping servers cannot push out moves and commands.
/// </summary>
internal sealed class EventBuffer(int capacity)
{
    private readonly Dictionary<Key, (long Number, EventMessages.NodeEvent Event)> _events = [];
    private readonly Dictionary<string, PriorityQueue<Key, (long UnixMs, long Sequence)>> _byKindAndAge = [];

    /// <summary>Number of the event that arrived last, from 1; 0 if there is none.</summary>
    public long Last { get; private set; }

    /// <param name="nowUnixMs">A later event ages from now, so that a peer's wrong clock cannot fill the buffer for good.</param>
    public void Add(EventMessages.NodeEvent happened, long nowUnixMs)
    {
        var key = new Key(happened.Node, happened.Incarnation, happened.Sequence);
        if (_events.ContainsKey(key))
            return;

        _events[key] = (++Last, happened);
        if (!_byKindAndAge.TryGetValue(happened.Kind, out var byAge))
            byAge = _byKindAndAge[happened.Kind] = new();
        byAge.Enqueue(key, (Math.Min(happened.UnixMs, nowUnixMs), happened.Sequence));
        if (_events.Count <= capacity)
            return;

        var (kind, largest) = _byKindAndAge.MaxBy(entry => entry.Value.Count);
        _events.Remove(largest.Dequeue());
        if (largest.Count == 0)
            _byKindAndAge.Remove(kind);
    }

    /// <summary>The newest matching events, oldest first by the clocks of their nodes.</summary>
    /// <param name="after">Only events with a higher number.</param>
    public IEnumerable<EventMessages.NodeEvent> Newest(int count, long after, Func<EventMessages.NodeEvent, bool> fits) => _events.Values
        .Where(entry => entry.Number > after && fits(entry.Event))
        .Select(entry => entry.Event)
        .OrderBy(happened => happened.UnixMs)
        .ThenBy(happened => happened.Node, StringComparer.Ordinal)
        .ThenBy(happened => happened.Sequence)
        .TakeLast(count);

    private readonly record struct Key(string Node, long Incarnation, long Sequence);
}
