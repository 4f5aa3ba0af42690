using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Rejects a service, or a backend of nodes, whose connections would return to its own frontend.</summary>
internal sealed class LoopValidator(ConfigValidationContext context)
{
    private const string Remedy = "move the server to another port, or listen only on a VIP";

    public void Validate()
    {
        var backends = context.Services.Backends.ToLookup(backend => backend.Name);
        foreach (var frontend in context.Services.Frontends.Where(MayLoop))
        {
            foreach (var backend in frontend.ServedBackends().Distinct().SelectMany(name => backends[name]))
            {
                var path = $"ha.backends.{backend.Name}";
                if (backend.Discovery is NodeDiscovery nodes && ListOwnAddresses().Any(own => Accepts(frontend, own, nodes.Port)))
                    context.FailAtOrigin($"{path}.discovery.nodes", $"{nodes.Port}", $"{backend.Title} would connect to itself; {Remedy}");
                foreach (var server in frontend.ServiceProtocol is null ? [] : backend.Servers.Where(each => Accepts(frontend, each)))
                    context.FailAtOrigin($"{path}.servers", server.Address, $"{frontend.Name} would connect to itself; {Remedy}");
            }
        }
    }

    // A released file may forward a port to itself in mode kernel, which works on a single node.
    private static bool MayLoop(FrontendSettings frontend) =>
        !frontend.Disabled && (frontend.Kernel is null || frontend.ServiceProtocol is "dns" or "udp" or "tcp-udp");

    // A node on loopback reaches its own server at one of the machine's other addresses, which may not exist yet.
    private IEnumerable<IPAddress> ListOwnAddresses() => IPAddress.IsLoopback(context.Services.Node.Address)
        ? context.Interfaces.ByName.Values.SelectMany(prefixes => prefixes, (_, prefix) => prefix.Address)
            .Where(address => !IPAddress.IsLoopback(address)).DefaultIfEmpty(IPAddress.Loopback)
        : [context.Services.Node.Address];

    private bool Accepts(FrontendSettings frontend, ServerSettings server) =>
        IPAddress.TryParse(server.Host == "localhost" ? "127.0.0.1" : server.Host, out var address)
        && Accepts(frontend, address, server.Port);

    private bool Accepts(FrontendSettings frontend, IPAddress address, int port) =>
        frontend.Binds.Concat(frontend.Kernel?.UdpBinds ?? [])
            .Any(bind => bind.Overlaps(new IPEndPoint(address, port)) && (!bind.IsOnAllAddresses() || IsOfCluster(address)));

    private bool IsOfCluster(IPAddress address) => IPAddress.IsLoopback(address) || address.Equals(context.Services.Node.Address)
        || context.Settings.Cluster.Seeds.Any(seed => seed.Host == $"{address}")
        || context.Services.Vips.Select(vip => vip.Addresses).Concat(context.Interfaces.ByName.Values)
            .Any(prefixes => prefixes.Any(prefix => prefix.Address.Equals(address)));
}
