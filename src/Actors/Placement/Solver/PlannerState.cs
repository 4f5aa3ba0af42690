using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement.Solver;

/// <summary>
/// The working state of one planner run. Nodes and VIPs are sorted by name, so that the result does not depend on their order in the input.
/// </summary>
internal sealed class PlannerState
{
    private readonly PlannerInput _input;
    private readonly ImmutableHashSet<string> _unplaced;
    private readonly Dictionary<string, int> _nodeByName;
    private readonly Dictionary<string, int> _groupByName;

    /// <param name="unplaced">See <see cref="VipPlacement.IsUnplaced"/>.</param>
    public PlannerState(PlannerInput input, ImmutableHashSet<string> unplaced)
    {
        _input = input;
        _unplaced = unplaced;
        Nodes = [.. input.Nodes.OrderBy(node => node.Name, StringComparer.Ordinal)];
        _nodeByName = Enumerable.Range(0, Nodes.Length).ToDictionary(i => Nodes[i].Name);
        _groupByName = input.Vips.Select(vip => vip.Apart).OfType<string>().Distinct().Order(StringComparer.Ordinal)
            .Select((group, i) => (group, i)).ToDictionary(pair => pair.group, pair => pair.i);
        // Weight 0 can count as 1 here, because such a node is only ever compared with other nodes of weight 0.
        Weights = [.. Nodes.Select(node => Math.Max(1, node.Weight))];
        Loads = new long[Nodes.Length];
        GroupCounts = [.. _groupByName.Select(_ => new int[Nodes.Length])];
        var fitness = new FitnessTable(Nodes);
        var placed = input.Vips.Where(vip =>
            !input.IsAlone
            || input.Owners.ContainsKey(vip.Name)
            || input.ExternalMasters.ContainsKey(vip.Name)
            || input.Last.Rankings.ContainsKey(vip.Name));
        Vips =
            [.. placed.OrderBy(vip => vip.Name, StringComparer.Ordinal).Select((vip, i) => CreatePlacement(vip, i, fitness.GetRow(vip)))];
        foreach (var placement in Vips.Where(placement => placement.Frozen))
            KeepLastRanking(placement);
    }

    public ImmutableArray<PlannerNode> Nodes { get; }

    public int[] Weights { get; }

    /// <summary>The sum of the VIP weights on each node in the draft plan.</summary>
    public long[] Loads { get; }

    /// <summary>The number of VIPs in the draft plan, by anti-affinity group and node.</summary>
    public int[][] GroupCounts { get; }

    /// <summary>The VIPs to place, in name order.</summary>
    public ImmutableArray<VipPlacement> Vips { get; }

    /// <summary>Indices of the nodes that may be ranked first.</summary>
    public static List<int> OwnerCandidates(VipPlacement placement)
    {
        var fittest = FitnessTable.FindFittestNodes(placement.Fitness);
        if (placement is { StaysWithHolder: true, IsUnplaced: false } && fittest.Contains(placement.Holder))
            return [placement.Holder];

        return placement.PinCanServe ? [placement.Pin] : fittest;
    }

    /// <summary>
    /// Returns the VIP's ranking: the nodes ranked so far, then the other eligible nodes by fitness and name. The name order starts at a
    /// different node for each VIP.
    /// </summary>
    public VipRanking RankingOf(VipPlacement placement)
    {
        if (placement.Owner < 0)
            return new VipRanking([], PlanReason.NoEligibleNode(placement.Vip));

        var nodes = ImmutableArray.CreateBuilder<string>(Nodes.Length);
        nodes.AddRange(placement.Ranks.Select(node => Nodes[node].Name));
        for (var fitness = Fitness.Good; fitness <= Fitness.Incomplete; fitness++)
        {
            for (var i = 0; i < Nodes.Length; i++)
            {
                var node = (placement.Index + i) % Nodes.Length;
                if (placement.Fitness[node] == fitness && !placement.Ranks.Contains(node))
                    nodes.Add(Nodes[node].Name);
            }
        }

        var holder = placement.Holder >= 0 ? Nodes[placement.Holder] : null;
        return new VipRanking(nodes.ToImmutable(), PlanReason.Describe(placement.Vip, Nodes[placement.Owner], holder, _input))
        {
            IsRelief = IsForcedMove(placement),
            IsSpared = IsSoleNodeUnfit(placement),
            Awaited = FindAwaited(placement),
        };
    }

    private string? FindAwaited(VipPlacement placement)
    {
        // The return of the first node needs no record.
        if (!_input.Returns.TryGetValue(placement.Vip.Name, out var open) || IndexOf(open.Node) == placement.Owner)
            return null;
        return placement.Frozen || !open.IsDue ? open.Node : null;
    }

    // True if this node is the only member and is unfit to own the VIP. Always false if there is a second member, because then either that
    // member is the better owner or no better owner exists.
    private bool IsSoleNodeUnfit(VipPlacement placement) =>
        _input.IsAlone
        && !placement.Vip.AddressOwner
        && !Nodes.Where((node, i) => node.Reachable && placement.Fitness[i] < Fitness.Unhealthy).Any();

