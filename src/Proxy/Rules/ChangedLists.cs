using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Applies the node's changes of lists and maps to all loops. Used by one thread, which is not a loop's.</summary>
/// <param name="runOnEveryLoop">Returns when every loop has run the action.</param>
internal sealed class ChangedLists(EventLoop[] loops, Action<Action<EventLoop, int>> runOnEveryLoop)
{
    private readonly Dictionary<string, NetworkSet> _networks = [];

    public void Change(ImmutableArray<ConditionChange> conditions, ImmutableArray<MapChange> maps) => Switch(at =>
    {
        foreach (var map in maps)
            MapSlot.Change(map, at);
        foreach (var condition in conditions)
        {
            var networks = condition.Addresses is { } addresses ? ChangeNetworks(condition, addresses) : null;
            foreach (var loop in loops)
                loop.Rules.Lists.Change(condition, networks, loop.Rules, at);
        }
    });

    /// <summary>Ends the changes of all other conditions and maps.</summary>
    public void Retain(ImmutableArray<string> conditions, ImmutableArray<string> maps)
    {
        Switch(at =>
        {
            MapSlot.Retain(maps, at);
            foreach (var loop in loops)
                loop.Rules.Lists.Retain(conditions, at);
        });
        foreach (var loop in loops)
            loop.Rules.Lists.ReviewHosts();
        foreach (var key in _networks.Keys.Except(conditions).ToList())
            _networks.Remove(key);
    }

    private void Switch(Action<ListSwitch> prepare)
    {
        var change = new ListSwitch();
        var isPrepared = false;
        try
        {
            prepare(change);
            isPrepared = true;
            runOnEveryLoop((_, _) => change.Pass());
        }
        finally
        {
            change.End(isPrepared);
        }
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
