using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>
/// Side-effect-free decisions that the planner actor needs: whether to make a plan, what input to use, and which requested moves to reject.
/// </summary>
internal static class PlanningPolicy
{
    private static readonly ImmutableHashSet<(string Node, string Backend)> NoLosses = [];

    /// <summary>
    /// Whether this node may make a plan now. That requires that a majority regards it as the leader, and that it has the latest plan and
    /// the latest state set by operator commands.
    /// </summary>
    /// <param name="waited">True to stop waiting for members that have not reported.</param>
    public static bool MayPlan(ClusterSnapshot snapshot, bool waited) =>
        snapshot.View.IsLeader
        && snapshot.View.SelfIsUp
        && Quorum.FindLeader(snapshot) is not null
        && (waited || IsInSync(snapshot));

    /// <summary>
    /// True if every reachable member has reported, no member has a newer plan, and every reachable member reports the same operator-set
    /// state (drains, pins and so on) as this node.
    /// </summary>
    public static bool IsInSync(ClusterSnapshot snapshot) =>
        snapshot.IsSettled()
        && snapshot.Reports.Values.All(report =>
            report.IntentDigest is not { } digest || digest == snapshot.Intent.Digest || !snapshot.HasCurrentReport(report.Node)
            || snapshot.View.Nodes[report.Node].Address.Equals(snapshot.View.Self));

    /// <summary>
    /// Whether all expected nodes are present and have reported everything that affects a plan, so the hold-down can be skipped. Always
    /// false without seeds, because the expected nodes are then unknown.
    /// </summary>
    public static bool HaveAllNodesReported(ClusterSnapshot snapshot, NodeConfiguration settings)
    {
        var nodes = snapshot.View.Nodes;
        var addresses = nodes.Values.Select(node => node.Endpoint).ToHashSet();
        var required = settings.Vips.SelectMany(vip => vip.Requires).ToHashSet();
        required.ExceptWith(settings.Backends.Where(backend => !backend.NeedsServers).Select(backend => backend.Name));
        return !settings.Seeds.IsEmpty && settings.Seeds.All(addresses.Contains)
            && snapshot.Absent.Entries.Keys.All(nodes.ContainsKey)
            && settings.Vips.SelectMany(vip => vip.Home is null ? vip.Eligible : vip.Eligible.Add(vip.Home)).All(nodes.ContainsKey)
            && nodes.Values.All(node =>
                node.IsUp && node.Reachable && snapshot.HasReported(node) && required.All(backend => HasCheckResult(node.Name, backend)));

        bool HasCheckResult(string node, string backend) =>
            snapshot.Reports[node].FailedBackends.Contains(backend) || snapshot.Health.HasUsableServer(node, backend);
    }

