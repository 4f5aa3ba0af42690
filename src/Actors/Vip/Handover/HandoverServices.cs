using HaActors.Net.Traffic;

namespace HaActors.Actors.Vip.Handover;

/// <summary>The dependencies of the handover actor.</summary>
public sealed record HandoverServices(PlannedMoves Moves, IDataPlane DataPlane, TimeProvider Time);
