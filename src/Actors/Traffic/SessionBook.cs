using System.Collections.Immutable;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Traffic;

/// <summary>
/// The sessions that each node has carried, so that their sum never falls: what a node has counted stays counted when it dies or starts anew. One per
/// process, as a reload must not forget it. Used by one actor at a time.
/// </summary>
public sealed class SessionBook
{
    private readonly Dictionary<(string Node, string Backend, int Piece), ClusterMessages.TrafficReport> _reports = [];

    /// <summary>The newest report of every node on every backend.</summary>
    public IEnumerable<ClusterMessages.TrafficReport> Reports => _reports.Values;

    /// <summary>What earlier processes of the nodes had counted at their end. Replaced when one has ended, so that reading it costs nothing.</summary>
    public ImmutableDictionary<(string Node, string Backend, string Server), long> Before { get; private set; } =
        ImmutableDictionary<(string Node, string Backend, string Server), long>.Empty;

    /// <summary>The same of their other counters.</summary>
    public ImmutableDictionary<(string Node, string Backend, string Server), ImmutableArray<long>> CountsBefore { get; private set; } =
        ImmutableDictionary<(string Node, string Backend, string Server), ImmutableArray<long>>.Empty;

    /// <summary>Takes in a report unless it is older than the one at hand. The same report again undoes <see cref="Close"/>.</summary>
    public void Take(ClusterMessages.TrafficReport report)
    {
        var key = (report.Node, report.Backend, report.Piece.Number);
        var known = _reports.GetValueOrDefault(key);
        if (known is not null && known.Incarnation == report.Incarnation && known.Version > report.Version)
            return;

        Replace(known, report);
        _reports[key] = report;
        // Pieces that a report of more servers had.
        for (var behind = report.Piece.Number + report.Piece.Rest + 1; _reports.Remove((report.Node, report.Backend, behind), out var last); behind++)
            Replace(last, report);
    }

    /// <summary>The node has gone, and no session goes through it any more.</summary>
    public void Close(string node)
    {
        foreach (var (key, report) in _reports.Where(entry => entry.Key.Node == node && entry.Value.Servers.Any(server => server.Sessions > 0)).ToArray())
            _reports[key] = report with { Servers = [.. report.Servers.Select(server => server with { Sessions = 0, Rate = 0, Waiting = 0 })] };
    }

    private void Replace(ClusterMessages.TrafficReport? last, ClusterMessages.TrafficReport next)
    {
        if (last is not null && last.Began != next.Began)
        {
            Before = Before.SetItems(last.Servers.Where(server => server.Total > 0).Select(server => KeyValuePair.Create(
                (last.Node, last.Backend, server.Server), Before.GetValueOrDefault((last.Node, last.Backend, server.Server)) + server.Total)));
            CountsBefore = CountsBefore.SetItems(last.Servers.Where(server => server.Counts is { IsEmpty: false }).Select(server => KeyValuePair.Create(
                (last.Node, last.Backend, server.Server),
                CountsBefore.GetValueOrDefault((last.Node, last.Backend, server.Server), TrafficCounts.None).Plus(server.Counts!.Value))));
        }
    }
}
