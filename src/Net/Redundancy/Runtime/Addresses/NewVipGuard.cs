using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Keeps a VIP that is new to the cluster in Backup, where it sends no advert, until its id and its addresses are known to be free. A
/// router that advertises the same id and addresses is a partner, and ends the wait. Redundancy thread only.
/// </summary>
/// <param name="served">Null to treat no VIP as new.</param>
internal sealed class NewVipGuard(VipTable vips, ServedVips? served, Announcer announcer, Notifier notifier)
{
    /// <summary>About as long as a VRRP backup with the usual interval listens at its start.</summary>
    public static readonly TimeSpan ListenTime = TimeSpan.FromSeconds(3.5);

    private static readonly long ProbeInterval = Ticks.PerSecond;
    private static readonly long RetryInterval = Ticks.PerSecond / 4;

    private long _nextProbe;

    /// <summary>
    /// True once another router has used the derived id of a new VIP. Its silence changes nothing: it may only be restarting, and would
    /// give up its own addresses on its return.
    /// </summary>
    public static bool IsIdTaken(VipMachine machine) => MustCheckId(machine) && !machine.IdClash.Router.IsNone;

    /// <summary>True if a host that is neither a node nor a proxy has one of the addresses, and does not advertise it.</summary>
    public static bool HasOtherHolder(VipMachine machine, long now) =>
        machine.Holder.At > machine.JoinedAt
        && now - machine.Holder.At < AddressConflictDetector.ClaimTimeout
        && machine.LastAdvertAt < machine.JoinedAt
        && machine.Holder.Claim.Mac != machine.Link.ProxyMac
        && !machine.Link.IsPeer(machine.Holder.Claim.Mac);

    /// <summary>A provider's router answers for the addresses that it routes.</summary>
    public static bool IsAddressTaken(VipMachine machine, long now) =>
        IsWaiting(machine) && machine.Vip.Provider is null && HasOtherHolder(machine, now);

    public bool IsNew(VipSettings vip) => served is not null && !served.Contains(vip);

    public void OnOpened(VipMachine machine)
    {
        machine.IsNew = IsNew(machine.Vip);
        machine.RecordServed = () => served?.Add(ServedVips.AddressesOf(machine.Vip));
    }

    /// <summary>Records that the VIP's current addresses are in service.</summary>
    public void Admit(VipMachine machine)
    {
        machine.IsNew = false;
        notifier.Post(machine.RecordServed);
    }

    /// <summary>Restarts Master_Down_Timer if the VIP must not be taken yet, and returns true in that case.</summary>
    public bool TryDeferTakeover(VipMachine machine, long now)
    {
        if (!machine.IsNew)
            return false;

        var until = MustCheckId(machine) ? machine.JoinedAt + Ticks.From(ListenTime) : 0;
        if (IsIdTaken(machine) || IsAddressTaken(machine, now))
            until = now + RetryInterval;
        if (until <= now)
        {
            Admit(machine);
            return false;
        }

        var parameters = machine.Parameters;
        var skew = parameters.Election.SkewTime(machine.State.Priority, parameters.Shorten(parameters.Interval));
        vips.Timers.Start(machine.Slot, RedundancyTimer.MasterDown, until + (skew * Ticks.PerMicrosecond));
        return true;
    }

    /// <summary>Admits the VIPs that have a partner, and probes the addresses that an unknown host has answered.</summary>
    public void Poll(long now)
    {
        if (now < _nextProbe)
            return;

        _nextProbe = now + ProbeInterval;
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { } machine)
                continue;
            if (machine.IsNew && (machine.LastAdvertAt != 0 || machine.State.State == VipState.Master))
                Admit(machine);
            if (machine.State is { State: VipState.Backup, Master.IsNone: true, HasUnknownOwner: true })
                announcer.ProbeHolders(machine);
        }
    }

    private static bool IsWaiting(VipMachine machine) =>
        machine is { IsNew: true, Vip.ListensFirst: true, LastAdvertAt: 0, State.State: VipState.Backup };

    // Unicast adverts reach no other router.
    private static bool MustCheckId(VipMachine machine) =>
        IsWaiting(machine) && machine.Vip is { HasDerivedId: true, UnicastPeers.IsEmpty: true };
}
