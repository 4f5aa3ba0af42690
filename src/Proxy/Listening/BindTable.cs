using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Proxy.Listening;

/// <summary>An open endpoint with its listening sockets, one for each loop.</summary>
internal sealed record Bind(string Frontend, IPEndPoint Endpoint, ImmutableArray<int> Sockets);

/// <summary>Supplies the listening sockets of an endpoint. See <see cref="ListenSockets.Open"/>.</summary>
internal delegate ImmutableArray<int> BindOpener(FrontendSettings frontend, IPEndPoint endpoint, bool isOwn);

/// <summary>The endpoints of the frontends that should listen.</summary>
/// <param name="Opened">Those of <paramref name="Binds"/> that are new.</param>
/// <param name="Failures">By frontend.</param>
internal sealed record BindPlan(List<Bind> Binds, List<Bind> Opened, Dictionary<string, ListenException> Failures);

/// <summary>
/// Records which frontend listens on which endpoint. The node plans the changes, and its worker has a copy of the table. The caller
/// closes the sockets of the binds that it removes. Not thread-safe.
/// </summary>
internal sealed class BindTable
{
    private readonly Dictionary<IPEndPoint, Bind> _binds = [];
    private ILookup<int, Bind>? _byPort;

    public IReadOnlyCollection<Bind> All => _binds.Values;

    public ILookup<string, Bind> ByFrontend => All.ToLookup(bind => bind.Frontend);

    public ImmutableHashSet<int> Ports => [.. _binds.Keys.Select(endpoint => endpoint.Port)];

    public static void Close(IEnumerable<Bind> binds) => FileDescriptor.CloseAll(binds.SelectMany(bind => bind.Sockets));

    public Bind? Find(IPEndPoint endpoint) => _binds.GetValueOrDefault(endpoint);

    public IEnumerable<Bind> OnPort(int port) => (_byPort ??= All.ToLookup(bind => bind.Endpoint.Port))[port];

    /// <summary>
    /// Opens the missing endpoints, without changing the table. Sockets move between frontends, so that their accept queues survive. A
    /// frontend that cannot open an endpoint opens none, and keeps those of its previous ones that no other frontend wants.
    /// </summary>
    public BindPlan Plan(IEnumerable<FrontendSettings> frontends, BindOpener open)
    {
        Dictionary<IPEndPoint, Bind> binds = [];
        Dictionary<string, ListenException> failures = [];
        // Spares the ports of a range the search for an overlap.
        var used = _binds.Keys.Select(endpoint => (endpoint.AddressFamily, endpoint.Port)).ToHashSet();
        foreach (var frontend in frontends)
        {
            List<Bind> opened = [];
            try
            {
                foreach (var endpoint in frontend.Binds.Distinct().Where(each => Find(each) is null && !binds.ContainsKey(each)))
                {
                    var isOwn = !used.Add((endpoint.AddressFamily, endpoint.Port))
                        && All.Concat(binds.Values).Concat(opened).Any(bind => endpoint.Overlaps(bind.Endpoint));
                    opened.Add(new Bind(frontend.Name, endpoint, open(frontend, endpoint, isOwn)));
                }
            }
            catch (ListenException error)
            {
                Close(opened);
                opened.Clear();
                failures[frontend.Name] = error;
            }

            foreach (var bind in frontend.Binds.Select(Find).OfType<Bind>().Concat(opened))
                binds[bind.Endpoint] = bind with { Frontend = frontend.Name };
        }

        foreach (var bind in All.Where(bind => failures.ContainsKey(bind.Frontend)))
            binds.TryAdd(bind.Endpoint, bind);
        return new BindPlan([.. binds.Values], [.. binds.Values.Where(bind => Find(bind.Endpoint) is null)], failures);
    }

    public void Assign(IEnumerable<Bind> binds)
    {
        _byPort = null;
        foreach (var bind in binds)
            _binds[bind.Endpoint] = bind;
    }

    /// <summary>Replaces all binds, and returns those whose endpoints are gone.</summary>
    public List<Bind> Replace(List<Bind> binds)
    {
        var removed = All.ExceptBy(binds.Select(bind => bind.Endpoint), bind => bind.Endpoint).ToList();
        _binds.Clear();
        Assign(binds);
        return removed;
    }
}
