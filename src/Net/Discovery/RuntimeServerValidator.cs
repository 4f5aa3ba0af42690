using System.Net;
using HaActors.Net.Model;

namespace HaActors.Net.Discovery;

/// <summary>Validates servers that are added or discovered at run time, using the same rules as for configured servers.</summary>
public static class RuntimeServerValidator
{
    /// <summary>
    /// Skips the discovered servers that the backend cannot use. A file fails as a whole instead, as it does for any other invalid line.
    /// </summary>
    public static LookupResult Filter(NodeConfiguration settings, BackendSettings backend, LookupResult result)
    {
        var byError = (result.Servers ?? []).ToLookup(server => Validate(settings, backend, server.ToSettings(backend.ServerDefaults)));
        if (byError.FirstOrDefault(servers => servers.Key is not null)?.Key is not { } error)
            return result;
        return backend.Discovery is FileDiscovery || !byError.Contains(null)
            ? LookupResult.Failed(error)
            : result with { Servers = [.. byError[null]], Error = $"skipped {error}" };
    }

    /// <summary>Returns the reason why the server cannot be added to the backend, or null if it can be added.</summary>
    public static string? Validate(NodeConfiguration settings, BackendSettings backend, ServerSettings server)
    {
        if (!server.Health.Track.IsEmpty || server.AddressPosition > 0)
            return $"{server.Name}: a server with track or template can be defined only in the configuration";
        if (settings.Frontends.FirstOrDefault(each => each.Kernel is not null && each.Backend == backend.Name) is not { } kernel)
            return null;
        if (server.MaxConnections > 0 || server.SendProxy != ProxyHeader.None)
            return $"{server.Name}: frontend {kernel.Name} has mode kernel, which supports neither maxconn nor send-proxy";
        var direct = settings.Frontends.Where(each => each.Kernel is { IsDirect: true } && each.Backend == backend.Name).ToArray();
        if (direct.Length > 0 && server.Port > 0 && !direct.Any(each => each.HasPort(server.Port)))
            return $"{server.Name}: frontend {direct[0].Name} has direct-routing, which cannot forward to another port";

        var binds = kernel.Binds.Concat(kernel.Kernel!.UdpBinds);
        return IPAddress.TryParse(server.Host, out var address)
            && (IPAddress.IsLoopback(address) || binds.All(bind => bind.AddressFamily != address.AddressFamily))
                ? $"{server.Name}: frontend {kernel.Name} has mode kernel, which cannot forward to loopback or to another address family"
                : null;
    }
}
