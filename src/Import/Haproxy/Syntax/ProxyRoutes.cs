namespace HaActors.Import.Haproxy.Syntax;

/// <summary>An index of which frontends may send traffic to which backends.</summary>
internal sealed class ProxyRoutes
{
    private readonly Dictionary<string, HaproxySection> _backends;
    private readonly ILookup<string, HaproxySection> _frontends;

    public ProxyRoutes(IReadOnlyList<HaproxySection> sections)
    {
        _backends = sections.Where(section => section.IsBackend).DistinctBy(section => section.Name).ToDictionary(section => section.Name);
        _frontends = sections.Where(section => section.IsFrontend)
            .SelectMany(BackendsOf, (frontend, backend) => (Frontend: frontend, backend.Name))
            .ToLookup(route => route.Name, route => route.Frontend);
    }

    public IEnumerable<HaproxySection> FrontendsOf(string backend) => _frontends[backend];

    public IEnumerable<HaproxySection> BackendsOf(HaproxySection frontend) => frontend.FindBackends(_backends);
}
