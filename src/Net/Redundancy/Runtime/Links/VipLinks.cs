using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy.Runtime.Addresses;

namespace HaActors.Net.Redundancy.Runtime.Links;

/// <summary>
/// Handles VIPs that have a virtual MAC on a dedicated link. The link is up only on the Master. A link that is down neither sends nor
/// receives, so switches never learn a wrong port and flooded frames are ignored. Setting it up takes 0.1 ms. Setting it down, creating or
/// deleting it takes 10 ms or more and runs on the notifier thread; the addresses are removed immediately beforehand. Redundancy thread
/// only.
/// </summary>
internal sealed class VipLinks(
    VipTable vips, VipStepper stepper, VipAddressManager addresses, IBackgroundWork background, Func<string, InterfaceInfo?> find)
{
    public void OnLinkCreated(VipMachine machine, int index)
    {
        if (machine.IsRemoved)
            return;
        machine.VirtualLink = index;
        machine.HasVirtualLinkFailed = false;
        machine.UpdateFromInterface();
        if (machine is { CanRun: true, IsClosing: false })
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Startup));
    }

    /// <summary>Restores a link that was set down although it is still needed. Setting it down also removed its IPv6 addresses.</summary>
    public void RestoreLink(VipMachine machine)
    {
        if (!machine.IsRemoved && machine.State.State == VipState.Master && !addresses.TryAdd(machine))
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.EffectFailed));
    }

    /// <summary>Handles a VIP's link being set down or deleted by another program.</summary>
    public void OnLinkNotice(in LinkNotice notice)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { VirtualLink: not 0 } machine)
                continue;
            if (notice.Index == machine.VirtualLink
                ? notice.IsGone
                : notice.Index == 0 && find(machine.Vip.VirtualMac!.Link)?.Index != machine.VirtualLink)
            {
                OnLinkLost(machine);
            }
            else if (notice.Index == machine.VirtualLink && !notice.HasCarrier && machine.Link.IsUp)
            {
                RestoreLink(machine);
            }
        }
    }

    private void OnLinkLost(VipMachine machine)
    {
        machine.VirtualLink = 0;
        machine.HasVirtualLinkFailed = true;
        stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.LinkDown));
        if (!machine.IsRemoved)
            background.CreateLink(machine);
    }
}
