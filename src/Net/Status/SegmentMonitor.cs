using System.Collections.Immutable;

namespace HaActors.Net.Status;

/// <summary>Holds the latest <see cref="SegmentSnapshot"/>. One per process; the redundancy engine writes, any thread reads.</summary>
public sealed class SegmentMonitor(TimeProvider time)
{
    private const long Never = long.MinValue;

    // The engine polls at least four times a second while a VIP is open.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(0.75);

    private volatile SegmentSnapshot _current = SegmentSnapshot.Empty;
    private long _polledAt = Never;
    private long _resumedAt = Never;

    /// <summary>Raised on the publisher's thread after each new snapshot.</summary>
    public event Action? Changed;

    /// <summary>Raised when another node may have taken a VIP of this node: it has claimed one, or heartbeats were lost.</summary>
    public event Action? Contested;

    public SegmentSnapshot Current => _current;

    /// <summary>True during a stall of the engine and briefly afterwards, until its observations have reached the reports.</summary>
    public bool HasJustStalled => AgeOf(ref _polledAt) > MaxGap || AgeOf(ref _resumedAt) < MaxGap;

    /// <summary>Records that the engine is running. Does not allocate or wait.</summary>
    /// <param name="isIdle">True if no VIP is open, so that no further poll is due.</param>
    public void OnPolled(bool isIdle)
    {
        var now = time.GetTimestamp();
        if (AgeOf(ref _polledAt) > MaxGap)
            Volatile.Write(ref _resumedAt, now);
        Volatile.Write(ref _polledAt, isIdle ? Never : now);
    }

    public void ReportContest() => Contested?.Invoke();

    /// <summary>Replaces the snapshot, and records the time at which each peer and owner entered its current state.</summary>
    public void Publish(SegmentSnapshot view)
    {
        var (before, now) = (_current, time.GetTimestamp());
        var peers = view.Peers.SelectMany(peer => peer.Addresses).ToHashSet();
        var routers = before.FormerRouters.SetItems(view.Owners.Select(owner => KeyValuePair.Create(owner.Key, owner.Value.Address)));
        _current = view with
        {
            FormerRouters = routers.RemoveRange(routers.Where(router => peers.Contains(router.Value)).Select(router => router.Key)),
            Peers = [.. view.Peers.Select(peer => WithTimes(peer, before.Peers.FirstOrDefault(old => IsSame(old, peer))))],
            Owners = view.Owners.ToImmutableDictionary(
                pair => pair.Key,
                pair => before.Owners.TryGetValue(pair.Key, out var old) && old.Address == pair.Value.Address
                    ? pair.Value with { Since = old.Since }
                    : pair.Value with { Since = now }),
        };
        Changed?.Invoke();

        HeartbeatPeer WithTimes(HeartbeatPeer peer, HeartbeatPeer? old) => peer with
        {
            Since = old?.Since ?? now,
            TwoWaySince = peer.IsTwoWay ? old?.TwoWaySince ?? now : null,
        };

        static bool IsSame(HeartbeatPeer old, HeartbeatPeer peer) => old.Addresses[0] == peer.Addresses[0] && old.IsSilent == peer.IsSilent;
    }

    private TimeSpan? AgeOf(ref long timestamp) => Volatile.Read(ref timestamp) is not Never and var at ? time.GetElapsedTime(at) : null;
}
