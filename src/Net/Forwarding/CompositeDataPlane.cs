using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Net.Forwarding;

/// <summary>
/// A node's data plane: the kernel forwards frontends of mode kernel, and the proxy serves all others. Every server pool is passed to both
/// the kernel forwarder and the proxy.
/// </summary>
/// <param name="proxy">Disposed together with this object, as is the kernel forwarder.</param>
public sealed class CompositeDataPlane(IDataPlane proxy, KernelForwarding kernel) : IDataPlane
{
    private readonly ConcurrentDictionary<string, bool> _hasServers = [];

    public ClientGuard Guard => proxy.Guard;

    public ILimitRegistry Limits => proxy.Limits;

    public TicketKeyRing TicketKeys => proxy.TicketKeys;

    public void OpenFrontend(FrontendSettings frontend)
    {
        // Open the frontend in its new data plane before closing it in the old one, so no client is refused.
        if (frontend.Kernel is null)
        {
            proxy.OpenFrontend(frontend);
            kernel.Close(frontend.Name);
        }
        else
        {
            kernel.Open(frontend);
            proxy.CloseFrontend(frontend.Name);
        }

        Guard.ForwardedPorts = kernel.Ports;
    }

    public void CloseFrontend(string frontend)
    {
        kernel.Close(frontend);
        proxy.CloseFrontend(frontend);
        Guard.ForwardedPorts = kernel.Ports;
    }

    public ImmutableArray<FailureCount> TakeFailures() => proxy.TakeFailures();

    public TopSample TakeTopSample() => proxy.TakeTopSample();

    public ImmutableArray<RouteStep> TraceRoute(RouteQuery query) => proxy.TraceRoute(query);

    public void BeginRevision() => proxy.BeginRevision();

    public void CommitRevision() => proxy.CommitRevision();

    public void ReplacePool(ServerPool pool)
    {
        proxy.ReplacePool(pool);
        kernel.ReplacePool(pool);
        _hasServers[pool.Name] = !pool.Servers.IsEmpty;
    }

    /// <summary>Whether the last pool of a backend had a server for new connections.</summary>
    public bool HasServers(string backend) => _hasServers.GetValueOrDefault(backend);

    public int KillSessions(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed) =>
        proxy.KillSessions(filter, outcome) + kernel.KillConnections(filter);

    public DataPlaneCounters ReadCounters()
    {
        var (read, forwarded) = (proxy.ReadCounters(), kernel.Read());
        if (forwarded == ForwardingSnapshot.None)
            return read;
        var frontends = forwarded.Frontends.ToDictionary(frontend => frontend.Frontend);
        var backends = forwarded.Servers.Keys.Select(server => server.Backend).ToHashSet();
        return read with
        {
            Frontends =
            [
                .. read.Frontends.Select(frontend => frontends.Remove(frontend.Frontend, out var other) ? Sum(frontend, other) : frontend),
                .. frontends.Values,
            ],
            Backends = [.. read.Backends.Select(backend => backends.Contains(backend.Backend) ? Sum(backend, forwarded) : backend)],
        };
    }

    public void SetStopping(bool isStopping) => proxy.SetStopping(isStopping);

    public void SetDrainingAddresses(ImmutableArray<IPAddress> addresses) => proxy.SetDrainingAddresses(addresses);

    public ImmutableArray<SessionInfo> ListSessions(SessionFilter filter, int max) => proxy.ListSessions(filter, max);

    public IReadOnlyList<StickEntry> TakeStickChanges(int max) => proxy.TakeStickChanges(max);

    public StickPage ReadStickEntries(string? backend, StickCursor from, int max) => proxy.ReadStickEntries(backend, from, max);

    public IReadOnlyList<StickEntry> MergeStickEntries(IReadOnlyCollection<StickEntry> entries) => proxy.MergeStickEntries(entries);

    public IReadOnlyList<StickTableInfo> ListStickTables() => proxy.ListStickTables();

    public int PurgeCache(CachePurge purge) => proxy.PurgeCache(purge);

    public void ResetPeaks() => proxy.ResetPeaks();

    public void Dispose()
    {
        kernel.Dispose();
        proxy.Dispose();
    }

    private static FrontendCounters Sum(FrontendCounters one, FrontendCounters other) =>
        one with { Sessions = one.Sessions + other.Sessions, Total = one.Total + other.Total, IsOpen = one.IsOpen || other.IsOpen };

    private static BackendCounters Sum(BackendCounters one, ForwardingSnapshot other) => one with
    {
        Servers =
        [
            .. one.Servers.Select(server =>
                other.Servers.GetValueOrDefault((server.Backend, server.Server)) is { } forwarded and not { Total: 0, Sessions: 0 }
                    ? Sum(server, forwarded)
                    : server),
        ],
    };

    private static ServerCounters Sum(ServerCounters one, ServerCounters other) =>
        one with { Sessions = one.Sessions + other.Sessions, Total = one.Total + other.Total };
}
