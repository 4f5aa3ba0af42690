using System.Collections.Immutable;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Relay;

/// <summary>Derives the <see cref="RelayPlan"/> from the observed peers of each link.</summary>
public sealed partial class ConnectionRelay
{
    private RelayPlan BuildPlan(ImmutableArray<RelayLink> links)
    {
        var draining = _drains.Vips;
        var reachable = links.Where(link => _peers.DoAllMembersRelay && link.Peers.Any(peer => peer.State == RelayPeerState.Present));
        var moved = reachable.SelectMany(link => link.Vips).Select(vip => vip.Name).Intersect(draining.Select(vip => vip.Name));
        return new RelayPlan(links, [.. HeldVips], [.. moved])
        {
            DatabasePorts = Databases.Ports,
            LastResorts = _lastResorts,
            Sole = _soleVips,
            HttpBinds = _http.Binds,
            Quic = _quic.GetRouting(Now) is { } quic ? quic with { Peers = NamePeers() } : null,
        };
    }

    private ImmutableDictionary<MacAddress, string> NamePeers() => _links.SelectMany(Observe).Where(each => each.Report is not null)
        .DistinctBy(each => each.Peer.Mac).ToImmutableDictionary(each => each.Peer.Mac, each => each.Name);

    private IEnumerable<string> FindSoleVips() => _links.SelectMany(link => _sole.Select(
        link.Vips.Where(vip => vip.Spread == VipSpread.None && _owned.Contains(vip.Name) && !_lastResorts.ContainsKey(vip.Name))
            .Select(vip => vip.Name),
        Observe(link).Where(each => !IsBlocked(link, each.Peer))));

    private bool IsBlocked(Link link, RelayPeer peer) => _paths.IsBlocked(new RelayPath(link.Interface, peer.Mac));

    private RelayLink AddProbes(RelayLink planned, Link link)
    {
        var due = Observe(link).Where(each => _paths.TryBeginProbe(new RelayPath(link.Interface, each.Peer.Mac), each, Now))
            .Select(each => each.Peer.Mac).ToHashSet();
        return planned with { Peers = [.. planned.Peers.Select(peer => peer with { IsProbed = due.Contains(peer.Mac) })] };
    }

    /// <summary>
    /// Resets the connections to a VIP that another node has taken, if this node is unfit to serve them or cannot get their segments.
    /// </summary>
    /// <returns>True if a drain has ended.</returns>
    private bool AbortUselessDrains(Link link, List<ObservedPeer> observed)
    {
        var count = _drains.Vips.Length;
        if (count == 0)
            return false;

        // Without a current report, any present peer may be the owner.
        var present = observed.FindAll(each => each.Peer.State == RelayPeerState.Present);
        var taken = link.Vips.Select(vip => vip.Name).Where(vip => present.Exists(each => MayOwn(each, vip))).ToHashSet();
        _drains.Abort(vip => taken.Contains(vip.Name) && _unfit.Contains(vip.Name), "a track has failed");
        _drains.Abort(
            vip => taken.Contains(vip.Name) && present.TrueForAll(each => !MayOwn(each, vip.Name) || IsBlocked(link, each.Peer)),
            "the owner cannot pass segments to this node");
        return _drains.Vips.Length < count;

        static bool MayOwn(ObservedPeer peer, string vip) => peer.Report is not { IsReachable: true, Vips: { } vips } || vips.Contains(vip);
    }

    private List<ObservedPeer> Observe(Link link) =>
        _peers.Observe(link.Vips, includesUnnamed: _peers.DoAllMembersRelay && _lastResorts.IsEmpty);

    private RelayLink UpdateNodeList(Link link)
    {
        var observed = Observe(link);
        observed.ForEach(each => _paths.Update(new RelayPath(link.Interface, each.Peer.Mac), each));
        var known = link.Nodes.Peers;
        if (observed.Exists(each => each.Peer.State == RelayPeerState.Present && !known.Contains(each.Peer)))
            _sole.Doubt(Now);
        AbortUselessDrains(link, observed);

        var isIsolated = _peers.IsIsolated(link.Vips[0].Interface);
        var left = link.Nodes.Update(observed.Select(each => each.Peer), isIsolated, Now, _grace, _http.Time);
        foreach (var node in observed.Where(each => left.Contains(each.Peer.Mac)))
        {
            LogNodeLeft(logger, node.Name, link.Interface, node.Peer.State == RelayPeerState.Left ? "ended" : "stayed silent");
            link.Departures.Add(node.Peer.Mac, Now + IdleGrace - _grace);
        }

        foreach (var node in link.Departures.TakeDue(observed, link.Nodes.Peers, Now))
            _afterNextPlan.Add(() => NodeLeft?.Invoke(node.Identity));

        var awaitsUnheard = IsAwaitingUnheard && observed.Count < _expectedPeers && _peers.DoAllMembersRelay && _lastResorts.IsEmpty;
        var peers = link.Nodes.PeersToAsk.Select(peer => IsBlocked(link, peer) ? peer with { State = RelayPeerState.Left } : peer)
            .ToImmutableArray();
        return new RelayLink(link.Interface, link.Vips, awaitsUnheard ? peers.Add(RelayPeer.Unheard) : peers)
        {
            IsHttpGraceOver = link.Nodes.IsHttpGraceOver && !awaitsUnheard,
        };
    }

    [LoggerMessage(LogLevel.Information, "{Node} on {Interface} has {Cause}; its connections are reset when they are used")]
    private static partial void LogNodeLeft(ILogger logger, string node, string @interface, string cause);
}
