namespace HaActors.Actors.Cluster;

/// <summary>
/// Selects the unreachable members that are removed before <c>down-after</c>. That time lets a stall or a port outage pass, but the cluster
/// admits and releases no member meanwhile, and does not replan the VIPs of the missing one. Has no clock and no I/O.
/// </summary>
/// <typeparam name="T">Identifies a member.</typeparam>
internal sealed class EarlyRemoval<T>
    where T : notnull
{
    /// <summary>Long enough for all members to have noticed a partition.</summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    // How long a closed connection or a command waits for the member to become unreachable and for the settle time.
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(10);

    private readonly Dictionary<T, TimeSpan> _closedAt = [];
    private readonly Dictionary<T, TimeSpan> _outvotedSince = [];
    private TimeSpan _awaitedUntil;
    private TimeSpan? _minoritySince;

    /// <summary>Reports that the connection of a member that was reachable has closed abruptly, as when its process ends.</summary>
    public void OnClosed(T member, TimeSpan now) => _closedAt[member] = now;

    /// <summary>Reports that an operator waits for a plan.</summary>
    public void OnPlanAwaited(TimeSpan now) => _awaitedUntil = now + Validity;

    /// <summary>Reports that the command has completed on all members. One that fails afterwards gets the whole time.</summary>
    public void OnPlanArrived() => _awaitedUntil = TimeSpan.Zero;

    /// <summary>True until the closed connections and the commands have expired.</summary>
    public bool HasRecentEvent(TimeSpan now) => _closedAt.Count > 0 || now < _awaitedUntil;

    /// <summary>Call this after each change, and several times a second while a member is unreachable or an event is recent.</summary>
    /// <param name="peers">The other members, without those that are down or have left.</param>
    /// <param name="isMemberWaiting">True if a member is joining or leaving.</param>
    public List<T> Select(IReadOnlyList<Peer> peers, bool isMemberWaiting, TimeSpan now)
    {
        var silent = peers.Where(peer => peer.IsSilent).Select(peer => peer.Id).ToList();
        var hasMajority = IsMajority(peers.Count(peer => peer.IsUnreachable));
        foreach (var (member, since) in _outvotedSince)
        {
            if (!silent.Contains(member) || (!hasMajority && now - since < SettleTime))
                _outvotedSince.Remove(member);
        }

        foreach (var member in silent.Where(_ => hasMajority))
            _outvotedSince.TryAdd(member, now);
        foreach (var member in _closedAt.Keys.Where(member => now - _closedAt[member] > Validity))
            _closedAt.Remove(member);

        // After a further failure, the remaining members are a majority only without the earlier ones.
        _minoritySince = IsMajority(silent.Count) ? null : _minoritySince ?? now;
        var isUrgent = isMemberWaiting || now < _awaitedUntil || now - _minoritySince >= SettleTime;
        var settled = _outvotedSince.Keys.Where(member => now - _outvotedSince[member] >= SettleTime);
        return [.. settled.Where(member => isUrgent || _closedAt.ContainsKey(member))];

        // Each node of a pair continues alone.
        bool IsMajority(int missing) => peers.Count == 1 || missing * 2 <= peers.Count;
    }

    /// <summary>Another member.</summary>
    /// <param name="IsUnreachable">True if any member misses its heartbeats. After an outage, that includes healthy members.</param>
    /// <param name="IsSilent">True if this node misses them.</param>
    public readonly record struct Peer(T Id, bool IsUnreachable, bool IsSilent);
}
