using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>One node's choice of a backend's primary. Nodes learn each other's choices from their health reports.</summary>
/// <param name="SinceUnixMs">By that node's clock. All nodes compare the same values, so they agree even if a clock is wrong.</param>
/// <param name="IsSuccessor">True if the node saw this server take over from another primary.</param>
internal sealed record PrimaryVote(string Server, long SinceUnixMs, bool IsSuccessor)
{
    /// <summary>The end of a successor's check detail. Peers read it, so it must not change.</summary>
    public const string SuccessorSuffix = " after a failover";

    /// <summary>The peer that has made the choice; empty for this node.</summary>
    public string Node { get; init; } = "";

    /// <summary>True if the failover manager confirms the server to that peer now.</summary>
    public bool IsConfirmed { get; init; }

    public static ImmutableArray<PrimaryVote> OfPeers(ClusterSnapshot snapshot, string self, BackendSettings backend) =>
    [
        .. from node in snapshot.Reports.Keys
           where node != self && snapshot.HasCurrentReport(node)
           from server in backend.Servers
           let health = snapshot.Health.Find(node, backend.Name, server.Name)
           where health is { Check: nameof(ProbeCode.L7OK) } && health.Address == server.Address
           where DisplayText.ParseHealthState(health.State) == HealthState.Up && health.Detail.Contains("primary", StringComparison.Ordinal)
           select new PrimaryVote(server.Name, health.SinceUnixMs, health.Detail.EndsWith(SuccessorSuffix, StringComparison.Ordinal))
           {
               Node = node,
               IsConfirmed = health.Detail.Contains(ProbeResult.ConfirmedBy, StringComparison.Ordinal),
           },
    ];

    /// <summary>
    /// Returns the server with the most votes, or null. In a tie, the latest failover wins, because the other side of a partition has
    /// missed it. Without a failover the oldest choice wins, so that a starting node follows the others.
    /// </summary>
    public static string? Count(IEnumerable<PrimaryVote> votes) => votes.GroupBy(vote => vote.Server)
        .OrderByDescending(server => server.Count())
        .ThenByDescending(server => server.Max(vote => vote.IsSuccessor ? vote.SinceUnixMs : long.MinValue))
        .ThenBy(server => server.Min(vote => vote.SinceUnixMs))
        .ThenBy(server => server.Key, StringComparer.Ordinal)
        .FirstOrDefault()?.Key;
}
