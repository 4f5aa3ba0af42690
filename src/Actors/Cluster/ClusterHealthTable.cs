using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The latest server health reported by each node, by node, backend and page. Immutable. Each page has a lazily built index, because nodes
/// that share health checks look up every server in every snapshot.
/// </summary>
public sealed class ClusterHealthTable
{
    private readonly ImmutableDictionary<(string Node, string Backend, int Piece), IndexedPage> _pages;

    private ClusterHealthTable(ImmutableDictionary<(string Node, string Backend, int Piece), IndexedPage> pages) => _pages = pages;

    /// <summary>The table before any node has reported.</summary>
    public static ClusterHealthTable Empty { get; } = new(ImmutableDictionary<(string, string, int), IndexedPage>.Empty);

    /// <summary>All pages, in order.</summary>
    public IEnumerable<ClusterMessages.HealthReport> Pages => _pages.OrderBy(page => page.Key).Select(page => page.Value.Report);

    /// <summary>Returns the stored report that the given one would replace, or null.</summary>
    public ClusterMessages.HealthReport? FindPreviousReport(ClusterMessages.HealthReport report) =>
        _pages.GetValueOrDefault(KeyOf(report))?.Report;

    /// <summary>Returns the health that a node has reported for a server, or null.</summary>
    public ClusterMessages.ServerHealth? Find(string node, string backend, string server)
    {
        // A server that has moved from one page of the report to another appears in both pages until the update of the second page arrives.
        for (var number = 0; _pages.TryGetValue((node, backend, number), out var page); number++)
        {
            if (page.Servers.Value.TryGetValue(server, out var health))
                return health;
        }

        return null;
    }

    /// <summary>Whether any of a node's results for a backend have arrived.</summary>
    public bool HasReport(string node, string backend) => _pages.ContainsKey((node, backend, 0));

    /// <summary>Whether a node has found a usable server of a backend.</summary>
    public bool HasUsableServer(string node, string backend) =>
        PagesOf(node, backend).Exists(page => page.Servers.Any(server => DisplayText.ParseHealthState(server.State)?.IsUsable() == true));

    /// <summary>Whether a node has checked the servers of a backend and found all of them down.</summary>
    public bool AreAllServersDown(string node, string backend) =>
        PagesOf(node, backend) is [{ Servers.IsEmpty: false }, ..] pages
        && pages.TrueForAll(page => page.Servers.All(server => DisplayText.ParseHealthState(server.State)
            is HealthState.Down or HealthState.GoingUp or HealthState.Standby));

    /// <summary>
    /// Stores one page of a health report. If the previous report had more pages than this one, removes the surplus pages.
    /// </summary>
    public ClusterHealthTable With(ClusterMessages.HealthReport report) =>
        new(_pages.RemoveRange(ObsoletePages(report)).SetItem(KeyOf(report), new IndexedPage(report)));

    /// <summary>Removes the reports of the given nodes.</summary>
    public ClusterHealthTable Without(ImmutableHashSet<string> nodes) =>
        _pages.Keys.Where(key => nodes.Contains(key.Node)).ToList() is { Count: > 0 } gone ? new(_pages.RemoveRange(gone)) : this;

    /// <summary>Removes the empty reports on backends that are not configured. A later reload may still need the others.</summary>
    public ClusterHealthTable WithoutWithdrawn(IReadOnlySet<string> configured) => new(_pages.RemoveRange(
        _pages.Where(page => page.Value.Report.Servers.IsEmpty && !configured.Contains(page.Key.Backend)).Select(page => page.Key)));

    private static (string Node, string Backend, int Piece) KeyOf(ClusterMessages.HealthReport report) =>
        (report.Node, report.Backend, report.Piece.Number);

    private IEnumerable<(string Node, string Backend, int Piece)> ObsoletePages(ClusterMessages.HealthReport report)
    {
        for (var page = report.Piece.Number + report.Piece.Rest + 1; _pages.ContainsKey((report.Node, report.Backend, page)); page++)
            yield return (report.Node, report.Backend, page);
    }

    private List<ClusterMessages.HealthReport> PagesOf(string node, string backend)
    {
        var pages = new List<ClusterMessages.HealthReport>();
        while (_pages.TryGetValue((node, backend, pages.Count), out var page))
            pages.Add(page.Report);
        return pages;
    }

    private sealed class IndexedPage(ClusterMessages.HealthReport report)
    {
        public ClusterMessages.HealthReport Report { get; } = report;

        public Lazy<Dictionary<string, ClusterMessages.ServerHealth>> Servers { get; } =
            new(() => report.Servers.ToDictionary(health => health.Server));
    }
}
