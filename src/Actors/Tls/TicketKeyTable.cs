using System.Collections.Concurrent;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tls;

/// <summary>
/// Rotates this node's session ticket keys and holds those of its peers. It outlives its actor, so a reload keeps tickets valid.
/// </summary>
/// <remarks>
/// A key lives for four periods. In the first it is only distributed, so that every peer has it before the first ticket arrives. In the
/// second it encrypts tickets. In the last two it only decrypts them.
/// </remarks>
/// <param name="ring">The key ring that is updated whenever the keys change.</param>
public sealed class TicketKeyTable(TicketKeyRing ring, TimeProvider time)
{
    /// <summary>Enough for four keys from each of 64 nodes, plus the old keys of nodes that have restarted.</summary>
    public const int MaxKeys = 1024;

    private const int LifetimePeriods = 4;

    private readonly long _start = time.GetTimestamp();
    private readonly ConcurrentDictionary<string, Entry> _keys = [];       // an upgrade exports them on another thread
    private TicketKey _current = ring.Current;
    private TicketKey? _next;
    private TimeSpan _period;
    private TimeSpan _rotatesAt;

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Rotates if that is due, and deletes expired keys. Call it several times per period.</summary>
    /// <returns>The newly created keys, which the caller sends to the peers.</returns>
    public IReadOnlyList<SharedTicketKey> RotateIfDue(TimeSpan period)
    {
        var created = new List<SharedTicketKey>();
        if (period != _period || Now >= _rotatesAt)
        {
            // Replace the prepared next key if the period has changed or the process was suspended, because that key would then expire too
            // early.
            if (_next is null || period != _period || Now >= _rotatesAt + period)
            {
                _next = _next is null ? _current : TicketKey.Generate();
                created.Add(Add(_next, (LifetimePeriods - 1) * period));
            }

            (_current, _next) = (_next, TicketKey.Generate());
            created.Add(Add(_next, LifetimePeriods * period));
            (_period, _rotatesAt) = (period, Now + period);
        }

        UpdateKeyRing();
        return created;
    }

    /// <summary>
    /// Returns all keys that have not expired. Peers' keys are included, because a restarted node needs to get its earlier keys back.
    /// </summary>
    public IReadOnlyList<SharedTicketKey> Export() => [.. _keys.Values.Select(ToSharedKey).Where(key => key.LifetimeMs > 0)];

    /// <summary>Adds keys from a peer. Receiving a key again never extends its life.</summary>
    public void Merge(IEnumerable<SharedTicketKey> keys)
    {
        var maxLifetimeMs = (long)(LifetimePeriods * NodeSettings.MaxTicketKeyRotation).TotalMilliseconds;
        foreach (var shared in keys)
        {
            if (TicketKey.Import(shared.Secret) is { } key)
                _keys.TryAdd(key.Id, new Entry(key, Now + TimeSpan.FromMilliseconds(Math.Clamp(shared.LifetimeMs, 0, maxLifetimeMs))));
        }

        UpdateKeyRing();
    }

    private SharedTicketKey Add(TicketKey key, TimeSpan lifetime) => ToSharedKey(_keys[key.Id] = new Entry(key, Now + lifetime));

    private SharedTicketKey ToSharedKey(Entry entry) => new(entry.Key.Export(), (long)(entry.ExpiresAt - Now).TotalMilliseconds);

    private void UpdateKeyRing()
    {
        var now = Now;
        var byPriority = _keys.Values.OrderByDescending(entry => entry.Key == _current || entry.Key == _next)
            .ThenByDescending(entry => entry.ExpiresAt);
        foreach (var entry in byPriority.Where((entry, rank) => entry.ExpiresAt <= now || rank >= MaxKeys).ToList())
            _keys.TryRemove(entry.Key.Id, out _);
        ring.Replace(_current, _keys.Values.Select(entry => entry.Key));
    }

    private sealed record Entry(TicketKey Key, TimeSpan ExpiresAt);
}
