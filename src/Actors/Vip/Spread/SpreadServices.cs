using HaActors.Net.Redundancy;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>The dependencies of the spread actor.</summary>
public sealed record SpreadServices(SpreadState Book, IRedundancyEngine Redundancy, IHandoverNetwork Handover, TimeProvider Time);
