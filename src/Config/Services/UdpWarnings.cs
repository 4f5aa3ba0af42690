using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Services;

/// <summary>Finds the UDP services whose servers need a setting of their own.</summary>
internal static class UdpWarnings
{
    private const int TftpPort = 69;

    public static IEnumerable<string> Find(NodeConfiguration settings) => FindCrowdedHosts(settings).Concat(FindTftp(settings));

    private static IEnumerable<string> FindCrowdedHosts(NodeConfiguration settings) =>
        from backend in settings.Backends
        from server in ServersOf(backend)
        let check = backend.CheckOf(server)
        where check?.Probe is UdpProbeSettings
        let target = check.TargetOf(server)
        group target.Port by target.Host into host
        let count = host.Distinct().Count()
        where count > UdpProbeSettings.MaxPortsPerHost
        select $"{host.Key} has {count} checked UDP ports, but Linux reports only one closed port a second, so some may count as up. "
            + $"Set {(host.Key.Contains(':') ? "net.ipv6.icmp.ratelimit" : "net.ipv4.icmp_ratelimit")} = 0 there.";

    private static IEnumerable<ServerSettings> ServersOf(BackendSettings backend) => backend.Discovery is NodeDiscovery nodes
        ? backend.Servers.Add(backend.ServerDefaults with { Host = "each node", Port = nodes.Port })
        : backend.Servers;

    private static IEnumerable<string> FindTftp(NodeConfiguration settings) =>
        from frontend in settings.Frontends
        where frontend is { ServiceProtocol: not null, Kernel.IsDirect: false }
        where frontend.Kernel!.UdpBinds.Any(bind => bind.Port == TftpPort)
        select $"ha.services.{frontend.Name}: most TFTP servers reply from another port, and such replies do not reach the client. "
            + "Make the servers use only one port, as with dnsmasq's tftp-single-port.";
}
