using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Mailboxes;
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
    // Keeps the requests to the proxy and the kernel in the order of the changes. Nothing waits while holding it.
    private readonly Lock _order = new();

    // The frontends that the kernel forwards. Locked while rules are loaded, which may take seconds.
    private readonly Dictionary<string, FrontendSettings> _forwarded = [];
    private volatile ProxyConfiguration _wanted = ProxyConfiguration.Empty;

    public event Action? CountersPushed
    {
        add => proxy.CountersPushed += value;
        remove => proxy.CountersPushed -= value;
    }

    public ClientGuard Guard => proxy.Guard;

    public ILimitRegistry Limits => proxy.Limits;

    public TicketKeyRing TicketKeys => proxy.TicketKeys;

    public DataPlaneCounters Counters => Sum(proxy.Counters, kernel.Read());

    public ProxyConfiguration? Configuration => proxy.Configuration is null ? null : _wanted;

    public Task Silence => proxy.Silence;

    // A frontend whose mode changes opens in its new data plane before it closes in the old one, so no client is refused.
    public async Task<ImmutableDictionary<string, string>> ApplyAsync(ProxyConfiguration configuration)
    {
        var previous = Configuration;
        SetWanted(_ => configuration);
        var unforwarded = await Task.Run(() => OpenForwarded(only: null));
        try
        {
            if (previous is not null && unforwarded.FirstOrDefault(each => IsChanged(each.Key, previous, configuration)).Value is { } error)
                throw error;
            var failures = await ApplyToProxyAsync();
            failures = failures.SetItems(unforwarded.Select(each => KeyValuePair.Create(each.Key, each.Value.Message)));
            RemoveUnwanted(frontend => !failures.ContainsKey(frontend));
            return failures;
        }
        catch (ListenException) when (previous is not null)
        {
            Restore(previous);
            throw;
        }
    }

    public async Task OpenFrontendAsync(string frontend)
    {
        Task opening;
        lock (_order)
        {
            _wanted = _wanted.WithOpen(frontend);
            opening = proxy.OpenFrontendAsync(frontend);
        }

        if (OpenForwarded(frontend).TryGetValue(frontend, out var failure))
            throw failure;
        await opening;
        CloseForwarded(frontend.Equals);
    }

    public Task CloseFrontendAsync(string frontend)
    {
        Task closing;
        lock (_order)
        {
            _wanted = _wanted.WithClosed(frontend);
            closing = proxy.CloseFrontendAsync(frontend);
        }

        CloseForwarded(frontend.Equals);
        return closing;
    }

    // The kernel does not wait for the worker, which may be stopped.
    public Task ReplacePoolAsync(ServerPool pool)
    {
        lock (_order)
        {
            _wanted = _wanted.WithServers(pool);
            if (_wanted.Pools.TryGetValue(pool.Name, out var active))
                kernel.ReplacePool(active);
            return proxy.ReplacePoolAsync(pool);
        }
    }

    /// <summary>Whether the last pool of a backend had a server for new connections.</summary>
    public bool HasServers(string backend) => Configuration?.Pools.GetValueOrDefault(backend) is { Servers.IsEmpty: false };

    public async Task<int> KillSessionsAsync(SessionFilter filter, SessionOutcome outcome = SessionOutcome.Killed)
    {
        var proxied = proxy.KillSessionsAsync(filter, outcome);
        return kernel.KillConnections(filter) + await proxied;
    }

    public Task CloseIdleStreamsAsync() => proxy.CloseIdleStreamsAsync();

    public Task<int> SetPlacementAsync(PlacementOrder? order) => proxy.SetPlacementAsync(order);

    public Task<int> CountMisplacedAsync(PlacementOrder order) => proxy.CountMisplacedAsync(order);

    public void MoveUdpFlows(string backend, string server) => kernel.MoveUdpFlows(backend, server);

    public void ResetForwarded(string backend, string server) => kernel.ResetForwarded(backend, server);

    public Task RefreshCountersAsync() => proxy.RefreshCountersAsync();

    public Task PingAsync() => proxy.PingAsync();

    public async Task<SettleOutcome> SettleAsync()
    {
        var proxied = proxy.SettleAsync();
        return await kernel.SettleAsync() ? await proxied : SettleOutcome.KernelFailed;
    }

    public void SetStopping(bool isStopping) => proxy.SetStopping(isStopping);

    public void SetDrainingAddresses(ImmutableArray<IPAddress> addresses) => proxy.SetDrainingAddresses(addresses);

    public Task<ImmutableArray<SessionInfo>> ListSessionsAsync(SessionFilter filter, int max) => proxy.ListSessionsAsync(filter, max);

    public Task<ImmutableArray<StickEntry>> TakeStickChangesAsync(int max) => proxy.TakeStickChangesAsync(max);

    public Task<StickPage> ReadStickEntriesAsync(string? backend, StickCursor from, int max) =>
        proxy.ReadStickEntriesAsync(backend, from, max);

    public Task<ImmutableArray<StickEntry>> MergeStickEntriesAsync(IReadOnlyCollection<StickEntry> entries) =>
        proxy.MergeStickEntriesAsync(entries);

    public Task<T> AskAsync<T>(ProxyQuery<T> query) => proxy.AskAsync(query);

    public Task<int> PurgeCacheAsync(CachePurge purge) => proxy.PurgeCacheAsync(purge);

    public Task ResetPeaksAsync() => proxy.ResetPeaksAsync();

    public void Dispose()
    {
        kernel.Dispose();
        proxy.Dispose();
    }

    private static bool IsChanged(string frontend, ProxyConfiguration previous, ProxyConfiguration next) =>
        !new SettingsComparer().AreEqual(
            previous.Frontends.FirstOrDefault(each => each.Name == frontend), next.Frontends.First(each => each.Name == frontend));

    private void SetWanted(Func<ProxyConfiguration, ProxyConfiguration> change)
    {
        lock (_order)
        {
            var next = change(_wanted);
            foreach (var pool in next.Pools.Values.Where(pool => pool != _wanted.Pools.GetValueOrDefault(pool.Name)))
                kernel.ReplacePool(pool);
            _wanted = next;
        }
    }

    private Task<ImmutableDictionary<string, string>> ApplyToProxyAsync()
    {
        lock (_order)
            return proxy.ApplyAsync(_wanted with { Frontends = _wanted.Frontends.RemoveAll(frontend => frontend.Kernel is not null) });
    }

    /// <summary>Undoes the changes to the kernel. The health of the servers may have changed meanwhile.</summary>
    private void Restore(ProxyConfiguration previous)
    {
        SetWanted(rejected => rejected.Pools.Values.Aggregate(previous, (restored, pool) => restored.WithServers(pool)));
        OpenForwarded(only: null);
        RemoveUnwanted(_ => true);
    }

    private void RemoveUnwanted(Func<string, bool> mayClose)
    {
        CloseForwarded(mayClose);
        // Only now does the guard have the allowed clients of this configuration.
        Guard.Forwarded = _wanted.Frontends.RemoveAll(frontend => frontend.Kernel is null);
        lock (_order)
            kernel.RetainPools(_wanted.Pools.Keys);
    }

    private IEnumerable<FrontendSettings> ListForwarded() => _wanted.Listening().Where(frontend => frontend.Kernel is not null);

    /// <summary>Gives the kernel the frontends that are new or have changed. Returns the failures.</summary>
    private Dictionary<string, ListenException> OpenForwarded(string? only)
    {
        Dictionary<string, ListenException> failures = [];
        lock (_forwarded)
        {
            foreach (var frontend in ListForwarded().Where(frontend => only is null || only == frontend.Name))
            {
                try
                {
                    if (!new SettingsComparer().AreEqual(_forwarded.GetValueOrDefault(frontend.Name), frontend))
                        kernel.Open(frontend);
                    _forwarded[frontend.Name] = frontend;
                }
                catch (ListenException error)
                {
                    failures[frontend.Name] = error;
                }
            }
        }

        return failures;
    }

    /// <summary>Closes the matching frontends that the kernel should no longer forward.</summary>
    private void CloseForwarded(Func<string, bool> matches)
    {
        lock (_forwarded)
        {
            foreach (var frontend in _forwarded.Keys.Except(ListForwarded().Select(each => each.Name)).Where(matches).ToList())
            {
                kernel.Close(frontend);
                _forwarded.Remove(frontend);
            }
        }
    }

    private static DataPlaneCounters Sum(DataPlaneCounters read, ForwardingSnapshot forwarded)
    {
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
