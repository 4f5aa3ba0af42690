using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Blocking work that the redundancy thread delegates. Each call returns immediately, and the result is posted back to the loop.
/// </summary>
internal interface IBackgroundWork
{
    /// <summary>Reopens a link whose capture has stopped. Completes with <see cref="LinkStateHandler.Restore"/>.</summary>
    void ReopenPort(EngineLink link);

    /// <summary>Looks up the addresses of an IPv6 link that came up. Completes with <see cref="LinkStateHandler.OnV6Available"/>.</summary>
    void FindLinkLocal(EngineLink link);

    /// <summary>
    /// After a link comes up, makes the kernel immediately retry address resolution for neighbours, such as servers, that it could not
    /// resolve while the link was down.
    /// </summary>
    void ResetFailedNeighbours(EngineLink link);

    /// <summary>
    /// Checks an interface that lost one of the node's own IPv4 addresses. Completes with <see cref="LinkStateHandler.OnV4Lost"/> if that
    /// was the last one.
    /// </summary>
    void CheckV4(EngineLink link);

    /// <summary>Reports that another program removed an address of a VIP that this node owns. The next renewal restores it.</summary>
    void ReportAddressRemoved(VipMachine machine, WireAddress address);

    /// <summary>
    /// Looks up the neighbours that a new Master should probe. Completes with <see cref="Announcer.StartProbes"/>. Called on the notifier
    /// thread.
    /// </summary>
    void FindNeighbours(VipMachine machine);

    /// <summary>Looks up the hosts that show whether this node is isolated. Sets <see cref="LinkIsolation.Neighbours"/>.</summary>
    void FindProbeTargets(EngineLink link);

    /// <summary>Looks up the routers. Sets <see cref="EngineLink.Gateways"/>.</summary>
    void FindGateways(EngineLink link);

    /// <summary>Creates the link of a VIP with a virtual MAC. Completes with <see cref="VipLinks.OnLinkCreated"/>.</summary>
    void CreateLink(VipMachine machine);

    /// <summary>Deletes the virtual MAC link of a closed VIP.</summary>
    void DeleteLink(VipMachine machine);

    /// <summary>
    /// Sets a virtual MAC link down after its addresses were removed. Completes with <see cref="VipLinks.RestoreLink"/> if the link is
    /// needed again by then.
    /// </summary>
    void SetLinkDown(VipMachine machine);
}
