using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: a connection may be lost in only two cases. (1) A fault hit the node that proxies the connection, or the VIP's owner, which
/// forwards its packets. (2) The connection was opened on a node that held the VIP only while the owner was briefly absent.
/// </summary>
internal sealed class ConnectionsSurvive() : Invariant("connections on undisturbed nodes survive")
{
    /// <summary>
    /// VIP ownership is known only from periodic samples, so a node counts as the owner during a fault if a sample within this time of the
    /// fault shows it as the owner.
    /// </summary>
    private static readonly TimeSpan SamplingError = OwnerProbe.Interval * 2;

    /// <summary>The time allowed for the client to notice a connection reset, which it does only when it sends its next request.</summary>
    private static readonly TimeSpan DetectionTime = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// An owner that returns within 3 s gets its address back. The extra second allows for sampling and for noticing the reset.
    /// </summary>
    private static readonly TimeSpan MaxShortAbsence = TimeSpan.FromSeconds(4);

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from loss in round.Losses
        where !round.IsDisturbed(loss.Node, loss.Opened, loss.Lost)
            && !WasOwnerDisturbed(round, loss)
            && !WasOwnerBrieflyAbsent(round, loss)
        select CreateViolation(
            loss.Lost - DetectionTime, loss.Lost, TakeoverTime,
            $"a connection to {loss.Address} through {loss.Node}, opened at {Clock.Format(loss.Opened)}, "
            + $"failed at {Clock.Format(loss.Lost)}: {loss.Error}");

    private static bool WasOwnerBrieflyAbsent(RoundRecord round, LostConnection loss) => round.Disturbances.Any(fault =>
        fault.Overlaps(loss.Opened, loss.Opened)
        && round.Owners.Any(sample => sample.Address == loss.Address && sample.Owners.Contains(fault.Node)
            && loss.Lost - MaxShortAbsence <= sample.Time && sample.Time <= loss.Opened));

    private static bool WasOwnerDisturbed(RoundRecord round, LostConnection loss) => round.Disturbances.Any(fault =>
        loss.Opened <= fault.Injected && fault.Injected <= loss.Lost
        && round.Owners.Any(sample =>
            sample.Address == loss.Address
            && (sample.Time - fault.Injected).Duration() <= SamplingError
            && sample.Owners.Contains(fault.Node)));
}
