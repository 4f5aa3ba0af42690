using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Handover;

/// <summary>The dependencies of the handover actor.</summary>
public sealed record HandoverServices(IHandoverNetwork Handover, PlannedMoves Moves, TimeProvider Time);
