using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;

namespace HaActors.Actors.Health;

/// <summary>The dependencies of the health check and agent actors.</summary>
public sealed record HealthServices(IProbeFactory Probes, ICheckScheduler Checks, HealthStateStore HealthStates, TimeProvider Time);
