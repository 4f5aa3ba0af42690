using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Observes where the gateway sends each owned VIP, and announces the VIP until that is an owner. Two owners that cannot hear each other
/// reply to each other's probes, so neither draws the other's clients away. Redundancy thread only.
/// </summary>
/// <remarks>
/// An owner announces again only if the gateway sends the VIP to no owner. Periodic announcements would move a split pair's clients back
/// and forth.
/// </remarks>
internal sealed class GatewayObserver(VipTable vips, Announcer announcer, IBackgroundWork background)
{
    private const int MaxProbesPerPoll = 32;

    // With many VIPs the intervals grow, so that the rate of probes stays the same.
    private const int VipsPerInterval = 50;

    private static readonly long QuietInterval = 5 * Ticks.PerSecond;
    private static readonly long AlertInterval = Ticks.PerSecond * 2 / 5;

    // A lookup reads all routes, so it becomes rarer while it does not help.
    private static readonly long MinLookupInterval = 2 * Ticks.PerSecond;
    private static readonly long MaxLookupInterval = 300 * Ticks.PerSecond;

    private readonly byte[] _frame = new byte[GatewayProbe.MaxFrameSize];

    /// <summary>True if a peer is not heard, and the gateway has just failed to return a probe of this owner.</summary>
    public static bool MaySendToPeer(VipMachine machine) =>
        machine is { State.State: VipState.Master, Vip.ProbesGateway: true, Gateway.IsRetrying: true }
        && machine.Gateway.Since == machine.Since && !AreAllPeersHeard(machine.Link);

    public void Poll(long now)
    {
        var budget = MaxProbesPerPoll;
        var scale = 1 + (vips.Count / VipsPerInterval);
        for (var slot = 0; slot < vips.BySlot.Count && budget > 0; slot++)
        {
            if (vips.BySlot[slot] is not { State: { State: VipState.Master, Leaving: false }, Vip.ProbesGateway: true } machine)
                continue;
            if (machine.Gateway.Since != machine.Since)
            {
                machine.Gateway = new GatewayPath(machine.Since);
                machine.Link.GatewayLookupInterval = 0;
            }

            if (!machine.Gateway.IsDue(now, AlertInterval))
                continue;
            var isQuiet = now - machine.Since > QuietInterval && !machine.Gateway.EndsAtRival && AreAllPeersHeard(machine.Link);
            if (machine.Gateway.IsDue(now, scale * (isQuiet ? QuietInterval : AlertInterval)) && TryProbe(machine, now))
                budget--;
        }
    }

    /// <param name="ethernet">The header of the probe's frame. A switch may flood one that is meant for another node.</param>
    public void OnProbe(EngineLink link, in GatewayProbe probe, in EthernetHeader ethernet)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { State.State: VipState.Master } machine || machine.Link != link || !machine.HasAddress(probe.Vip)
                || (ethernet.Destination != machine.Mac && ethernet.Destination != link.Mac))
            {
                continue;
            }

            if (probe.Kind != GatewayProbeKind.Echo && !link.IsOwnAddress(probe.Origin) && !IsGateway(link, probe.Origin))
                machine.RivalSuspectedAt = vips.Now;

            if (probe.Kind == GatewayProbeKind.Echo && link.IsOwnAddress(probe.Origin))
                machine.Gateway.OnEcho();
            else if (probe.Kind == GatewayProbeKind.Reply || link.IsOwnAddress(probe.Origin))
                machine.Gateway.OnAnswer(isRival: probe.Kind == GatewayProbeKind.Reply);
            else if (probe.Kind == GatewayProbeKind.Request && FindSource(link, probe.Vip) is { IsNone: false } source)
                Send(link, ethernet.Source, new GatewayProbe(GatewayProbeKind.Reply, probe.Vip, source, probe.Origin));
        }
    }

    private static bool IsGateway(EngineLink link, WireAddress address)
    {
        foreach (var gateway in link.Gateways)
        {
            if (gateway.Address == address)
                return true;
        }

        return false;
    }

    private static bool AreAllPeersHeard(EngineLink link)
    {
        foreach (var peer in link.Peers)
        {
            if (peer.State.Phase is PeerPhase.Dead or PeerPhase.Stalled || peer.MissesThisNode)
                return false;
        }

        return link.FormerPeers.Count == 0;
    }

    private static WireAddress FindSource(EngineLink link, WireAddress vip)
    {
        foreach (var address in link.OwnAddresses)
        {
            if (address is { IsNone: false, IsLinkLocal: false } && address.IsV4 == vip.IsV4)
                return address;
        }

        return default;
    }

    /// <summary>Finds a gateway that has the address on its own network. An IPv6 gateway is known only by its link-local address.</summary>
    private static NeighbourEntry FindGateway(EngineLink link, in InterfaceAddress vip, WireAddress source)
    {
        foreach (var gateway in link.Gateways)
        {
            if (gateway.Address.IsV4 == vip.Address.IsV4 && !link.IsPeer(gateway.Address)
                && vip.Address.SharesPrefix(vip.Address.IsV4 ? gateway.Address : source, vip.PrefixLength))
            {
                return gateway;
            }
        }

        return default;
    }

    private bool TryProbe(VipMachine machine, long now)
    {
        var link = machine.Link;
        foreach (var vip in machine.Addresses)
        {
            var source = FindSource(link, vip.Address);
            if (source.IsNone || FindGateway(link, vip, source) is not { IsGateway: true } gateway)
                continue;

            if (machine.Gateway.BeginRound(now, mayHaveRival: !AreAllPeersHeard(link)))
                announcer.Announce(machine);
            Send(link, gateway.Mac, new GatewayProbe(GatewayProbeKind.Request, vip.Address, source, vip.Address));
            if (machine.Gateway.NeedsEcho)
                Send(link, gateway.Mac, new GatewayProbe(GatewayProbeKind.Echo, vip.Address, vip.Address, source) { Origin = source });
            if (machine.Gateway.IsUnobserved)
                LookUpGateways(link, now);
            return true;
        }

        LookUpGateways(link, now);
        return false;
    }

    private void LookUpGateways(EngineLink link, long now)
    {
        if (now - link.GatewaysLookedUpAt < link.GatewayLookupInterval)
            return;
        link.GatewaysLookedUpAt = now;
        link.GatewayLookupInterval = Math.Clamp(2 * link.GatewayLookupInterval, MinLookupInterval, MaxLookupInterval);
        background.FindGateways(link);
    }

    private void Send(EngineLink link, MacAddress gateway, in GatewayProbe probe) =>
        link.Port.Send(_frame.AsSpan(0, probe.Write(_frame, link.Mac, gateway)));
}
