using System.Collections.Immutable;

namespace HaActors.Net.Status;

/// <summary>Holds the latest <see cref="SegmentSnapshot"/>. One per process; the redundancy engine writes, any thread reads.</summary>
public sealed class SegmentMonitor(TimeProvider time)
{
    private volatile SegmentSnapshot _current = SegmentSnapshot.Empty;

    /// <summary>Raised on the publisher's thread after each new snapshot.</summary>
    public event Action? Changed;

    public SegmentSnapshot Current => _current;

    /// <summary>Replaces the snapshot, and records the time at which each peer and owner entered its current state.</summary>
    public void Publish(SegmentSnapshot view)
    {
        var (before, now) = (_current, time.GetTimestamp());
        _current = view with
        {
            Peers =
                [.. view.Peers.Select(peer => peer with { Since = before.Peers.FirstOrDefault(old => IsSame(old, peer))?.Since ?? now })],
            Owners = view.Owners.ToImmutableDictionary(
                pair => pair.Key,
                pair => before.Owners.TryGetValue(pair.Key, out var old) && old.Address == pair.Value.Address
                    ? old
                    : pair.Value with { Since = now }),
        };
        Changed?.Invoke();

        static bool IsSame(HeartbeatPeer old, HeartbeatPeer peer) => old.Addresses[0] == peer.Addresses[0] && old.IsSilent == peer.IsSilent;
    }
}
