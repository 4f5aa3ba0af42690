using HaActors.Lab.Explore.Commands;
using HaActors.Lab.Explore.Faults;
using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore;

/// <summary>Everything that was done and observed in one round. Each invariant is checked against this record alone.</summary>
/// <param name="Healed">When the last step had ended.</param>
/// <param name="End">When the cluster had recovered, or the explorer stopped waiting for that.</param>
internal sealed record RoundRecord(IReadOnlyList<string> Nodes, int Steps, DateTime Healed, DateTime End)
{
    public IReadOnlyList<Disturbance> Disturbances { get; init; } = [];

    public IReadOnlyList<OwnerSample> Owners { get; init; } = [];

    public IReadOnlyList<RequestSample> Requests { get; init; } = [];

    public IReadOnlyList<LostConnection> Losses { get; init; } = [];

    public IReadOnlyList<StatusSample> Status { get; init; } = [];

    /// <summary>Read at the end of the round.</summary>
    public IReadOnlyList<SettingReading> Settings { get; init; } = [];

    public IReadOnlyList<MachineStall> Stalls { get; init; } = [];

    public IReadOnlyList<TimelineEntry> Actions { get; init; } = [];

    public bool IsDisturbed(string node, DateTime from, DateTime to) =>
        Disturbances.Any(each => each.Node == node && each.Overlaps(from, to));

    /// <summary>True if no fault impairs any node at any time in the interval.</summary>
    public bool IsQuiet(DateTime from, DateTime to) => !Disturbances.Any(each => each.Overlaps(from, to));

    /// <summary>How much of the interval was covered by stalls. Overlapping stalls count once.</summary>
    public TimeSpan StallTimeBetween(DateTime from, DateTime to)
    {
        var total = TimeSpan.Zero;
        foreach (var stall in Stalls.OrderBy(stall => stall.From))
        {
            var (start, end) = (stall.From > from ? stall.From : from, stall.To < to ? stall.To : to);
            if (end > start)
                (total, from) = (total + (end - start), end);
        }

        return total;
    }
}

/// <summary>The period in which a fault impaired a node. It lasts from the fault's injection until one second after its removal.</summary>
internal sealed record Disturbance(string Node, DateTime Injected, DateTime Healed, Impact Impact = Impact.Unreachable)
{
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public bool Overlaps(DateTime from, DateTime to) => Injected <= to && from <= Healed + Grace;
}
