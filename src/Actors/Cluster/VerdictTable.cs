using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The newest verdicts of the nodes on their servers, by node, backend and piece. Immutable. With shared checks every node looks up every server
/// in each picture, so that each piece has an index, made when the first of it is asked for.
/// </summary>
public sealed class VerdictTable
{
    private readonly ImmutableDictionary<(string Node, string Backend, int Piece), Piece> _pieces;

    private VerdictTable(ImmutableDictionary<(string Node, string Backend, int Piece), Piece> pieces) => _pieces = pieces;

    /// <summary>Before any node has said anything.</summary>
    public static VerdictTable Empty { get; } = new(ImmutableDictionary<(string, string, int), Piece>.Empty);

    /// <summary>All pieces, in order.</summary>
    public IEnumerable<ClusterMessages.HealthReport> Pieces => _pieces.OrderBy(piece => piece.Key).Select(piece => piece.Value.Report);

    /// <summary>What a report would replace; null: nothing.</summary>
    public ClusterMessages.HealthReport? Before(ClusterMessages.HealthReport report) => _pieces.GetValueOrDefault(KeyOf(report))?.Report;

    /// <summary>What a node says of a server; null: nothing.</summary>
    public ClusterMessages.ServerVerdict? Of(string node, string backend, string server)
    {
        // A server that moved to another piece is in both until the second has come.
        for (var number = 0; _pieces.TryGetValue((node, backend, number), out var piece); number++)
        {
            if (piece.Servers.Value.TryGetValue(server, out var verdict))
                return verdict;
        }

        return null;
    }

    /// <summary>Whether a node has found a usable server of a backend.</summary>
    public bool HasUsable(string node, string backend) =>
        PiecesOf(node, backend).Exists(piece => piece.Servers.Any(server => Words.HealthStateOf(server.State)?.IsUsable() == true));

    /// <summary>Whether a node has checked the servers of a backend and found all of them down.</summary>
    public bool HasFailed(string node, string backend) =>
        PiecesOf(node, backend) is [{ Servers.IsEmpty: false }, ..] pieces
        && pieces.TrueForAll(piece => piece.Servers.All(server => Words.HealthStateOf(server.State) is HealthState.Down or HealthState.GoingUp));

    /// <summary>Puts a report in its place; pieces that a longer one had behind it go.</summary>
    public VerdictTable With(ClusterMessages.HealthReport report) => new(_pieces.RemoveRange(Behind(report)).SetItem(KeyOf(report), new Piece(report)));

    /// <summary>Forgets what nodes said.</summary>
    public VerdictTable Without(ImmutableHashSet<string> nodes) =>
        _pieces.Keys.Where(key => nodes.Contains(key.Node)).ToList() is { Count: > 0 } gone ? new(_pieces.RemoveRange(gone)) : this;

    /// <summary>Forgets what was said of other backends.</summary>
    public VerdictTable Only(IReadOnlySet<string> backends) => new(_pieces.RemoveRange(_pieces.Keys.Where(key => !backends.Contains(key.Backend))));

    private static (string Node, string Backend, int Piece) KeyOf(ClusterMessages.HealthReport report) => (report.Node, report.Backend, report.Piece.Number);

    private IEnumerable<(string Node, string Backend, int Piece)> Behind(ClusterMessages.HealthReport report)
    {
        for (var piece = report.Piece.Number + report.Piece.Rest + 1; _pieces.ContainsKey((report.Node, report.Backend, piece)); piece++)
            yield return (report.Node, report.Backend, piece);
    }

    private List<ClusterMessages.HealthReport> PiecesOf(string node, string backend)
    {
        var pieces = new List<ClusterMessages.HealthReport>();
        while (_pieces.TryGetValue((node, backend, pieces.Count), out var piece))
            pieces.Add(piece.Report);
        return pieces;
    }

    private sealed class Piece(ClusterMessages.HealthReport report)
    {
        public ClusterMessages.HealthReport Report { get; } = report;

        public Lazy<Dictionary<string, ClusterMessages.ServerVerdict>> Servers { get; } = new(() => report.Servers.ToDictionary(verdict => verdict.Server));
    }
}
