using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Health.Databases;

/// <summary>One node's choice of a backend's primary. Nodes learn each other's choices from their health reports.</summary>
/// <param name="SinceUnixMs">By that node's clock. All nodes compare the same values, so they agree even if a clock is wrong.</param>
/// <param name="IsSuccessor">True if the node saw this server take over from another primary.</param>
internal sealed record PrimaryVote(string Server, long SinceUnixMs, bool IsSuccessor)
{
    /// <summary>The peer that has made the choice; empty for this node.</summary>
    public string Node { get; init; } = "";

    /// <summary>True if the failover manager confirms the server to that peer now.</summary>
    public bool IsConfirmed { get; init; }

    /// <inheritdoc cref="ProbeResult.WriterTerm"/>
    public long? Term { get; init; }

    /// <summary>True if the server is going down on that peer.</summary>
    public bool IsFailing { get; init; }

    /// <inheritdoc cref="ProbeResult.HasTakenOver"/>
    public bool HasTakenOver { get; init; }

    public static ImmutableArray<PrimaryVote> OfPeers(ClusterSnapshot snapshot, string self, BackendSettings backend) =>
    [
        .. snapshot.Reports.Keys.Where(node => node != self && snapshot.HasCurrentReport(node))
            .Select(node => OfPeer(snapshot, node, backend)).OfType<PrimaryVote>(),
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

    /// <summary>
    /// Returns the winning choice among writers that share their data, or null: the one after the most proven failovers, and then the
    /// oldest. Votes are not counted, because several returning nodes must not overrule the one that kept serving.
    /// </summary>
    public static PrimaryVote? FindSenior(IEnumerable<PrimaryVote> votes) => votes.OrderByDescending(vote => vote.Term)
        .ThenBy(vote => vote.SinceUnixMs)
        .ThenBy(vote => vote.Server, StringComparer.Ordinal)
        .FirstOrDefault();

    private static PrimaryVote? OfPeer(ClusterSnapshot snapshot, string node, BackendSettings backend)
    {
        var votes = from server in backend.Servers
                    where backend.RoleOf(server)?.ChoosesPrimary == true
                    let health = snapshot.Health.Find(node, backend.Name, server.Name)
                    where health?.Address == server.Address && IsInUse(health) && health.Marks.HasFlag(CheckMarks.Primary)
                    orderby server.Backup
                    select new PrimaryVote(server.Name, health.SinceUnixMs, health.Marks.HasFlag(CheckMarks.Successor))
                    {
                        Node = node,
                        IsConfirmed = health.Marks.HasFlag(CheckMarks.Confirmed),
                        Term = health.WriterTerm,
                        IsFailing = !IsUp(health),
                        HasTakenOver = health.Marks.HasFlag(CheckMarks.TakenOver),
                    };
        return votes.FirstOrDefault();
    }

    private static bool IsInUse(ClusterMessages.ServerHealth health) => health.WriterTerm is not null || IsUp(health);

    private static bool IsUp(ClusterMessages.ServerHealth health) =>
        DisplayText.ParseHealthState(health.State) == HealthState.Up || health.Marks.HasFlag(CheckMarks.HeldBack);
}
