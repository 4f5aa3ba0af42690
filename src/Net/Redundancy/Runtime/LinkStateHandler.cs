using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Handles interface changes and passes them to the state machines on those interfaces. Redundancy thread only.</summary>
/// <param name="find">Queries the current state of an interface.</param>
/// <param name="renewal">Renews the addresses that this node holds.</param>
/// <param name="schedule">Runs an action on the redundancy thread after a delay.</param>
internal sealed class LinkStateHandler(
    VipTable vips,
    VipStepper stepper,
    VipLinks vipLinks,
    IBackgroundWork background,
    AddressRenewal renewal,
    Func<string, InterfaceInfo?> find,
    Action<TimeSpan, Action> schedule)
{
    // The delay before an interface query is retried. Queries fail while no file descriptor is available, and one may be free after this
    // delay.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Handles an interface change. After lost notifications, refreshes all interfaces.</summary>
    public void OnLinkNotice(in LinkNotice notice)
    {
        if (notice.Index == 0)
        {
            QueryWithRetry(RefreshAll);
            return;
        }

        if (!notice.Removed.IsNone)
        {
            OnAddressRemoved(notice);
            return;
        }

        foreach (var link in vips.Links)
        {
            if (notice.Index == link.Index && notice.IsGone)
                OnCaptureStopped(link);   // the capture may miss it: libpcap swallows the error if it checks before the removal is complete
            else if (notice.Index == link.Index)
                Update(link, notice.HasCarrier, notice.Mac);
        }

        vipLinks.OnLinkNotice(notice);
    }

    /// <summary>Handles a port that stopped unexpectedly. A link that cannot receive adverts must not hold addresses.</summary>
    public void OnCaptureStopped(EngineLink link)
    {
        if (link.IsCaptureStopped)
            return;
        ApplyLinkChange(link, () => link.IsCaptureStopped = true);
        background.ReopenPort(link);
    }

    /// <summary>
    /// Installs a reopened port. Checks the carrier again, because it may have been lost after the port was opened, and the notification of
    /// that loss may already have been consumed.
    /// </summary>
    /// <param name="info">The interface at the time the port was opened.</param>
    public void Restore(EngineLink link, InterfaceInfo info, ILinkPort port)
    {
        link.Port = port;
        link.UpdateInterface(info);
        foreach (var machine in vips.All)
        {
            if (machine.Link == link || machine.OtherLinks.Contains(link))
                machine.UpdateFromInterface();
        }

        (link.IsCaptureStopped, link.HasCarrier) = (false, false);
        QueryWithRetry(() => Refresh(link));
    }

    /// <summary>The link has IPv4 addresses of its own again. The previous source address is preferred.</summary>
    public void OnV4Restored(EngineLink link, InterfaceInfo info) =>
        OnV4Available(link, info.OwnV4.Contains(link.LostV4) ? link.LostV4 : info.OwnV4[0]);

    /// <summary>The node's own address was removed and added again, so a VIP has become the interface's first address.</summary>
    public void OnV4Replaced(EngineLink link) => renewal.MoveToEnd(link);

    /// <summary>The link has a source address for IPv4 adverts.</summary>
    public void OnV4Available(EngineLink link, WireAddress source)
    {
        link.SetSource(source);
        ResumeVips(link, isV6: false);
    }

    /// <summary>
    /// The link has lost the node's last IPv4 address, and with it the route for responses to clients. Other nodes must hold the VIPs until
    /// <see cref="OnV4Restored"/>.
    /// </summary>
    public void OnV4Lost(EngineLink link)
    {
        link.LostV4 = link.SelectSource(v6: false);
        foreach (var machine in vips.All)
        {
            if (machine.Link == link && !machine.Vip.IsV6)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.LinkDown));
        }

        link.SetSource(default);
        foreach (var machine in vips.All)
        {
            if (machine.Link == link)
                machine.UpdateFromInterface();
        }
    }

    /// <inheritdoc cref="EngineLink.HasLostV6"/>
    public void SetV6Lost(EngineLink link, bool isLost)
    {
        link.HasLostV6 = isLost;
        if (!isLost)
        {
            ResumeVips(link, isV6: true);
            return;
        }

        foreach (var machine in vips.All.Where(machine => machine.Link == link && machine is { Vip.IsV6: true, LacksV6Route: true }))
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.LinkDown));
    }

    /// <summary>The link has source addresses for IPv6 adverts.</summary>
    public void OnV6Available(EngineLink link, InterfaceInfo info)
    {
        link.UpdateAddresses(info);
        ResumeVips(link, isV6: true);
    }

    /// <summary>
    /// Handles a removed address: one of the node's own, one held for a VIP, or one that the engine has just removed itself.
    /// </summary>
    private void OnAddressRemoved(in LinkNotice notice)
    {
        foreach (var link in vips.Links)
        {
            if (notice.Index == link.Index && link.IsOwnAddress(notice.Removed))
                background.CheckV4(link);
        }

        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Master, HasAddresses: true } machine
                || !HasRemovedAddress(machine, notice))
            {
                continue;
            }

            machine.HasLostAddress = true;
            // Leave restoring the address to the next renewal. Restoring it immediately would make "ip addr flush" fail after ten attempts.
            if (!machine.RelabelledAddresses.Remove(notice.Removed) && renewal.IsWithinLifetime)
                background.ReportAddressRemoved(machine, notice.Removed);
        }
    }

    private static bool HasRemovedAddress(VipMachine machine, in LinkNotice notice)
    {
        foreach (var address in machine.Floating)
        {
            if (address.InterfaceIndex == notice.Index && address.Address == notice.Removed)
                return true;
        }

        return false;
    }

    private void ResumeVips(EngineLink link, bool isV6)
    {
        foreach (var machine in vips.All)
        {
            if (machine.Link != link || machine.Vip.IsV6 != isV6)
                continue;
            machine.UpdateFromInterface();
            if (machine.CanRun)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.LinkUp));
        }
    }

    /// <summary>Runs an interface query and retries until it succeeds.</summary>
    private void QueryWithRetry(Action query)
    {
        try
        {
            query();
        }
        catch (LinuxException)
        {
            schedule(RetryDelay, () => QueryWithRetry(query));
        }
    }

    private void RefreshAll()
    {
        foreach (var link in vips.Links)
            Refresh(link);
        vipLinks.OnLinkNotice(default);
    }

    private void Refresh(EngineLink link)
    {
        if (find(link.Name) is { } info && info.Index == link.Index)
            Update(link, info.HasCarrier, info.Mac);
        else
            OnCaptureStopped(link);
    }

    /// <param name="mac">Default if the notification has no MAC address.</param>
    private void Update(EngineLink link, bool carrier, MacAddress mac)
    {
        var hasMacChanged = mac != default && mac != link.Mac;
        if (hasMacChanged)
            link.SetMac(mac);
        if (link.HasCarrier != carrier)
            SetCarrier(link, carrier);
        else if (hasMacChanged)
            AnnounceMac(link);
    }

    private void AnnounceMac(EngineLink link)
    {
        foreach (var machine in MachinesOn(link))
        {
            if (machine is not null)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.MacChanged));
        }
    }

    private VipMachine?[] MachinesOn(EngineLink link) =>
        link.IsPassive ? [.. vips.All.Where(machine => machine.OtherLinks.Contains(link))] : link.ByVrid;

    private void SetCarrier(EngineLink link, bool carrier) => ApplyLinkChange(link, () => link.HasCarrier = carrier);

    private void ApplyLinkChange(EngineLink link, Action change)
    {
        var before = link.IsUp;
        change();
        if (link.IsUp == before)
            return;
        if (link.IsUp)
        {
            link.UpAt = vips.Now;
            background.ResetFailedNeighbours(link);
        }

        if (link.IsUp && vips.All.Any(machine => machine.Link == link && machine.Vip.IsV6))
            background.FindLinkLocal(link);
        foreach (var machine in MachinesOn(link))
        {
            if (machine is { CanRun: true } || (machine is not null && !link.IsUp))
                stepper.Step(machine, RedundancyEvent.From(link.IsUp ? RedundancyEventKind.LinkUp : RedundancyEventKind.LinkDown));
        }
    }
}
