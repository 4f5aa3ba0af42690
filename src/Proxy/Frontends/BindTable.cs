using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Proxy.Frontends;

/// <summary>An open endpoint with its listening sockets, one for each loop.</summary>
internal sealed record Bind(string Frontend, IPEndPoint Endpoint, ImmutableArray<int> Sockets);

/// <summary>Supplies the listening sockets of an endpoint. See <see cref="ListenSockets.Open"/>.</summary>
internal delegate ImmutableArray<int> BindOpener(FrontendSettings frontend, IPEndPoint endpoint, bool isOwn);

/// <summary>
/// Records which frontend listens on which endpoint. The node and its worker each have a table and make the same changes to it. The caller
/// closes the sockets of the binds that it removes. Not thread-safe.
/// </summary>
internal sealed class BindTable
{
    private readonly Dictionary<IPEndPoint, Bind> _binds = [];
    private readonly Dictionary<string, ImmutableArray<IPEndPoint>> _configured = [];

    /// <summary>While true, a frontend keeps the endpoints that were removed from its settings.</summary>
    public bool IsHolding { get; set; }

    public IReadOnlyCollection<Bind> All => _binds.Values;

    public ILookup<string, Bind> ByFrontend => All.ToLookup(bind => bind.Frontend);

    public ImmutableHashSet<int> Ports => [.. _binds.Keys.Select(endpoint => endpoint.Port)];

    /// <summary>Opens the endpoints of a frontend on which no frontend listens yet. Does not change the table.</summary>
    /// <exception cref="ListenException">An endpoint cannot be bound. No socket is left open.</exception>
    public List<Bind> OpenMissing(FrontendSettings frontend, BindOpener open)
    {
        List<Bind> opened = [];
        try
        {
            foreach (var endpoint in frontend.Binds.Except(_binds.Keys))
            {
                var isOwn = All.Concat(opened).Any(bind => endpoint.Overlaps(bind.Endpoint));
                opened.Add(new Bind(frontend.Name, endpoint, open(frontend, endpoint, isOwn)));
            }

            return opened;
        }
        catch (ListenException)
        {
            FileDescriptor.CloseAll(opened.SelectMany(bind => bind.Sockets));
            throw;
        }
    }

    /// <summary>
    /// Gives a frontend all of its endpoints. A reload may have given it the port of another frontend. Those sockets are moved, so that
    /// their accept queues and pending handshakes survive.
    /// </summary>
    /// <param name="opened">The result of <see cref="OpenMissing"/>.</param>
    /// <returns>The binds that were taken from other frontends, with their former owners.</returns>
    public List<Bind> Assign(FrontendSettings frontend, List<Bind> opened)
    {
        var taken = All.Where(bind => bind.Frontend != frontend.Name && frontend.Binds.Contains(bind.Endpoint)).ToList();
        foreach (var bind in opened.Concat(taken))
            _binds[bind.Endpoint] = bind with { Frontend = frontend.Name };
        _configured[frontend.Name] = frontend.Binds;
        return taken;
    }

    /// <summary>Removes the endpoints that their frontends' settings no longer have, unless <see cref="IsHolding"/>.</summary>
    public List<Bind> RemoveUnconfigured() => Remove(bind => !IsHolding && !_configured[bind.Frontend].Contains(bind.Endpoint));

    public List<Bind> Remove(Func<Bind, bool> matches)
    {
        var removed = All.Where(matches).ToList();
        foreach (var bind in removed)
            _binds.Remove(bind.Endpoint);
        return removed;
    }
}
