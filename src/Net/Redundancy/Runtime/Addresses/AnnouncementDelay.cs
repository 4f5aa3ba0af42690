using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Decides when a Master must not attract clients yet. A node that was away may have accepted connections, and this node would reset them
/// until it has read that node's heartbeats and updated its relay rules. Redundancy thread only.
/// </summary>
internal static class AnnouncementDelay
{
    /// <summary>Covers one heartbeat interval, the delay until heartbeats are read, and an update of nftables.</summary>
    private static readonly long Delay = Ticks.PerSecond / 10;

    /// <summary>After a shorter stall or silence, this node's knowledge of its peers is still current.</summary>
    private static readonly long MinAbsence = Ticks.PerSecond / 5;

    /// <summary>The delay has enough reserve for a shorter stall.</summary>
    private static readonly long MinStall = Ticks.PerSecond / 100;

    /// <summary>Longer than the first burst of announcements.</summary>
    private static readonly long TakeoverTime = Ticks.PerSecond;

    /// <summary>For this long after another node's advert, the relay's rules of the advert's family already ask the peers.</summary>
    private static readonly long ContestTime = 2 * Ticks.PerSecond;

    public static bool AppliesTo(VipMachine machine, long now) =>
        now < machine.AnnounceAfter
        // The frames of an isolated node may still arrive, and would draw the clients away from its successor.
        || ((machine.Link.Isolation.IsIsolated || machine.Outage.AwaitsOwner)
            && machine.State.State == VipState.Master && now - machine.Since > TakeoverTime);

    /// <summary>
    /// A long stall starts the delay. A short one extends a running delay, because no rules were updated meanwhile. It also starts the
    /// delay of an established Master, which has stopped asking its peers and may have been replaced unnoticed.
    /// </summary>
    /// <param name="late">How late the thread woke, in ticks.</param>
    public static void OnWakeUp(VipTable vips, long late)
    {
        for (var slot = 0; late > MinStall && slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { Link.Peers.Count: > 0 } machine)
                continue;
            if (late > MinAbsence)
                machine.AnnounceAfter = vips.Now + Delay;
            else if (machine.AnnounceAfter > vips.Now - late)
                machine.AnnounceAfter += late;
            else if (machine.State.State == VipState.Master && vips.Now - late - machine.Since > TakeoverTime)
                machine.AnnounceAfter = vips.Now + Delay;
        }
    }

    /// <summary>Call before <see cref="VipMachine.LastAdvertAt"/> is updated. Only the first advert of a series has an effect.</summary>
    public static void OnAdvert(VipMachine machine, WireAddress source, long now)
    {
        if (machine.State.State == VipState.Master
            && now - machine.LastAdvertAt > MinAbsence
            && (!machine.Link.HasHeardPeerSince(source, now - Delay) || (machine.IsDualStack && now - machine.LastAdvertAt > ContestTime)))
        {
            machine.AnnounceAfter = now + Delay;
        }
    }

    /// <summary>Another node's announcement may arrive before its first advert, and before the heartbeat that shows its return.</summary>
    public static void OnClaim(VipMachine machine, MacAddress claimant, long now)
    {
        if (machine.Link.Peers.Count > 0
            && (now - machine.LastAdvertAt > ContestTime || !machine.Link.HasHeardPeerSince(claimant, now - Delay)))
        {
            machine.AnnounceAfter = now + Delay;
        }
    }
}
