using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore.Invariants;

/// <summary>Invariant: a connection is lost only if its own node ended, or was unreachable beyond the grace time.</summary>
internal sealed class ConnectionsSurvive() : Invariant("a connection is lost only with its node")
{
    /// <summary>The default of <c>ha.node.silence-grace</c>.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    public override IEnumerable<Violation> Check(RoundRecord round) =>
        from loss in round.Losses
        let faults = round.Disturbances.Where(fault => fault.Node == loss.Node).ToList()
        where !faults.Any(fault => fault.Impact == Impact.Ended && fault.Overlaps(loss.Opened, loss.Lost))
        let silence = LongestSilence(faults, loss)
        where silence < Grace
        select CreateViolation(
            loss.Lost - Grace, loss.Lost, Grace - silence,
            $"a connection to {loss.Address} through {loss.Node}, opened at {Clock.Format(loss.Opened)}, "
            + $"failed at {Clock.Format(loss.Lost)}: {loss.Error}");

    /// <summary>The longest time before the loss for which the node was unreachable. Overlapping faults count as one.</summary>
    private static TimeSpan LongestSilence(List<Disturbance> faults, LostConnection loss)
    {
        var longest = TimeSpan.Zero;
        var start = DateTime.MinValue;
        var end = DateTime.MinValue;
        foreach (var fault in faults.Where(fault => fault.Impact == Impact.Unreachable).OrderBy(fault => fault.Injected))
        {
            if (fault.Injected > end)
                start = fault.Injected;
            if (fault.Healed > end)
                end = fault.Healed;
            var length = (end < loss.Lost ? end : loss.Lost) - start;
            if (fault.Overlaps(loss.Opened, loss.Lost) && length > longest)
                longest = length;
        }

        return longest;
    }
}