    /// <summary>Builds the planner input from a snapshot.</summary>
    /// <param name="moving">
    /// True if the moves of the active plan may still be in progress. Those moves are then treated as completed, because otherwise the next
    /// plan would undo them.
    /// </param>
    /// <param name="losses">Null if no loss has settled.</param>
    /// <param name="unreached">The VIPs that have not arrived at the plan's first node yet, so that it cannot have lost them.</param>
    public static PlannerInput InputFrom(
        ClusterSnapshot snapshot, NodeConfiguration settings, PlanConstraints constraints, FlapScores flaps, bool moving,
        SiteLosses? losses = null, IReadOnlySet<string>? unreached = null)
    {
        var members = MembersOf(snapshot, settings, constraints.Drains)
            .Select(node => node with { IsFlapping = snapshot.IsFlapping(node.Name) });
        ImmutableArray<PlannerNode> ranked = [.. members, .. snapshot.View.IsAlone ? FormerMembers(snapshot, constraints.Drains) : []];
        var returns = new ReturnPolicy(snapshot, settings);
        var inTransit = snapshot.Plan.Rankings.Keys.Where(vip => moving && IsInTransit(snapshot, vip, unreached?.Contains(vip) == true))
            .Concat(settings.Vips.Where(returns.IsMovedByWeight).Select(vip => vip.Name));
        var owners = OwnersAfterMoves(snapshot, ranked, [.. inTransit]);
        return new PlannerInput(
            SiteHandicaps.Add(ranked, settings, snapshot, owners, losses?.Settled ?? NoLosses),
            [.. VipsOf(snapshot, settings).Select(vip => snapshot.HasDatabaseSessions(vip.Name) ? vip with { IsSlowToMove = true } : vip)],
            owners,
            snapshot.Plan,
            constraints.Pins,
            snapshot.View.Self.ToString())
        {
            Drains = constraints.Drains,
            Reclaims = snapshot.Reports.Values
                .SelectMany(report => report.Reclaims ?? [], (report, vip) => KeyValuePair.Create(vip, report.Node))
                .DistinctBy(each => each.Key).ToImmutableSortedDictionary(StringComparer.Ordinal),
            Terms = snapshot.Owners().Keys.ToImmutableDictionary(vip => vip, vip => snapshot.TermOf(vip)!),
            Returns = returns.FindReturns(),
            Frozen = [.. settings.Vips.Where(vip => IsVacant(snapshot, vip)).Select(vip => vip.Name)],
            FlappingVips = flaps.Vips,
            CatalogHashes = string.Join(
                ' ',
                snapshot.Reports.Values.Where(report => snapshot.View.Nodes.ContainsKey(report.Node)).Select(report => report.CatalogHash)),
            ReturnHome = settings.Placement.ReturnHome,
            IsAlone = snapshot.View.IsAlone,
            ExternalMasters = snapshot.ExternalMasters(),
        };
    }

    /// <summary>
    /// Returns the VIPs in this node's configuration, plus the VIPs that only other members are configured with. The settings of that
    /// second group are incomplete and usable only for planning.
    /// </summary>
    public static ImmutableArray<VipSettings> VipsOf(ClusterSnapshot snapshot, NodeConfiguration settings) =>
        CatalogComparison.From(snapshot).Vips is { IsEmpty: false } all
            ? settings.Vips.AddRange(
                all.ExceptBy(settings.Vips.Select(vip => vip.Name), vip => vip.Name).Select(vip => vip.ToPlanningSettings()))
            : settings.Vips;

    private static IEnumerable<PlannerNode> MembersOf(
        ClusterSnapshot snapshot, NodeConfiguration settings, ImmutableSortedSet<string> drains)
    {
        var handicaps = ServiceHandicaps.Find(new ServiceCheck(settings, snapshot));
        return snapshot.View.Nodes.Values
            .Where(node => node.IsFullMember && snapshot.HasReported(node))
            .Select(node => NodeOf(snapshot, node, drains) with { Handicaps = handicaps.GetValueOrDefault(node.Name, []) })
            .Select(node => WithUnknownVipsMissing(node, snapshot, settings));
    }

    // A node that has not sent its list of VIPs (its catalog) is assumed to be configured with this node's VIPs and with those that it
    // owns.
    private static PlannerNode WithUnknownVipsMissing(PlannerNode node, ClusterSnapshot snapshot, NodeConfiguration settings)
    {
        var catalogs = CatalogComparison.From(snapshot);
        var assumed = settings.Vips.Select(vip => vip.Name).Concat(snapshot.Reports[node.Name].Owned.Select(owned => owned.Vip));
        return catalogs.Vips.IsEmpty || catalogs.HasCatalog(node.Name)
            ? node
            : node with { MissingVips = [.. catalogs.Vips.Select(vip => vip.Name).Except(assumed)] };
    }

    /// <summary>Builds the planner's view of a member that has reported.</summary>
    public static PlannerNode NodeOf(ClusterSnapshot snapshot, NodeMember node, ImmutableSortedSet<string> drains)
    {
        var report = snapshot.Reports[node.Name];
        var stopping = snapshot.IsStopping(node.Name);
        var catalogs = CatalogComparison.From(snapshot);
        return new PlannerNode(node.Name, report.Weight, stopping || drains.Contains(node.Name), node.Reachable, [.. report.FailedBackends])
        {
            Stopping = stopping,
            IsPaused = report.IsPaused,
            FailedTracks = [.. report.FailedTracks ?? []],
            UnavailableVips = [.. report.Load?.Idle ?? []],
            MissingVips = catalogs.MissingVips(node.Name),
            Gaps = catalogs.MissingItemsByVip(node.Name),
        };
    }

