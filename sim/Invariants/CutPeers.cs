using HaActors.Lab.Explore.Faults;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>
/// Tracks the nodes that a <see cref="OneWayCut"/> hides from a peer while no third node joins the two. They still reach the clients,
/// but the peer cannot tell them from a lost host. If it has not heard them since their last process ended, it does not know that there is
/// a new one.
/// </summary>
internal sealed class CutPeers(Site site, FaultInjector faults, TimeSpan silenceGrace)
{
    /// <summary>The peer learns of the repair only from the next heartbeat.</summary>
    private static readonly TimeSpan RepairTime = TimeSpan.FromMilliseconds(100);

    private readonly Contact[,] _contacts = new Contact[site.Machines.Length, site.Machines.Length];

    /// <summary>When a cut last hid the machine from the peer for longer than the grace time; zero for never.</summary>
    public TimeSpan OverdueAt(Machine machine, Machine peer) => _contacts[machine.Index, peer.Index].OverdueAt;

    public void Observe()
    {
        foreach (var machine in site.Machines)
        {
            foreach (var peer in site.Machines)
                Observe(machine, peer, ref _contacts[machine.Index, peer.Index]);
        }
    }

    private void Observe(Machine machine, Machine peer, ref Contact contact)
    {
        var isCut = faults.Active.OfType<OneWayCut>().Any(cut => cut.Separates(machine.Name, peer.Name))
            && !site.Machines.Any(third => IsHeard(machine, third) && IsHeard(third, peer));
        // If the machine becomes unreachable before the cut ends, the peer sees one unbroken silence.
        var staysHidden = site.Now <= contact.HiddenUntil && !machine.IsReachable;
        if (isCut || staysHidden)
            contact.HiddenUntil = site.Now + RepairTime;
        if (machine.Process is null)
            contact.HeardAt = null;

        if (site.Now <= contact.HiddenUntil)
        {
            if (contact.HeardAt is not { } heardAt || site.Now - heardAt > silenceGrace)
                contact.OverdueAt = site.Now;
        }
        else if (IsHeard(machine, peer) || site.Machines.Any(third => IsHeard(machine, third) && IsHeard(third, peer)))
        {
            contact.HeardAt = site.Now;
        }
    }

    private bool IsHeard(Machine machine, Machine by) =>
        machine != by && machine.Process is { Scope.IsRunning: true, Engine.HasStarted: true } && site.Lan.IsOpenBothWays(machine, by);

    /// <param name="HeardAt">Null if the peer has not heard the current process.</param>
    private record struct Contact(TimeSpan? HeardAt, TimeSpan HiddenUntil, TimeSpan OverdueAt);
}
