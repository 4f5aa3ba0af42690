namespace HaActors.Bench.Idle;

/// <summary>The results of one <see cref="IdleSite"/>.</summary>
/// <param name="StartSeconds">The time until a host serves at its own address.</param>
/// <param name="LargeStart">The same with 1,000 sites.</param>
/// <param name="VipSeconds">The time until the first host serves at the VIP.</param>
/// <param name="Idle">The CPU time and the own memory of one member.</param>
/// <param name="StatusSeconds">NaN if there is no status command.</param>
internal sealed record IdleCost(
    double StartSeconds,
    (double Seconds, double CpuSeconds) LargeStart,
    double VipSeconds,
    (double CoreShare, double Megabytes) Idle,
    double StatusSeconds);
