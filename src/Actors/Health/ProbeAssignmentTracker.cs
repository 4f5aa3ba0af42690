using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Works out from each cluster snapshot which servers this node must probe and which check results of its peers have changed. If all nodes
/// probe a server, the peers' results matter only until this node has a result of its own.
/// </summary>
internal sealed class ProbeAssignmentTracker(NodeConfiguration settings)
{
    private readonly string _self = settings.Node.Name;
    private readonly Dictionary<ServerName, ProbeAssignment?> _sent = [];     // null: must be sent again
    private readonly Dictionary<ServerName, ImmutableArray<string>> _probers = [];
    private readonly HashSet<ServerName> _withLocalResult = [];
    private ImmutableArray<CheckedServer> _servers = ServersOf(settings);
    private ImmutableArray<CheckedServer>? _undecided;     // null: must be recomputed
    private ImmutableArray<string> _nodes = [];

    /// <summary>Applies new settings.</summary>
    /// <param name="changed">The backends whose assignments are sent again, because their checks may have restarted.</param>
    public void Update(NodeConfiguration next, IReadOnlySet<string> changed)
    {
        var servers = ServersOf(next);
        var kept = servers.Intersect(_servers).Select(server => server.Name).ToHashSet();
        foreach (var server in _servers.Where(server => !kept.Contains(server.Name)))
        {
            _sent.Remove(server.Name);
            _probers.Remove(server.Name);
        }

        foreach (var server in kept.Where(server => changed.Contains(server.Backend) && _sent.ContainsKey(server)))
            _sent[server] = null;
        _withLocalResult.IntersectWith(kept);
        (_servers, _undecided) = (servers, null);
    }

    /// <summary>Records that a server has a result, if this node's own probe produced it.</summary>
    public void RecordResult(ServerName server, HealthMessages.ServerChecked result)
    {
        if (result.Last.Code != ProbeCode.Unknown && _withLocalResult.Add(server))
            _undecided = null;
    }

    /// <summary>Returns the assignments that changed, by server.</summary>
    public IEnumerable<(ServerName Server, ProbeAssignment Duty)> Changes(ClusterSnapshot snapshot)
    {
        // Probes are shared only among reachable nodes, because the results of an unreachable node would not reach the others.
        ImmutableArray<string> nodes = [.. snapshot.View.Nodes.Values.Where(node => node.IsUp && node.Reachable).Select(node => node.Name)];
        if (!nodes.SequenceEqual(_nodes))
        {
            _nodes = nodes;
            _probers.Clear();
        }

        // Nothing to do if this node is alone, as at startup, and every check still has its initial assignment.
        if (_sent.Count == 0 && nodes.All(node => node == _self))
            yield break;

        // Cache the list of servers whose assignment can still change. It is short in a large cluster, where all nodes probe most servers,
        // and snapshots arrive several times a second.
        var undecided = _undecided ??= [.. _servers.Where(server => server.ProbedBy > 0 || !_withLocalResult.Contains(server.Name))];
        foreach (var (name, address, probedBy, host) in undecided)
        {
            var assignment = AssignmentOf(snapshot, name, address, probedBy, host);
            if (_sent.GetValueOrDefault(name, ProbeAssignment.Initial) != assignment)
            {
                _sent[name] = assignment;
                yield return (name, assignment);
            }
        }
    }

    private ProbeAssignment AssignmentOf(ClusterSnapshot snapshot, ServerName server, string address, int count, string? host)
    {
        if (!_probers.TryGetValue(server, out var probers))
        {
            _probers[server] = probers = host is null
                ? SharedProbing.SelectProbingNodes(server, _nodes, count)
                : SharedProbing.SelectNodeOn(host, _nodes, snapshot.View);
        }

        // A node that is not yet a member has no peers to rely on.
        var isAssigned = count == 0 || !_nodes.Contains(_self) || probers.Contains(_self);
        return new ProbeAssignment(isAssigned, SharedProbing.PeerHealthOf(snapshot, _self, server, address, probers));
    }

    private static ImmutableArray<CheckedServer> ServersOf(NodeConfiguration settings) =>
    [
        .. from backend in settings.Backends
           from server in backend.Servers
           let check = backend.CheckOf(server)
           where check is not null
           let host = check.IsProbedLocally ? server.Host : null
           select new CheckedServer(new ServerName(backend.Name, server.Name), server.Address, check.ProbedBy, host),
    ];

    /// <param name="ProbingHost">The machine whose node probes the server; null if any nodes may.</param>
    private sealed record CheckedServer(ServerName Name, string Address, int ProbedBy, string? ProbingHost);
}
