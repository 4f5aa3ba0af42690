using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Relay;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// The machines that run <c>haactors hand-over</c>, by VIP. Such a machine takes no part in this cluster's relay, so it gets the segments
/// that no member recognizes. Survives a reload. Used by one actor at a time.
/// </summary>
internal sealed class OutsideOwners(ConnectionRelay relay)
{
    // The owner's drain begins after its request.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (string Node, TimeSpan Until)> _owners = [];

    public void Add(VipSettings vip, NodeRoute owner, TimeSpan now)
    {
        _owners[vip.Name] = (owner.Node, now + vip.DrainTimeout + Margin);
        relay.SetLastResort(vip.Name, owner.ToNeighbour());
    }

    public void Remove(string vip, string node)
    {
        if (!_owners.TryGetValue(vip, out var owner) || owner.Node != node)
            return;
        _owners.Remove(vip);
        relay.SetLastResort(vip, null);
    }

    /// <summary>Removes the owners whose last message was lost: their drain has timed out, or they have joined the cluster.</summary>
    public void RemoveFinished(TimeSpan now, Func<string, bool> isMember)
    {
        foreach (var (vip, owner) in _owners.Where(each => now > each.Value.Until || isMember(each.Value.Node)).ToArray())
            Remove(vip, owner.Node);
    }
}
