using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;

namespace HaActors.Actors.Health;

/// <summary>What the actors that run health checks and agents depend on.</summary>
public sealed record HealthServices(IProbeFactory Probes, ICheckScheduler Checks, HealthStateStore HealthStates, TimeProvider Time);
