using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>Pure decisions around the planner: whether to plan, with what, and which moves to refuse.</summary>
internal static class PlanningRules
{
    /// <summary>Whether this node may plan now: a majority follows it, and it knows the latest plan and operator intent.</summary>
    /// <param name="waited">True: members that have not reported by now are not waited for.</param>
    public static bool MayPlan(ClusterPicture picture, bool waited) =>
        picture.View.IsLeader
        && picture.View.SelfIsUp
        && Quorum.Leader(picture) is not null
        && !LegacyIntent.NeedsImport(picture.Intent, picture.Plan)
        && (waited || IsInSync(picture));

    /// <summary>True if the picture is settled and every reachable member reports the same operator intent as this node has.</summary>
    public static bool IsInSync(ClusterPicture picture) =>
        picture.IsSettled()
        && picture.Reports.Values.All(report =>
            report.IntentDigest is not { } digest || digest == picture.Intent.Digest || !picture.IsHeard(report.Node)
            || picture.View.Nodes[report.Node].Address.Equals(picture.View.Self));

    /// <summary>
    /// Whether nobody is missing and nobody has anything left to say that a plan would heed: then it need not wait for more changes. Without seeds
    /// nobody can tell who is still to come.
    /// </summary>
    public static bool IsComplete(ClusterPicture picture, ServiceSettings settings)
    {
        var nodes = picture.View.Nodes;
        var addresses = nodes.Values.Select(node => node.Endpoint).ToHashSet();
        var required = settings.Vips.SelectMany(vip => vip.Requires).ToHashSet();
        required.ExceptWith(settings.Backends.Where(backend => backend.Servers.IsEmpty).Select(backend => backend.Name));
        return !settings.Seeds.IsEmpty && settings.Seeds.All(addresses.Contains)
            && picture.Absent.Entries.Keys.All(nodes.ContainsKey)
            && settings.Vips.SelectMany(vip => vip.Home is null ? vip.Eligible : vip.Eligible.Add(vip.Home)).All(nodes.ContainsKey)
            && nodes.Values.All(node => node.IsUp && node.Reachable && picture.HasReported(node) && required.All(backend => HasJudged(node.Name, backend)));

        bool HasJudged(string node, string backend) => picture.Reports[node].FailedBackends.Contains(backend) || picture.Health.HasUsable(node, backend);
    }

    /// <summary>The planner's input from a picture.</summary>
    /// <param name="moving">
    /// The plan in force is so young that its moves may still be under way: they count as done, or the next plan would undo them.
    /// </param>
    public static PlannerInput InputFrom(
        ClusterPicture picture, ServiceSettings settings, PlanOrders orders, FlapScores flaps, bool moving)
    {
        var restless = flaps.Nodes;
        var members = picture.View.Nodes.Values
            .Where(node => node.IsFull && picture.HasReported(node))
            .Select(node => NodeOf(picture, node, orders.Drains) with { Restless = restless.Contains(node.Name) })
            .Select(node => WithUnknownVipsMissing(node, picture, settings));
        ImmutableArray<PlannerNode> ranked = [.. members, .. picture.View.IsAlone ? Remembered(picture, orders.Drains) : []];
        return new PlannerInput(
            ranked,
            VipsOf(picture, settings),
            moving ? OwnersAfterMoves(picture, ranked) : picture.Owners(),
            picture.Plan,
            orders.Pins,
            picture.View.Self.ToString())
        {
            Drains = orders.Drains,
            Restless = flaps.Vips,
            CatalogHashes = string.Join(' ', picture.Reports.Values.Where(report => picture.View.Nodes.ContainsKey(report.Node)).Select(report => report.CatalogHash)),
            ReturnHome = settings.Placement.ReturnHome,
            IsAlone = picture.View.IsAlone,
            Foreign = picture.Foreign(),
        };
    }

    /// <summary>This node's VIPs, and those that only other members have. The latter are good for planning only.</summary>
    public static ImmutableArray<VipSettings> VipsOf(ClusterPicture picture, ServiceSettings settings) => CatalogComparison.Of(picture).Vips is { IsEmpty: false } all
        ? settings.Vips.AddRange(all.ExceptBy(settings.Vips.Select(vip => vip.Name), vip => vip.Name).Select(vip => vip.ForPlanning()))
        : settings.Vips;

    // A node without a catalog is assumed to have this node's VIPs and those that it owns.
    private static PlannerNode WithUnknownVipsMissing(PlannerNode node, ClusterPicture picture, ServiceSettings settings)
    {
        var catalogs = CatalogComparison.Of(picture);
        var assumed = settings.Vips.Select(vip => vip.Name).Concat(picture.Reports[node.Name].Owned.Select(owned => owned.Vip));
        return catalogs.Vips.IsEmpty || catalogs.Knows(node.Name) ? node : node with { MissingVips = [.. catalogs.Vips.Select(vip => vip.Name).Except(assumed)] };
    }

