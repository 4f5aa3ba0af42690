using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Gossip;

/// <summary>
/// Compares successive reports, ignoring counters and durations, which trigger no action. A difference in any field that is not explicitly
/// ignored counts as a change.
/// </summary>
internal static class ReportComparer
{
    public static bool IsEquivalentTo(this ClusterMessages.NodeReport now, ClusterMessages.NodeReport before) =>
        WithoutLists(now) == WithoutLists(before)
        && now.FailedBackends.SequenceEqual(before.FailedBackends)
        && now.Owned.SequenceEqual(before.Owned)
        && AreSame(now.Load?.Unreachable, before.Load?.Unreachable)
        && AreSame(now.Load?.Idle, before.Load?.Idle)
        && AreSame(now.FailedTracks, before.FailedTracks)
        && AreSame(now.EmptyBackends, before.EmptyBackends)
        && AreSame(now.Absent, before.Absent)
        && AreSame(now.StalePrimaries, before.StalePrimaries)
        && AreSame(now.Foreign, before.Foreign)
        && AreSame(now.Routes, before.Routes)
        && AreSame(now.Problems, before.Problems)
        && (now.Catalog is null) == (before.Catalog is null)
        && AreSame(now.Catalog?.Recent, before.Catalog?.Recent)
        && AreSame(now.Reclaims, before.Reclaims)
        && AreSame(now.PausedPeers, before.PausedPeers)
        && AreSame(now.Stays, before.Stays)
        && AreSame(now.Reserved, before.Reserved)
        && AreSame(now.Databases, before.Databases)
        && AreSame(now.Seats, before.Seats)
        && AreSame(now.Relay, before.Relay)
        && AreSame(now.Flapping, before.Flapping)
        && (now.Connections ?? []).Select(each => each.Vip).SequenceEqual((before.Connections ?? []).Select(each => each.Vip))
        && AreSame(now.Kept, before.Kept);

    public static bool IsEquivalentTo(this ClusterMessages.HealthReport now, ClusterMessages.HealthReport before) =>
        WithoutList(now) == WithoutList(before)
        && now.Servers.Length == before.Servers.Length
        && now.Servers.Zip(before.Servers).All(pair => pair.First == pair.Second with { DurationMs = pair.First.DurationMs });

    /// <summary>
    /// Whether no report in the snapshot has changed. Plans, members and health states are not compared, because each change to them is
    /// published on arrival.
    /// </summary>
    public static bool IsEquivalentTo(this ClusterSnapshot now, ClusterSnapshot before) =>
        now.IsSettled() && ReferenceEquals(now.Stale, before.Stale)
        && now.Reports.Values.All(report => before.Reports.TryGetValue(report.Node, out var shown) && report.IsEquivalentTo(shown));

    private static ClusterMessages.NodeReport WithoutLists(ClusterMessages.NodeReport report) => report with
    {
        Version = 0,
        FailedBackends = [],
        Owned = [],
        Load = null,
        FailedTracks = null,
        EmptyBackends = null,
        ClockUnixMs = null,
        Wire = null,
        Absent = null,
        StalePrimaries = null,
        Foreign = null,
        Kept = null,
        Connections = null,
        Flapping = null,
        Relay = null,
        Reclaims = null,
        PausedPeers = null,
        Stays = null,
        Reserved = null,
        Databases = null,
        Seats = null,
        Routes = null,
        Problems = null,
        Catalog = null,
    };

    private static ClusterMessages.HealthReport WithoutList(ClusterMessages.HealthReport report) =>
        report with { Version = 0, Servers = [] };

    private static bool AreSame<T>(ImmutableArray<T>? now, ImmutableArray<T>? before) =>
        now is { } some ? before is { } others && some.SequenceEqual(others) : before is null;
}
