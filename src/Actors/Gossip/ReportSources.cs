using System.Collections.Immutable;
using System.Reflection;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Gossip;

/// <summary>Read-only access to the state of other components that goes into this node's report.</summary>
public sealed class ReportSources(
    IRedundancyCounters engine, LocalStatus status, OutsideNodes outside, SpreadState spread, PlannedMoves moves)
{
    private static readonly string? Release =
        typeof(ReportSources).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    /// <summary>Raised on any thread when the node's status changes, so that a report is due.</summary>
    public event Action? Changed
    {
        add
        {
            status.Changed += value;
            moves.Relay.Changed += value;
        }

        remove
        {
            status.Changed -= value;
            moves.Relay.Changed -= value;
        }
    }

    public ClusterMessages.NodeReport BuildReport(LocalNodeState facts, ClusterSnapshot picture, long incarnation, long version) =>
        status.AddTo(facts.BuildReport(incarnation, version, picture.Plan, picture.View, engine.Counters), facts.Settings, picture) with
        {
            Absent = picture.Absent.Entries.IsEmpty ? null : [.. picture.Absent.Entries.Values],
            Leader = picture.View.Leader?.ToString() ?? "",
            Release = Release,
            HasCanaries = true,
            IntentDigest = picture.Intent.Digest,
            Foreign = facts.ExternalMasters(outside.VacantSeeds),
            Seats = spread.Members is { IsEmpty: false } seats ? seats : null,
            Kept = moves.Kept,
            Connections = moves.Relay.Connections,
            ResetConnections = moves.Relay.ResetConnections,
            Relay = moves.Relay.Endpoints,
            Drained = facts.Drained || moves.IsPaused,
            IsPaused = moves.IsPaused && !facts.Drained,
            Reclaims = moves.Reclaims?.ToImmutableArray(),
            PausedPeers = moves.Relay.PausedPeers,
            Stays = moves.Stays?.ToImmutableArray(),
            Reserved = moves.Relay.Reserved,
            Databases = moves.Relay.DatabaseVips is { IsEmpty: false } databases ? databases : null,
        };
}
