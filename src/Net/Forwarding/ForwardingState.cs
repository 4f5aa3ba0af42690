using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The frontends that the kernel forwards and the servers of their backends. Maps tracked connections to both. Used by one thread.
/// </summary>
internal sealed class ForwardingState
{
    private static readonly WireAddress LoopbackV6 = WireAddress.From(IPAddress.IPv6Loopback);

    private readonly SortedDictionary<string, FrontendSettings> _frontends = new(StringComparer.Ordinal);
    private readonly HashSet<string> _open = [];
    private readonly Dictionary<string, ServerPool> _pools = [];
    private Dictionary<(byte Protocol, WireAddress Address, int Port), FrontendSettings> _binds = [];

    /// <summary>The frontends that accept new connections.</summary>
    public ImmutableArray<FrontendSettings> OpenFrontends => [.. _frontends.Values.Where(frontend => _open.Contains(frontend.Name))];

    /// <summary>The names of the open frontends, and of closed ones that may still have connections.</summary>
    public IReadOnlyCollection<string> Frontends => _frontends.Keys;

    /// <summary>The settings of <see cref="Frontends"/>.</summary>
    public ImmutableArray<FrontendSettings> All => [.. _frontends.Values];

    /// <summary>The machine's addresses at the last poll.</summary>
    public IReadOnlySet<WireAddress> LocalAddresses { get; set; } = new HashSet<WireAddress>();

    public IReadOnlyDictionary<string, ServerPool> Pools => _pools;

    public ServerEndpoints Endpoints { get; } = new();

    /// <summary>The endpoints of the servers that still serve their existing clients.</summary>
    public ImmutableHashSet<ServerEndpoint> Serving { get; private set; } = [];

    /// <summary>Opens a frontend, replacing any with the same name.</summary>
    /// <returns>An action that undoes the change.</returns>
    public Action OpenFrontend(FrontendSettings frontend)
    {
        var (former, wasOpen) = (_frontends.GetValueOrDefault(frontend.Name), _open.Contains(frontend.Name));
        _frontends[frontend.Name] = frontend;
        _open.Add(frontend.Name);
        RebuildIndexes();
        return () =>
        {
            if (former is null)
                _frontends.Remove(frontend.Name);
            else
                _frontends[frontend.Name] = former;
            if (!wasOpen)
                _open.Remove(frontend.Name);
            RebuildIndexes();
        };
    }

    /// <returns>True if the frontend was open.</returns>
    public bool CloseFrontend(string frontend) => _open.Remove(frontend);

    public bool IsOpen(string frontend) => _open.Contains(frontend);

    /// <returns>True if a frontend uses the backend.</returns>
    public bool SetPool(ServerPool pool)
    {
        _pools[pool.Name] = pool;
        if (_frontends.Values.All(frontend => frontend.Backend != pool.Name))
            return false;
        RebuildIndexes();
        return true;
    }

    /// <summary>Forgets the other backends, unless a closed frontend may still have connections to them.</summary>
    public void RetainPools(IEnumerable<string> backends)
    {
        foreach (var removed in _pools.Keys.Except(backends).Except(_frontends.Values.Select(frontend => frontend.Backend)).ToList())
            _pools.Remove(removed);
    }

    /// <summary>
    /// True if a client's next packet reaches the same server without conntrack state: the server is chosen by hash and does not see a
    /// node's address.
    /// </summary>
    public bool IsStateless(string backend, string server) =>
        _pools.GetValueOrDefault(backend) is { } pool && ForwardScript.IsStateless(pool) && pool.Servers.Any(each => each.Name == server);

    /// <summary>
    /// Finds the frontend and server name of a connection. The frontend is null and the name is empty if they are unknown.
    /// </summary>
    public (FrontendSettings? Frontend, string Server) Find(in TrackedConnection connection)
    {
        var any = WireAddress.From(connection.Destination.IsV4 ? IPAddress.Any : IPAddress.IPv6Any);
        if (!_binds.TryGetValue((connection.Protocol, connection.Destination, connection.DestinationPort), out var frontend)
            && !(_binds.TryGetValue((connection.Protocol, any, connection.DestinationPort), out frontend)
                && IsForAnyAddress(connection, frontend)))
        {
            return (null, "");
        }

        return (frontend, Endpoints.Find(EndpointOf(connection, frontend)) ?? "");
    }

    /// <summary>Returns the endpoint to which a connection of a frontend is forwarded.</summary>
    public ServerEndpoint EndpointOf(in TrackedConnection connection, FrontendSettings frontend)
    {
        var isKept = connection.ServerPort == connection.DestinationPort
            && _pools.GetValueOrDefault(frontend.Backend) is { Balancing.KeepsPort: true };
        return new(frontend.Backend, connection.Server, isKept ? ServerEndpoint.KeptPort : connection.ServerPort);
    }

    /// <summary>
    /// True for a flow that Linux tracked before the frontend opened or the VIP arrived. NAT sees only the first packet of a flow, so a
    /// client that keeps sending from one port would never reach a server.
    /// </summary>
    public bool BypassesNat(in TrackedConnection connection) =>
        connection is { IsRestartable: true, IsTranslated: false } && LocalAddresses.Contains(connection.Destination)
        && !LocalAddresses.Contains(connection.Client) && Find(connection) is ({ } frontend, "") && IsOpen(frontend.Name);

    // A wildcard bind does not cover a connection to another machine, even if another program translates it. A connection to a VIP that
    // has moved away is recognized by its server.
    private bool IsForAnyAddress(in TrackedConnection connection, FrontendSettings frontend)
    {
        if (IsLoopback(connection.Destination))
            return false;
        return LocalAddresses.Contains(connection.Destination)
            ? connection.IsTranslated || connection.IsRestartable
            : connection.IsTranslated && Endpoints.Find(EndpointOf(connection, frontend)) is not null;
    }

    private static bool IsLoopback(WireAddress address) => address.IsV4 ? address.V4 >> 24 == 127 : address == LoopbackV6;

    private void RebuildIndexes()
    {
        var pools = All.Select(frontend => frontend.Backend).Distinct().Select(_pools.GetValueOrDefault).OfType<ServerPool>().ToList();
        Endpoints.Update(pools);
        Serving =
        [
            .. from pool in pools
               from server in pool.Servers.Concat(pool.BoundOnly)
               select ServerEndpoint.Of(pool, server.Endpoint),
        ];
        _binds = _frontends.Values.OrderBy(frontend => !IsOpen(frontend.Name))
            .SelectMany(frontend => Binds(frontend).Select(bind => (Bind: bind, Frontend: frontend)))
            .DistinctBy(pair => pair.Bind).ToDictionary(pair => pair.Bind, pair => pair.Frontend);
    }

    private static IEnumerable<(byte Protocol, WireAddress Address, int Port)> Binds(FrontendSettings frontend) =>
    [
        .. frontend.Binds.Select(bind => (TrackedConnection.Tcp, WireAddress.From(bind.Address), bind.Port)),
        .. (frontend.Kernel?.UdpBinds ?? []).Select(bind => (TrackedConnection.Udp, WireAddress.From(bind.Address), bind.Port)),
    ];
}
