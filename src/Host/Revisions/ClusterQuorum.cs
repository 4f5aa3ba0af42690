using System.Collections.Immutable;
using System.Net;

namespace HaActors.Host.Revisions;

/// <summary>A node of the cluster. Property names are JSON keys on disk and on the wire.</summary>
/// <param name="Name">Equal to the endpoint for a seed whose name is unknown.</param>
/// <param name="Endpoint">"HOST:PORT" of the node's cluster port.</param>
internal sealed record ClusterNode(string Name, string Endpoint);

/// <summary>
/// Decides which groups of nodes may commit a revision. Any two such groups share a node, so their revisions form one line.
/// </summary>
/// <param name="nodes">All nodes, running or not. Of several entries with one name or one endpoint, the first counts.</param>
internal sealed class ClusterQuorum(IEnumerable<ClusterNode> nodes)
{
    public ImmutableArray<ClusterNode> Nodes { get; } = [.. nodes.DistinctBy(node => node.Endpoint).DistinctBy(node => node.Name)];

    /// <summary>The rule, for error messages.</summary>
    public string Requirement => TieBreaker is { } first
        ? $"{first.Name}, the node of the pair with the lower address"
        : $"more than half of the {Nodes.Length} nodes";

    /// <summary>In a pair, the node with the lower address may act alone, as in Akka's keep-majority strategy.</summary>
    private ClusterNode? TieBreaker => Nodes.Length == 2 ? Nodes.MinBy(SortKeyOf, StringComparer.Ordinal) : null;

    public bool IsReachedBy(IEnumerable<string> names) =>
        TieBreaker is { } first ? names.Contains(first.Name) : 2 * names.Count() > Nodes.Length;

    private static string SortKeyOf(ClusterNode node) => IPEndPoint.TryParse(node.Endpoint, out var endpoint)
        ? $"{Convert.ToHexString(endpoint.Address.GetAddressBytes())}{endpoint.Port:x4}"
        : node.Endpoint;
}
