using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Cluster;

/// <summary>The liveness of the other nodes according to the heartbeats on the VIPs' segments, independent of the cluster port.</summary>
/// <param name="Phases">By IP address. A node whose heartbeats never arrived has no entry.</param>
internal sealed record PeerLiveness(ImmutableDictionary<string, PeerPhase> Phases) : INodeMessage
{
    public static readonly PeerLiveness Unknown = new(ImmutableDictionary<string, PeerPhase>.Empty);

    /// <summary>True if the process of at least one other node is running.</summary>
    public bool IsAnyAlive => Phases.Keys.Any(IsAlive);

    /// <summary>True if no other node sends heartbeats, and the machine of at least one does not even reply to ARP.</summary>
    public bool IsSilent => !IsAnyAlive && Phases.ContainsValue(PeerPhase.Dead);

    /// <summary>True if neither the other nodes nor any other host on their segments replies to this node.</summary>
    public bool IsIsolated => !Phases.IsEmpty && OnIsolatedLinks.Count == Phases.Count;

    private ImmutableHashSet<string> OnIsolatedLinks { get; init; } = [];

    public PeerLiveness With(NodeLiveness life)
    {
        var addresses = life.Addresses.Select(address => address.ToString()).ToList();
        return new(Phases.SetItems(addresses.Select(address => KeyValuePair.Create(address, life.Phase))))
        {
            OnIsolatedLinks = life.IsLinkIsolated ? OnIsolatedLinks.Union(addresses) : OnIsolatedLinks.Except(addresses),
        };
    }

    /// <summary>True if the change shows that a path has opened: the peer is new, or one of the nodes did not hear the other.</summary>
    public bool IsReconnectedBy(NodeLiveness life) => life.Phase == PeerPhase.Unproven || life.HearsThisNodeAgain
        || (life.Phase != PeerPhase.Dead && Phases.GetValueOrDefault(life.Addresses[0].ToString()) == PeerPhase.Dead);

    public bool IsAlive(string? address) => address is not null && Phases.ContainsKey(address) && !IsGoneOrDead(address);

    public bool IsGoneOrDead(string address) => Phases.TryGetValue(address, out var phase) && phase is PeerPhase.Gone or PeerPhase.Dead;

    /// <summary>
    /// True if the machines of more than half of the members do not respond. Heartbeats show this sooner than the cluster's failure
    /// detector, which takes seconds.
    /// </summary>
    public bool IsCutOff(Membership view) =>
        view.Nodes.Values.Count(node => Phases.TryGetValue(node.Host, out var phase) && phase == PeerPhase.Dead)
        * 2 > view.Nodes.Count;
}
