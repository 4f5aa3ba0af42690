using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>Compares lists of networks. Many sites may share a long part, so each pair of parts is compared once.</summary>
internal sealed class NetworkCoverage
{
    private readonly Dictionary<ImmutableArray<IPNetwork>, (HashSet<IPNetwork> All, HashSet<int> Lengths)> _indexes = [];
    private readonly Dictionary<(ImmutableArray<IPNetwork> Inner, ImmutableArray<IPNetwork> Outer), ImmutableArray<IPNetwork>> _rests = [];

    /// <summary>True if each inner network lies within an outer one.</summary>
    public bool Covers(ImmutableArray<NetworkList> outer, ImmutableArray<NetworkList> inner)
    {
        if (ListLocations(inner).Except(ListLocations(outer)).Any())
            return false;
        var covering = outer.SelectMany(list => list.Parts).OrderByDescending(part => part.Length).ToList();
        return inner.SelectMany(list => list.Parts).All(part => covering.Aggregate(part, Subtract).IsEmpty)
            && Covers(outer.SelectMany(list => list.Downloads), inner.SelectMany(list => list.Downloads));
    }

    /// <summary>A downloaded list may get any entries, so only the same list covers it.</summary>
    public static bool Covers(IEnumerable<ListUse> outer, IEnumerable<ListUse> inner) =>
        !inner.ExceptBy(outer.Select(use => use.Source), use => use.Source).Any();

    /// <inheritdoc cref="Covers(ImmutableArray{NetworkList}, ImmutableArray{NetworkList})"/>
    public bool Covers(ImmutableArray<IPNetwork> outer, ImmutableArray<IPNetwork> inner) => Subtract(inner, outer).IsEmpty;

    private static IEnumerable<(GeoIpKinds, uint)> ListLocations(ImmutableArray<NetworkList> lists) =>
        lists.SelectMany(list => list.Locations).SelectMany(location => location.Values, (location, value) => (location.Kind, value));

    private ImmutableArray<IPNetwork> Subtract(ImmutableArray<IPNetwork> inner, ImmutableArray<IPNetwork> outer)
    {
        if (_rests.TryGetValue((inner, outer), out var rest))
            return rest;
        if (!_indexes.TryGetValue(outer, out var index))
            _indexes[outer] = index = ([.. outer], [.. outer.Select(network => network.PrefixLength)]);
        return _rests[(inner, outer)] = inner.RemoveAll(network => index.Lengths.Any(length =>
            length <= network.PrefixLength && index.All.Contains(new IPNetwork(network.BaseAddress, length))));
    }
}
