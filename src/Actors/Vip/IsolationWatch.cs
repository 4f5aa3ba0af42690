using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Network;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>
/// Times how long this node has been cut off or deaf, and adjusts an owner's assignment to that. Owned by the
/// <see cref="VipSupervisor"/>, which receives the messages of its timers.
/// </summary>
internal sealed class IsolationWatch(ITimerScheduler timers, TimeProvider time, NodeTimings timings)
{
    private long? _deafSince;       // since when this node has received nothing
    private bool _isIsolated;

    /// <summary>Starts or cancels the timers that confirm the beginning and the end of a cut-off.</summary>
    /// <param name="isCutOff">The confirmed state.</param>
    public void Observe(bool isMajoritySilent, bool isCutOff)
    {
        // The end is delayed too, so that this node first learns which nodes took over its VIPs and does not preempt them.
        var change = new CutOffChanged(isMajoritySilent);
        if (isCutOff != isMajoritySilent && !timers.IsTimerActive(change))
            timers.StartSingleTimer(change, change, timings.CutOffAfter);
        timers.Cancel(new CutOffChanged(!isMajoritySilent));
    }

    /// <returns>True if the node has become isolated, or is no longer.</returns>
    public bool Update(Connectivity connectivity)
    {
        _deafSince = connectivity >= Connectivity.Unconfirmed ? _deafSince ?? time.GetTimestamp() : null;
        var wasIsolated = _isIsolated;
        _isIsolated = connectivity == Connectivity.Isolated;
        return _isIsolated != wasIsolated;
    }

    /// <summary>Returns the assignment for a VIP that this node owns.</summary>
    public Assignment ForOwner(Assignment assignment, VipSettings vip, NodeConfiguration settings, NetworkView view, bool isCutOff)
    {
        if (MustOutlastDeafness(vip, settings, view))
            return assignment with { Connectivity = Connectivity.IdleMinority };
        return assignment.Connectivity == Connectivity.Uncertain && !isCutOff
            ? assignment with { IsIncumbent = HasOwnedBeforeSilence(vip.Name, view) }
            : assignment;
    }

    /// <summary>
    /// An owner that receives nothing offers its VIP to the backups. Where a needless move does harm, it first waits as long as they would.
    /// </summary>
    private bool MustOutlastDeafness(VipSettings vip, NodeConfiguration settings, NetworkView view)
    {
        if (_deafSince is not { } since || view.Vips.GetValueOrDefault(vip.Name)?.Timestamp > since)
            return false;

        var left = TakeoverPolicy.MinTimeout(vip) - time.GetElapsedTime(since);
        var reason = TakeoverPolicy.Decide(vip, settings.Vips, each => new(view.RelayOf(each.Name).EvidenceFor(owner: default)));
        if (left <= TimeSpan.Zero || !reason.IsHarmful())
            return false;

        timers.StartSingleTimer(vip.AdvertInterval, new DeafnessConfirmed(), left);
        return true;
    }

    // The news of a lost peer can arrive after the takeover that it has caused, hence the margin.
    private bool HasOwnedBeforeSilence(string vip, NetworkView view) => view.Peers.IsSilent && view.Vips.TryGetValue(vip, out var last)
        && time.GetElapsedTime(0, last.Timestamp) + timings.CutOffAfter < view.Peers.All.Max(peer => peer.Since);

    /// <summary>Most members have been silent, or heard again, for <see cref="NodeTimings.CutOffAfter"/>.</summary>
    public sealed record CutOffChanged(bool IsCutOff) : INodeMessage;

    /// <summary>An owner has waited long enough for frames, so the assignments are due again.</summary>
    public sealed record DeafnessConfirmed : INodeMessage;
}
