using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Proxy.Tls;

namespace HaActors.Host.Preflight;

/// <summary>Finds what a machine lacks to serve a cluster's configuration. Stricter than a start, because it may soon own a VIP.</summary>
internal static class JoinCheck
{
    public static IEnumerable<string> FindErrors(HostSettings settings, Interfaces interfaces) =>
    [
        .. StartCheck.FindErrors(WithoutHaproxyPort(settings), interfaces, Privileges.OfThisProcess())
            .Union(JoinRequirements.Of(settings, members: []).FindErrors(settings.Services.Node.Name)),
        .. FindUnusableVips(settings.Services, interfaces),
        .. TlsValidation.BuildContexts(settings.Services),
        .. GeoIpCheck.FindErrors(settings.Services),
        .. KernelCheck.Run(settings.Services).Errors,
    ];

    /// <summary>HAProxy may still serve its statistics on the port of the status pages.</summary>
    private static HostSettings WithoutHaproxyPort(HostSettings settings) =>
        settings.Admin.Http is { } pages && new ReplacedDaemons().FindHaproxyPorts().Contains(pages.Endpoint.Port)
            ? settings with { Admin = settings.Admin with { Http = null } }
            : settings;

    private static IEnumerable<string> FindUnusableVips(NodeConfiguration settings, Interfaces interfaces)
    {
        foreach (var vip in settings.Vips.Where(vip => vip.Eligible.IsEmpty || vip.Eligible.Contains(settings.Node.Name)))
        {
            foreach (var missing in vip.AllInterfaces().Where(name => !interfaces.Has(name)))
                yield return $"ha.vips.{vip.Name}: there is no interface {missing} on this machine";

            // The new node would receive no adverts, and take the VIP.
            var own = interfaces.AddressesOf(vip.Interface).Select(prefix => prefix.Address);
            if (!vip.UnicastPeers.IsEmpty && (vip.UnicastPeers.Length <= 1 || !vip.UnicastPeers.Intersect(own).Any()))
                yield return $"ha.vips.{vip.Name}.unicast-peers: must list all nodes and this machine; change it on each node and reload";
        }
    }
}
