using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;

namespace HaActors.Host.State;

/// <summary>What two nodes exchange before they form one cluster. Property names are JSON keys on the wire.</summary>
/// <param name="Removals">The nodes that the sender's cluster has removed.</param>
internal sealed record Introduction(string Node, ImmutableArray<Removal> Removals, bool IsRetired);

/// <summary>The effect of <c>haactors leave</c> or <c>node forget</c>. Property names are JSON keys on the wire.</summary>
/// <param name="Stamp">The stamp of its entry in the operator intent. It grows with each removal and return, whatever the clocks.</param>
/// <param name="Successor">The endpoint of the running node that has since been admitted under this name, or null.</param>
internal sealed record Removal(string Node, long Stamp, string? Successor)
{
    // Keeps an introduction within one cluster message.
    private const int MaxListed = 256;

    public static ImmutableArray<Removal> List(OperatorIntent intent, IReadOnlyList<KnownMember> running)
    {
        var removals = from entry in intent.Entries.Values
                       where entry.Kind == IntentKey.Forgotten
                       let isUndone = entry.Value.Length == 0
                       let successor = running.FirstOrDefault(member => isUndone && member.Name == entry.Subject)
                       where !isUndone || successor is not null
                       orderby entry.Stamp descending
                       select new Removal(entry.Subject, entry.Stamp, successor?.Endpoint);
        return [.. removals.Take(MaxListed)];
    }
}
