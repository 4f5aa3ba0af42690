using System.Collections.Immutable;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Net.Relay;

/// <summary>
/// Delays the report that a silent node has left a <see cref="NodeList"/>. Its idle connections survive until that report, so a node that
/// returns earlier keeps them. Has no clock and no I/O.
/// </summary>
internal sealed class Departures
{
    private readonly Dictionary<MacAddress, TimeSpan> _due = [];

    public TimeSpan? NextAfter(TimeSpan now) => _due.Values.Where(due => due > now).Min(due => (TimeSpan?)due);

    public void Add(MacAddress node, TimeSpan due) => _due.TryAdd(node, due);

    /// <summary>Returns the nodes to report now. A node that is in the list again waits, because its resets would be suppressed.</summary>
    /// <param name="listed">The peers after the grace time is applied.</param>
    public List<ObservedPeer> TakeDue(List<ObservedPeer> observed, ImmutableArray<RelayPeer> listed, TimeSpan now)
    {
        var absent = observed.FindAll(each => each.Peer.State is RelayPeerState.Silent or RelayPeerState.Left);
        foreach (var returned in _due.Keys.Except(absent.Select(each => each.Peer.Mac)).ToList())
            _due.Remove(returned);

        var departed = absent.FindAll(each => _due.TryGetValue(each.Peer.Mac, out var due)
            && (now >= due || each.Peer.State == RelayPeerState.Left)
            && listed.Contains(each.Peer with { State = RelayPeerState.Left }));
        departed.ForEach(each => _due.Remove(each.Peer.Mac));
        return departed;
    }
}