    // Returns the nodes in the last plan that are no longer members. They are marked as unreachable, so the weight that they are given here
    // does not matter.
    private static IEnumerable<PlannerNode> FormerMembers(ClusterSnapshot snapshot, ImmutableSortedSet<string> drains) =>
        from name in snapshot.Plan.Rankings.Values.SelectMany(ranking => ranking.Nodes).Distinct()
        where !snapshot.View.Nodes.TryGetValue(name, out var node) || !node.IsFullMember
        select new PlannerNode(name, 0, drains.Contains(name), false, []);

    /// <summary>Whether the first node has lost its link, and no successor has shown that its own link works.</summary>
    private static bool IsVacant(ClusterSnapshot snapshot, VipSettings vip) =>
        snapshot.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes is [var first, _, ..]
        && snapshot.Reports.GetValueOrDefault(first) is { Load: { } load } report
        && load.Idle.Contains(vip.Name)
        && report.FailedTracks?.Any(vip.Track.Contains) != true
        && snapshot.FindOwned(vip.Name) is null or { IsTentative: true };

    // A backup may win the election before the first node has received the plan.
    private static bool IsInTransit(ClusterSnapshot snapshot, string vip, bool isUnreached) =>
        !snapshot.HasUnplannedOwner(vip) || (isUnreached && snapshot.RankOf(vip, snapshot.Owners()[vip]) > 0);

    private static ImmutableDictionary<string, string> OwnersAfterMoves(
        ClusterSnapshot snapshot, ImmutableArray<PlannerNode> nodes, HashSet<string> inTransit)
    {
        // Do not count a stopping node as the owner of the VIPs planned for it. Those VIPs pass to the next nodes in their rankings
        // immediately, so the reported owners are more accurate than the plan.
        var present = nodes.Where(node => node.Reachable && !node.Stopping).Select(node => node.Name).ToHashSet();
        var planned = snapshot.Plan.Rankings
            .Where(pair => pair.Value.Nodes is [var first, ..] && present.Contains(first))
            .Where(pair => inTransit.Contains(pair.Key))
            .Select(pair => KeyValuePair.Create(pair.Key, pair.Value.Nodes[0]));
        return snapshot.Owners().SetItems(planned);
    }

