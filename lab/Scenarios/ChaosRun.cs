using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Network.Rough;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>Injects network faults between running nodes and records every period in which two of them replied for one address.</summary>
/// <param name="interval">Returns the advert interval of an address.</param>
/// <param name="stalls">
/// Queried at the start of each step and when a conflict appears to have lasted too long; null if nodes cannot stall.
/// </param>
public sealed class ChaosRun(FaultInjectingSwitch network, Func<string, TimeSpan> interval, NodeStallMonitor? stalls = null)
{
    private readonly List<(string Step, ArpConflict Seen)> _conflicts = [];

    /// <summary>
    /// One message for each ARP conflict that lasted longer than the protocol allows. The message includes the allowed duration.
    /// </summary>
    public IReadOnlyList<string> Violations =>
    [
        .. _conflicts.Where(one => one.Seen.Duration > MaxAllowedDuration(one.Seen))
            .Select(one => $"{one.Step}: {one.Seen}; the bound is {MaxAllowedDuration(one.Seen).TotalMilliseconds:0} ms"),
    ];

    /// <summary>The longest node stall by which the allowed duration of a conflict was extended; zero if there was none.</summary>
    public TimeSpan LongestStall { get; private set; }

    /// <summary>Describes the number of conflicts, the longest one, and the one closest to its allowed duration.</summary>
    /// <param name="step">Filters by step.</param>
    /// <param name="address">Filters by address.</param>
    public string Summarize(string? step = null, string? address = null)
    {
        var seen = _conflicts.Where(one => step is null || one.Step == step)
            .Select(one => one.Seen)
            .Where(one => address is null || one.Address == address)
            .ToList();
        if (seen.Count == 0)
            return "no dual ownership";

        var longest = seen.MaxBy(one => one.Duration)!;
        var nearest = seen.MaxBy(one => one.Duration / MaxAllowedDuration(one))!;
        return $"{seen.Count} periods of dual ownership, the longest {longest.Duration.TotalMilliseconds:0} of "
            + $"{MaxAllowedDuration(longest).TotalMilliseconds:0} ms ({longest.LostAdverts} adverts lost), the nearest to its bound "
            + $"{nearest.Duration.TotalMilliseconds:0} of {MaxAllowedDuration(nearest).TotalMilliseconds:0} ms";
    }

    /// <summary>Applies the faults of a step for the given time.</summary>
    public void Inject(ChaosStep step, TimeSpan length)
    {
        _ = stalls?.PollWorstStall();
        network.SetFaults(step.Fault);
        Thread.Sleep(length);
        CollectConflicts(step.Name);
    }

    /// <summary>Removes the faults and waits until exactly one host has replied for each address for a second.</summary>
    /// <returns>False on timeout.</returns>
    public bool Heal(ChaosStep after, TimeSpan timeout)
    {
        network.SetFaults(ChaosStep.NoFaults.Fault);
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < timeout)
        {
            Thread.Sleep(TimeSpan.FromSeconds(1));
            var (none, one, more) = CollectConflicts($"after {after.Name}");
            if (none == 0 && more == 0 && one > 0)
                return true;
        }

        return false;
    }

    private (long None, long One, long More) CollectConflicts(string step)
    {
        var (conflicts, rounds) = network.TakeConflicts();
        if (stalls is not null && conflicts.Any(seen => seen.Duration > MaxAllowedDuration(seen)))
        {
            var late = stalls.PollWorstStall();
            LongestStall = late > LongestStall ? late : LongestStall;
            conflicts =
            [
                .. conflicts.Select(seen =>
                    seen.Duration > MaxAllowedDuration(seen) ? seen with { ExtraDelay = seen.ExtraDelay + late } : seen),
            ];
        }

        _conflicts.AddRange(conflicts.Select(seen => (step, seen)));
        return rounds;
    }

    // Returns the allowed duration of a conflict. It always includes the jitter, because a frame that was delayed in an earlier step may
    // still be in flight.
    private TimeSpan MaxAllowedDuration(ArpConflict seen) => seen.MaxAllowedDuration(interval(seen.Address), ChaosStep.Jitter);
}
