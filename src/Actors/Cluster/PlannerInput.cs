using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>All that a plan depends on.</summary>
/// <param name="Nodes">The nodes that may be ranked, in any order.</param>
/// <param name="Vips">The VIPs to place, in any order.</param>
/// <param name="Owners">
/// Which node is Master for a VIP now, by VIP name: what the nodes report, or where moves lead that are under way.
/// </param>
/// <param name="Last">The plan in force; <see cref="Plan.None"/>: none yet. Its pins are ignored in favour of <paramref name="Pins"/>.</param>
/// <param name="Pins">Node by VIP name.</param>
/// <param name="Leader">Cluster address of the node that plans.</param>
public sealed record PlannerInput(
    ImmutableArray<PlannerNode> Nodes,
    ImmutableArray<VipSettings> Vips,
    ImmutableDictionary<string, string> Owners,
    Plan Last,
    ImmutableSortedDictionary<string, string> Pins,
    string Leader)
{
    /// <summary>When the plan is made; only the first one of a cluster keeps it.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>
    /// The planning node is the only member, and the other nodes are those that it remembers, out of reach. It plans for what it has itself; what it
    /// has not stays as it was planned before, for somebody else may serve it.
    /// </summary>
    public bool IsAlone { get; init; }

    /// <summary>VIPs that another router of the segment has, and no node.</summary>
    public ImmutableDictionary<string, ClusterMessages.ForeignVip> Foreign { get; init; } = ImmutableDictionary<string, ClusterMessages.ForeignVip>.Empty;

    /// <summary>Nodes that an operator wants empty; <see cref="PlannerNode.Drained"/> is what the planner goes by.</summary>
    public ImmutableSortedSet<string> Drains { get; init; } = Plan.None.Drains;

    /// <summary>Changes when the configuration of any node changes in a way that may matter to the plan.</summary>
    public string CatalogHashes { get; init; } = "";

    /// <summary>Whether homes go before the fewest moves.</summary>
    public bool ReturnHome { get; init; }

    /// <summary>VIPs that have changed hands too often: they stay where they are as long as that serves.</summary>
    public ImmutableHashSet<string> Restless { get; init; } = [];

    /// <summary>Most moves away from living, healthy owners.</summary>
    public int MostMoves { get; init; } = int.MaxValue;
}

/// <summary>What came of planning.</summary>
/// <param name="Plan">The last plan itself if nothing would change.</param>
/// <param name="Moves">Of the kind that <see cref="PlannerInput.MostMoves"/> limits.</param>
/// <param name="Deferred">Moves of that kind over the limit, for a later plan.</param>
public sealed record PlanDecision(Plan Plan, int Moves, int Deferred);

/// <summary>A node as the planner sees it.</summary>
/// <param name="Weight">0-1000; 0 holds VIPs only when no other good node can.</param>
/// <param name="Drained">Holds VIPs only when no other node is left.</param>
/// <param name="Reachable">False: the cluster cannot reach it but has not given it up; its VIPs stay ranked as they were.</param>
/// <param name="FailedBackends">Backends without a usable server, as the node sees them.</param>
public sealed record PlannerNode(
    string Name, int Weight, bool Drained, bool Reachable, ImmutableHashSet<string> FailedBackends)
{
    /// <summary>About to stop: what it holds cannot wait.</summary>
    public bool Stopping { get; init; }

    /// <summary>Has come and gone too often of late: it keeps what it holds and gets nothing more while another node can.</summary>
    public bool Restless { get; init; }

    /// <summary>Tracks of weight 0 that have failed there.</summary>
    public ImmutableHashSet<string> FailedTracks { get; init; } = [];

    /// <summary>VIPs that it could not take now: their interface has no link there, or the system refuses their addresses.</summary>
    public ImmutableHashSet<string> IdleVips { get; init; } = [];

    /// <summary>VIPs that its configuration does not have.</summary>
    public ImmutableHashSet<string> MissingVips { get; init; } = [];

    /// <summary>By VIP: what other nodes serve on it and this node lacks, as text. See <see cref="CatalogComparison"/>.</summary>
    public ImmutableDictionary<string, string> Gaps { get; init; } = [];

    /// <summary>How fit the node is to own a VIP.</summary>
    public Fitness FitnessFor(VipSettings vip) => (Drained, IllnessFor(vip) is null) switch
    {
        _ when MissingVips.Contains(vip.Name) || Gaps.ContainsKey(vip.Name) => Fitness.Incomplete,
        (true, true) => Fitness.Drained,
        (true, false) => Fitness.DrainedUnhealthy,
        (false, false) => Fitness.Unhealthy,
        _ when !Reachable => Fitness.Unreachable,
        _ when Weight == 0 => Fitness.Weightless,
        _ when Restless => Fitness.Restless,
        _ => Fitness.Good,
    };

    /// <summary>What makes the node less than good for a VIP, in words that follow its name; null: nothing.</summary>
    public string? FaultFor(VipSettings vip) => FitnessFor(vip) switch
    {
        Fitness.Incomplete => Gaps.TryGetValue(vip.Name, out var gap) ? $"lacks {gap}" : $"does not have {vip.Name} in its configuration",
        Fitness.DrainedUnhealthy => $"{Withdrawal} and {IllnessFor(vip)}",
        Fitness.Drained => Withdrawal,
        Fitness.Unhealthy => IllnessFor(vip),
        Fitness.Unreachable => "is out of the cluster's reach",
        Fitness.Weightless => "has weight 0",
        Fitness.Restless => "has come and gone too often (ha.placement.flap-threshold)",
        _ => null,
    };

    private string Withdrawal => Stopping ? "is stopping" : "is drained";

    private string? IllnessFor(VipSettings vip)
    {
        if (vip.Track.FirstOrDefault(FailedTracks.Contains) is { } track)
            return $"fails track {track}";

        if (IdleVips.Contains(vip.Name))
            return "has no link for it, or the system refuses its addresses there";

        var failed = vip.Requires.Where(FailedBackends.Contains).ToList();
        return failed.Count == 0 ? null : $"has no usable server of {string.Join(", ", failed)}";
    }
}

/// <summary>Classes of nodes for one VIP, best first. A worse one owns the VIP only when nobody better can: an address that
/// answers badly is better than one that does not answer.</summary>
public enum Fitness
{
    /// <summary>Healthy, willing, in reach.</summary>
    Good,

    /// <summary>Has come and gone too often of late.</summary>
    Restless,

    /// <summary>Weight 0.</summary>
    Weightless,

    /// <summary>Out of the cluster's reach, perhaps dead.</summary>
    Unreachable,

    /// <summary>The VIP has no link there, a backend that it requires has no usable server, or a track of it has failed.</summary>
    Unhealthy,

    /// <summary>Shall hold none, by an operator's or its own wish.</summary>
    Drained,

    /// <summary>Both of the last two.</summary>
    DrainedUnhealthy,

    /// <summary>Lacks an address, frontend or backend that other nodes have for the VIP.</summary>
    Incomplete,
}