    /// <summary>
    /// Returns a key that changes when a new plan is needed. Owners and reachability are left out on purpose: a VRRP takeover follows the
    /// existing plan, and an unreachable node may return shortly. Its return changes the key.
    /// </summary>
    /// <param name="missed">
    /// The nodes that were unreachable when the last plan was made, so that the plan left their VIPs unchanged. The key changes when one of
    /// these nodes becomes reachable again.
    /// </param>
    public static string BuildReplanKey(PlannerInput input, int revision, ImmutableHashSet<string> missed) =>
        $"{revision}|{string.Join(';', input.Nodes.Select(node =>
            $"{node.Name},{node.Weight},{node.Drained},{node.IsFlapping},{node.Reachable && missed.Contains(node.Name)},"
            + $"{string.Join('+', node.FailedBackends.Order(StringComparer.Ordinal))},"
            + $"{string.Join('+', node.FailedTracks.Order(StringComparer.Ordinal))},"
            + $"{string.Join('+', node.Handicaps.Select(each => $"{each.Key} {each.Value.Fitness}").Order(StringComparer.Ordinal))},"
            + $"{string.Join('+', node.UnavailableVips.Order(StringComparer.Ordinal))}"))}"
        + $"|{string.Join(',', input.FlappingVips.Order(StringComparer.Ordinal))}"
        + $"|{input.CatalogHashes}|{string.Join(';', input.Nodes.Select(node =>
            string.Join('+', node.MissingVips.Union(node.Gaps.Keys).Order(StringComparer.Ordinal))))}"
        + $"|{string.Join(',', NewVipPlanning.FindArriving(input).Order(StringComparer.Ordinal))}"
        + $"|{string.Join(',', input.Drains)}|{string.Join(',', input.Pins)}|{string.Join(',', input.Reclaims)}"
        + $"|{string.Join(',', FindUndecided(input).Order(StringComparer.Ordinal))}|{string.Join(',', input.Frozen)}"
        // Without preemption a VIP stays with its current owner, so a change of owner requires a new plan.
        + $"|{string.Join(',', input.Vips.Where(vip => !vip.Preempt).Select(vip => input.Owners.GetValueOrDefault(vip.Name)))}"
        // A node that is alone plans only the VIPs that it owns.
        + (input.IsAlone ? $"|{string.Join(',', input.Owners.Keys.Concat(input.ExternalMasters.Keys).Order(StringComparer.Ordinal))}" : "");

    /// <summary>True if a plan would decide on a return with incomplete facts, and no VIP has to leave its owner.</summary>
    public static bool AwaitsReturn(PlannerInput input)
    {
        return input.Returns.Values.Any(each => each.Phase is ReturnPhase.Recovering or ReturnPhase.Reporting) && !input.Vips.Any(IsUrgent);

        bool IsUrgent(VipSettings vip) =>
            input.Nodes.Any(node => node.Name == input.Terms.GetValueOrDefault(vip.Name)?.Node && node.FitnessFor(vip) >= Fitness.Doubtful);
    }

    /// <summary>The VIPs with a return that is due, or whose first node waits for a plan that knows the owner.</summary>
    private static IEnumerable<string> FindUndecided(PlannerInput input)
    {
        var waiting = from term in input.Terms
                      let ranking = input.Last.Rankings.GetValueOrDefault(term.Key)
                      where ranking is { Nodes.IsEmpty: false } && ranking.Nodes[0] != term.Value.Node && ranking.Ends != term.Value
                      where input.Nodes.Any(node => node.Name == ranking.Nodes[0] && node.Reachable)
                      select $"{term.Key} {term.Value.Node}";
        return waiting.Concat(input.Returns.Where(each => each.Value.IsDue).Select(each => each.Key));
    }

    /// <summary>Returns the reason why the node cannot be drained or undrained, or null if it can.</summary>
    public static string? ValidateDrain(ClusterSnapshot snapshot, string node, bool drain) =>
        snapshot.View.Nodes.ContainsKey(node) || (!drain && snapshot.Intent.Drains.Contains(node))
            ? null
            : $"{node} is not currently a cluster member";

    /// <summary>Returns the reason why the VIP cannot be moved to the node, or null if it can.</summary>
    public static string? ValidateMove(ClusterSnapshot snapshot, NodeConfiguration settings, string vip, string node)
    {
        var setting = VipsOf(snapshot, settings).FirstOrDefault(known => known.Name == vip);
        if (setting is null)
            return $"there is no VIP {vip}";

        if (!setting.Eligible.IsEmpty && !setting.Eligible.Contains(node))
            return $"{node} may not own {vip}: ha.vips.{vip}.eligible lists only {string.Join(", ", setting.Eligible)}";

        if (setting.AddressOwner)
            return $"ha.vips.{vip}.address-owner = true: the VIP's addresses belong permanently to {setting.Home}";

        if (!setting.Preempt)
        {
            var owner = snapshot.Owners().GetValueOrDefault(vip, "OWNER");
            return $"ha.vips.{vip}.preempt = false: a running owner is never replaced. "
                + $"To move its VIPs, run haactors node drain {owner}, and then undrain it";
        }

        if (!snapshot.View.Nodes.TryGetValue(node, out var member) || !member.IsFullMember || !snapshot.HasReported(member))
            return $"{node} is not currently a cluster member";

        var members = MembersOf(snapshot, settings, snapshot.Intent.Drains);
        var target = SiteHandicaps.Add([.. members], settings, snapshot, snapshot.Owners(), NoLosses).First(each => each.Name == node);
        return target.FitnessFor(setting) > Fitness.Doubtful ? $"{node} {target.FaultFor(setting)}" : null;
    }
}
