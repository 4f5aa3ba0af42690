using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Proxy;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>The frontends whose connections Linux passes on, the servers of their backends, and whose a connection is. One thread.</summary>
internal sealed class ForwardBook
{
    private readonly SortedDictionary<string, FrontendSettings> _frontends = new(StringComparer.Ordinal);
    private readonly HashSet<string> _open = [];
    private readonly Dictionary<string, ServerPool> _pools = [];
    private readonly Dictionary<(string Backend, string Server), IPEndPoint> _last = [];
    private Dictionary<(byte Protocol, WireAddress Address, int Port), FrontendSettings> _binds = [];
    private Dictionary<(string Backend, WireAddress Address, int Port), string> _servers = [];

    /// <summary>Those that take new connections.</summary>
    public ImmutableArray<FrontendSettings> Open => [.. _frontends.Values.Where(frontend => _open.Contains(frontend.Name))];

    /// <summary>These, and others that may still have connections.</summary>
    public IReadOnlyCollection<string> Frontends => _frontends.Keys;

    /// <summary>The settings of <see cref="Frontends"/>.</summary>
    public ImmutableArray<FrontendSettings> All => [.. _frontends.Values];

    /// <summary>The machine's addresses at the last poll.</summary>
    public IReadOnlySet<WireAddress> LocalAddresses { get; set; } = new HashSet<WireAddress>();

    public IReadOnlyDictionary<string, ServerPool> Pools => _pools;

    /// <summary>Every server that the backends of the frontends have had.</summary>
    public IReadOnlyCollection<(string Backend, string Server)> Servers => _last.Keys;

    /// <summary>Those that go on serving whom they have, and where they are.</summary>
    public ImmutableHashSet<(string Backend, WireAddress Address, int Port)> Serving { get; private set; } = [];

    /// <summary>A frontend takes connections, in the place of the one that has its name.</summary>
    /// <returns>What undoes that.</returns>
    public Action Begin(FrontendSettings frontend)
    {
        var (former, wasOpen) = (_frontends.GetValueOrDefault(frontend.Name), _open.Contains(frontend.Name));
        _frontends[frontend.Name] = frontend;
        _open.Add(frontend.Name);
        Renew();
        return () =>
        {
            if (former is null)
                _frontends.Remove(frontend.Name);
            else
                _frontends[frontend.Name] = former;
            if (!wasOpen)
                _open.Remove(frontend.Name);
            Renew();
        };
    }

    /// <returns>Whether it did take connections.</returns>
    public bool End(string frontend) => _open.Remove(frontend);

    public bool IsOpen(string frontend) => _open.Contains(frontend);

    /// <returns>Whether a frontend has that backend.</returns>
    public bool Set(ServerPool pool)
    {
        _pools[pool.Name] = pool;
        if (_frontends.Values.All(frontend => frontend.Backend != pool.Name))
            return false;
        Renew();
        return true;
    }

    /// <summary>Whether a client's next packet finds its server again, whatever Linux knows of the connection: it has it by hash, and the server knows no node.</summary>
    public bool GoesOn(string backend, string server) =>
        _pools.GetValueOrDefault(backend) is { } pool && ForwardScript.GoesOn(pool) && pool.Servers.Any(each => each.Name == server);

    /// <summary>The frontend that a connection came to, if it is one of these, and the name of its server; empty: none that is known.</summary>
    public (FrontendSettings? Frontend, string Server) Find(in TrackedConnection connection)
    {
        var any = WireAddress.From(connection.To.IsV4 ? IPAddress.Any : IPAddress.IPv6Any);
        if (!_binds.TryGetValue((connection.Protocol, connection.To, connection.ToPort), out var frontend)
            && !(_binds.TryGetValue((connection.Protocol, any, connection.ToPort), out frontend) && IsForAnyAddress(connection, frontend)))
        {
            return (null, "");
        }

        return (frontend, _servers.GetValueOrDefault((frontend.Backend, connection.Server, connection.ServerPort), ""));
    }

    /// <summary>
    /// True for a flow that Linux tracked before its frontend or its VIP was here. NAT sees only the first packet of a flow, so a client
    /// that keeps sending from one port would never reach a server.
    /// </summary>
    public bool BypassesNat(in TrackedConnection connection) =>
        connection is { MayBeginAnew: true, IsPassedOn: false } && LocalAddresses.Contains(connection.To)
        && !LocalAddresses.Contains(connection.Client) && Find(connection) is ({ } frontend, "") && IsOpen(frontend.Name);

    // A connection to the same port of another machine is not ours, even if another program translates it. One to a VIP that has moved
    // away is recognized by its server.
    private bool IsForAnyAddress(in TrackedConnection connection, FrontendSettings frontend) => LocalAddresses.Contains(connection.To)
        ? connection.IsPassedOn || connection.MayBeginAnew
        : connection.IsPassedOn && _servers.ContainsKey((frontend.Backend, connection.Server, connection.ServerPort));

    private void Renew()
    {
        var pools = _frontends.Values.Select(frontend => frontend.Backend).Distinct().Select(_pools.GetValueOrDefault).OfType<ServerPool>();
        var serving = pools.SelectMany(pool => pool.Servers.Concat(pool.BoundOnly).Select(server => (pool.Name, Server: server))).ToArray();
        foreach (var (backend, server) in serving)
            _last[(backend, server.Name)] = server.Endpoint;
        Serving = [.. serving.Select(pair => (pair.Name, WireAddress.From(pair.Server.Endpoint.Address), pair.Server.Endpoint.Port))];
        _servers = _last.Select(entry => (Key: (entry.Key.Backend, WireAddress.From(entry.Value.Address), entry.Value.Port), entry.Key.Server))
            .DistinctBy(entry => entry.Key).ToDictionary(entry => entry.Key, entry => entry.Server);
        _binds = _frontends.Values.OrderBy(frontend => !IsOpen(frontend.Name)).SelectMany(frontend => Binds(frontend).Select(bind => (Bind: bind, Frontend: frontend)))
            .DistinctBy(pair => pair.Bind).ToDictionary(pair => pair.Bind, pair => pair.Frontend);
    }

    private static IEnumerable<(byte Protocol, WireAddress Address, int Port)> Binds(FrontendSettings frontend) =>
    [
        .. frontend.Binds.Select(bind => (TrackedConnection.Tcp, WireAddress.From(bind.Address), bind.Port)),
        .. (frontend.Kernel?.UdpBinds ?? []).Select(bind => (TrackedConnection.Udp, WireAddress.From(bind.Address), bind.Port)),
    ];
}
