using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>The dependencies of the spread actor.</summary>
public sealed record SpreadServices(SpreadState Book, IHandoverNetwork Handover, TimeProvider Time);
