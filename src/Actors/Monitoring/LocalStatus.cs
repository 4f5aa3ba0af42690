using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Providers;
using HaActors.Net.Redundancy;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>The local observations that this process adds to its reports. All parts outlive reloads and actor systems.</summary>
public sealed record LocalStatus(
    NodeProblems Problems,
    SegmentMonitor Wire,
    CatalogHistory Catalog,
    MembershipClock Membership,
    ProviderRoutes Routes,
    RequestMonitor Requests,
    HealthStateStore Health)
{
    // A report must fit in a cluster message. The node itself keeps all of them.
    private const int MaxStalePrimaries = 128;

    /// <summary>Raised on any thread when the next report will differ.</summary>
    public event Action Changed
    {
        add
        {
            Problems.Changed += value;
            Wire.Changed += value;
            Routes.Changed += value;
            Health.StalePrimariesChanged += value;
        }

        remove
        {
            Problems.Changed -= value;
            Wire.Changed -= value;
            Routes.Changed -= value;
            Health.StalePrimariesChanged -= value;
        }
    }

    /// <summary>True for a node without a key and cluster settings. It fails over with other nodes, but never joins them.</summary>
    public bool SharesOnlyVips { get; init; }

    /// <summary>Adds the observations to a report of this node.</summary>
    public ClusterMessages.NodeReport AddTo(ClusterMessages.NodeReport report, NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var wire = Wire.Current;
        GatewayProblems.Update(Problems, wire);
        IdClashProblems.Update(Problems, wire, name => (
            snapshot.Owners().GetValueOrDefault(name), settings.Vips.Any(vip => vip.Name == name && !vip.UnicastPeers.IsEmpty)));
        V6RouteProblems.Update(Problems, wire);
        var problems = Problems.Current;
        var catalog = Catalog.Update(
            settings, [.. problems.Where(problem => problem.Kind == ProblemKind.Listen).Select(problem => problem.Subject)]);
        var stale = Health.StalePrimaries.Take(MaxStalePrimaries).ToImmutableArray();
        var isolated = settings.Vips.Where(vip => wire.IsolatedInterfaces.Contains(vip.Interface)).Select(vip => vip.Name)
            .Intersect(report.Owned.Select(owned => owned.Vip)).ToImmutableArray();
        return report with
        {
            StalePrimaries = stale.IsEmpty ? null : stale,
            EmptyBackends = report.EmptyBackends?.AddRange(Problems.UnreadableFolders),
            Problems = ReportedProblems.ToReported(problems, settings.Frontends),
            Observed = new StatusMessages.WireReport(
                wire.OwnAddresses,
                Peers(HeartbeatReception.Silent),
                Peers(HeartbeatReception.Lossy),
                [
                    .. wire.Rivals.OrderBy(pair => pair.Key, StringComparer.Ordinal)
                        .Select(pair => new StatusMessages.ConflictingHost(pair.Key, pair.Value)),
                ])
            {
                Unlinked = wire.UnlinkedAddresses.IsEmpty ? null : wire.UnlinkedAddresses,
                Isolated = isolated.IsEmpty ? null : isolated,
                SlowTakeovers =
                [
                    .. wire.Takeovers.Where(pair => !pair.Value.IsEarly()).OrderBy(pair => pair.Key, StringComparer.Ordinal)
                        .GroupBy(pair => pair.Value, pair => pair.Key)
                        .Select(vips => new StatusMessages.SlowTakeover($"{vips.Key}", string.Join(' ', vips))),
                ],
            },
            Routes = Routes.Current is { IsEmpty: false } routes ? routes : null,
            ConfigHash = settings.Fingerprint?.Hash,
            AccessDigests = settings.Fingerprint?.Access,
            CatalogHash = catalog?.Hash,
            Catalog = catalog is { } own && CatalogsMayDiffer(report.Node, own.Hash, snapshot) ? own.Catalog : null,
        };

        ImmutableArray<string> Peers(HeartbeatReception reception) =>
            [.. wire.Peers.Where(peer => peer.Reception == reception).Select(peer => peer.Addresses[0])];
    }

    // True if a peer may serve different VIPs, ports or backends than this node. Always true while this node is joining, so that it sends
    // its catalog before the first plan includes the node.
    private static bool CatalogsMayDiffer(string self, string hash, ClusterSnapshot snapshot) =>
        !snapshot.View.SelfIsUp
        || snapshot.View.Nodes.Values.Any(node => node.Name != self && node.Reachable && !snapshot.HasReported(node))
        || snapshot.Reports.Values.Any(report => report.Node != self && report.CatalogHash is { } other && other != hash);
}