    /// <summary>A member that has reported.</summary>
    public static PlannerNode NodeOf(ClusterPicture picture, NodeMember node, ImmutableSortedSet<string> drains)
    {
        var report = picture.Reports[node.Name];
        var stopping = picture.IsStopping(node.Name);
        var catalogs = CatalogComparison.Of(picture);
        return new PlannerNode(node.Name, report.Weight, stopping || drains.Contains(node.Name), node.Reachable, [.. report.FailedBackends])
        {
            Stopping = stopping,
            FailedTracks = [.. report.FailedTracks ?? []],
            IdleVips = [.. report.Load?.Idle ?? []],
            MissingVips = catalogs.MissingVips(node.Name),
            Gaps = catalogs.EstablishedGaps(node.Name),
        };
    }

    // The nodes that the last plan ranked and that are no members any more. A weight matters only to who can be reached.
    private static IEnumerable<PlannerNode> Remembered(ClusterPicture picture, ImmutableSortedSet<string> drains) =>
        from name in picture.Plan.Rankings.Values.SelectMany(ranking => ranking.Nodes).Distinct()
        where !picture.View.Nodes.TryGetValue(name, out var node) || !node.IsFull
        select new PlannerNode(name, 0, drains.Contains(name), false, []);

    private static ImmutableDictionary<string, string> OwnersAfterMoves(ClusterPicture picture, ImmutableArray<PlannerNode> nodes)
    {
        // What a stopping node was to have goes to its successor at once: there, reports know better.
        var present = nodes.Where(node => node.Reachable && !node.Stopping).Select(node => node.Name).ToHashSet();
        var planned = picture.Plan.Rankings
            .Where(pair => pair.Value.Nodes is [var first, ..] && present.Contains(first))
            // The plan moves nothing from an owner that was away when it was made.
            .Where(pair => !picture.Owners().TryGetValue(pair.Key, out var owner) || picture.Plan.Includes(owner))
            .Select(pair => KeyValuePair.Create(pair.Key, pair.Value.Nodes[0]));
        return picture.Owners().SetItems(planned);
    }

    /// <summary>
    /// What makes a new plan worth making, as a comparable value. Owners and reachability are left out on purpose: a takeover on
    /// the wire is the plan at work, and a node out of reach may be back in a moment.
    /// </summary>
    /// <param name="missed">Out of reach when the last plan was made, which gave them nothing and took nothing from them: their return counts.</param>
    public static string Trigger(PlannerInput input, int revision, ImmutableHashSet<string> missed) =>
        $"{revision}|{string.Join(';', input.Nodes.Select(node =>
            $"{node.Name},{node.Weight},{node.Drained},{node.Restless},{node.Reachable && missed.Contains(node.Name)},"
            + $"{string.Join('+', node.FailedBackends.Order(StringComparer.Ordinal))},"
            + $"{string.Join('+', node.FailedTracks.Order(StringComparer.Ordinal))},{string.Join('+', node.IdleVips.Order(StringComparer.Ordinal))}"))}"
        + $"|{string.Join(',', input.Restless.Order(StringComparer.Ordinal))}"
        + $"|{input.CatalogHashes}|{string.Join(';', input.Nodes.Select(node => string.Join('+', node.MissingVips.Union(node.Gaps.Keys).Order(StringComparer.Ordinal))))}"
        + $"|{string.Join(',', input.Drains)}|{string.Join(',', input.Pins)}"
        // Without preemption the plan has to follow the owner, because the owner never follows the plan.
        + $"|{string.Join(',', input.Vips.Where(vip => !vip.Preempt).Select(vip => input.Owners.GetValueOrDefault(vip.Name)))}"
        // Who is alone plans for what it has.
        + (input.IsAlone ? $"|{string.Join(',', input.Owners.Keys.Concat(input.Foreign.Keys).Order(StringComparer.Ordinal))}" : "");

    /// <summary>Null: the node can be drained or undrained; else the rule that forbids it.</summary>
    public static string? RefuseDrain(ClusterPicture picture, string node, bool drain) =>
        picture.View.Nodes.ContainsKey(node) || (!drain && picture.Intent.Drains.Contains(node))
            ? null
            : $"{node} is not a node of the cluster now";

    /// <summary>Null: the VIP can be moved to the node; else the rule that forbids it.</summary>
    public static string? RefuseMove(ClusterPicture picture, ServiceSettings settings, string vip, string node)
    {
        var setting = VipsOf(picture, settings).FirstOrDefault(known => known.Name == vip);
        if (setting is null)
            return $"there is no VIP {vip}";

        if (!setting.Eligible.IsEmpty && !setting.Eligible.Contains(node))
            return $"{node} may not own {vip}: ha.vips.{vip}.eligible names {string.Join(", ", setting.Eligible)}";

        if (setting.AddressOwner)
            return $"ha.vips.{vip}.address-owner = true: its addresses are {setting.Home}'s own";

        if (!setting.Preempt)
            return $"ha.vips.{vip}.preempt = false: no living owner is replaced";

        if (!picture.View.Nodes.TryGetValue(node, out var member) || !member.IsFull || !picture.HasReported(member))
            return $"{node} is not a node of the cluster now";

        var target = WithUnknownVipsMissing(NodeOf(picture, member, picture.Intent.Drains), picture, settings);
        return target.FitnessFor(setting) > Fitness.Weightless ? $"{node} {target.FaultFor(setting)}" : null;
    }
}
