using HaActors.Actors.Messages;

namespace HaActors.Actors.Events;

/// <summary>
/// Holds the most recent events of the cluster, without duplicates. Events are evicted by the time when they occurred, not when they
/// arrived, so the old events in a peer's full history cannot push out newer ones. The most frequent kind is evicted first, so many
/// flapping servers cannot push out VIP moves and operator commands.
/// </summary>
internal sealed class EventBuffer(int capacity)
{
    private readonly Dictionary<Key, (long Number, EventMessages.NodeEvent Event)> _events = [];
    private readonly Dictionary<string, PriorityQueue<Key, (long UnixMs, long Sequence)>> _byKindAndAge = [];

    /// <summary>The arrival number of the event that was added last. Numbering starts at 1; 0 means that no event has been added.</summary>
    public long Last { get; private set; }

    /// <param name="nowUnixMs">
    /// The current time. An event with a future timestamp is aged from this time, so that a peer's wrong clock cannot fill the buffer
    /// permanently.
    /// </param>
    public void Add(EventMessages.NodeEvent nodeEvent, long nowUnixMs)
    {
        var key = new Key(nodeEvent.Node, nodeEvent.Incarnation, nodeEvent.Sequence);
        if (_events.ContainsKey(key))
            return;

        _events[key] = (++Last, nodeEvent);
        if (!_byKindAndAge.TryGetValue(nodeEvent.Kind, out var byAge))
            byAge = _byKindAndAge[nodeEvent.Kind] = new();
        byAge.Enqueue(key, (Math.Min(nodeEvent.UnixMs, nowUnixMs), nodeEvent.Sequence));
        if (_events.Count <= capacity)
            return;

        var (kind, largest) = _byKindAndAge.MaxBy(entry => entry.Value.Count);
        _events.Remove(largest.Dequeue());
        if (largest.Count == 0)
            _byKindAndAge.Remove(kind);
    }

    /// <summary>
    /// Returns the most recent matching events, in chronological order according to the clocks of the nodes that recorded them.
    /// </summary>
    /// <param name="after">Only events with an arrival number above this value are returned.</param>
    public IEnumerable<EventMessages.NodeEvent> GetNewest(int count, long after, Func<EventMessages.NodeEvent, bool> predicate) =>
        _events.Values
            .Where(entry => entry.Number > after && predicate(entry.Event))
            .Select(entry => entry.Event)
            .OrderBy(nodeEvent => nodeEvent.UnixMs)
            .ThenBy(nodeEvent => nodeEvent.Node, StringComparer.Ordinal)
            .ThenBy(nodeEvent => nodeEvent.Sequence)
            .TakeLast(count);

    private readonly record struct Key(string Node, long Incarnation, long Sequence);
}
