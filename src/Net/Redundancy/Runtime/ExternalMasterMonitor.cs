using HaActors.Net.Redundancy.Runtime.Adverts;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Reports Masters outside the cluster, which send adverts but no heartbeats. Redundancy thread only.</summary>
internal sealed class ExternalMasterMonitor(VipTable vips, Notifier notifier)
{
    public void Poll()
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { } machine)
                continue;
            var master = machine.State.State == VipState.Backup
                && machine.Link.Heartbeats is not null
                && !machine.Link.IsPeer(machine.State.Master)
                ? machine.State.Master : default;
            // Report a Master as external only when it is seen a second time, because a cluster node's first advert may arrive before its
            // first heartbeat.
            var isSettled = master == machine.UnconfirmedExternalMaster;
            machine.UnconfirmedExternalMaster = master;
            var foreign = master.IsNone ? default
                : machine.MismatchedAdvert.Source == master ? machine.MismatchedAdvert
                : new ForeignAdvert(master, machine.Vip.Protocol, machine.State.MasterPriority, 0);
            if (!isSettled || foreign == machine.ExternalMaster)
                continue;
            machine.ExternalMaster = foreign;
            notifier.Post(Notification.ForTransition(machine, machine.State.State, machine.Since) with { Reason = null });
        }
    }
}
