using System.Collections.Immutable;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>
/// A snapshot of the connections that the kernel forwards. A UDP flow counts only for its server, and only while its frontend is
/// open. It has no defined end, so a node that is drained or stops must not wait for it.
/// </summary>
/// <param name="Sessions">
/// The open TCP connections. Connections to an address that another host has taken over are excluded, because the kernel sees no more of
/// their packets and keeps their conntrack entries for days.
/// </param>
internal sealed record ForwardingSnapshot(
    long Sessions, ImmutableArray<FrontendCounters> Frontends, ImmutableDictionary<(string Backend, string Server), ServerCounters> Servers)
{
    public static readonly ForwardingSnapshot None = new(0, [], ImmutableDictionary<(string, string), ServerCounters>.Empty);

    /// <summary>Whether the entry is the copy of a connection that another node forwards.</summary>
    public static bool IsReplica(in TrackedConnection connection, FrontendSettings frontend, HashSet<WireAddress> owned) =>
        frontend.Kernel is { ReplicatesConnections: true } && connection.FollowsDestination && !owned.Contains(connection.Destination);

    /// <summary>Counts the connections, and forgets the former servers that have none.</summary>
    /// <param name="isLoaded">False while the rules may still send new connections to former servers.</param>
    /// <param name="bypassing">
    /// Receives the flows that match <see cref="ForwardingState.BypassesNat"/>, to save a second pass over the table.
    /// </param>
    /// <exception cref="Native.LinuxException">The conntrack table cannot be read.</exception>
    public static ForwardingSnapshot Capture(
        ForwardingState state, DirectRouting direct, ForwardedConnectionTotals counts, bool isLoaded,
        List<(byte Family, byte[] Id)> bypassing)
    {
        var (frontends, servers, sum) = (new Dictionary<string, long>(), new Dictionary<(string, string), long>(), 0L);
        var here = state.LocalAddresses;
        var owned = LocalAddresses.ReadAll(includeLoopback: false);
        var connected = new HashSet<ServerEndpoint>();
        TrackedConnections.Visit((in TrackedConnection connection) =>
        {
            if (state.BypassesNat(connection))
                bypassing.Add((connection.Family, connection.Id));
            if (!(connection.IsOpen || connection.IsRestartable) || state.Find(connection) is not ({ } frontend, var server))
                return;
            connected.Add(state.EndpointOf(connection, frontend));
            if (!here.Contains(connection.Destination) || IsReplica(connection, frontend, owned))
                return;
            if (connection.IsOpen)
                Add(frontend.Name, frontend.Backend, server, 1);
            else if (connection is { Protocol: TrackedConnection.Udp, IsTranslated: true } && state.IsOpen(frontend.Name))
                AddToServer(frontend.Backend, server, 1);
        });
        foreach (var (target, sessions, flows) in direct.Poll(here))
        {
            Add(target.Frontend, target.Backend, direct.ServerOf(target), sessions);
            AddToServer(target.Backend, target.Server, flows);
        }

        if (isLoaded)
            state.Endpoints.Prune(connected);
        var members = from backend in state.All.Concat(direct.OpenFrontends).Select(frontend => frontend.Backend).Distinct()
                      from member in state.Pools.GetValueOrDefault(backend)?.Members ?? []
                      select (backend, member.Name);
        var known = state.Endpoints.Servers.Concat(direct.Servers).ToHashSet();
        known.UnionWith(members);
        counts.RetainServers(known);
        return new ForwardingSnapshot(
            sum,
            [
                .. state.Frontends.Union(direct.Frontends).Select(frontend =>
                    new FrontendCounters(frontend, frontends.GetValueOrDefault(frontend), counts.GetFrontendTotal(frontend), 0, 0, 0)
                    {
                        IsOpen = state.IsOpen(frontend) || direct.IsOpen(frontend),
                    }),
            ],
            known.ToImmutableDictionary(
                server => server,
                server => new ServerCounters(
                    server.Backend, server.Server, servers.GetValueOrDefault(server), counts.GetServerTotal(server.Backend, server.Server),
                    0, 0, 0)));

        void Add(string frontend, string backend, string server, long sessions)
        {
            frontends[frontend] = frontends.GetValueOrDefault(frontend) + sessions;
            AddToServer(backend, server, sessions);
            sum += sessions;
        }

        void AddToServer(string backend, string server, long sessions) =>
            servers[(backend, server)] = servers.GetValueOrDefault((backend, server)) + sessions;
    }
}
