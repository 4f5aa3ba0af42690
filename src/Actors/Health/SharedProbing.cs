using System.Collections.Immutable;
using System.Text;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Common;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Selects the nodes that probe a server, and derives from their reports the result that the remaining nodes use. Has no side effects.
/// </summary>
internal static class SharedProbing
{
    /// <summary>
    /// Returns the nodes that probe a server, by rendezvous hashing of node and server. Every node computes the same set, and a membership
    /// change alters it minimally.
    /// </summary>
    /// <param name="count">The number of nodes; 0 for all.</param>
    public static ImmutableArray<string> SelectProbingNodes(ServerName server, IEnumerable<string> nodes, int count) => count == 0
        ? [.. nodes]
        : [.. nodes.OrderByDescending(node => Score(node, server)).ThenBy(node => node, StringComparer.Ordinal).Take(count)];

    /// <summary>Returns the node with a server's address or host name, or all nodes if none has it.</summary>
    public static ImmutableArray<string> SelectNodeOn(string host, ImmutableArray<string> nodes, Membership view) =>
        nodes.FirstOrDefault(node => view.Nodes[node].Host.Trim('[', ']') == host || node == host.Split('.')[0]) is { } local
            ? [local]
            : nodes;

    /// <summary>
    /// Returns the result that the probing nodes report for a server, or null if none of them has a current result from its own probe. One
    /// successful probe is enough to count the server as up, because a node that uses this result verifies separately that it can reach the
    /// server.
    /// </summary>
    /// <param name="address">
    /// The server's address in this node's settings. Results for another address are ignored; they come from a node with an older or newer
    /// configuration.
    /// </param>
    /// <param name="probers">The nodes whose results count. This node is skipped.</param>
    public static PeerCheckResult? PeerHealthOf(
        ClusterSnapshot snapshot, string self, ServerName server, string address, IEnumerable<string> probers)
    {
        PeerCheckResult? best = null;
        foreach (var node in probers.Where(node => node != self && snapshot.HasCurrentReport(node)))
        {
            var health = snapshot.Health.Find(node, server.Backend, server.Server);
            // A result without a probe code was itself copied from other nodes, so it does not count.
            if (health is null || (health.Address ?? address) != address || health.Check == nameof(ProbeCode.Unknown)
                || DisplayText.ParseHealthState(health.State) is not { } state || state == HealthState.Starting)
            {
                continue;
            }

            var result = new PeerCheckResult(state, node, $"{health.Check} {health.Detail}".TrimEnd())
            {
                Code = Enum.TryParse<ProbeCode>(health.Check, out var code) ? code : ProbeCode.Unknown,
                IsSlow = health.Marks.HasFlag(CheckMarks.Slow),
            };
            if (state.IsUsable())
                return result;

            best ??= result;
        }

        return best;
    }

    // FNV-1a with the SplitMix64 finalizer. Unlike string.GetHashCode, it is the same on every machine and in every release.
    private static ulong Score(string node, ServerName server)
    {
        var hash = StableHash.ComputeFnv(Encoding.UTF8.GetBytes($"{node}\0{server.Backend}/{server.Server}"));
        hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9UL;
        hash = (hash ^ (hash >> 27)) * 0x94d049bb133111ebUL;
        return hash ^ (hash >> 31);
    }
}

/// <summary>Another node's check result for a server.</summary>
/// <param name="Check">The code and detail of its last probe, for display.</param>
internal sealed record PeerCheckResult(HealthState State, string Node, string Check)
{
    public ProbeCode Code { get; init; }

    /// <inheritdoc cref="CheckMarks.Slow"/>
    public bool IsSlow { get; init; }
}
