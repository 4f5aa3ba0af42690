using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Findings;

/// <summary>What one node knows about the cluster. It is the only input of <see cref="StatusReport.Evaluate"/>.</summary>
public sealed record Observations(StatusMessages.ServiceReport Service)
{
    public IReadOnlyList<AdminMessages.VipRow> Vips { get; init; } = [];

    public IReadOnlyList<AdminMessages.NodeRow> Nodes { get; init; } = [];

    public IReadOnlyList<AdminMessages.TrafficRow> Traffic { get; init; } = [];

    public IReadOnlyList<StatusMessages.ProblemRow> Problems { get; init; } = [];

    public AdminMessages.CertificateTable Certificates { get; init; } = new([]);

    /// <summary>
    /// The traffic without the frontend states of nodes that have left the cluster. Such a node closed its frontends when it stopped, and
    /// its last report would otherwise keep showing them as closed.
    /// </summary>
    public IEnumerable<AdminMessages.TrafficRow> CurrentTraffic
    {
        get
        {
            var members = Nodes.Where(node => node.Status != NodeStatus.Down).Select(node => node.Name).ToHashSet();
            return Traffic.Select(row => members.Contains(row.Node) ? row : row with { State = FrontendState.None });
        }
    }

    public static Observations From(AdminMessages.Overview overview) =>
        new(overview.Service) { Vips = overview.Vips, Nodes = overview.Nodes, Traffic = overview.Traffic, Problems = overview.Problems };
}
