using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>An endpoint to which a backend's connections are forwarded.</summary>
internal readonly record struct ServerEndpoint(string Backend, WireAddress Address, int Port)
{
    /// <summary>Stands for all ports of a server in a backend with <c>keep-port</c>.</summary>
    public const int KeptPort = 0;

    public static ServerEndpoint Of(ServerPool pool, IPEndPoint endpoint) =>
        new(pool.Name, WireAddress.From(endpoint.Address), pool.Balancing.KeepsPort ? KeptPort : endpoint.Port);
}

/// <summary>
/// The server of each endpoint: the one that has it now, or else the one that had it last while connections remain. Used by one thread.
/// </summary>
internal sealed class ServerEndpoints
{
    private readonly Dictionary<ServerEndpoint, string> _names = [];
    private HashSet<ServerEndpoint> _present = [];

    public IEnumerable<(string Backend, string Server)> Servers => _names.Select(entry => (entry.Key.Backend, entry.Value)).Distinct();

    /// <summary>Lists the servers of a pool whose address is known, the usable ones first.</summary>
    public static IEnumerable<(string Name, IPEndPoint Endpoint)> List(ServerPool pool)
    {
        foreach (var server in pool.Servers.Concat(pool.BoundOnly))
            yield return (server.Name, server.Endpoint);
        foreach (var server in pool.Members)
        {
            if (IPAddress.TryParse(server.Host, out var address))
                yield return (server.Name, new IPEndPoint(address, server.Port));
        }
    }

    public string? Find(ServerEndpoint endpoint) => _names.GetValueOrDefault(endpoint);

    public void Update(IEnumerable<ServerPool> pools)
    {
        _present = [];
        foreach (var pool in pools)
        {
            foreach (var (name, address) in List(pool))
            {
                var endpoint = ServerEndpoint.Of(pool, address);
                if (_present.Add(endpoint))
                    _names[endpoint] = name;
            }
        }
    }

    /// <summary>Forgets the endpoints that have neither a server nor a connection.</summary>
    public void Prune(HashSet<ServerEndpoint> connected)
    {
        foreach (var unused in _names.Keys.Where(endpoint => !_present.Contains(endpoint) && !connected.Contains(endpoint)))
            _names.Remove(unused);
    }
}
