using HaActors.Lab.Explore.Faults;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>When one node of a healthy site fails, in any way, no VIP is unavailable for longer than that kind of fault allows.</summary>
internal sealed class FastFailover : Invariant
{
    private readonly FaultInjector _faults;
    private readonly TimeSpan[] _servedAt;

    public FastFailover(Site site, FaultInjector faults)
        : base("failover is fast", site)
    {
        _faults = faults;
        _servedAt = [.. site.Vips.Select(_ => site.Now)];
        site.Clients.Requested += OnRequest;
    }

    private TimeSpan MaxOutage(Fault fault) => TimeSpan.FromMilliseconds(fault switch
    {
        Restart => 0,
        _ when Site.IsPlain => 3_300,
        Kill or Pause or Partition or PulledCable or OneWayPartition { Dropped: Direction.Outbound } => 60,
        Freeze => 3_300,        // Master_Down_Interval of the first backup
        _ => 500,
    });

    private void OnRequest(SiteVip vip, string? failure)
    {
        if (failure is null)
        {
            _servedAt[vip.Index] = Site.Now;
        }
        else if (_faults is { Injected: 1, Active: [{ Disturbs.Count: 1, Impact: not Impact.Degraded } fault] }
            && Site.Now - _servedAt[vip.Index] - Clients.Interval >= MaxOutage(fault))
        {
            Fail($"{vip.Name} is not served for more than {MaxOutage(fault).TotalMilliseconds} ms: {failure}");
        }
    }
}
