using HaActors.Net.Link;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Net.Forwarding;

/// <summary>The part of kernel forwarding that moves flows away from a server.</summary>
public sealed partial class KernelForwarding
{
    private readonly HashSet<(string Backend, string Server)> _flowsToMove = [];
    private readonly HashSet<(string Backend, string Server)> _flowsToReset = [];

    /// <inheritdoc cref="Traffic.IDataPlane.MoveUdpFlows"/>
    public void MoveUdpFlows(string backend, string server) => TryPost(() =>
    {
        // The next poll does the work, so that repeated requests cannot pile up behind a large conntrack table.
        if (OpenFrontends.Any(frontend => frontend.Backend == backend && frontend.Kernel is { UdpBinds.IsEmpty: false }))
            _flowsToMove.Add((backend, server));
    });

    /// <inheritdoc cref="Traffic.IDataPlane.ResetForwarded"/>
    public void ResetForwarded(string backend, string server) => TryPost(() =>
    {
        if (OpenFrontends.Any(frontend => frontend.Backend == backend))
            _flowsToReset.Add((backend, server));
    });

    private int Kill(SessionFilter filter)
    {
        var owned = LocalAddresses.ReadAll(includeLoopback: false);
        var ended = TrackedConnections.DeleteEntries(connection => _state.Find(connection) is ({ } frontend, var server)
            && !ForwardingSnapshot.IsReplica(connection, frontend, owned)
            && (connection.IsOpen || connection.IsRestartable) && !_state.IsStateless(frontend.Backend, server)
            && (filter.Frontend ?? frontend.Name) == frontend.Name
            && (filter.Backend ?? frontend.Backend) == frontend.Backend
            && (filter.Server ?? server) == server);
        return ended + _direct.Kill(filter);
    }

    /// <summary>Deletes UDP flows and unanswered TCP connections to removed servers, so their next packets go to another server.</summary>
    private void DeleteStaleFlows()
    {
        var serving = _state.Serving;
        if (serving.SetEquals(_serving))
            return;
        _serving = serving;
        _state.LocalAddresses = LocalAddresses.ReadAll();
        DeleteFlows(endpoint => !serving.Contains(endpoint));
    }

    private void MoveRequestedFlows()
    {
        if (_isStale)
            return;
        foreach (var (backend, server) in _flowsToReset)
            Kill(new SessionFilter(Backend: backend, Server: server));
        _flowsToReset.Clear();
        if (_flowsToMove.Count == 0)
            return;
        var endpoints = new HashSet<ServerEndpoint>();
        foreach (var pool in _state.Pools.Values)
        {
            foreach (var server in pool.BoundOnly.Where(server => _flowsToMove.Contains((pool.Name, server.Name))))
            {
                _direct.ForgetUdpFlows(pool, server);
                if (!_state.OpenFrontends.Any(frontend => frontend.Backend == pool.Name))
                    continue;
                // A sticky client would return with its next datagram.
                if (StickySet.Of(pool, server) is { } clients)
                    _ = _nft.Run(clients.Flush($"inet {ForwardScript.Table}"));
                endpoints.Add(ServerEndpoint.Of(pool, server.Endpoint));
            }
        }

        _flowsToMove.Clear();
        if (endpoints.Count > 0)
            DeleteFlows(endpoints.Contains);
    }

    private void DeleteFlows(Func<ServerEndpoint, bool> matches) => TrackedConnections.DeleteEntries(connection =>
        connection.IsRestartable
        && _state.Find(connection).Frontend is { } frontend
        && matches(_state.EndpointOf(connection, frontend)));
}
