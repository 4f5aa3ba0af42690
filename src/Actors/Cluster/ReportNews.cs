using System.Collections.Immutable;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Whether a report says only what the node's last one said, but for counts and durations, which nobody acts on. What the comparison does not know of
/// counts as news.
/// </summary>
internal static class ReportNews
{
    public static bool SaysAs(this ClusterMessages.NodeReport now, ClusterMessages.NodeReport before) =>
        // Seats stay in: their tables are compared as objects, so that a node with some always has news.
        WithoutLists(now) == WithoutLists(before)
        && now.FailedBackends.SequenceEqual(before.FailedBackends)
        && now.Owned.SequenceEqual(before.Owned)
        && AreSame(now.Load?.Unreachable, before.Load?.Unreachable)
        && AreSame(now.Load?.Idle, before.Load?.Idle)
        && AreSame(now.FailedTracks, before.FailedTracks)
        && AreSame(now.Absent, before.Absent)
        && AreSame(now.Foreign, before.Foreign)
        && AreSame(now.Problems, before.Problems)
        && (now.Catalog is null) == (before.Catalog is null)
        && AreSame(now.Catalog?.Recent, before.Catalog?.Recent)
        && AreSame(now.Kept, before.Kept);

    public static bool SaysAs(this ClusterMessages.HealthReport now, ClusterMessages.HealthReport before) =>
        WithoutList(now) == WithoutList(before)
        && now.Servers.Length == before.Servers.Length
        && now.Servers.Zip(before.Servers).All(pair => pair.First == pair.Second with { DurationMs = pair.First.DurationMs });

    /// <summary>Whether no report in it says more. A new plan, member or verdict is not looked for, as each is shown when it comes.</summary>
    public static bool SaysAs(this ClusterPicture now, ClusterPicture before) =>
        now.IsSettled() && ReferenceEquals(now.Stale, before.Stale)
        && now.Reports.Values.All(report => before.Reports.TryGetValue(report.Node, out var shown) && report.SaysAs(shown));

    private static ClusterMessages.NodeReport WithoutLists(ClusterMessages.NodeReport report) => report with
    {
        Version = 0,
        FailedBackends = [],
        Owned = [],
        Load = null,
        FailedTracks = null,
        Wire = null,
        Absent = null,
        Foreign = null,
        Kept = null,
        Problems = null,
        Catalog = null,
    };

    private static ClusterMessages.HealthReport WithoutList(ClusterMessages.HealthReport report) => report with { Version = 0, Servers = [] };

    private static bool AreSame<T>(ImmutableArray<T>? now, ImmutableArray<T>? before) =>
        now is { } some ? before is { } others && some.SequenceEqual(others) : before is null;
}
