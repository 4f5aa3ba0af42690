using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Proxy.Jwt;

/// <summary>What the node knows of a source. Node and worker share the clock of <see cref="System.Diagnostics.Stopwatch"/>.</summary>
/// <param name="CheckedAt">When the last finished download began, whether it succeeded or not. 0 before the first.</param>
internal sealed record KeySetState(KeySetSource Source, ImmutableArray<JwtKey> Keys, long CheckedAt);

/// <summary>A request waits for a download that begins after this timestamp.</summary>
internal sealed record KeySetDemand(KeySetSource Source, long Since);

/// <summary>The worker's copy of the downloaded keys. They change without a new configuration. Thread-safe.</summary>
internal sealed class DownloadedKeys
{
    private readonly ConcurrentDictionary<KeySetSource, KeySlot> _slots = [];

    /// <summary>Raised on the thread that has called <see cref="Set"/>.</summary>
    public event Action<KeySlot>? Changed;

    public KeySlot Get(KeySetSource source) => _slots.GetOrAdd(source, static each => new KeySlot(each));

    public void Set(KeySetState state)
    {
        var slot = Get(state.Source);
        slot.State = state;
        Changed?.Invoke(slot);
    }

    public ImmutableArray<KeySetDemand> ListDemands() =>
    [
        .. from slot in _slots
           where slot.Value.WantedAt > slot.Value.State.CheckedAt
           select new KeySetDemand(slot.Key, slot.Value.WantedAt),
    ];
}

/// <summary>The keys of one source, which the loops read without a lock.</summary>
internal sealed class KeySlot(KeySetSource source)
{
    private long _wantedAt;

    public KeySetState State { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = new(source, [], 0);

    /// <summary>The latest <see cref="KeySetDemand.Since"/>.</summary>
    public long WantedAt => Volatile.Read(ref _wantedAt);

    public void Demand(long since)
    {
        for (var known = WantedAt; known < since; known = WantedAt)
            Interlocked.CompareExchange(ref _wantedAt, since, known);
    }
}
