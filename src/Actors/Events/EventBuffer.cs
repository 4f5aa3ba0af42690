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

    /// <summary>The newest matching events, oldest first by the clocks of their nodes.</summary>
    /// <param name="after">Only events with a higher number.</param>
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
