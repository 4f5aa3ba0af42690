using HaActors.Lab.Explore.Faults;

namespace HaActors.Lab.Explore;

/// <summary>The faults and operator actions that the explorer applies to one cluster during that cluster's lifetime.</summary>
/// <param name="Name">The options of <c>./ha lab explore</c> that select it, such as <c>--seed 7</c>.</param>
internal sealed record Schedule(string Name, int Nodes, IReadOnlyList<Round> Rounds)
{
    /// <summary>Whether the nodes accept <c>config apply</c>.</summary>
    public bool UsesApply { get; init; }

    /// <summary>True if clients reach the VIPs through a hosting provider's routes instead of through ARP.</summary>
    public bool HasProvider { get; init; }

    /// <summary>True if all nodes serve the first VIP. Only the simulator supports it.</summary>
    public bool HasSpread { get; init; }

    /// <summary>Null for the site of <see cref="SiteLayout"/>.</summary>
    public SingleVipSite? SingleVip { get; init; }

    /// <summary>Selects the delays and lost frames in the simulator. The explorer has no control over them.</summary>
    public int TimingSeed { get; init; }

    public override string ToString() =>
        $"{Name}: {Nodes} nodes{string.Concat(Rounds.Select((round, index) => $"\nround {index + 1}{round}"))}";
}

/// <summary>
/// A set of steps (faults), which may overlap in time. After the last fault is removed, the explorer waits for the cluster to recover and
/// checks the invariants.
/// </summary>
internal sealed record Round(params IReadOnlyList<Step> Steps)
{
    public override string ToString() => string.Concat(Steps.Select(step => $"\n  {step}"));
}

/// <summary>A fault and its time within a round.</summary>
/// <param name="Start">Seconds from the start of the round.</param>
/// <param name="Duration">Seconds from the injection to the healing; 0 for an action that needs no healing.</param>
internal sealed record Step(Fault Fault, double Start, double Duration = 0)
{
    public bool IsActiveAt(double time) => Start <= time && time <= Start + Duration;

    public override string ToString() => $"at {Start,4:0.0##} s {Fault.Description}{(Duration > 0 ? $" for {Duration:0.0##} s" : "")}";
}
