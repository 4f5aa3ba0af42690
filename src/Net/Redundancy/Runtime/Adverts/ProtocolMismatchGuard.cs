using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Adverts;

/// <summary>The last advert for a VIP's addresses that used a different protocol than the VIP.</summary>
/// <param name="Priority">See <see cref="ForeignMaster"/>.</param>
/// <param name="Interval">Microseconds.</param>
internal readonly record struct ForeignAdvert(WireAddress Source, RedundancyProtocol Protocol, byte Priority, long Interval);

/// <summary>
/// Prevents two nodes from both owning an address because they use different protocols and ignore each other's adverts, for example during
/// a migration. The node that can read the other's adverts yields. Cluster nodes with different VRRP versions read each other's adverts and
/// compare priorities. Redundancy thread only.
/// </summary>
internal sealed class ProtocolMismatchGuard(VipStepper stepper, Notifier notifier)
{
    private static readonly long NoticeInterval = 60 * Ticks.PerSecond;

    /// <summary>Passes the advert to the state machine as if it outranked this node, and warns the operator.</summary>
    public void OnAdvert(VipMachine machine, in ForeignAdvert advert)
    {
        var now = machine.Link.Now;
        machine.MismatchedAdvert = advert;
        (machine.LastAdvertAt, machine.LastAdvertSource) = (now, advert.Source);
        if (now >= machine.NextMismatchWarningAt)
        {
            machine.NextMismatchWarningAt = now + NoticeInterval;
            notifier.Post(
                Notification.ForTransition(machine, machine.State.State, machine.Since) with
                {
                    MismatchedAdvert = advert,
                    OwnProtocol = machine.Vip.Protocol,
                });
        }

        if (PriorityOf(machine, advert) is { } priority)
            stepper.Step(machine, RedundancyEvent.ForAdvert(priority, advert.Source, advert.Interval));
    }

    /// <summary>
    /// The priority to pass to the state machine; null to ignore the advert. A VIP with a password ignores adverts that it cannot verify.
    /// </summary>
    private static byte? PriorityOf(VipMachine machine, in ForeignAdvert advert)
    {
        var vip = machine.Vip;
        var isVrrp = vip.Protocol != RedundancyProtocol.Carp && advert.Protocol != RedundancyProtocol.Carp;
        if (vip.IsAddressOwner)
            return null;
        if (machine.Link.IsPeer(advert.Source) && isVrrp && advert.Priority != machine.State.Priority)
            return advert.Priority;
        // If two cluster nodes use different protocols, the one with the newer protocol yields, because the other may ignore its adverts.
        return vip.Password is not null || (vip.Protocol != RedundancyProtocol.Vrrp3 && machine.Link.IsPeer(advert.Source)) ? null
            : advert.Priority == 0 ? (byte)0 : byte.MaxValue;
    }
}
