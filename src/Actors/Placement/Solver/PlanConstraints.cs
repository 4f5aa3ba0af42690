using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;

namespace HaActors.Actors.Placement.Solver;

/// <summary>The operator commands that a placement plan must respect: pins and drains.</summary>
/// <param name="Pins">The pinned node, by VIP.</param>
/// <param name="Drains">Nodes that should own no VIPs.</param>
internal sealed record PlanConstraints(ImmutableSortedDictionary<string, string> Pins, ImmutableSortedSet<string> Drains)
{
    public static PlanConstraints From(Plan plan) => new(plan.Pins, plan.Drains);

    public static PlanConstraints From(OperatorIntent intent) => new(intent.Pins, intent.Drains);

    public bool AreFollowedBy(Plan plan) => Pins.SequenceEqual(plan.Pins) && Drains.SetEquals(plan.Drains);
}