    // Without preemption, a VIP moves only if its owner must release it or if its sync group is split.
    private bool IsForcedMove(VipPlacement placement) => placement switch
    {
        { Vip.Preempt: true } or { Vip.AddressOwner: true } => false,
        { Frozen: false } when _input.SplitGroups.Contains(placement.Vip.Name) => true,
        { Frozen: false, Holder: >= 0 } when placement.Holder != placement.Owner => _input.Owners.ContainsKey(placement.Vip.Name),
        // Keep the IsRelief flag of the last plan, because a forced move that the last plan started may still be in progress.
        _ => placement.Owner == placement.LastOwner && _input.Last.Rankings[placement.Vip.Name].IsRelief,
    };

    /// <summary>Whether the draft plan takes the VIP from an owner that could continue to serve it.</summary>
    public bool IsDeferrableMove(VipPlacement placement) =>
        !placement.Frozen
        && placement.Holder >= 0
        && placement.Owner >= 0
        && placement.Owner != placement.Holder
        && placement.Owner != placement.Pin
        // A later plan would count a new VIP as in service, and might move another one instead.
        && !_input.NewVips.Contains(placement.Vip.Name)
        && !Nodes[placement.Holder].Stopping
        && placement.Fitness[placement.Holder] is Fitness.Good or Fitness.Flapping or Fitness.ZeroWeight or Fitness.Drained
        // Never defer a VIP in an anti-affinity group: it could end up on the same node as another VIP of the group.
        && placement.Group < 0;

    /// <summary>Makes the given node the VIP's first-ranked node, replacing the earlier choice.</summary>
    public void SetOwner(VipPlacement placement, int node)
    {
        Loads[placement.Owner] -= placement.Vip.Weight;
        Loads[node] += placement.Vip.Weight;
        placement.Ranks[0] = node;
    }

    private VipPlacement CreatePlacement(VipSettings vip, int index, Fitness[] fitness)
    {
        var last = _input.Last.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? [];
        var lastFirst = IndexOf(last.FirstOrDefault());
        var holder = _input.Owners.TryGetValue(vip.Name, out var owner) ? IndexOf(owner) : lastFirst;
        if (holder >= 0 && fitness[holder] == Fitness.Flapping)
        {
            // A flapping node keeps the VIPs that it already serves. It is only prevented from getting more.
            fitness = [.. fitness];
            fitness[holder] = Nodes[holder].Weight == 0 ? Fitness.ZeroWeight : Fitness.Good;
        }

        // If the planned owner is unreachable, the planner cannot know whether it is dead or still serving; only VRRP or CARP adverts show
        // that. So the VIP's ranking is frozen until that node is downed or reachable again. If this node is alone, it has already downed
        // the owner, but still assumes that the owner may be serving its VIPs.
        var frozen = lastFirst >= 0
            && (!Nodes[lastFirst].Reachable || _input.Frozen.Contains(vip.Name))
            && fitness[lastFirst] != FitnessTable.None
            && !(_input.IsAlone && holder != lastFirst);
        var returned = _input.Returns.GetValueOrDefault(vip.Name) is { GoesBack: true } back ? IndexOf(back.Node) : -1;
        var goesBack = returned >= 0 && FitnessTable.FindFittestNodes(fitness).Contains(returned);
        return new VipPlacement(vip, index, fitness)
        {
            Holder = holder,
            Successor = goesBack ? returned : SuccessorOf(holder, fitness, last),
            Home = IndexOf(vip.Home),
            Pin = IndexOf(vip.AddressOwner ? vip.Home : PinOf(vip.Name)),
            LastOwner = lastFirst,
            LastRunnerUp = IndexOf(last.ElementAtOrDefault(1)),
            Group = vip.Apart is { } group ? _groupByName[group] : -1,
            Frozen = frozen,
            IsUnplaced = _unplaced.Contains(vip.Name),
            IsFlapping = _input.FlappingVips.Contains(vip.Name) && !goesBack,
        };
    }

    private int SuccessorOf(int holder, Fitness[] fitness, ImmutableArray<string> last)
    {
        var fittest = FitnessTable.FindFittestNodes(fitness);
        return fittest.Contains(holder) ? holder : last.Select(IndexOf).Where(fittest.Contains).DefaultIfEmpty(holder).First();
    }

    private string? PinOf(string vip) => _input.Pins.GetValueOrDefault(vip) ?? _input.Reclaims.GetValueOrDefault(vip);

    private int IndexOf(string? name) => name is not null && _nodeByName.TryGetValue(name, out var node) ? node : -1;

    private void KeepLastRanking(VipPlacement placement)
    {
        foreach (var name in _input.Last.Rankings[placement.Vip.Name].Nodes)
        {
            if (IndexOf(name) is var node and >= 0 && placement.Fitness[node] != FitnessTable.None)
                placement.Ranks.Add(node);
        }

        if (placement.Holder >= 0)
        {
            Loads[placement.Holder] += placement.Vip.Weight;
            if (placement.Group >= 0)
                GroupCounts[placement.Group][placement.Holder]++;
        }
    }
}
