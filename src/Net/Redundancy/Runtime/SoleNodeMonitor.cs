namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Keeps <see cref="VipMachine.IsSoleNode"/> up to date. A node is the sole node on a link if its cluster has no other member and no node
/// outside the cluster sends heartbeats there. Redundancy thread only.
/// </summary>
internal sealed class SoleNodeMonitor(VipTable vips, VipStepper stepper)
{
    private bool _wasSoleMember;

    public void Poll(bool isSoleMember)
    {
        if (!isSoleMember && !_wasSoleMember)
            return;
        _wasSoleMember = isSoleMember;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { } machine)
                continue;
            var before = machine.EffectivePriority;
            machine.IsSoleNode = isSoleMember && !HasLivePeer(machine.Link);
            if (machine.EffectivePriority != before && !machine.IsClosing)
                stepper.Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, isPlanned: false));
        }
    }

    private static bool HasLivePeer(EngineLink link)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.State.Phase is not (PeerPhase.Gone or PeerPhase.Dead))
                return true;
        }

        return false;
    }
}
