using HaActors.Actors.Health;
using HaActors.Actors.Intent;
using HaActors.Net.Health.Programs;
using HaActors.Net.Names;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>The dependencies of the frontend and backend actors.</summary>
public sealed record TrafficServices(
    IDataPlane DataPlane,
    IHostNames Names,
    HealthStateStore HealthStates,
    OverrideHolder Overrides,
    NotifyQueues Notify,
    NodeProblems Problems,
    TimeProvider Time)
{
    /// <summary>True if an upgrade started this program. The previous worker serves the ports until the frontends open.</summary>
    public bool IsUpgraded { get; init; }
}
