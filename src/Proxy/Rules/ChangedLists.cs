using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Applies the node's changes of lists and maps to all loops. Used by one thread, which is not a loop's.</summary>
internal sealed class ChangedLists(EventLoop[] loops)
{
    private readonly Dictionary<string, NetworkSet> _networks = [];

    public void Change(ImmutableArray<ConditionChange> conditions, ImmutableArray<MapChange> maps)
    {
        foreach (var map in maps)
            MapSlot.Change(map);
        foreach (var condition in conditions)
        {
            var networks = condition.Addresses is { } addresses ? ChangeNetworks(condition, addresses) : null;
            foreach (var loop in loops)
                loop.Rules.Lists.Change(condition, networks, loop.Rules);
        }
    }

    /// <summary>Ends the changes of all other conditions and maps.</summary>
    public void Retain(ImmutableArray<string> conditions, ImmutableArray<string> maps)
    {
        MapSlot.Retain(maps);
        foreach (var loop in loops)
            loop.Rules.Lists.Retain(conditions);
        foreach (var key in _networks.Keys.Except(conditions).ToList())
            _networks.Remove(key);
    }

    private NetworkSet ChangeNetworks(ConditionChange condition, AddressChange change)
    {
        if (condition.IsWhole)
            _networks[condition.Key] = new NetworkSet(change.Added.Length);
        var networks = _networks[condition.Key];
        foreach (var network in change.Added)
            networks.Add(network);
        foreach (var network in change.Removed)
            networks.Remove(network);
        return networks;
    }
}
