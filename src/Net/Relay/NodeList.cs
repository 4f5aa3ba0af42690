using System.Collections.Immutable;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Net.Relay;

/// <summary>
/// The nodes on one link that may have connections. A silent node leaves the list after the grace time, an ended process without it.
/// Has no clock and no I/O.
/// </summary>
public sealed class NodeList
{
    /// <summary>
    /// Added to every wait. The end of a silence takes a moment to notice, and a process seems to have ended if one heartbeat is late just
    /// after a cluster connection has closed.
    /// </summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(250);

    // A node that hears exactly half of the nodes, as in a pair, cannot tell a lost host from a split network.
    private const double HalfFactor = 1.5;

    // A node that hears fewer is probably cut off itself. When it returns, clients may reach it before its peers' heartbeats do.
    internal const double MinorityFactor = 10;

    private Dictionary<MacAddress, TimeSpan> _silentSince = [];
    private Dictionary<MacAddress, TimeSpan> _endedAt = [];
    private double _factor = 1;
    private bool _isRestarted;
    private TimeSpan _healedAt;     // when all nodes will have been heard that may return together with the last one

    public ImmutableArray<RelayPeer> Peers { get; private set; } = [];

    /// <summary>
    /// <see cref="Peers"/> as the rules use them. A node that has left may have returned behind a partition, and have new connections. It
    /// therefore counts as silent while another node is, which delays no reset, and just after that node's return.
    /// </summary>
    public ImmutableArray<RelayPeer> PeersToAsk { get; private set; } = [];

    /// <summary>When the list changes next without new observations; null for never.</summary>
    public TimeSpan? NextDeadline { get; private set; }

    /// <inheritdoc cref="RelayLink.IsHttpGraceOver"/>
    public bool IsHttpGraceOver { get; private set; }

    /// <param name="observed">The peers as they appear now, before the grace time is applied.</param>
    /// <param name="isIsolated">True if no other host on the link replies.</param>
    /// <param name="now">A monotonic time.</param>
    /// <param name="httpGrace">Null if the HTTP frontends have no grace time of their own.</param>
    /// <returns>The nodes that have just left.</returns>
    public ImmutableArray<MacAddress> Update(
        IEnumerable<RelayPeer> observed, bool isIsolated, TimeSpan now, TimeSpan grace, TimeSpan? httpGrace = null)
    {
        var left = Peers.Where(HasLeft).Select(peer => peer.Mac).ToHashSet();
        var silent = Peers.Where(IsSilent).Select(peer => peer.Mac).ToHashSet();
        var peers = observed.Select(peer => IsSilent(peer) && left.Contains(peer.Mac) && !_isRestarted ? Leave(peer) : peer).ToArray();
        _isRestarted = false;

        // After a partition the peers return one by one, and the first must not shorten the wait for the others.
        var factor = FactorFor(peers, isIsolated);
        if (factor < _factor)
            _silentSince.Clear();
        _factor = factor;

        _silentSince = peers.Where(IsSilent).ToDictionary(peer => peer.Mac, peer => _silentSince.GetValueOrDefault(peer.Mac, now));
        _endedAt = peers.Where(HasLeft).ToDictionary(peer => peer.Mac, peer => _endedAt.GetValueOrDefault(peer.Mac, now));
        Peers = [.. peers.Select(peer => IsRunning(peer) || left.Contains(peer.Mac) ? peer : Judge(peer))];
        NextDeadline = Peers.Where(IsSilent).Min(peer => (TimeSpan?)DeadlineOf(peer));
        if (Peers.Any(HasLeft) && Peers.Any(peer => IsRunning(peer) && silent.Contains(peer.Mac)))
            _healedAt = now + Margin;
        SelectPeersToAsk(now);
        ApplyHttpGrace(now, httpGrace);
        return [.. Peers.Where(HasLeft).Select(peer => peer.Mac).Except(left)];

        RelayPeer Judge(RelayPeer peer) =>
            grace == TimeSpan.Zero || now >= DeadlineOf(peer) ? Leave(peer) : peer with { State = RelayPeerState.Silent };

        TimeSpan DeadlineOf(RelayPeer peer) =>
            Margin + (_endedAt.TryGetValue(peer.Mac, out var endedAt) ? endedAt : _silentSince[peer.Mac] + (grace * factor));
    }

    /// <summary>Starts the grace time of every silent node again, even of one that has left, which may have returned unheard.</summary>
    public void RestartGrace()
    {
        _silentSince.Clear();
        _isRestarted = true;
    }

    /// <summary>Starts the current waits again, because a node may have returned and fallen silent while this one was paused.</summary>
    public void RestartAfterPause()
    {
        _silentSince.Clear();
        _endedAt.Clear();
    }

    private void SelectPeersToAsk(TimeSpan now)
    {
        var isHealing = now < _healedAt;
        PeersToAsk = isHealing || Peers.Any(IsSilent)
            ? [.. Peers.Select(peer => HasLeft(peer) ? peer with { State = RelayPeerState.Silent } : peer)]
            : Peers;
        if (isHealing && _healedAt < (NextDeadline ?? TimeSpan.MaxValue))
            NextDeadline = _healedAt;
    }

    // A node that is probably cut off itself, or knows that a peer is running, has no reason to hurry.
    private void ApplyHttpGrace(TimeSpan now, TimeSpan? grace)
    {
        var applies = _factor < MinorityFactor && Peers.All(peer => peer.State != RelayPeerState.Indirect);
        var silentSince = Peers.Where(IsSilent).Max(peer => (TimeSpan?)_silentSince.GetValueOrDefault(peer.Mac, now));
        var due = applies ? silentSince + grace : null;
        IsHttpGraceOver = now >= due;
        if (now < due && due < NextDeadline)
            NextDeadline = due;
    }

    private static double FactorFor(RelayPeer[] peers, bool isIsolated)
    {
        var heard = 1 + peers.Count(IsRunning);
        var silent = peers.Count(IsSilent);
        if (isIsolated || heard < silent)
            return MinorityFactor;
        return heard == silent ? HalfFactor : 1;
    }

    private static bool IsRunning(RelayPeer peer) => peer.State is RelayPeerState.Present or RelayPeerState.Indirect;

    private static bool IsSilent(RelayPeer peer) => peer.State == RelayPeerState.Silent;

    private static bool HasLeft(RelayPeer peer) => peer.State == RelayPeerState.Left;

    private static RelayPeer Leave(RelayPeer peer) => peer with { State = RelayPeerState.Left };
}
