using System.Net;
using System.Net.Sockets;
using HaActors.Config.Sites;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;

namespace HaActors.Config.Services;

/// <summary>Completes the frontends and backends of the services, after those have been read.</summary>
internal sealed class ServiceBinder(NodeConfiguration settings, Interfaces interfaces)
{
    public NodeConfiguration Bind(List<Service> services)
    {
        if (services.Count == 0)
            return settings;
        var byName = services.ToDictionary(service => service.Name);
        var frontends = settings.Frontends.Select(each => byName.TryGetValue(each.Name, out var own) ? Bind(each, own) : each).ToList();
        var proxied = frontends.Where(each => each is { ServiceProtocol: not null, Kernel: null }).Select(each => each.Backend).ToHashSet();
        return settings with
        {
            Frontends = [.. frontends],
            Backends = [.. settings.Backends.Select(each => proxied.Contains(each.Name) ? WebDefaults.TryAllAddresses(each) : each)],
        };
    }

    private static IEnumerable<HttpRule> CreateRules(Service service)
    {
        var reject = new RejectAction();
        if (!service.Denied.IsEmpty)
            yield return new HttpRule(service.Denied.ToCondition(), reject);
        if (service.Allowed is { } networks)
            yield return new HttpRule(networks.IsEmpty ? null : new HttpCondition.Not(networks.ToCondition()), reject);
    }

    private FrontendSettings Bind(FrontendSettings frontend, Service service)
    {
        var hasIPv6 = interfaces.ByName.Keys.Any(name => interfaces.AddressesOf(name, AddressFamily.InterNetworkV6).Any());
        var added = from port in hasIPv6 && frontend.Kernel is null ? service.DualStackPorts.Distinct() : []
                    where frontend.Binds.Contains(new IPEndPoint(IPAddress.Any, port))
                    let bind = new IPEndPoint(IPAddress.IPv6Any, port)
                    where !settings.Frontends.Any(other => !other.Disabled && other.Binds.Any(bind.Overlaps))
                    select bind;
        return frontend with
        {
            ServiceProtocol = service.Protocol.Name,
            Binds = [.. frontend.Binds, .. added],
            OptionalBinds = [.. added],
            ConnectionRules = [.. CreateRules(service), .. frontend.ConnectionRules],
        };
    }
}
