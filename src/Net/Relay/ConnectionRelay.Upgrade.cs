using System.Collections.Immutable;
using HaActors.Net.Steering;

namespace HaActors.Net.Relay;

/// <summary>The relay during an upgrade of this node or of a peer.</summary>
public sealed partial class ConnectionRelay
{
    private readonly AnnouncedPauses _pauses = new(problems);
    private bool _isSuspended;

    /// <inheritdoc cref="AnnouncedPauses.Nodes"/>
    public ImmutableArray<string> PausedPeers => _pauses.Nodes;

    /// <summary>Whether the rules are in place, and every member relays and returns segments.</summary>
    public bool KeepsConnections
    {
        get
        {
            lock (_gate)
                return _result is { IsSupported: true, Error: null } && _peers.DoAllMembersRelay && _blockedInterfaces.Count == 0;
        }
    }

    /// <summary>Leaves the kernel's state as it is, while one program passes it to the next.</summary>
    public void Suspend()
    {
        lock (_gate)
            _isSuspended = true;
    }

    /// <summary>Reverts <see cref="Suspend"/>.</summary>
    /// <param name="draining">The VIPs that the previous program drained.</param>
    public void Resume(IReadOnlyCollection<string> draining) => Update(() =>
    {
        _isSuspended = false;
        _drains.SetCluster(_cluster with { DrainLimit = DrainLimit.None }, _owned, Now);
        foreach (var vip in _vips.Where(vip => draining.Contains(vip.Name) && !Serves(vip.Name)))
            _drains.Begin(vip, Now);
    });

    /// <summary>The rules of a paused peer return the probes, so lost probes show that its process or host has ended.</summary>
    private void AbandonLostPauses()
    {
        if (_pauses.Nodes.IsEmpty)
            return;

        var lost = (from link in _links
                    from each in Observe(link)
                    where _pauses.Nodes.Contains(each.Name)
                    where IsBlocked(link, each.Peer) || link.Nodes.Peers.Contains(each.Peer with { State = RelayPeerState.Left })
                    select (each.Name, Path: new RelayPath(link.Interface, each.Peer.Mac))).ToList();
        foreach (var (name, path) in lost)
        {
            _pauses.Abandon(name);
            _paths.Forget(path);
            _peers.Update(_pauses.Extend(_cluster.Members, Now));
            _progress = Progress.Outdated;
        }
    }
}
