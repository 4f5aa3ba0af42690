using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Config.Services;

/// <summary>Finds the clients that a frontend of mode kernel would leave unserved.</summary>
internal static class KernelModeWarnings
{
    /// <param name="isOffline">True if the nodes' addresses are unknown.</param>
    public static IEnumerable<string> Find(NodeConfiguration settings, bool isOffline) =>
        from frontend in settings.Frontends
        where frontend is { Kernel: not null, Disabled: false }
        join backend in settings.Backends on frontend.Backend equals backend.Name
        let family = FindOnlyFamily(backend, isOffline ? null : settings.Node.Address)
        from warning in FindUnservedBinds(frontend, backend, family)
        select warning;

    /// <summary>Returns null if the servers have both families, or may have.</summary>
    private static AddressFamily? FindOnlyFamily(BackendSettings backend, IPAddress? node)
    {
        var addresses = backend.Servers.Select(server => IPAddress.TryParse(server.Host, out var address) ? address : null).ToList();
        if (backend.Discovery is not null)
            addresses.Add(backend.Discovery is NodeDiscovery ? node : null);
        return addresses.Select(address => address?.AddressFamily).Distinct().ToList() is [var only] ? only : null;
    }

    private static IEnumerable<string> FindUnservedBinds(FrontendSettings frontend, BackendSettings backend, AddressFamily? served)
    {
        var unserved = frontend.Binds.Union(frontend.Kernel!.UdpBinds).Where(bind => bind.AddressFamily != served).ToList();
        if (served is null || unserved.Count == 0)
            yield break;

        var (family, host) = served == AddressFamily.InterNetwork ? ("IPv6", "[ADDRESS]") : ("IPv4", "ADDRESS");
        var (listen, servers) = frontend.ServiceProtocol is null
            ? ($"ha.frontends.{frontend.Name}.bind", $"ha.backends.{backend.Name}.servers")
            : ($"ha.services.{frontend.Name}.listen", $"ha.services.{frontend.Name}.to");
        var port = (backend.Discovery as NodeDiscovery)?.Port ?? backend.Servers[0].Port;
        var addition = backend.Discovery is null ? $"to {servers}" : "to a separate service for that listener";
        yield return $"{listen}: the clients of {string.Join(", ", unserved.FormatRanges())} are refused, because no server has an "
            + $"{family} address and mode kernel cannot translate. Add each server's \"{host}:{port}\" {addition}, or remove the listener.";
    }
}
