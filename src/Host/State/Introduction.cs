using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;

namespace HaActors.Host.State;

/// <summary>What two nodes exchange before they form one cluster. Property names are JSON keys on the wire.</summary>
/// <param name="Removals">The nodes that the sender's cluster has removed.</param>
internal sealed record Introduction(string Node, ImmutableArray<Removal> Removals, bool IsRetired)
{
    public NameClaim? Claim { get; init; }

    /// <summary>The reachable members of the sender's cluster.</summary>
    public IReadOnlyList<KnownMember> Running { get; init; } = [];
}

/// <summary>Decides which of two machines with the same node name keeps running. Property names are JSON keys on the wire.</summary>
/// <param name="Members">The size of its cluster: 1 if it is alone, and 0 while it starts.</param>
/// <param name="HasMoved">True if its state was written at another address, like that of a copied disk.</param>
/// <param name="StartedAt">Milliseconds since 1970. Both sides compare the same two values, so the clocks need not agree.</param>
internal sealed record NameClaim(string Endpoint, int Members, bool HasMoved, long StartedAt)
{
    public bool Outranks(NameClaim other)
    {
        var order = (Members, !HasMoved, other.StartedAt).CompareTo((other.Members, !other.HasMoved, StartedAt));
        return order == 0 ? string.CompareOrdinal(Endpoint, other.Endpoint) < 0 : order > 0;
    }
}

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
