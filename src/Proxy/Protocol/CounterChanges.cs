using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Protocol;

/// <summary>
/// Keeps the counters of idle servers out of the replies. Each side of a channel has an instance that remembers the previous reply.
/// A backend without changes gets the same array again, so that the node's actors can skip it.
/// </summary>
internal sealed class CounterChanges
{
    private Dictionary<string, ImmutableArray<ServerCounters>> _previous = [];

    /// <summary>Replaces the servers of each unchanged backend with an empty list. A backend never loses all of its counters.</summary>
    public DataPlaneCounters Omit(DataPlaneCounters counters)
    {
        var changes = counters.Backends.Select(backend =>
            _previous.TryGetValue(backend.Backend, out var before) && before.SequenceEqual(backend.Servers)
                ? backend with { Servers = [] }
                : backend);
        var reply = counters with { Backends = [.. changes] };
        Remember(counters);
        return reply;
    }

    /// <summary>Reverses <see cref="Omit"/>.</summary>
    /// <exception cref="ArgumentException">A backend occurs twice.</exception>
    public DataPlaneCounters Restore(DataPlaneCounters reply)
    {
        var backends = reply.Backends.Select(backend =>
            backend.Servers.IsEmpty && _previous.TryGetValue(backend.Backend, out var before)
                ? backend with { Servers = before }
                : backend);
        var counters = reply with { Backends = [.. backends] };
        Remember(counters);
        return counters;
    }

    private void Remember(DataPlaneCounters counters) =>
        _previous = counters.Backends.ToDictionary(backend => backend.Backend, backend => backend.Servers);
}
