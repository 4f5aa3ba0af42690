using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>
/// Invariant: a connection may be lost in only two cases. A fault hit the node that serves it, or the address's owner, which forwards its
/// packets. Or the connection was opened on a successor while the owner was briefly absent.
/// </summary>
internal sealed class ConnectionsSurvive() : Invariant("connections on undisturbed nodes survive")
{
    /// <summary>Owners are only sampled, so a node counts as the owner if a sample within this time of the fault shows it.</summary>
    private static readonly TimeSpan SamplingError = OwnerProbe.Interval * 2;

    /// <summary>The client notices a reset with its next request.</summary>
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
