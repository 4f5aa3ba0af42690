using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic;

/// <summary>
/// Replaces the conditions with a <see cref="ListOrigin.Key"/>. The replacement is true if any of its parts is, or if its set of networks
/// has the address. A change carries only the parts or networks that differ, so its cost does not grow with the list.
/// </summary>
/// <param name="IsWhole">True if nothing of an earlier replacement remains.</param>
public sealed record ConditionChange(string Key, bool IsWhole, ImmutableArray<ConditionPart> Parts, AddressChange? Addresses);

/// <summary>A condition on some entries of a list.</summary>
/// <param name="Test">Null removes the part.</param>
public sealed record ConditionPart(string Id, HttpCondition? Test);

/// <summary>Changes the networks of a condition on an address. A network stays until it was removed as often as it was added.</summary>
/// <param name="Template">The condition with any values.</param>
public sealed record AddressChange(HttpCondition Template, ImmutableArray<IPNetwork> Added, ImmutableArray<IPNetwork> Removed);

/// <summary>Replaces the content of a map file by parts, which are searched in the order of their IDs.</summary>
/// <param name="Matches">The ways in which rules search the map.</param>
/// <param name="IsWhole">True if no earlier part remains.</param>
public sealed record MapChange(string File, ImmutableArray<HttpMatch> Matches, bool IsWhole, ImmutableArray<MapPart> Parts);

/// <summary>Consecutive entries of a map. A part without entries is removed.</summary>
public sealed record MapPart(int Id, ImmutableArray<MapEntry> Entries);

/// <summary>A key of a map and its value.</summary>
public readonly record struct MapEntry(string Key, string Value)
{
    /// <summary>Splits a line of a map file.</summary>
    public static MapEntry Parse(string line)
    {
        var pair = line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
        return new MapEntry(pair[0], pair.Length < 2 ? "" : pair[1]);
    }
}
