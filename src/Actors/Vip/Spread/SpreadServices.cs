using HaActors.Net.Handover;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip.Spread;

/// <summary>What the spread actor depends on.</summary>
public sealed record SpreadServices(SpreadState Book, IRedundancyEngine Redundancy, IHandoverNetwork Handover, TimeProvider Time);
