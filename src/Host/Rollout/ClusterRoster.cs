using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>The nodes that this node's actors know of.</summary>
/// <param name="Expected">The members, and the nodes that are listed as down.</param>
/// <param name="Stopped">The nodes and seeds that were stopped cleanly, and have therefore left the cluster.</param>
/// <param name="Forgotten">The names and endpoints that <c>node forget</c> has removed.</param>
internal sealed record ClusterRoster(
    IReadOnlyList<ClusterNode> Expected, IReadOnlyList<ClusterNode> Stopped, IReadOnlyList<string> Forgotten)
{
    /// <param name="remembered">The nodes of the latest revision.</param>
    public ClusterQuorum CreateQuorum(IEnumerable<ClusterNode> present, IEnumerable<ClusterNode> remembered) => new(
    [
        .. present, .. Expected, .. Stopped,
        .. remembered.ExceptBy(Forgotten, each => each.Endpoint).ExceptBy(Forgotten, each => each.Name),
    ]);
}
