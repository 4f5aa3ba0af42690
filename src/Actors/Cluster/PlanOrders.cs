using System.Collections.Immutable;
using HaActors.Actors.Intent;

namespace HaActors.Actors.Cluster;

/// <summary>The part of the operator intent that plans follow.</summary>
/// <param name="Pins">Node by VIP.</param>
/// <param name="Drains">Nodes that are to be empty.</param>
internal sealed record PlanOrders(ImmutableSortedDictionary<string, string> Pins, ImmutableSortedSet<string> Drains)
{
    public static PlanOrders Of(Plan plan) => new(plan.Pins, plan.Drains);

    public static PlanOrders Of(OperatorIntent intent) => new(intent.Pins, intent.Drains);

    public bool AreFollowedBy(Plan plan) => Pins.SequenceEqual(plan.Pins) && Drains.SetEquals(plan.Drains);
}
