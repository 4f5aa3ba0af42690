using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>With one VIP, the clients do not stay with a node that lacks its link or its servers while another has both.</summary>
internal sealed class OwnerGivesWay(Site site) : Invariant("an owner that serves nothing gives way", site)
{
    private static readonly TimeSpan WithoutLink = TimeSpan.FromSeconds(5.5);

    // The time for the checks to fail, and the settling time.
    private static readonly TimeSpan WithoutServers = TimeSpan.FromSeconds(20);

    private TimeSpan _soundAt = site.Now;
    private int _reachable;

    public override void Observe()
    {
        if (Site.Layout is null)
            return;
        var target = Site.Clients.NextHopOf(Site.Vips[0]);
        // A standby waits again for a peer that has just returned, because that may be the owner.
        var before = _reachable;
        _reachable = Site.Machines.Count(machine => machine.IsReachable);
        if (_reachable > before || CanServe(target) || !Site.Machines.Any(CanServe))
            _soundAt = Site.Now;
        else if (Site.Now - _soundAt > (target is { IsReachable: true } ? WithoutServers : WithoutLink))
            Fail($"the clients have gone to {target?.Name ?? "no node"} in vain since {_soundAt.TotalSeconds:0.000} s");
    }

    private bool CanServe(Machine? machine) => machine is { IsReachable: true } && Site.Lan.ReachesServers(machine);
}
