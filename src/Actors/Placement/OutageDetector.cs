using Akka.Cluster;
using HaActors.Actors.Cluster;

namespace HaActors.Actors.Placement;

/// <summary>
/// Finds each outage once, and the node that has it. To a node that is cut off or stalled, all others seem to fail, and the cluster gossips
/// that view after its return. Owned by the planner actor.
/// </summary>
internal sealed class OutageDetector(TimeProvider time)
{
    // Reports are made once a second.
    private static readonly TimeSpan MaxReportAge = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan MinStall = TimeSpan.FromSeconds(2);

    // The time that cluster connections and health checks need to recover.
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(5);

    // A switch port may block for a moment after its link has returned. That is still the same outage.
    private static readonly TimeSpan MinTimeBetweenOutages = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _absent = [];
    private readonly HashSet<string> _withoutLink = [];
    private bool _isIsolated;
    private long? _runningAt;
    private long? _cutOffAt;
    private long? _impairedAt;
    private long? _peerAbsentAt;

    /// <summary>True if a failed health check may only be the result of an outage.</summary>
    public bool IsAnyRecent => IsImpaired || IsWithin(_peerAbsentAt, RecoveryTime);

    private bool IsCutOff => _isIsolated || _withoutLink.Count > 0;

    private bool IsImpaired => IsCutOff || IsWithin(_cutOffAt, RecoveryTime) || IsWithin(_impairedAt, RecoveryTime);

    /// <summary>Call it at least once a second. A gap shows a stall of this node.</summary>
    public void OnRunning()
    {
        if (_runningAt is not null && !IsWithin(_runningAt, MinStall))
            _impairedAt = time.GetTimestamp();
        _runningAt = time.GetTimestamp();
    }

    /// <returns>True if an outage of this node has begun.</returns>
    public bool SetLinkDown(string vip, bool isDown)
    {
        var hasBegun = isDown && !IsCutOff;
        if (isDown ? _withoutLink.Add(vip) : _withoutLink.Remove(vip))
            _cutOffAt = time.GetTimestamp();
        return hasBegun;
    }

    /// <inheritdoc cref="SetLinkDown"/>
    public bool SetIsolated(bool isIsolated)
    {
        var hasBegun = isIsolated && !IsCutOff && !IsWithin(_cutOffAt, MinTimeBetweenOutages);
        _isIsolated = isIsolated;
        _cutOffAt = time.GetTimestamp();
        return hasBegun;
    }

    /// <summary>Returns the peers whose outage begins with the later snapshot. A graceful stop or an upgrade is no outage.</summary>
    public List<string> FindFailedPeers(ClusterSnapshot before, ClusterSnapshot after)
    {
        var peers = before.View.Nodes.Values.Where(node => node.IsUp && !node.Address.Equals(before.View.Self)).ToList();
        var missing = peers.Where(node => !before.IsStopping(node.Name) && IsMissing(node, after)).Select(node => node.Name).ToList();
        if (!after.View.SelfIsUp || (peers.Count > 1 && peers.Count(node => IsSilent(node.Name, after)) * 2 > peers.Count))
            _impairedAt = time.GetTimestamp();
        if (missing.Count > 0)
            _peerAbsentAt = time.GetTimestamp();

        var failed = missing.FindAll(_absent.Add);
        _absent.RemoveWhere(name => after.View.Nodes.GetValueOrDefault(name) is not { Reachable: false });
        return IsImpaired ? [] : failed;
    }

    private bool IsMissing(NodeMember node, ClusterSnapshot after) =>
        !after.View.Nodes.TryGetValue(node.Name, out var now)
        || now.Incarnation != node.Incarnation
        || now.Status == MemberStatus.Down
        || (now is { Reachable: false, IsLeaving: false } && IsSilent(node.Name, after));

    private bool IsSilent(string node, ClusterSnapshot snapshot) =>
        !snapshot.ReceivedAt.TryGetValue(node, out var receivedAt) || !IsWithin(receivedAt, MaxReportAge);

    private bool IsWithin(long? since, TimeSpan limit) => since is { } at && time.GetElapsedTime(at) < limit;
}
